import { groupBy } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import { KafkaError } from './errors.ts'

export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

export interface FetchPosition extends TopicPartition {
  readonly offset: number
}

/** Formats a partition as Kafka does (`topic-0`). Also used as a map key. */
export const partitionText = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

export const byPlace = (a: TopicPartition, b: TopicPartition): number =>
  a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1

export const unknownPartition = ({ topic, partition }: TopicPartition, count: number): KafkaError =>
  new KafkaError(`topic ${topic} has no partition ${partition}; valid partitions are 0 to ${count - 1}`, {
    code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  })

/** Returns all partitions of a topic in order. `only` selects a single partition, which must exist. */
export function selectPartitions(
  topic: string,
  { partitions }: MetadataResponseTopic,
  only?: number
): TopicPartition[] {
  if (only === undefined) return partitions.map((_, partition) => ({ topic, partition }))
  if (only >= partitions.length) throw unknownPartition({ topic, partition: only }, partitions.length)
  return [{ topic, partition: only }]
}

export function byTopic<Item extends TopicPartition>(items: readonly Item[]): { name: string; items: Item[] }[] {
  const topics = groupBy(items, ({ topic }) => topic)
  return Array.from(topics, ([name, all]) => ({ name, items: all }))
}

export function without<Item extends TopicPartition>(
  places: readonly Item[],
  others: readonly TopicPartition[]
): Item[] {
  const names = new Set(others.map(partitionText))
  return places.filter((place) => !names.has(partitionText(place)))
}
