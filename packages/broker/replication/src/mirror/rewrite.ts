import type { ReplicationContext } from '../context.ts'
import type { Partition } from '../partition.ts'
import { mirrorPreparationOf } from './prepare-leader.ts'

/**
 * Runs `work`, which starts a term and may remove committed records, while this broker remains the leader. Followers
 * must compare their logs again afterward. The leader keeps its role, because it must remember any pending ISR change.
 */
export async function rewriteAsLeader(
  context: ReplicationContext,
  partition: Partition,
  work: () => Promise<void>
): Promise<void> {
  const { leader, openLog: log } = partition
  if (leader === undefined) return
  const forgetFollowers = (): void =>
    leader.restartAt({ logEndOffset: log.logEndOffset, nowMs: context.clock.monotonicMs() })
  partition.isRewriting = true
  for (const session of partition.sessions.values()) session.restart()
  forgetFollowers()
  partition.committed.loseAll()
  partition.flushed.loseAll()
  try {
    // The topic may become writable in the meantime.
    for (let next: typeof work | undefined = work; next !== undefined; next = mirrorPreparationOf(context, partition)) {
      // oxlint-disable-next-line no-await-in-loop -- each step depends on the log that the previous step has left
      await partition.exclusively(next)
      if (partition.leader !== leader) return
    }
  } finally {
    partition.isRewriting = false
  }
  forgetFollowers()
  if (partition.mirror === undefined) log.startEpoch(leader.leaderEpoch)
  for (const fetch of partition.fetches) fetch.lost()
  partition.leaderLogChanged()
}
