import { ZERO_TOPIC_ID } from '@gregor/base'
import {
  answerText,
  byPlace,
  byTopic,
  checked,
  type Connection,
  KafkaError,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { OffsetFetchApi, type OffsetFetchResponseGroup } from '@gregor/protocol/messages/offset-fetch'

/** The newest versions with topic names; later ones have ids. */
const FETCH_BY_NAME_MAX = 9
const COMMIT_BY_NAME_MAX = 9
/** The identity in a commit from outside the group. */
export const noMember = { memberId: '', generationIdOrMemberEpoch: -1 }

export interface CommittedOffset extends TopicPartition {
  readonly offset: number
  readonly metadata?: string
}

/** By `partitionText`. */
export const offsetsByPartition = (offsets: readonly CommittedOffset[]): ReadonlyMap<string, number> =>
  new Map(offsets.map((committed) => [partitionText(committed), committed.offset]))

/** All committed offsets of a group. */
export async function committedOffsets(coordinator: Connection, group: string): Promise<CommittedOffset[]> {
  const [answer] = await offsetsOfGroups(coordinator, [group])
  checked(answer?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, `the offsets of group ${group}`)
  return answer!.offsets
}

/** All committed offsets of several groups of one coordinator, in one request. */
export async function offsetsOfGroups(
  coordinator: Connection,
  ids: readonly string[]
): Promise<{ readonly group: string; readonly errorCode: number; readonly offsets: CommittedOffset[] }[]> {
  const { groups } = await coordinator.request(
    OffsetFetchApi,
    { groups: ids.map((groupId) => ({ groupId, topics: null })) },
    { min: 8, max: FETCH_BY_NAME_MAX }
  )
  return groups.map((answer) => ({ group: answer.groupId, errorCode: answer.errorCode, offsets: offsetsIn(answer) }))
}

function offsetsIn({ topics }: OffsetFetchResponseGroup): CommittedOffset[] {
  return topics
    .flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, committedOffset }) => ({
        topic: name,
        partition: partitionIndex,
        offset: committedOffset
      }))
    )
    .filter(({ offset }) => offset >= 0)
    .toSorted(byPlace)
}

/** The committed offsets of those partitions that have one, and the first error. Offsets in open transactions are an error. */
export async function fetchCommitted(
  coordinator: Connection,
  group: string,
  wanted: {
    readonly partitions: readonly TopicPartition[]
    readonly identity?: { readonly memberId: string; readonly memberEpoch: number }
  }
): Promise<{ readonly errorCode: number; readonly offsets: readonly CommittedOffset[] }> {
  const topics = byTopic(wanted.partitions).map(({ name, items }) => ({
    name,
    topicId: ZERO_TOPIC_ID,
    partitionIndexes: items.map(({ partition }) => partition)
  }))
  const { groups } = await coordinator.request(
    OffsetFetchApi,
    { groups: [{ groupId: group, ...wanted.identity, topics }], requireStable: true },
    { min: FETCH_BY_NAME_MAX, max: FETCH_BY_NAME_MAX }
  )
  const found = groups[0]?.topics.flatMap(({ name, partitions }) => partitions.map((of) => ({ name, ...of }))) ?? []
  const codes = [groups[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, ...found.map(({ errorCode }) => errorCode)]
  return {
    errorCode: codes.find((code) => code !== ErrorCode.NONE) ?? ErrorCode.NONE,
    offsets: found
      .filter(({ committedOffset }) => committedOffset >= 0)
      .map(({ name, partitionIndex, committedOffset, metadata }) => ({
        topic: name,
        partition: partitionIndex,
        offset: committedOffset,
        metadata: metadata ?? ''
      }))
  }
}

/** Commits for a group without members; throws a KafkaError that names the refused partitions and the reason. */
export async function commitOffsets(
  coordinator: Connection,
  group: string,
  offsets: readonly CommittedOffset[]
): Promise<void> {
  const refused = await sendCommit(coordinator, group, { offsets, identity: noMember })
  const first = refused[0]
  if (first === undefined) return
  const why =
    first.errorCode === ErrorCode.UNKNOWN_MEMBER_ID
      ? 'the group has members: stop its consumers first'
      : answerText(first.errorCode)
  throw new KafkaError(`cannot commit offsets of group ${group} for ${refused.map(partitionText).join(', ')}: ${why}`, {
    code: first.errorCode
  })
}

/** Commits in the name of a member or without one; resolves with the refused partitions. */
export async function sendCommit(
  coordinator: Connection,
  group: string,
  {
    offsets,
    identity
  }: {
    readonly offsets: readonly CommittedOffset[]
    readonly identity: { readonly memberId: string; readonly generationIdOrMemberEpoch: number }
  }
): Promise<(TopicPartition & { readonly errorCode: number })[]> {
  const { topics } = await coordinator.request(
    OffsetCommitApi,
    {
      groupId: group,
      ...identity,
      topics: byTopic(offsets).map(({ name, items }) => ({
        name,
        topicId: ZERO_TOPIC_ID,
        partitions: items.map(({ partition, offset, metadata = '' }) => ({
          partitionIndex: partition,
          committedOffset: offset,
          committedMetadata: metadata
        }))
      }))
    },
    { max: COMMIT_BY_NAME_MAX }
  )
  return topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
      .map(({ partitionIndex, errorCode }) => ({ topic: name, partition: partitionIndex, errorCode }))
  )
}
