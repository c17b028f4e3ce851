import type { ChildContext } from '@gregor/runtime/child'
import type { Chunk } from '../engine/chunk.ts'
import type { AppendableDatabase, Column } from '../engine/database.ts'
import { type PartitionRecords, RecordDecoder } from './decode/record-decoder.ts'
import type { Findings } from './inferred/findings.ts'
import type { TableDefinition } from './table.ts'

export interface LoaderOptions {
  readonly table: TableDefinition
  /** An existing table that has exactly `columns`, in the same order. */
  readonly into: string
  readonly columns: readonly Column[]
  readonly findings?: Findings | undefined
}

export interface BadRecord {
  readonly partition: number
  readonly offset: number
  readonly problem: string
}

/** Appends one row for each record, including tombstones and bad records. */
export class RecordLoader {
  readonly #database: AppendableDatabase
  readonly #into: string
  readonly #decoder: RecordDecoder
  #bad: BadRecord[] = []

  constructor(
    context: Pick<ChildContext, 'call'>,
    database: AppendableDatabase,
    { table, into, columns, findings }: LoaderOptions
  ) {
    this.#database = database
    this.#into = into
    this.#decoder = new RecordDecoder(context, {
      table,
      findings,
      columns: columns.map(({ name }) => name),
      onBadRecord: (partition, offset, problem) => this.#bad.push({ partition, offset, problem })
    })
  }

  /** After a failure, the loader must not be used again. */
  async load(fetched: readonly PartitionRecords[]): Promise<{ records: number; badRecords: number; bad: BadRecord[] }> {
    const chunks: Chunk[] = []
    const bad: BadRecord[] = (this.#bad = [])
    this.#decoder.retryLookups()
    for (const records of fetched) for await (const chunk of this.#decoder.decode(records)) chunks.push(chunk)
    const rest = this.#decoder.flush()
    if (rest !== undefined) chunks.push(rest)
    if (chunks.length > 0) await this.#database.append(this.#into, chunks)
    return { records: chunks.reduce((sum, { rows }) => sum + rows, 0), badRecords: bad.length, bad }
  }
}
