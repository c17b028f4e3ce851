import type { Column } from '../engine/database.ts'

/** A topic as SQL sees it. A continuous query stores these, so that its columns do not change while it runs. */
export interface TableDefinition {
  readonly topic: string
  /** The columns of the record's value. */
  readonly columns: readonly Column[]
  /** A compacted topic is read as the last value of each key, unless the query says `history(topic)`. */
  readonly isCompacted: boolean
}

/** Every table has these columns after its own. `SELECT *` leaves them out. */
export const metadataColumns: readonly Column[] = [
  { name: '_partition', type: 'INTEGER' },
  { name: '_offset', type: 'BIGINT' },
  { name: '_timestamp', type: 'TIMESTAMP' },
  { name: '_key', type: 'VARCHAR' },
  { name: '_headers', type: 'STRUCT(key VARCHAR, value VARCHAR)[]' },
  /** NULL for a tombstone. */
  { name: '_value', type: 'VARCHAR' },
  { name: '_error', type: 'VARCHAR' }
]
