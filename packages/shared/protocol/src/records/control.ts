import { encodeEndTxnMarker } from '../messages/end-txn-marker.ts'
import { encodeVersioned } from '../versioned.ts'
import { buildRecordBatch } from './build.ts'

/** The type in a control record's key. These are the only two types that occur in user topics. */
export const ControlRecordType = { ABORT: 0, COMMIT: 1 } as const
export type ControlRecordType = (typeof ControlRecordType)[keyof typeof ControlRecordType]

export interface EndTransaction {
  readonly type: ControlRecordType
  readonly producerId: number
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
  readonly timestamp: number
}

/** Builds the batch that ends a transaction in a partition. The batch contains one control record (KIP-98). */
export function buildEndTransactionBatch(marker: EndTransaction): Buffer {
  const { type, producerId, producerEpoch, coordinatorEpoch, timestamp } = marker
  const key = Buffer.from([0, 0, 0, type])
  const value = encodeVersioned(encodeEndTxnMarker, { coordinatorEpoch }, { version: 0 })
  return buildRecordBatch({
    records: [{ key, value, timestamp }],
    producerId,
    producerEpoch,
    transactional: true,
    control: true
  })
}

/** Reads the record type from a control record's key. Returns undefined for types unrelated to transactions. */
export function controlRecordTypeOf(key: Buffer | null): ControlRecordType | undefined {
  if (key === null || key.length < 4) return undefined
  const type = key.readInt16BE(2)
  return type === ControlRecordType.ABORT || type === ControlRecordType.COMMIT ? type : undefined
}
