import {
  byTopic,
  checked,
  type ClientContext,
  type Connection,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode, ShareDetail } from '@gregor/protocol'
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { DeleteGroupsApi } from '@gregor/protocol/messages/delete-groups'
import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import { ShareGroupDescribeApi } from '@gregor/protocol/messages/share-group-describe'
import { bytesOf, progressBefore, queueFieldsOf, type QueueOffset } from './progress.ts'

/** The requests with which a link reads and writes the state of share groups. */

const REQUEST_BYTES = 4 << 20

async function describe(coordinator: Connection, groupId: string, places: readonly TopicPartition[], detail: number) {
  const topics = byTopic(places).map(({ name, items }) => ({
    topicName: name,
    partitions: items.map(({ partition }) => partition)
  }))
  const { groups } = await coordinator.request(DescribeShareGroupOffsetsApi, { groups: [{ groupId, topics }], detail })
  if (groups[0]!.errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) checked(groups[0]!.errorCode, `share group ${groupId}`)
  return groups[0]!.topics
}

/** Reads a partition's state. The start offset is read again, because it may have moved. */
export async function readState(coordinator: Connection, group: string, old: QueueOffset): Promise<QueueOffset> {
  const found = (await describe(coordinator, group, [old], ShareDetail.state))[0]?.partitions[0]
  if (found === undefined) return old
  checked(found.errorCode, `the state of share group ${group} in ${partitionText(old)}`, found.errorMessage)
  const { startOffset: offset, stateBatches, notes, seenEndOffset } = found
  if (offset < 0) return old
  const { progress, lag } = queueFieldsOf(found)
  const read = { ...old, offset, lag, progress: progress && { ...progress, state: { stateBatches, notes } } }
  return progressBefore(read, seenEndOffset)
}

/** Returns those of the partitions, by `partitionText`, in which the group has finished every record. */
export async function findDrained(
  { cluster, pause }: ClientContext,
  group: string,
  places: readonly TopicPartition[]
): Promise<Set<string>> {
  const topics = await describe(await cluster.coordinator(group, pause), group, places, ShareDetail.offsets)
  return new Set(
    topics.flatMap(({ topicName: topic, partitions }) =>
      partitions
        .filter(({ errorCode, startOffset, lag }) => errorCode === ErrorCode.NONE && startOffset >= 0 && lag === 0)
        .map(({ partitionIndex: partition }) => partitionText({ topic, partition }))
    )
  )
}

export async function hasShareGroup({ cluster, pause }: ClientContext, group: string): Promise<boolean> {
  const coordinator = await cluster.coordinator(group, pause)
  const request = { groupIds: [group], includeAuthorizedOperations: false }
  const { errorCode } = (await coordinator.request(ShareGroupDescribeApi, request)).groups[0]!
  if (errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) checked(errorCode, `share group ${group}`)
  return errorCode === ErrorCode.NONE
}

/**
 * Returns those of the partitions in which the group has no start offset, and whether the group is gone. It asks by
 * name, because a listing silently omits what ACLs hide. A topic that was itself deleted does not count.
 */
export async function findRemoved<Place extends TopicPartition>(
  source: ClientContext,
  group: string,
  places: readonly Place[],
  topicIdOf: (topic: string) => string | undefined
): Promise<{ readonly removed: readonly Place[]; readonly isGone: boolean }> {
  if (!(await hasShareGroup(source, group))) return { removed: places, isGone: true }
  const coordinator = await source.cluster.coordinator(group, source.pause)
  const unset = new Set<string>()
  for (const { topicName: topic, topicId, partitions } of await describe(
    coordinator,
    group,
    places,
    ShareDetail.offsets
  ))
    for (const { partitionIndex: partition, ...found } of partitions)
      if (topicId === topicIdOf(topic) && found.errorCode === ErrorCode.NONE && found.startOffset < 0)
        unset.add(partitionText({ topic, partition }))
  return { removed: places.filter((place) => unset.has(partitionText(place))), isGone: false }
}

/** Returns false if a group of another type has the id. */
export async function writeStates(
  coordinator: Connection,
  groupId: string,
  offsets: readonly QueueOffset[]
): Promise<boolean> {
  for (let from = 0, to = 0; from < offsets.length; from = to) {
    for (let bytes = 0; to < offsets.length && bytes < REQUEST_BYTES; to++) bytes += bytesOf(offsets[to]!)
    const topics = byTopic(offsets.slice(from, to)).map(({ name: topicName, items }) => ({
      topicName,
      partitions: items.map(({ partition, offset, progress }) => ({
        partitionIndex: partition,
        startOffset: offset,
        ...progress?.state
      }))
    }))
    const response = await coordinator.request(AlterShareGroupOffsetsApi, { groupId, topics })
    if (response.errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return false
    for (const { errorCode, errorMessage } of [response, ...response.responses.flatMap(({ partitions }) => partitions)])
      // The coordinator accepts members once it has learned that the link copies the group.
      checked(
        errorCode === ErrorCode.NON_EMPTY_GROUP ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : errorCode,
        `share group ${groupId}`,
        errorMessage
      )
  }
  return true
}

/** Returns false if the group has members. */
export async function deleteGroup(coordinator: Connection, group: string): Promise<boolean> {
  const { errorCode } = (await coordinator.request(DeleteGroupsApi, { groupsNames: [group] })).results[0]!
  if (errorCode === ErrorCode.NON_EMPTY_GROUP) return false
  if (errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) checked(errorCode, `share group ${group}`)
  return true
}
