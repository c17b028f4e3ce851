import { err, ok, type Result } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { type OffsetRange, sizeOf } from './record-range.ts'

/** The acknowledgement types from KIP-932, plus `renew` from KIP-1222. */
export const AcknowledgeType = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

/** Mirrors the request format: either one type for all offsets, or one type per offset. */
export interface AcknowledgementBatch extends OffsetRange {
  readonly acknowledgeTypes: ArrayLike<number>
  /** Why the worker released or rejected the records. Only Gregor's own clients send it. */
  readonly errorText?: string | null
  /** The released records never reached a worker. With an error text, the member cannot read them. */
  readonly isUndelivered?: boolean
}

export interface Acknowledgement extends OffsetRange {
  readonly type: number
  readonly errorText: string | undefined
  readonly isUndelivered: boolean
}

export interface Refusal {
  readonly errorCode: number
  readonly errorMessage: string
}

/** Converts acknowledgements to sorted ranges, each with a single type. `mayRenew` is the request's IsRenewAck flag. */
export function readAcknowledgements(
  batches: readonly AcknowledgementBatch[],
  mayRenew: boolean
): Result<readonly Acknowledgement[], Refusal> {
  const read: Acknowledgement[] = []
  for (const batch of batches) {
    const refusal = checkBatch(batch, read.at(-1)?.lastOffset ?? -1)
    if (refusal !== undefined) return err(refusal)
    for (const acknowledgement of byType(batch)) {
      const { type } = acknowledgement
      if (type < AcknowledgeType.gap || type > AcknowledgeType.renew) {
        return err(invalid(`Unknown acknowledge type ${type}`))
      }
      if (type === AcknowledgeType.renew && !mayRenew)
        return err(invalid('A request that renews locks must set IsRenewAck'))
      const isUndelivered = batch.isUndelivered === true && type === AcknowledgeType.release
      read.push({ ...acknowledgement, errorText: batch.errorText || undefined, isUndelivered })
    }
  }
  return ok(read)
}

function checkBatch(batch: AcknowledgementBatch, lastBefore: number): Refusal | undefined {
  const { firstOffset, lastOffset, acknowledgeTypes: types } = batch
  const offsets = `${firstOffset} to ${lastOffset}`
  if (firstOffset < 0 || lastOffset < firstOffset || !Number.isSafeInteger(lastOffset)) {
    return invalid(`Invalid offset range ${offsets}`)
  }
  if (firstOffset < lastBefore) return invalid('Acknowledgements must be in offset order and must not overlap')
  if (firstOffset === lastBefore) {
    return { errorCode: ErrorCode.INVALID_RECORD_STATE, errorMessage: `Offset ${firstOffset} is acknowledged twice` }
  }
  if (types.length === 1 || types.length === sizeOf(batch)) return undefined
  return invalid(
    `The acknowledgement for offsets ${offsets} must have either a single acknowledge type or one type per offset, but it has ${types.length} types`
  )
}

function* byType({
  firstOffset,
  lastOffset,
  acknowledgeTypes: types
}: AcknowledgementBatch): Generator<OffsetRange & { readonly type: number }> {
  let from = 0
  for (let at = 1; at < types.length; at++) {
    if (types[at] === types[from]) continue
    yield { firstOffset: firstOffset + from, lastOffset: firstOffset + at - 1, type: types[from]! }
    from = at
  }
  yield { firstOffset: firstOffset + from, lastOffset, type: types[from]! }
}

export const invalid = (errorMessage: string): Refusal => ({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage })
