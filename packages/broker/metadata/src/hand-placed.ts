import type { PartitionIndex, TopicId } from '@gregor/base'
import type { ConfigurationsImage } from '@gregor/config'
import { type ConfigRecord, configRecord } from './records.ts'

/**
 * Manual placements are stored as configs of a non-Kafka resource type, so that earlier versions preserve them. The
 * resource name is the topic id, the key is a partition range, and the value is the expiry time.
 */
const RESOURCE_TYPE = 1_006

/** How long the balancer refrains from moving manually placed partitions. */
const KEPT_MS = 24 * 3_600_000

export function handPlacedRecord(
  topicId: TopicId,
  { first, last }: { readonly first: number; readonly last: number },
  wallMs: number
): ConfigRecord {
  const value = String(wallMs + KEPT_MS)
  return configRecord(RESOURCE_TYPE, topicId, `${first}-${last}`, value)
}

/** Returns a predicate that tells whether a partition of the topic was placed manually and must not be moved yet. */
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

/** Returns the records that remove expired manual placements, including those whose topics have been deleted. */
export function endedHandPlaced(image: Pick<ConfigurationsImage, 'configResources'>, wallMs: number): ConfigRecord[] {
  return [...image.configResources()]
    .filter(({ type }) => type === RESOURCE_TYPE)
    .flatMap(({ name, values }) => {
      const ended = [...values].filter(([, untilMs]) => Number(untilMs) <= wallMs)
      return ended.map(([key]) => configRecord(RESOURCE_TYPE, name, key, undefined))
    })
}
