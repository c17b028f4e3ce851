import { groupBy } from '@gregor/base'

/** A partition of a topic. */
export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

/** `topic-0`, as Kafka writes it; also the key of maps by partition. */
export const partitionText = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`

/** Sorts by topic, then by partition. */
export const byPlace = (a: TopicPartition, b: TopicPartition): number =>
  a.topic === b.topic ? a.partition - b.partition : a.topic < b.topic ? -1 : 1

/** Partitions grouped by topic, as requests have them. */
export function byTopic<Item extends TopicPartition>(
  items: readonly Item[]
): { readonly name: string; readonly items: Item[] }[] {
  const topics = groupBy(items, ({ topic }) => topic)
  return Array.from(topics, ([name, all]) => ({ name, items: all }))
}

/** Returns the partitions that are not in `others`. */
export function without<Place extends TopicPartition>(
  places: readonly Place[],
  others: readonly TopicPartition[]
): Place[] {
  const names = new Set(others.map(partitionText))
  return places.filter((place) => !names.has(partitionText(place)))
}
