import { NO_BROKER } from '@gregor/base'
import { fetchAt, KafkaError, partitionText, unlessFailed } from '@gregor/client'
import { batchesOf } from '@gregor/protocol'
import { type CommandContext, problem, RefusedError, wait } from '../commands/context.ts'
import { LEADERS_TIMEOUT_MS, POLL_MS } from '../commands/mirrors.ts'
import { divergedTopicOf } from '../records/diverged.ts'
import type { Saved } from '../records/core/removed.ts'
import { forEachConcurrently } from '../state/task.ts'
import type { Removal } from './plan.ts'

/** Allows for the election of another leader. */
const SAVE_MS = 30_000
/** A leader is assumed to save at least this many records in a millisecond. */
const RECORDS_PER_MS = 5
const RETRY_MS = 250

/** Makes the leaders save the records. Refuses the failover if one of them cannot. */
export async function saveRemovals(
  context: CommandContext,
  link: string,
  removals: readonly Removal[]
): Promise<(Removal & Saved)[]> {
  const { clock, image } = context
  const deadlineMs =
    clock.monotonicMs() + SAVE_MS + removals.reduce((sum, { records }) => sum + records, 0) / RECORDS_PER_MS
  const save = async (removal: Removal): Promise<Saved> => {
    const { topic, topicId, partition, from, to, point } = removal
    if (from >= to) return { records: 0, isCompactedPast: false }
    for (; ; await wait(context, RETRY_MS)) {
      try {
        const leader = image.topics.get(topicId)?.partitions[partition]?.leader ?? NO_BROKER
        if (leader === NO_BROKER) throw new KafkaError('the partition has no leader')
        return await context.saveRemovedOn(leader, link, { topicId, partition, from, to, cutOffset: point.offset })
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        if (clock.monotonicMs() < deadlineMs) continue
        const message = `the records of ${partitionText(removal)} beyond the cut cannot be saved in ${divergedTopicOf(topic)}: ${error.message}`
        const nextStep = 'Resolve the cause. To fail over without removing any records, add --allow-torn.'
        throw new RefusedError('conflict', problem('not-saved', message, nextStep))
      }
    }
  }
  const saved: (Removal & Saved)[] = []
  await forEachConcurrently(removals.entries(), async ([index, removal]) => {
    saved[index] = { ...removal, ...(await save(removal)) }
  })
  return saved
}

/** Waits until the leaders have truncated their logs, so that no consumer that starts afterwards reads a torn transaction. */
export async function awaitRemovals(context: CommandContext, removals: readonly Removal[]): Promise<void> {
  const deadlineMs = context.clock.monotonicMs() + LEADERS_TIMEOUT_MS
  await forEachConcurrently(removals, async ({ topic, partition, point: { offset, sourceEpoch } }) => {
    for (; context.clock.monotonicMs() < deadlineMs; await wait(context, POLL_MS)) {
      const fetched = await unlessFailed(fetchAt(context.local.cluster, { topic, partition, offset }, { bytesMax: 1 }))
      const [batch] = fetched === undefined ? [] : batchesOf(fetched.records.bytes)
      if (batch !== undefined && batch.leaderEpoch > sourceEpoch) return
    }
  })
}
