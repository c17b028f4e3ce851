import type { Config, SourceOffset } from '../../../kit/index.ts'
import type { Cursor } from './merge.ts'

/** What is stored about a read of one table. */
export interface Progress {
  /**
   * - `rows`: the table's rows are being read.
   * - `last`: they have been read, but no record was left to mark the end.
   * - `peek`: one row is sent to show the table's new columns.
   * - `probe`: the row that stopped the table is tried again, before all the others are.
   */
  stage: 'rows' | 'last' | 'peek' | 'probe'
  readonly reason?: string | undefined
  /** The read is part of the connector's first snapshot. */
  readonly isInitial?: boolean | undefined
  /** The read was begun by a program that did not mark its records. */
  readonly isUnmarked?: boolean
  /** How many attempts before this one have stopped the table. */
  readonly failures?: number
  /** The record that marks the beginning has been written. */
  hasFirst?: boolean
  isIncomplete?: boolean
  rows: number
  /** What the cursor refers to. The read starts again if either changes. */
  order?: string
  keyTypes?: string
  cursor?: Cursor
}

export interface Stop {
  readonly reason: string
  readonly isHeld?: boolean
  /** The key of the row that could not be written. */
  readonly suspect?: readonly string[] | undefined
  /** How many rows the failed read had written. */
  readonly rows: number
  readonly failures: number
}

export interface TableEntry {
  readonly oid: number
  name: string
  fingerprint?: string | undefined
  /** Transactions that are still open may have written to the table before it was published. */
  isNew?: boolean | undefined
  /** Set for an outbox whose inserts were not all in the stream, until the user asks for a read. */
  hasGap?: boolean | undefined
  read?: Progress | undefined
  stop?: Stop | undefined
}

/** These partitions have no field `server`, by which the stream's own offset is found. */
export const partitionOf = (config: Config, fields: Record<string, string | number>) => ({
  prefix: config.string('topic.prefix'),
  ...fields
})

export const offsetsWith = (config: Config, offsets: readonly SourceOffset[], field: string): SourceOffset[] =>
  offsets.filter(
    ({ partition, offset }) => offset && field in partition && partition['prefix'] === config.string('topic.prefix')
  )

export const entryOffset = (config: Config, oid: number, entry: TableEntry | undefined): SourceOffset => ({
  partition: partitionOf(config, { table: oid }),
  offset: entry
    ? {
        name: entry.name,
        ...(entry.fingerprint !== undefined && { fingerprint: entry.fingerprint }),
        ...(entry.isNew && { new: true }),
        ...(entry.hasGap && { gap: true }),
        ...(entry.read && { read: JSON.stringify(entry.read) }),
        ...(entry.stop && { stop: JSON.stringify(entry.stop) })
      }
    : null
})

export const entriesOf = (config: Config, offsets: readonly SourceOffset[]): TableEntry[] =>
  offsetsWith(config, offsets, 'table').map(({ partition, offset }) => {
    const { name, fingerprint, new: isNew, gap, read, stop } = offset!
    if (!Number.isSafeInteger(partition['table']) || typeof name !== 'string')
      throw new Error("A table's offset needs its OID in the partition's `table`, and its `name`.")
    return {
      oid: Number(partition['table']),
      name,
      fingerprint: typeof fingerprint === 'string' ? fingerprint : undefined,
      isNew: isNew === true,
      hasGap: gap === true,
      read: typeof read === 'string' ? (JSON.parse(read) as Progress) : undefined,
      stop: typeof stop === 'string' ? (JSON.parse(stop) as Stop) : undefined
    }
  })

/** A user's request to read tables again. The task deletes it in the commit that schedules the reads. */
export interface ReadRequest {
  readonly partition: SourceOffset['partition']
  /** Empty for all tables. */
  readonly oids: readonly number[]
}

export const requestsOf = (config: Config, offsets: readonly SourceOffset[]): ReadRequest[] =>
  offsetsWith(config, offsets, 'request').map(({ partition, offset }) => ({
    partition,
    oids: String(offset!['tables']).match(/\d+/g)?.map(Number) ?? []
  }))

/** Each request has its own partition, so that a task that deletes an earlier one cannot delete it too. */
export const requestOffset = (config: Config, id: string, oids: readonly number[]): SourceOffset => ({
  partition: partitionOf(config, { request: id }),
  offset: { tables: oids.join(',') }
})
