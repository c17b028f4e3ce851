import { Offset } from '@gregor/base'
import type { Led } from '../hosted-partitions.ts'
import { localEpochsOf, startAfter } from '../mirror/terms.ts'
import type { LedLog } from '../types.ts'
import { readableEnd } from './fetch-entry.ts'

/** Returns a live view of the offsets of a log. */
export function ledLogOf({ partition, leader, log }: Led): LedLog {
  return {
    topic: partition.identity.topic,
    leaderEpoch: leader.leaderEpoch,
    get logStartOffset() {
      return log.logStartOffset
    },
    get logEndOffset() {
      return log.logEndOffset
    },
    get retentionMs() {
      const { 'cleanup.policy': policy, 'retention.ms': retentionMs } = log.config
      return policy.includes('delete') && retentionMs >= 0 ? retentionMs : Infinity
    },
    readableEnd: (readCommitted) => readableEnd(log, readCommitted),
    bytesBetween: (from, to) => log.bytesBetween(Offset(Math.max(from, log.logStartOffset)), Offset(to)),
    epochs: () => localEpochsOf(log.mirror),
    divergedAt(epoch, endOffset) {
      const since = partition.leadingSinceEpoch
      const { mirror, logEndOffset } = log
      const endOf = (earlier: number): Offset => startAfter(mirror, earlier) ?? logEndOffset
      // A mirror may have been truncated and then grown again before this broker became its leader.
      const knownEnd = Math.min(endOf(since - 1), startAfter(mirror, epoch, { storedOnly: true }) ?? Infinity)
      return epoch < since && endOffset > knownEnd ? endOf(epoch) : undefined
    },
    watch: (watcher) => partition.watch(watcher),
    unwatch: (watcher) => partition.fetches.delete(watcher)
  }
}
