import { PartitionIndex, TopicId } from '@gregor/base'
import type { MetadataImage, TopicImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'

/** Identifies a topic in a request. The newest versions of some APIs use the topic id. All others use the name. */
export type TopicReference = { readonly id: string } | { readonly name: string }

export function findTopic(image: MetadataImage, reference: TopicReference): TopicImage | undefined {
  return 'id' in reference ? image.topics.get(TopicId(reference.id)) : image.topicByName(reference.name)
}

export function unknownTopicCode(reference: TopicReference): number {
  return 'id' in reference ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
}

export function findPartition(topic: TopicImage, index: number): PartitionIndex | undefined {
  return topic.partitions[index] === undefined ? undefined : PartitionIndex(index)
}
