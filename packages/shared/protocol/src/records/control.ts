import { encodeEndTxnMarker } from '../messages/end-txn-marker.ts'
import { encodeVersioned } from '../versioned.ts'
import { computeCrc } from './batch.ts'
import { buildRecordBatch } from './build.ts'
import { BATCH, BATCH_HEADER_BYTES } from './layout.ts'

/** The type in a control record's key. These are the only two types that occur in user topics. */
export const ControlRecordType = { ABORT: 0, COMMIT: 1 } as const
export type ControlRecordType = (typeof ControlRecordType)[keyof typeof ControlRecordType]

export interface EndTransaction {
  readonly type: ControlRecordType
  readonly producerId: number
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
  readonly timestamp: number
  /** Whether `timestamp` is the time of the coordinator's decision, which is the same in all partitions. */
  readonly isDecisionTime?: boolean
}

/** Kafka does not use a record's attributes, and clients skip them. In a marker, they follow a length of one byte. */
const MARKER_ATTRIBUTES_AT = BATCH_HEADER_BYTES + 1
const DECISION_TIME = 0x40

/** Builds the batch that ends a transaction in a partition. The batch contains one control record (KIP-98). */
export function buildEndTransactionBatch(marker: EndTransaction): Buffer {
  const { type, producerId, producerEpoch, coordinatorEpoch, timestamp } = marker
  const key = Buffer.from([0, 0, 0, type])
  const value = encodeVersioned(encodeEndTxnMarker, { coordinatorEpoch }, { version: 0 })
  const batch = buildRecordBatch({
    records: [{ key, value, timestamp }],
    producerId,
    producerEpoch,
    transactional: true,
    control: true
  })
  if (marker.isDecisionTime === true) {
    batch[MARKER_ATTRIBUTES_AT] = DECISION_TIME
    batch.writeUInt32BE(computeCrc(batch), BATCH.CRC)
  }
  return batch
}

/** False for the markers of releases up to 0.3.0, which have the time at which the partition's leader wrote them. */
export const hasDecisionTime = (buffer: Buffer, at: number): boolean =>
  buffer[at + MARKER_ATTRIBUTES_AT] === DECISION_TIME

/** Reads the record type from a control record's key. Returns undefined for types unrelated to transactions. */
export function controlRecordTypeOf(key: Buffer | null): ControlRecordType | undefined {
  if (key === null || key.length < 4) return undefined
  const type = key.readInt16BE(2)
  return type === ControlRecordType.ABORT || type === ControlRecordType.COMMIT ? type : undefined
}
