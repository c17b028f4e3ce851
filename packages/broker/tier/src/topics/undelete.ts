import { TopicId } from '@gregor/base'
import { brokerValues } from '@gregor/config'
import { TailReports } from '../transactions/tail-reports.ts'
import { recoverTopic } from './recover-topic.ts'
import type { TopicPorts } from './ports.ts'
import type { DeletedTopic, RecoveredTopic, RecoveryOptions } from './recovery-reports.ts'

/** Returns the topics that can be undeleted, most recently deleted first. */
export function deletedTopics({ controller: { image }, nodeId, config }: TopicPorts): DeletedTopic[] {
  const keptMs = brokerValues(image, nodeId, config)['gregor.tier.undelete.ms']
  return image.leftovers
    .entries()
    .flatMap(([topicId, leftover]) => {
      if (leftover.state !== 'kept') return []
      const { manifest, deletedMs } = leftover
      return [{ name: manifest.name, topicId, partitions: manifest.partitions, deletedMs, untilMs: deletedMs + keptMs }]
    })
    .sort((left, right) => right.deletedMs - left.deletedMs)
}

/** Returns undefined if the topic cannot be undeleted. */
export async function undelete(
  ports: TopicPorts,
  { topicId: id }: Pick<DeletedTopic, 'topicId'>,
  options: RecoveryOptions
): Promise<RecoveredTopic | undefined> {
  const topicId = TopicId(id)
  const kept = ports.controller.image.leftovers.get(topicId)
  if (kept?.state !== 'kept') return undefined
  const { bucket } = ports.prefix
  return recoverTopic(
    ports,
    { topicId, manifest: kept.manifest, kept },
    { ...options, bucket, reports: new TailReports(bucket) }
  )
}
