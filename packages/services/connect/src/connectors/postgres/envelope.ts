import type { Schema, StructSchema, Value } from '@gregor/data'
import { enumSchema, fieldsOf, optional, plain } from './types/column-type.ts'

const snapshotMarks = [
  'true',
  'first',
  'first_in_data_collection',
  'last_in_data_collection',
  'last',
  'false',
  'incremental'
] as const
export type SnapshotMark = (typeof snapshotMarks)[number]

/** The Debezium version whose record format this connector uses. */
export const FORMAT_VERSION = '3.7.1.Final'

const [text, long] = [plain('string'), plain('int64')]

const source: Schema = {
  type: 'struct',
  optional: false,
  name: 'io.debezium.connector.postgresql.Source',
  version: 1,
  fields: fieldsOf({
    version: text,
    connector: text,
    name: text,
    ts_ms: long,
    snapshot: { ...optional(enumSchema(snapshotMarks)), default: 'false' },
    db: text,
    sequence: optional(text),
    ts_us: optional(long),
    ts_ns: optional(long),
    schema: text,
    table: text,
    txId: optional(long),
    lsn: optional(long),
    xmin: optional(long),
    origin: optional(text),
    origin_lsn: optional(long)
  })
}

const transaction: Schema = {
  type: 'struct',
  optional: true,
  name: 'event.block',
  version: 1,
  fields: fieldsOf({ id: text, total_order: long, data_collection_order: long })
}

export const envelopeSchema = (name: string, row: StructSchema): StructSchema => ({
  type: 'struct',
  optional: false,
  name,
  version: 2,
  fields: fieldsOf({
    before: row,
    after: row,
    source,
    transaction,
    op: text,
    ts_ms: optional(long),
    ts_us: optional(long),
    ts_ns: optional(long)
  })
})

export interface Instant {
  readonly ms: number
  readonly us: number
  readonly ns: Value
}

export const instantOf = (us: number): Instant => ({ ms: Math.floor(us / 1000), us, ns: BigInt(us) * 1000n })

/** Where and when a change was made. */
export interface Provenance {
  readonly time: Instant
  readonly txId: number | null
  /** The end of the previous transaction. */
  readonly previousLsn: number | null
  readonly origin?: { readonly name: string; readonly lsn: number }
}

export interface RowEvent {
  readonly provenance: Provenance
  readonly lsn: number
  readonly mark: SnapshotMark
  readonly now: Instant
}
