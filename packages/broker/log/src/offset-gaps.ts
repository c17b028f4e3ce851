import type { Offset } from '@gregor/base'
import { baseOffsetOf, batchBytesOf, hasWholeBatch, lastOffsetOf } from '@gregor/protocol'

/** Returns the first offset gap that would result from appending `records` at `from`. Ignores batches before `from`. */
export function firstGap(records: Buffer, from: Offset): { readonly from: number; readonly to: number } | undefined {
  let next: number = from
  for (let at = 0; hasWholeBatch(records, at); at += batchBytesOf(records, at)) {
    const baseOffset = baseOffsetOf(records, at)
    if (baseOffset > next) return { from: next, to: baseOffset - 1 }
    next = Math.max(next, lastOffsetOf(records, at) + 1)
  }
  return undefined
}
