import { Offset } from '@gregor/base'
import type { AbortedTransaction, MirrorHistory } from '@gregor/log'
import type { Footer } from './footer.ts'

/**
 * Returns the aborted transactions that overlap a range of an object, including those whose end was later truncated by
 * a link.
 */
export function abortedIn(
  footer: Pick<Footer, 'aborted'>,
  { cutTransactions = [] }: MirrorHistory,
  { from, to }: { readonly from: number; readonly to: number }
): AbortedTransaction[] {
  const aborted = footer.aborted.filter((one) => one.lastOffset >= from && one.firstOffset < to)
  for (const { producerId, firstOffset, cutOffset } of cutTransactions) {
    // librdkafka uses up one entry per abort marker, so a duplicate would hide the producer's next transaction.
    const isListed = aborted.some((one) => one.producerId === producerId && one.firstOffset === firstOffset)
    if (!isListed && cutOffset > from && firstOffset < to)
      aborted.push({ producerId, firstOffset, lastOffset: Offset(cutOffset - 1), lastStableOffset: firstOffset })
  }
  return aborted
}
