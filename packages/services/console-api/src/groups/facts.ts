import { lagSummary, type PartitionLag, subscribed, unreadOffset } from '@gregor/admin/groups'
import { type GroupFacts, sum } from '@gregor/admin/health'
import { partitionText, type TopicPartition } from '@gregor/client'
import { scheduledIn } from './lag-total.ts'
import type { GroupLag } from './lags.ts'

const placeOf = (lag: PartitionLag | null): TopicPartition | null =>
  lag && { topic: lag.topic, partition: lag.partition }

const isBeyondEnd = ({ committedOffset, isUpperBound }: PartitionLag): boolean =>
  isUpperBound === true && committedOffset !== null

/** Summarizes a group for the health checks, which report a group as behind only if that is certain. */
export function groupFacts({ id, state, partitions: all }: Pick<GroupLag, 'id' | 'state' | 'partitions'>) {
  const partitions = subscribed(all)
  const { lag, lagSeconds, worst } = lagSummary(partitions.filter(({ isUpperBound }) => !isUpperBound))
  const unplaced = lagSummary(partitions.filter(({ isUpperBound }) => isUpperBound))
  const beyondEnd = unplaced.partitions.find(isBeyondEnd)
  const facts: Omit<GroupFacts, 'growth'> = {
    id,
    state,
    // Scheduled records do not count as lag until they are due.
    lag: lag === null ? null : Math.max(0, lag - scheduledIn(partitions)),
    lagSeconds,
    worst: placeOf(worst),
    isUncommitted: worst?.committedOffset === null,
    unmeasured: partitions.filter((partition) => partition.lagSeconds === null).length,
    // A single expired offset is usually a transaction marker, which consumers do not commit.
    expired: sum(partitions.map(({ expired = 0 }) => (expired > 1 ? expired : 0))),
    ...(unplaced.worst !== null && {
      unplaced: {
        lag: unplaced.lag,
        lagSeconds: unplaced.lagSeconds,
        worst: placeOf(beyondEnd ?? unplaced.worst),
        isBeyondEnd: beyondEnd !== undefined
      }
    })
  }
  return { ...facts, worstPosition: worst === null ? undefined : `${partitionText(worst)}@${unreadOffset(worst)}` }
}
