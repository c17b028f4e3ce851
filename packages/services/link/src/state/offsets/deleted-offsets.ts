import { byTopic, type ClientContext, partitionText, type TopicPartition } from '@gregor/client'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import type { MirrorTopic } from '../task.ts'
import { fetchOffsets } from './read-offsets.ts'

/**
 * Returns the partitions in which the source says that the group has no offset. A listing cannot show that, because it
 * omits what ACLs hide. The offsets of a deleted topic do not count, because its mirror keeps the records.
 */
export async function confirmDeleted<Place extends TopicPartition>(
  { cluster, pause }: ClientContext,
  group: string,
  places: readonly Place[],
  mirrors: ReadonlyMap<string, MirrorTopic>
): Promise<Place[]> {
  const coordinator = await cluster.coordinator(group, pause)
  const topics = byTopic(places).map(({ name, items }) => ({
    name,
    topicId: ZERO_TOPIC_ID,
    partitionIndexes: items.map(({ partition }) => partition)
  }))
  const version = coordinator.served.get(OffsetFetchApi.key)?.max ?? 0
  const [response] = await fetchOffsets(coordinator, [group], version, { requiresStable: true }, topics)
  if (response?.errorCode !== ErrorCode.NONE) return []
  // A coordinator learns that a topic is gone before it deletes the offsets, but another broker may not have.
  const metadata = await coordinator.request(
    MetadataApi,
    { topics: topics.map(({ name, topicId }) => ({ name, topicId })), allowAutoTopicCreation: false },
    { min: 4 }
  )
  const present = metadata.topics.filter(({ name, errorCode, topicId }) => {
    const found = mirrors.get(name!)
    const isSame = found?.mirror.hasSourceId !== true || topicId === ZERO_TOPIC_ID || topicId === found.topic.id
    return errorCode === ErrorCode.NONE && isSame
  })
  const deleted = response.topics
    .filter(({ name }) => present.some((topic) => topic.name === name))
    .flatMap(({ name: topic, partitions }) =>
      partitions
        .filter(({ errorCode, committedOffset }) => errorCode === ErrorCode.NONE && committedOffset < 0)
        .map(({ partitionIndex: partition }) => partitionText({ topic, partition }))
    )
  const names = new Set(deleted)
  return places.filter((place) => names.has(partitionText(place)))
}
