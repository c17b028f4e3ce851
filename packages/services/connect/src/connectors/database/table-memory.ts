import type { Database, TableName } from './database.ts'
import { type FactOf, type Facts, factsTable, type Feed, idOf, type TableFact } from './facts.ts'

const KINDS = [
  'writer',
  'began',
  'earlier',
  'column',
  'key',
  'deferred',
  'swept',
  'fill',
  'away',
  'identity',
  'filled',
  'replaced',
  'doubt'
] as const

/** The facts about one table, as they were when they were loaded, and those added through this object. */
export class TableMemory {
  /** The table's name with its schema. */
  readonly subject: string
  readonly #store: Facts | undefined
  readonly #facts: Map<string, TableFact>

  constructor(subject: string, facts: readonly TableFact[], store?: Facts) {
    this.subject = subject
    this.#facts = new Map(facts.map((fact) => [idOf(fact), fact]))
    this.#store = store
  }

  static async load(database: Database, store: Facts | undefined, name: TableName): Promise<TableMemory> {
    const subject = `${name.schema ?? (await defaultSchemaOf(database, name))}.${name.table}`
    return new TableMemory(subject, (await store?.about(subject, KINDS)) ?? [], store)
  }

  /** Loads the facts about another table. */
  of(database: Database, name: TableName): Promise<TableMemory> {
    return TableMemory.load(database, this.#store, name)
  }

  async reload(): Promise<TableMemory> {
    const facts = await this.#store?.about(this.subject, KINDS)
    return facts === undefined ? this : new TableMemory(this.subject, facts, this.#store)
  }

  get isDurable(): boolean {
    return this.#store !== undefined
  }

  /** The topics for which a sink has seen the table exist. */
  get topics(): Set<string> {
    return new Set(
      [...this.all('writer'), ...this.all('fill').filter(({ hadTable }) => hadTable)].map(({ topic }) => topic)
    )
  }

  all<Kind extends TableFact['kind']>(kind: Kind, topic?: string): FactOf<Kind>[] {
    const isMatch = (fact: TableFact): boolean =>
      fact.kind === kind && (topic === undefined || ('topic' in fact && fact.topic === topic))
    return [...this.#facts.values()].filter(isMatch) as FactOf<Kind>[]
  }

  async add(facts: readonly TableFact[]): Promise<void> {
    const added = facts.filter((fact) => JSON.stringify(this.#facts.get(idOf(fact))) !== JSON.stringify(fact))
    await this.#store?.put(this.subject, added)
    for (const fact of added) this.#facts.set(idOf(fact), fact)
  }

  async remove(facts: readonly TableFact[]): Promise<void> {
    await this.#store?.remove(this.subject, facts)
    for (const fact of facts) this.#facts.delete(idOf(fact))
  }

  /** For a table that has lost its rows. */
  clear(): Promise<void> {
    return this.remove([...this.#facts.values()])
  }

  /** Returns whether the topic's source marks its reads. Such a source reads a table again when its columns change. */
  isRead(topic: string): boolean {
    return this.all('writer', topic).some(({ source }) => source !== '')
  }

  /** Returns whether the topic brings several source tables to this table. */
  isMixed(topic: string): boolean {
    const writers = this.all('writer', topic)
    const countOf = (part: keyof Feed): number => new Set(writers.map((one) => one[part]).filter(Boolean)).size
    return countOf('source') > 1 || countOf('origin') > 1
  }

  /** Returns whether any other topic or source table is known to write to the table. */
  isShared(topic: string): boolean {
    return this.all('writer').some((writer) => writer.topic !== topic) || this.isMixed(topic)
  }

  /** Returns why the table may have rows that did not come from the topic, and how to declare that it has none. */
  foreignRows(
    { topic, source }: Pick<Feed, 'topic' | 'source'>,
    database: Pick<Database, 'literal'>
  ): string | undefined {
    if (!this.isDurable)
      return `the user cannot create or use the table ${factsTable.table}, which records who writes to it. It needs SELECT, INSERT, UPDATE and DELETE.`
    const isShared = this.isShared(topic)
    if (!isShared && this.all('earlier').length === 0) return undefined
    const isMixed = this.isMixed(topic)
    const others = this.all('writer').filter((one) => one.topic !== topic || (isMixed && !this.isOf(source, one)))
    const names = new Set(others.map((one) => (one.topic === topic ? one.source || one.origin || topic : one.topic)))
    const cause = isShared
      ? `it is also written from ${[...names].sort().join(', ')}`
      : 'it had rows before the sink began to record who writes to it'
    const ids = [...others, ...this.all('earlier')].map((fact) => `'${idOf(fact)}'`).join(', ')
    return `${cause}. If ${source || topic} is now the only source of its rows, run DELETE FROM ${factsTable.table} WHERE subject = ${database.literal(this.subject)} AND id IN (${ids}).`
  }

  /** Returns whether records are known to come from the source table whose reads have this name. */
  isOf(source: string, feed: Feed): boolean {
    if (feed.source !== '') return feed.source === source
    return (
      feed.origin !== '' &&
      this.all('writer', feed.topic).some((one) => one.source === source && one.origin === feed.origin)
    )
  }
}

async function defaultSchemaOf(database: Database, { table }: TableName): Promise<string> {
  const sql =
    database.engine === 'mysql'
      ? 'SELECT database()'
      : `SELECT coalesce((SELECT nspname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
         WHERE c.oid = to_regclass(${database.literal(database.quote(table))})), current_schema)`
  return (await database.query(sql)).rows[0]![0] ?? ''
}

export async function hasRows(database: Database, { schema, table }: TableName): Promise<boolean> {
  return (await database.query(`SELECT 1 FROM ${database.quote(schema, table)} LIMIT 1`)).rows.length > 0
}
