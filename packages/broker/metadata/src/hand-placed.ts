import type { PartitionIndex, TopicId } from '@gregor/base'
import type { ConfigurationsImage } from '@gregor/config'
import type { ConfigRecord } from './records.ts'

/**
 * Stored as configs of a resource type that Kafka does not have: versions that know nothing of it keep them so. The name is the id of
 * a topic, the key its first and last partition, and the value says until when.
 */
const RESOURCE_TYPE = 1_006

/** For so long the balancer leaves partitions where people have put them. */
const KEPT_MS = 24 * 3_600_000

/** People have chosen the replicas of these partitions. */
export function handPlacedRecord(
  topicId: TopicId,
  { first, last }: { readonly first: number; readonly last: number },
  wallMs: number
): ConfigRecord {
  const value = String(wallMs + KEPT_MS)
  return { type: 'config', resourceType: RESOURCE_TYPE, resourceName: topicId, key: `${first}-${last}`, value }
}

/** Tells the partitions of a topic that stay where people have put them. */
export function handPlaced(
  image: Pick<ConfigurationsImage, 'configOverrides'>,
  topicId: TopicId,
  wallMs: number
): (partition: PartitionIndex) => boolean {
  const kept = new Set<number>()
  for (const [key, untilMs] of image.configOverrides(RESOURCE_TYPE, topicId)) {
    if (Number(untilMs) <= wallMs) continue
    const [first = 0, last = first] = key.split('-').map(Number)
    for (let partition = first; partition <= last; partition++) kept.add(partition)
  }
  return (partition) => kept.has(partition)
}

/** The records that forget what is over, also of topics that are deleted. */
export function endedHandPlaced(image: Pick<ConfigurationsImage, 'configResources'>, wallMs: number): ConfigRecord[] {
  return [...image.configResources()].flatMap(({ type, name: resourceName, values }) =>
    type !== RESOURCE_TYPE
      ? []
      : [...values]
          .filter(([, untilMs]) => Number(untilMs) <= wallMs)
          .map(([key]): ConfigRecord => ({
            type: 'config',
            resourceType: RESOURCE_TYPE,
            resourceName,
            key,
            value: undefined
          }))
  )
}
