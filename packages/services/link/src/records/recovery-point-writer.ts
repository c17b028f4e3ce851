import { groupBy } from '@gregor/base'
import { isReadOnly, linkManagerOf, mirrorsOf, storedRecoveryPointOf } from '@gregor/metadata'
import type { LinkContext } from '../parts.ts'
import { StoredPoints } from './core/stored-points.ts'

const INTERVAL_MS = 3000

/**
 * Stores a link's recovery points in the metadata while this broker manages links. A leader that takes over or restarts
 * while the source is down cannot measure the recovery points, and a failover needs them in exactly that situation.
 */
export async function storeRecoveryPoints(context: LinkContext, link: string, stopping: AbortSignal): Promise<void> {
  const { image, local, logger } = context
  const points = new StoredPoints()
  for (;;) {
    await local.pause(INTERVAL_MS, stopping)
    if (stopping.aborted) return
    if (linkManagerOf(image) !== context.nodeId) continue
    await storeOnce(context, link, points).catch((error: unknown) =>
      logger.debug({ link, error }, "Cannot store the link's recovery points")
    )
  }
}

async function storeOnce(
  { image, clock, change, partitionReports }: LinkContext,
  link: string,
  points: StoredPoints
): Promise<void> {
  const askedMs = clock.wallMs()
  const asked = new Set(mirrorsOf(image, link).map(({ topicId, sinceMs }) => `${topicId} ${sinceMs}`))
  const reports = groupBy(await partitionReports(link), ({ topicId }) => topicId)
  const topics = mirrorsOf(image, link)
    .filter(isReadOnly)
    .map(({ topicId, sinceMs }) => ({
      topicId,
      partitions: image.topics.get(topicId)!.partitions.length,
      stored: storedRecoveryPointOf(image, link, topicId),
      // The mirror may have been deleted and created again since its leaders responded.
      reports: asked.has(`${topicId} ${sinceMs}`) ? (reports.get(topicId) ?? []) : []
    }))
  const due = points.update(topics, askedMs)
  if (due !== undefined) await change({ kind: 'store-recovery-points', link, points: due })
}
