import { PartitionIndex, TopicId } from '@gregor/base'
import type { SeenLog } from '@gregor/coordinator'
import type { Replicas } from '@gregor/replication'
import { firstLostOffset } from './core/lost-records.ts'

/**
 * Returns the offset up to which the log still has the records that a group has seen, or -1 if this broker cannot
 * tell or does not lead the partition. It does not load the group's state, because that would start the clock on
 * inherited locks.
 */
export function keptEndOf(replicas: Pick<Replicas, 'ledLog'>, seen: SeenLog): number {
  const log = replicas.ledLog(TopicId(seen.topicId), PartitionIndex(seen.partition))
  if (!log.ok) return -1
  const lostOffset = firstLostOffset(seen, log.value)
  if (lostOffset === undefined) return seen.seenEndOffset
  // A reset past the end of the log looks the same as a loss, so it stands until a worker fetches. Kafka's states have
  // no epochs, and do not show whether they come from a reset.
  const mayBeReset = seen.leaderEpoch < 0 || seen.logEpochs.length === 0
  return mayBeReset && seen.seenEndOffset > log.value.logEndOffset ? -1 : lostOffset
}
