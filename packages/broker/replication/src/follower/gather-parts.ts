import { err, ok, type Result, tryAllocate } from '@gregor/base'
import type { RecordsPart } from '@gregor/rpc'

export interface GatheredParts {
  /** A buffer that is large enough for all parts. It is filled up to `filledBytes`. */
  readonly records: Buffer
  readonly filledBytes: number
  readonly whole: boolean
}

/** Appends a part of a push to the parts that were already received. Returns an error if they are not contiguous. */
export function gather(
  before: GatheredParts | undefined,
  part: Buffer,
  { position, size }: RecordsPart
): Result<GatheredParts, string> {
  const expected = before?.filledBytes ?? 0
  const filledBytes = position + part.length
  if (position !== expected || filledBytes > size || (before !== undefined && before.records.length !== size)) {
    return err(
      `the leader sent bytes ${position} to ${filledBytes} of ${size}, but the next byte should have been ${expected}`
    )
  }
  const records = before?.records ?? tryAllocate(size)
  if (records === undefined) return err(`not enough memory for ${size} bytes of records`)
  part.copy(records, position)
  return ok({ records, filledBytes, whole: filledBytes === size })
}
