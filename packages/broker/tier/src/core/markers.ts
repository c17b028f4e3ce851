import {
  type BatchHeader,
  ControlRecordType,
  controlRecordTypeOf,
  hasDecisionTime,
  isControl,
  recordsOf
} from '@gregor/protocol'

/** End markers are tiny and never compressed. */
const MARKER_BYTES_MAX = 4096

export interface Marker {
  readonly isCommit: boolean
  /** The batch keeps this as its base timestamp even if the topic uses LogAppendTime. */
  readonly atMs: number
  /** If false, the other markers of the transaction may have different timestamps. */
  readonly isDecisionTime: boolean
  readonly coordinatorEpoch: number
}

/** Returns undefined if the batch is not an end marker. */
export function markerOf(records: Buffer, { attributes, position, baseTimestamp }: BatchHeader): Marker | undefined {
  if (!isControl(attributes)) return undefined
  const [record] = recordsOf(records, { at: position, decompressedBytesMax: MARKER_BYTES_MAX })
  const type = controlRecordTypeOf(record?.key ?? null)
  if (type === undefined || (record?.value?.length ?? 0) < 6) return undefined
  const coordinatorEpoch = record!.value!.readInt32BE(2)
  return {
    isCommit: type === ControlRecordType.COMMIT,
    atMs: baseTimestamp,
    isDecisionTime: hasDecisionTime(records, position),
    coordinatorEpoch
  }
}
