import { groupBy } from '@gregor/base'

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

export function byTopic<Item extends TopicPartition>(
  items: readonly Item[]
): { readonly name: string; readonly items: Item[] }[] {
  const topics = groupBy(items, ({ topic }) => topic)
  return Array.from(topics, ([name, all]) => ({ name, items: all }))
}

export function without<Partition extends TopicPartition>(
  places: readonly Partition[],
  others: readonly TopicPartition[]
): Partition[] {
  const names = new Set(others.map(partitionText))
  return places.filter((place) => !names.has(partitionText(place)))
}
