import { PartitionIndex, TopicId } from '@gregor/base'
import { parseObject, type TierObject } from '@gregor/tier/core/object-keys'
import { keyOf } from './partitions/histories.ts'

/** Parses the object key of a segment. Returns undefined for any other key. `partitionKey` comes from `keyOf`. */
export function segmentOf(key: string): (TierObject & { readonly partitionKey: string }) | undefined {
  const object = parseObject({ key, sizeBytes: Infinity })
  if (object === undefined) return undefined
  const [topicId, partition] = key.split('/').slice(-3)
  return { ...object, partitionKey: keyOf(TopicId(topicId!), PartitionIndex(Number(partition))) }
}

/** Returns the first offset at or after `from` that is not covered by any of the objects. */
export function coveredFrom(objects: Iterable<TierObject>, from: number): number {
  let end = from
  for (const { baseOffset, endOffset } of [...objects].sort((left, right) => left.baseOffset - right.baseOffset)) {
    if (baseOffset <= end) end = Math.max(end, endOffset)
  }
  return end
}
