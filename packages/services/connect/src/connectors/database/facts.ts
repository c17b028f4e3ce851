import type { ReadRange } from '../../kit/index.ts'
import type { Database, TableName } from './database.ts'
import { digestOf } from './digest.ts'
import { canUseOwnTable, openOwnTable } from './own-tables.ts'

export const factsTable: TableName = { schema: undefined, table: 'gregor_connect_tables' }

const DEFINITION = `(
  kind varchar(16) NOT NULL,
  subject varchar(255) NOT NULL,
  id varchar(64) NOT NULL,
  fact text NOT NULL,
  PRIMARY KEY (subject, kind, id))`

const PERMISSIONS = ['SELECT', 'INSERT', 'UPDATE', 'DELETE'] as const

export const canStoreFacts = (database: Database): Promise<boolean> => canUseOwnTable(database, factsTable, PERMISSIONS)

/** Identifies the records of one source table. A part that the records do not reveal is empty. */
export interface Feed {
  readonly topic: string
  /** From the headers of a read. */
  readonly source: string
  /** From the `source` field of a change event. */
  readonly origin: string
}

/** The subject is the table's full name. All connectors that write to the table share these facts. */
export type TableFact =
  | ({ readonly kind: 'writer'; readonly topicId: string } & Feed)
  /** The first sink has registered. If the table was empty then, `topicId` is the id of that sink's topic. */
  | { readonly kind: 'began'; readonly topicId: string }
  /** The table had rows before any sink recorded that it writes to the table. */
  | { readonly kind: 'earlier' }
  /** A field has had this type, expressed as the type of the column that the sink would create for it. */
  | {
      readonly kind: 'column'
      readonly topic: string
      readonly name: string
      readonly type: string
    }
  | { readonly kind: 'key'; readonly topic: string; readonly names: readonly string[] }
  /**
   * A sink has decided where the copy of a source table begins. If `gap` is set, the copy lacks rows until a read has
   * arrived that begins at these offsets or later.
   */
  | {
      readonly kind: 'fill'
      readonly topic: string
      readonly source: string
      readonly hadTable?: boolean
      readonly gap?: Omit<ReadRange, 'isComplete'>
    }
  /** The table was missing, or the connector that is named in `leftBy` has written the topic to another table. */
  | { readonly kind: 'away'; readonly topic: string; readonly leftBy?: string }
  /** `id` is the oid in Postgres and the creation time in MySQL. `files` has the file number of each partition's oid. */
  | {
      readonly kind: 'identity'
      readonly id: string
      readonly files: Readonly<Record<string, string>>
      /** A digest of the columns and keys. */
      readonly definition: string
      /** A sink is altering the table, which may change its identity. */
      readonly isAltering?: true
    }
  /** The last sink that wrote to this MySQL table left rows in it. */
  | { readonly kind: 'filled' }
  /** The identity has changed, and the topic's task has yet to act. Unless `isCertain`, all rows may have been kept. */
  | { readonly kind: 'replaced'; readonly topic: string; readonly isCertain: boolean; readonly isAltered: boolean }
  /** Why rows may be wrong. It is shown until the user deletes it, or a read arrives that begins at `starts` or later. */
  | {
      readonly kind: 'doubt'
      readonly topic: string
      readonly text: string
      readonly isStop?: boolean
      readonly starts?: readonly number[]
    }
  /** The topic's records are skipped. They are written from the topic when the current read has ended. */
  | { readonly kind: 'deferred'; readonly topic: string }
  /** The table has no row that this source wrote before this read only. */
  | ({ readonly kind: 'swept'; readonly topic: string; readonly source: string } & ReadRange)

/** A read whose last record has arrived, and which has not been completely applied yet. */
export interface EndedRead {
  readonly kind: 'read'
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly offset: number
  readonly source: string
  readonly range: ReadRange
  /** Only a delete of a stale key has told of the read, whose last record may be in another partition or compacted. */
  readonly isReminder?: true
}

/** The subject is the connector's name. */
type ConnectorFact =
  | EndedRead
  /** Keeps a read that cannot be applied in the status while a new task tries again. */
  | {
      readonly kind: 'failure'
      readonly topic: string
      readonly partition: number
      readonly source: string
      readonly isReminder?: true | undefined
      readonly reason: string
    }
  /** `routing` is a digest of the settings that led from the topic to the table. */
  | {
      readonly kind: 'route'
      readonly topic: string
      readonly source: string
      readonly routing: string
      readonly table: TableName
    }

export type Fact = TableFact | ConnectorFact
export type FactOf<Kind extends Fact['kind']> = Extract<Fact, { kind: Kind }>

/** A fact replaces the one with the same id. */
export function idOf(fact: Fact): string {
  if (fact.kind === 'read' || fact.kind === 'failure')
    return digestOf([fact.topic, fact.partition, fact.source, fact.isReminder])
  if (fact.kind === 'identity') return digestOf([fact.kind])
  if (fact.kind === 'replaced') return digestOf([fact.kind, fact.topic])
  if (fact.kind === 'doubt') return digestOf([fact.topic, fact.text])
  return digestOf(fact.kind === 'swept' || fact.kind === 'fill' ? [fact.topic, fact.source] : fact)
}

/**
 * What sinks remember about the tables that they write. It is kept in the target database, so that a restored database
 * has the facts that match its rows.
 */
export class Facts {
  readonly #database: Database

  constructor(database: Database) {
    this.#database = database
  }

  /** Returns undefined if the user lacks a required permission. */
  static async open(database: Database): Promise<Facts | undefined> {
    const isUsable = await openOwnTable(database, factsTable, DEFINITION, PERMISSIONS)
    return isUsable ? new Facts(database) : undefined
  }

  async about<Kind extends Fact['kind']>(subject: string, kinds: readonly Kind[]): Promise<FactOf<Kind>[]> {
    const list = kinds.map((kind) => this.#database.literal(kind)).join(', ')
    const { rows } = await this.#database.query(
      `SELECT fact FROM ${factsTable.table} WHERE subject = ${this.#database.literal(subject)} AND kind IN (${list}) ORDER BY kind, id`
    )
    return rows.map(([text]) => JSON.parse(text!) as FactOf<Kind>)
  }

  /** Returns whether a sink has decided for any table where the copy of this source table begins. */
  async hasFill(topic: string, source: string): Promise<boolean> {
    const id = this.#database.literal(idOf({ kind: 'fill', topic, source }))
    const sql = `SELECT 1 FROM ${factsTable.table} WHERE kind = 'fill' AND id = ${id}`
    return (await this.#database.query(sql)).rows.length > 0
  }

  async put(subject: string, facts: readonly Fact[]): Promise<void> {
    if (facts.length === 0) return
    const database = this.#database
    // The order is fixed, so that two tasks cannot deadlock.
    const sorted = [...new Map(facts.map((fact) => [idOf(fact), fact]))].toSorted(([a], [b]) => (a < b ? -1 : 1))
    const rows = sorted.map(([id, fact]) =>
      [fact.kind, subject, id, textOf(fact)].map((cell) => database.literal(cell))
    )
    const replaced = database.engine === 'mysql' ? 'VALUES(fact)' : 'excluded.fact'
    await database.query(
      `INSERT INTO ${factsTable.table} (kind, subject, id, fact) VALUES ${rows.map((row) => `(${row.join(', ')})`).join(', ')}
       ${database.onConflict('subject, kind, id')} fact = ${replaced}`
    )
  }

  /** Leaves a fact alone if it has been replaced. */
  async remove(subject: string, facts: readonly Fact[]): Promise<void> {
    const text = (value: string): string => this.#database.literal(value)
    for (const fact of facts) {
      await this.#database.query(
        `DELETE FROM ${factsTable.table} WHERE subject = ${text(subject)} AND kind = ${text(fact.kind)}
         AND id = ${text(idOf(fact))} AND fact = ${text(textOf(fact))}`
      )
    }
  }
}

const textOf = (fact: Fact): string => JSON.stringify(fact)
