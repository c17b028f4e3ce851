import { countLeading, LeaderEpoch } from '@gregor/base'
import type { LogPrefix, PartitionLog } from '@gregor/log'
import type { TierObject } from './object-keys.ts'

/** The portion of an object's records that belongs to a given log. */
export interface Link {
  readonly object: TierObject
  readonly fromOffset: number
  readonly endOffset: number
  /** True if the timestamps in the object's index may be too low. */
  readonly isUnderstated?: boolean
}

export type History = Pick<PartitionLog, 'endOffsetForEpoch' | 'nextEpoch' | 'logStartOffset'>

/**
 * Returns the offset up to which an object matches the log. Returns undefined if the epochs in the object's footer are
 * needed to determine that offset. After an unclean election, the object may contain a divergent history. Two logs
 * match until the end of the last epoch that they have in common. If that epoch ends at a different offset in each log,
 * the lower offset applies (KIP-101).
 */
export function agreesUpTo(object: TierObject, log: History, epochs?: LogPrefix['epochs']): number | undefined {
  const endOfEpoch = (epoch: number): number | undefined => {
    const known = log.endOffsetForEpoch(LeaderEpoch(epoch))
    return known?.epoch === epoch ? known.endOffset : undefined
  }
  const endOfLast = endOfEpoch(object.lastEpoch)
  if (endOfLast !== undefined) return Math.min(object.endOffset, endOfLast)
  // If a log has lost its epoch checkpoint, only the epochs of its local records are known.
  const oldest = log.nextEpoch(LeaderEpoch(-1))
  if (oldest === undefined || object.endOffset <= oldest.startOffset) return object.endOffset
  if (epochs === undefined) return undefined
  const shared = epochs.findLastIndex(({ epoch }) => endOfEpoch(epoch) !== undefined)
  if (shared === -1) return object.baseOffset
  return Math.min(endOfEpoch(epochs[shared]!.epoch)!, epochs[shared + 1]?.startOffset ?? object.endOffset)
}

/** Chains objects together to cover as many offsets as possible, starting at `startOffset`. Skips duplicate uploads. */
export function chainOf(objects: readonly Omit<Link, 'fromOffset'>[], startOffset: number): Link[] {
  const byBase = objects.toSorted(
    (left, right) => left.object.baseOffset - right.object.baseOffset || right.endOffset - left.endOffset
  )
  const chain: Link[] = []
  for (const { object, endOffset } of byBase) {
    const fromOffset = Math.max(object.baseOffset, chain.at(-1)?.endOffset ?? startOffset)
    if (endOffset > fromOffset) chain.push({ object, fromOffset, endOffset })
  }
  return chain
}

/** Returns the first offset at or after `startOffset` that the chain does not cover. */
export function endOfChain(chain: readonly Link[], startOffset: number): number {
  let end = startOffset
  for (const { fromOffset, endOffset } of chain) {
    if (fromOffset > end) break
    end = Math.max(end, endOffset)
  }
  return end
}

/** Returns the index of the first link that ends after `offset`. */
export function linkIndexFor(chain: readonly Link[], offset: number): number {
  return countLeading(chain, ({ endOffset }) => endOffset <= offset)
}

/** Release 0.3.0 took an object's timestamps from the batch headers. The log knows better if it has checked its copy. */
export function withRealTimestamps(
  chain: readonly Link[],
  log: { hiddenTimestampMs(from: number, to: number): number }
): Link[] {
  return chain.map((link) => {
    const hiddenMs = log.hiddenTimestampMs(link.fromOffset, link.endOffset)
    if (hiddenMs < 0) return link
    const maxTimestampMs = Math.max(link.object.maxTimestampMs, hiddenMs)
    return { ...link, object: { ...link.object, maxTimestampMs }, isUnderstated: true }
  })
}
