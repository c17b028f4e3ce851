import { type Database, isRefusal } from '../catalog.ts'
import type { Message, Relation, RowChange } from '../pgoutput.ts'
import type { PublishedTable } from '../plan.ts'
import type { TableReads } from '../reads/table-reads.ts'
import { contentsOf, likenessOf } from './fingerprint.ts'
import { GeneratedValues, missingFrom } from './generated-values.ts'

interface Entry {
  readonly sent: Relation
  /** The table that `values` was made for, and the digest of its columns. */
  table?: PublishedTable | undefined
  digest?: string | undefined
  values?: GeneratedValues | undefined
  /** The relation that describes the changes that were last passed on. */
  announced?: Relation
}

/** Consecutive changes of a table. `slot` is a free place before them, for a Relation message. */
interface Run {
  readonly entry: Entry
  readonly slot: number
  readonly places: number[]
}

/** Makes the stream look as if PostgreSQL published every generated column. */
export class GeneratedColumns {
  readonly #database: Database
  readonly #reads: TableReads
  readonly #entries = new Map<number, Entry>()

  constructor(database: Database, reads: TableReads) {
    this.#database = database
    this.#reads = reads
  }

  async complete(
    messages: readonly Message[],
    tables: ReadonlyMap<number, PublishedTable>,
    isVisible: () => Promise<boolean>
  ): Promise<Message[]> {
    const result: (Message | undefined)[] = []
    const runs = new Map<Entry, Run>()
    for (const message of messages) {
      if (message.tag === 'relation') {
        const entry: Entry = { sent: message }
        this.#entries.set(message.oid, entry)
        entry.announced = valuesOf(entry, tables.get(message.oid))?.relation ?? message
        result.push(entry.announced)
        continue
      }
      const entry = 'after' in message ? this.#entries.get(message.oid) : undefined
      if (entry && (valuesOf(entry, tables.get(entry.sent.oid)) || entry.announced !== entry.sent)) {
        if (!runs.has(entry)) runs.set(entry, { entry, slot: result.push(undefined) - 1, places: [] })
        runs.get(entry)!.places.push(result.length)
      }
      result.push(message)
    }
    if (runs.size === 0) return result as Message[]
    for (const { entry, slot, places } of runs.values()) {
      const changes = places.map((place) => result[place] as RowChange)
      const completed = entry.values && (await this.#attempt(entry, changes, isVisible))
      for (const [index, change] of changes.entries())
        result[places[index]!] = completed?.[index] ?? entry.values?.lacking(change) ?? change
      const relation = completed ? entry.values!.relation : entry.sent
      if (relation !== entry.announced) result[slot] = entry.announced = relation
    }
    return result.filter((message) => message !== undefined)
  }

  /** If the table is locked or has just changed, its changes go on without the values, and a read brings those later. */
  async #attempt(
    { values, sent }: Entry,
    changes: readonly RowChange[],
    isVisible: () => Promise<boolean>
  ): Promise<RowChange[] | undefined> {
    const completed = await values!.complete(this.#database, changes, isVisible).catch((error: unknown) => {
      if (!isRefusal(error)) throw error
      return undefined
    })
    if (!completed) this.#reads.request(sent.oid, 'The generated values of some changes could not be found.')
    return completed
  }
}

function valuesOf(entry: Entry, table: PublishedTable | undefined): GeneratedValues | undefined {
  if (entry.table === table) return entry.values
  entry.table = table
  const isNeeded = table && missingFrom(entry.sent, table).length > 0 && likenessOf(entry.sent, table) !== 'different'
  const digest = isNeeded ? contentsOf(table).columns : undefined
  if (digest !== entry.digest) entry.values = isNeeded ? new GeneratedValues(entry.sent, table) : undefined
  entry.digest = digest
  return entry.values
}
