import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import type { Connection } from '../connection.ts'
import { byTopic, type TopicPartition } from '../partitions.ts'

/** The last version of OffsetFetch and OffsetCommit that identifies topics by name. */
const BY_NAME_MAX = 9

export interface CommittedOffset extends TopicPartition {
  readonly offset: number
  readonly metadata?: string
  readonly leaderEpoch?: number
}

export interface GroupIdentity {
  readonly memberId: string
  readonly generationIdOrMemberEpoch: number
}

/** The identity that a non-member uses to commit offsets. */
export const noMember: GroupIdentity = { memberId: '', generationIdOrMemberEpoch: -1 }

/** Returns the offsets and the first error. A pending transactional offset causes a retriable error (KIP-447). */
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
    { min: BY_NAME_MAX, max: BY_NAME_MAX }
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

/** Commits offsets, and returns the partitions that the coordinator rejected. */
export async function sendCommit(
  coordinator: Connection,
  group: string,
  { offsets, identity }: { readonly offsets: readonly CommittedOffset[]; readonly identity: GroupIdentity }
): Promise<(TopicPartition & { readonly errorCode: number })[]> {
  const message = { groupId: group, ...identity, topics: offsetTopics(offsets) }
  const { topics } = await coordinator.request(OffsetCommitApi, message, { max: BY_NAME_MAX })
  return topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
      .map(({ partitionIndex, errorCode }) => ({ topic: name, partition: partitionIndex, errorCode }))
  )
}

export const offsetTopics = (offsets: readonly CommittedOffset[]) =>
  byTopic(offsets).map(({ name, items }) => ({
    name,
    topicId: ZERO_TOPIC_ID,
    partitions: items.map(({ partition, offset, leaderEpoch = -1, metadata = '' }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedLeaderEpoch: leaderEpoch,
      committedMetadata: metadata
    }))
  }))
