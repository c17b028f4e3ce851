import { type TopicId, ZERO_TOPIC_ID } from '@gregor/base'
import { atBrokers, type Cluster } from '@gregor/client'
import type { LinkProblem } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { MetadataApi, type MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import type { MirrorTopic } from './task.ts'

/** What the source's metadata says about the topic that a mirror copies. */
export type Presence = 'present' | 'deleted' | 'recreated' | 'hidden' | 'uncertain'

export function presenceOf({ mirror, topic }: MirrorTopic, found: MetadataResponseTopic | undefined): Presence {
  if (found === undefined) return 'uncertain'
  if (found.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return 'deleted'
  if (found.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return 'hidden'
  if (found.errorCode !== ErrorCode.NONE) return 'uncertain'
  if (mirror.hasSourceId && found.topicId !== ZERO_TOPIC_ID) return found.topicId === topic.id ? 'present' : 'recreated'
  // Partitions cannot be removed, so a topic with fewer partitions must have been re-created.
  return found.partitions.length < topic.partitions.length ? 'recreated' : 'present'
}

/**
 * Asks every broker about the topics by name. A single broker can have stale metadata, and a listing of all topics
 * silently omits those that ACLs hide. A topic is gone only if all brokers that respond agree.
 */
export async function askAllBrokers(
  cluster: Cluster,
  mirrors: readonly MirrorTopic[]
): Promise<Map<TopicId, Presence>> {
  if (mirrors.length === 0) return new Map()
  const topics = mirrors.map(({ topic }) => ({ topicId: ZERO_TOPIC_ID, name: topic.name }))
  const { found: views } = await atBrokers(cluster, async (id) => {
    const broker = await cluster.broker(id)
    const metadata = await broker.request(MetadataApi, { topics, allowAutoTopicCreation: false }, { min: 4 })
    // A broker that uses ZooKeeper knows neither brokers nor topics until the controller has contacted it.
    return metadata.brokers.length === 0 ? [] : [new Map(metadata.topics.map((topic) => [topic.name, topic]))]
  })
  return new Map(
    mirrors.map((mirror) => {
      const answers = new Set(views.map((view) => presenceOf(mirror, view.get(mirror.topic.name))))
      const presence = (['present', 'hidden', 'uncertain', 'recreated', 'deleted'] as const).find((p) => answers.has(p))
      return [mirror.topic.id, presence ?? 'uncertain']
    })
  )
}

export function vanishedProblem(link: string, topic: string, presence: 'deleted' | 'recreated'): LinkProblem {
  return presence === 'deleted'
    ? {
        code: 'source-topic-deleted',
        message: `Topic ${topic} was deleted at the source. Its mirror keeps the records that were copied.`,
        nextStep: `Delete the topic here, or make it an ordinary topic with \`gregor link failover ${link} ${topic}\`.`
      }
    : {
        code: 'source-topic-recreated',
        message: `Topic ${topic} was deleted and created again at the source. The new topic is not copied, because the mirror of the old one has its name.`,
        nextStep: `Save the old records that you need, and run \`gregor topics delete ${topic}\` here. The link then copies the new topic.`
      }
}
