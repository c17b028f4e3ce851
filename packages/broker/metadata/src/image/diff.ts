import { forEachInSlices, type InSlices } from '../balance/in-slices.ts'
import type { BrokerRegistration, MetadataDelta, MetadataImage, PartitionImage, QuorumMember } from '../types.ts'
import { DeltaBuilder } from './delta-builder.ts'

/** Returns the difference between two images. This is the delta when a snapshot replaces a node's state. */
export function* diffImages(before: MetadataImage, after: MetadataImage): InSlices<MetadataDelta> {
  const delta = new DeltaBuilder()
  if (before.clusterId !== after.clusterId) delta.clusterId()
  for (const topic of before.topics.values()) if (!after.topics.has(topic.id)) delta.removedTopic(topic)
  yield* forEachInSlices(allPartitions(after), (partition) => {
    const old = before.partition(partition.topicId, partition.partition)
    if (!sameVersion(old, partition)) delta.partition(old, partition)
  })
  for (const id of new Set([...before.brokers.keys(), ...after.brokers.keys()])) {
    if (!sameRegistration(before.brokers.get(id), after.brokers.get(id))) delta.broker(id)
  }
  for (const id of new Set([...before.quorumMembers.keys(), ...after.quorumMembers.keys()])) {
    if (!sameMember(before.quorumMembers.get(id), after.quorumMembers.get(id))) delta.quorumMember(id)
  }
  if (before.acls.size !== after.acls.size || [...after.acls.keys()].some((text) => !before.acls.has(text)))
    delta.acls()
  yield* diffConfigs(before, after, delta)
  yield* diffConfigs(after, before, delta)
  return delta.build()
}

function* allPartitions(image: MetadataImage): Generator<PartitionImage> {
  for (const { partitions } of image.topics.values()) yield* partitions
}

/** The partition epoch increases with every change, so two states with the same epoch are equal. */
function sameVersion(before: PartitionImage | undefined, after: PartitionImage): boolean {
  return (
    before !== undefined && before.partitionEpoch === after.partitionEpoch && before.leaderEpoch === after.leaderEpoch
  )
}

function sameRegistration(before: BrokerRegistration | undefined, after: BrokerRegistration | undefined): boolean {
  return (
    before?.epoch === after?.epoch &&
    before?.fenced === after?.fenced &&
    before?.inControlledShutdown === after?.inControlledShutdown
  )
}

function sameMember(before: QuorumMember | undefined, after: QuorumMember | undefined): boolean {
  return (
    before?.directoryId === after?.directoryId &&
    before?.host === after?.host &&
    before?.port === after?.port &&
    before?.voter === after?.voter
  )
}

function diffConfigs(left: MetadataImage, right: MetadataImage, delta: DeltaBuilder): InSlices<void> {
  return forEachInSlices(left.configResources(), ({ type, name, values }) => {
    const others = right.configOverrides(type, name)
    const same = values.size === others.size && [...values].every(([key, value]) => others.get(key) === value)
    if (!same) delta.config(type, name)
  })
}
