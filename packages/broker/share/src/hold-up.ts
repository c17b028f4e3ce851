import { waitsForUnknownKeys } from './core/admit.ts'
import { stallOf } from './core/deliver.ts'
import type { SharePartition } from './share-partition.ts'

const LIMITS = {
  locks:
    "The group's workers hold the maximum number of records. Acknowledge some of them, or raise share.partition.max.record.locks",
  'waiting-records':
    'The limit on waiting records (scheduled, blocked by their key or waiting for a retry) has been reached. Send messages with long delays to a separate topic, or raise group.share.partition.max.waiting.records',
  'large-batch':
    "The next batch is too large to search for deliver-at and expires-at headers. Raise gregor.memory.max.bytes, or set the group's share.time.headers.enable=false to ignore these headers",
  memory:
    'The leader has no memory left for the records of share groups. Reduce the number of waiting records, or raise gregor.memory.max.bytes'
}

const stateProblem = (action: 'load' | 'save', problem: string): string =>
  `The leader cannot ${action} the group's state: ${problem.replace(/\.$/, '')}. Run \`gregor doctor\``

/**
 * Explains why a partition cannot deliver records that may be ready, and what to do about it. Returns undefined if the
 * partition is empty, or if its records are waiting for their delivery time, their key or a transaction.
 */
export function holdUpOf(partition: SharePartition): string | undefined {
  const { state, persister, closed } = partition
  if (closed !== undefined) return undefined
  if (!partition.isLoaded)
    return persister.problem === undefined
      ? "The leader is waiting for the share coordinator to return the group's state. If this continues, run `gregor doctor`"
      : stateProblem('load', persister.problem)
  const { window, position } = state!
  if (persister.problem !== undefined && window.counts.saving + window.counts.blocked > 0)
    return stateProblem('save', persister.problem)
  const hasMore = window.counts.available > 0 || position.offset < partition.endOffset
  const stall = hasMore && !waitsForUnknownKeys(state!) ? stallOf(state!, partition.isLowOnMemory) : undefined
  return stall && LIMITS[stall]
}
