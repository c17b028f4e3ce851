import type { Config, OffsetFields, SourceOffset } from '../../kit/index.ts'
import { type History, historyText, parseHistory } from './history.ts'

/** Identifies the last change that was written from a transaction whose commit message has not been read yet. */
export interface PartialTransaction {
  readonly txId: number
  readonly lsn: number
  /** The number of changes written with this LSN. Several rows of a COPY can have the same LSN. */
  readonly count: number
  readonly operation: string
}

interface SnapshotProgress {
  /** The OIDs of the tables that remain to be read. If undefined, as in Debezium's offsets, all tables are read. */
  readonly tables: readonly number[] | undefined
  /** The key of the last row that was written from the first table in `tables`, as a map from column name to value. */
  readonly key?: Readonly<Record<string, string>> | undefined
}

export interface Position {
  /** Every transaction that committed before this LSN has been written. */
  readonly lsn: number
  readonly partial?: PartialTransaction | undefined
  readonly snapshot?: SnapshotProgress | undefined
  readonly history?: History | undefined
  /** What was lost. Nothing is read from such a position. */
  readonly loss?: string | undefined
  /** The highest OID of any table seen so far. It is set only if the tables have offsets of their own. */
  readonly newestTable?: number | undefined
}

export const takesSnapshots = (config: Config): boolean =>
  !['no_data', 'never'].includes(config.string('snapshot.mode'))

/** Returns the position in Debezium's offset format, with additional fields that Debezium ignores. */
export function offsetsOf(config: Config, position: Position): SourceOffset[] {
  const { lsn, partial, snapshot, newestTable, history, loss } = position
  const last = partial?.lsn ?? lsn
  const offset: OffsetFields = {
    lsn: last,
    lsn_proc: last,
    lsn_commit: lsn,
    messageType: partial?.operation ?? 'COMMIT',
    ...(partial && { txId: partial.txId, lsn_events_processed: partial.count }),
    ...(snapshot && { snapshot: 'INITIAL', snapshot_completed: false, last_snapshot_record: false }),
    ...(snapshot?.tables && { snapshot_tables: snapshot.tables.join(',') }),
    ...(snapshot?.key && { snapshot_key: JSON.stringify(snapshot.key) }),
    ...(newestTable !== undefined && { newest_table: newestTable }),
    ...(history && { history: historyText(history, lsn) }),
    ...(loss !== undefined && { loss })
  }
  return [{ partition: { server: config.string('topic.prefix') }, offset }]
}

export function positionOf(config: Config, offsets: readonly SourceOffset[]): Position | undefined {
  const offset = offsets.find(({ partition }) => partition['server'] === config.string('topic.prefix'))?.offset
  if (!offset) return undefined
  const integer = (...names: string[]): number => {
    const value = Number(names.map((name) => offset[name]).find((field) => field !== undefined && field !== null))
    if (Number.isSafeInteger(value) && value >= 0) return value
    throw new Error(`The connector's offset needs an integer in ${names.at(-1)}.`)
  }
  const { messageType, snapshot, snapshot_tables: tables, snapshot_key: key } = offset
  const operation = String(messageType)
  const isInSnapshot =
    Boolean(snapshot) && offset['snapshot_completed'] !== true && offset['last_snapshot_record'] !== true
  const lsn = integer('lsn_commit', 'lsn_proc', 'lsn')
  return {
    lsn,
    history: parseHistory(offset['history'], lsn),
    loss: typeof offset['loss'] === 'string' ? offset['loss'] : undefined,
    newestTable: 'newest_table' in offset ? integer('newest_table') : undefined,
    partial: ['INSERT', 'UPDATE', 'DELETE', 'TRUNCATE'].includes(operation)
      ? {
          txId: integer('txId'),
          lsn: integer('lsn_proc', 'lsn'),
          count: (offset['lsn_events_processed'] ?? null) === null ? 1 : integer('lsn_events_processed'),
          operation
        }
      : undefined,
    snapshot: isInSnapshot
      ? {
          tables: typeof tables === 'string' ? tables.split(',').map(Number) : undefined,
          key: typeof key === 'string' ? (JSON.parse(key) as Record<string, string>) : undefined
        }
      : undefined
  }
}
