import {
  responseText,
  byPlace,
  byTopic,
  checked,
  type CommittedOffset,
  type Connection,
  KafkaError,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode, isRedriveGroup } from '@gregor/protocol'
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { DeleteShareGroupOffsetsApi } from '@gregor/protocol/messages/delete-share-group-offsets'
import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import type { Session } from '../session.ts'

export interface ShareOffset extends TopicPartition {
  /** The first unfinished offset. Null if no member has fetched yet, or if `errorCode` is set. */
  readonly startOffset: number | null
  /** The number of unfinished records (KIP-1226), or null if unknown. */
  readonly lag: number | null
  /** For a redrive group, the leader epoch in which the start offset was set. Negative if unknown. */
  readonly leaderEpoch?: number
  readonly errorCode: number
}

/** Returns every partition in which a share group has state. Returns an empty list if the group does not exist. */
export async function shareOffsets(coordinator: Connection, group: string): Promise<ShareOffset[]> {
  const [response] = await offsetsOfShareGroups(coordinator, [group])
  if (response?.errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return []
  const { errorCode = ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage } = response ?? {}
  checked(errorCode, `the offsets of group ${group}`, errorMessage)
  return response!.offsets
}

export async function offsetsOfShareGroups(coordinator: Connection, ids: readonly string[]) {
  const { groups } = await coordinator.request(DescribeShareGroupOffsetsApi, {
    groups: ids.map((groupId) => ({ groupId, topics: null }))
  })
  return groups.map(({ groupId: group, errorCode, errorMessage, topics }) => {
    const offsets = topics.flatMap(({ topicName: topic, partitions }) =>
      partitions.map((response): ShareOffset => ({
        topic,
        partition: response.partitionIndex,
        startOffset: response.startOffset < 0 ? null : response.startOffset,
        lag: response.lag < 0 ? null : response.lag,
        ...(isRedriveGroup(group) && { leaderEpoch: response.leaderEpoch }),
        errorCode: response.errorCode
      }))
    )
    const isRemovedCheckpoint = (at: ShareOffset): boolean =>
      isRedriveGroup(group) && at.startOffset === null && at.errorCode === ErrorCode.NONE
    return { group, errorCode, errorMessage, offsets: offsets.filter((at) => !isRemovedCheckpoint(at)).sort(byPlace) }
  })
}

/** Throws if a partition's start offset is unreadable, so that callers do not mistake the partition for a new one. */
export function startsIn(offsets: readonly ShareOffset[]): CommittedOffset[] {
  return offsets.flatMap(({ topic, partition, startOffset, errorCode }) => {
    // The start offset is valid even if the lag could not be computed because the leader was unreachable.
    if (startOffset !== null) return [{ topic, partition, offset: startOffset }]
    checked(errorCode, `the start offset in ${partitionText({ topic, partition })}`)
    return []
  })
}

export const shareStarts = async (coordinator: Connection, group: string): Promise<CommittedOffset[]> =>
  startsIn(await shareOffsets(coordinator, group))

/** Sets the start offsets of a share group that has no members. Creates the group if it does not exist. */
export async function alterShareOffsets(
  coordinator: Connection,
  group: string,
  offsets: readonly CommittedOffset[]
): Promise<void> {
  const response = await coordinator.request(AlterShareGroupOffsetsApi, {
    groupId: group,
    topics: byTopic(offsets).map(({ name, items }) => ({
      topicName: name,
      partitions: items.map(({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset }))
    }))
  })
  const all = [response, ...response.responses.flatMap(({ partitions }) => partitions)]
  const rejection = all.find(({ errorCode }) => errorCode !== ErrorCode.NONE)
  if (rejection === undefined) return
  const { errorCode, errorMessage } = rejection
  const why =
    errorCode === ErrorCode.NON_EMPTY_GROUP
      ? 'the group has members: stop its workers first'
      : responseText(errorCode, errorMessage)
  throw new KafkaError(`cannot set the start offsets of group ${group}: ${why}`, { code: errorCode })
}

/** Deletes a share group's state for the given topics. The group must have no members. */
export async function deleteShareOffsets(
  coordinator: Connection,
  group: string,
  names: readonly string[]
): Promise<void> {
  const topics = names.map((topicName) => ({ topicName }))
  const response = await coordinator.request(DeleteShareGroupOffsetsApi, { groupId: group, topics })
  for (const { errorCode } of [response, ...response.responses])
    checked(errorCode, `the offsets of group ${group} were not deleted`)
}

export async function setStartOffsets(
  { cluster, pause }: Session,
  group: string,
  offsets: readonly CommittedOffset[]
): Promise<void> {
  await alterShareOffsets(await cluster.coordinator(group, pause), group, offsets)
}
