import { NO_BROKER, type BrokerId } from '@gregor/base'
import { type KeyPlacement, partitionFor, type TopicLayout } from '@gregor/coordinator'
import { coordinatorVersion, finalizedLevel, type MetadataImage } from '@gregor/metadata'

/** A partition of a coordinator's topic. Its leader coordinates all keys in the partition. */
export interface CoordinatorPartition {
  readonly index: number
  /** NO_BROKER if the partition has no leader. */
  readonly leader: BrokerId
}

/** Returns the partition that stores a key, such as a group id, or undefined if the topic does not exist. */
export function coordinatorPartition(
  image: MetadataImage,
  { topic, key }: { readonly topic: string; readonly key: string }
): CoordinatorPartition | undefined {
  const partitions = image.topicByName(topic)?.partitions
  if (partitions === undefined) return undefined
  const index = partitionFor(key, partitions.length, keyPlacement(image))
  return { index, leader: partitions[index]?.leader ?? NO_BROKER }
}

/** Returns the mapping from a coordinator's keys to the partitions of its topic, based on the current metadata. */
export function topicLayout(image: MetadataImage, topic: string): TopicLayout {
  return {
    partitionCount: () => image.topicByName(topic)?.partitions.length ?? 0,
    placement: () => keyPlacement(image)
  }
}

const keyPlacement = (image: MetadataImage): KeyPlacement =>
  finalizedLevel(image, coordinatorVersion) === 0 ? 'masked' : 'kafka'
