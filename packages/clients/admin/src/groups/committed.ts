import {
  byPlace,
  checked,
  type CommittedOffset,
  type Connection,
  KafkaError,
  noMember,
  partitionText,
  sendCommit
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import { inUseText } from './in-use.ts'

/** The last version that identifies topics by name. Later versions use topic ids. */
const FETCH_BY_NAME_MAX = 9

export const offsetsByPartition = (offsets: readonly CommittedOffset[]): ReadonlyMap<string, number> =>
  new Map(offsets.map((committed) => [partitionText(committed), committed.offset]))

export async function committedOffsets(coordinator: Connection, group: string): Promise<CommittedOffset[]> {
  const [response] = await offsetsOfGroups(coordinator, [group])
  checked(response?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, `the offsets of group ${group}`)
  return response!.offsets
}

export async function offsetsOfGroups(
  coordinator: Connection,
  ids: readonly string[]
): Promise<{ readonly group: string; readonly errorCode: number; readonly offsets: CommittedOffset[] }[]> {
  const { groups } = await coordinator.request(
    OffsetFetchApi,
    { groups: ids.map((groupId) => ({ groupId, topics: null })) },
    { min: 8, max: FETCH_BY_NAME_MAX }
  )
  return groups.map(({ groupId: group, errorCode, topics }) => {
    const offsets = topics.flatMap(({ name: topic, partitions }): CommittedOffset[] =>
      partitions.map(({ partitionIndex: partition, committedOffset: offset }) => ({ topic, partition, offset }))
    )
    return { group, errorCode, offsets: offsets.filter(({ offset }) => offset >= 0).toSorted(byPlace) }
  })
}

/** The group must have no members. Throws a KafkaError that lists any rejected partitions along with the reason. */
export async function commitOffsets(
  coordinator: Connection,
  group: string,
  offsets: readonly CommittedOffset[]
): Promise<void> {
  const rejected = await sendCommit(coordinator, group, { offsets, identity: noMember })
  const first = rejected[0]
  if (first === undefined) return
  const what = `cannot commit offsets of group ${group} for ${rejected.map(partitionText).join(', ')}`
  if (first.errorCode !== ErrorCode.UNKNOWN_MEMBER_ID) return checked(first.errorCode, what)
  throw new KafkaError(`${what}: the group ${inUseText(group)}`, { code: ErrorCode.NON_EMPTY_GROUP })
}
