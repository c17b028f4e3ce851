import { groupBy } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { MetadataResponse } from '@gregor/protocol/messages/metadata'
import { KafkaError } from './errors.ts'
import { type TopicPartition, partitionText } from './partitions.ts'

/** Keyed by `partitionText`. Omits partitions that have no leader or do not exist. */
export async function leadersOf(
  cluster: { metadata(topics: readonly string[]): Promise<MetadataResponse> },
  partitions: readonly TopicPartition[]
): Promise<ReadonlyMap<string, number>> {
  const names = [...new Set(partitions.map(({ topic }) => topic))]
  return leadersIn(await cluster.metadata(names))
}

export function leadersIn({ topics }: MetadataResponse): ReadonlyMap<string, number> {
  const leaders = new Map<string, number>()
  for (const { name, partitions: all } of topics)
    for (const { partitionIndex, leaderId, errorCode } of all)
      if (leaderId >= 0 && errorCode !== ErrorCode.LEADER_NOT_AVAILABLE)
        leaders.set(partitionText({ topic: name ?? '', partition: partitionIndex }), leaderId)
  return leaders
}

export function byLeader<Item extends TopicPartition>(
  items: readonly Item[],
  leaders: ReadonlyMap<string, number>
): ReadonlyMap<number, Item[]> {
  const groups = groupBy(items, (item) => leaders.get(partitionText(item)) ?? -1)
  groups.delete(-1)
  return groups
}

export function noLeader(place: TopicPartition): KafkaError {
  const name = partitionText(place)
  return new KafkaError(`${name} has no leader; run \`gregor why ${name}\` to see why`, {
    code: ErrorCode.LEADER_NOT_AVAILABLE
  })
}
