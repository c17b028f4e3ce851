import { ErrorCode } from '@gregor/protocol'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import type { ClientProcess } from '../client/client-process.ts'
import type { CoordinatorLink } from '../client/coordinator-link.ts'
import { split } from '../groups/partition-names.ts'
import { checkCode } from '../history/codes.ts'
import type { ConsumerGroupHistory } from './consumer-group-history.ts'

export interface OffsetsContext {
  readonly process: ClientProcess
  readonly coordinator: CoordinatorLink
  readonly history: ConsumerGroupHistory
}

export interface MemberIdentity {
  readonly memberId: string
  readonly memberEpoch: number
}

/** Error codes that guarantee that nothing was committed. */
const REJECTIONS: ReadonlySet<number> = new Set([
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
])

/**
 * Commits the next offset of a partition. C3: if `rejectedBecause` is set, the coordinator must reject the commit for
 * that reason. Resolves with the error code, or undefined if there was no response.
 */
export async function commitAs(
  { process, coordinator, history }: OffsetsContext,
  options: {
    readonly identity: MemberIdentity
    readonly partition: string
    readonly rejectedBecause?: string | undefined
  }
): Promise<number | undefined> {
  const { identity, partition, rejectedBecause } = options
  const { memberId, memberEpoch } = identity
  const { topic, index } = split(partition)
  const commits = history.commits(partition)
  const nodeId = await coordinator.node()
  const attempt = commits.attempt(memberEpoch, nodeId, memberId)
  const message = {
    groupId: history.groupId,
    generationIdOrMemberEpoch: memberEpoch,
    memberId,
    topics: [
      {
        name: topic,
        topicId: process.client.view.topicId(topic),
        partitions: [{ partitionIndex: index, committedOffset: attempt.offset, committedMetadata: '' }]
      }
    ]
  }
  const response = await coordinator.ask({ api: OffsetCommitApi, version: 9, message })
  const errorCode = response?.topics[0]?.partitions[0]?.errorCode
  if (errorCode !== undefined) checkCode('OffsetCommitOfMember', errorCode, process.name)
  if (errorCode === ErrorCode.NONE) {
    if (rejectedBecause !== undefined) {
      const who = `${memberId} in epoch ${memberEpoch}`
      throw history.violation('C3', `a commit of ${partition} by ${who} was acknowledged, although ${rejectedBecause}`)
    }
    commits.acknowledged(attempt, nodeId)
  }
  if (errorCode !== undefined && REJECTIONS.has(errorCode)) attempt.fate = 'refused'
  return errorCode
}

/**
 * Fetches and verifies a committed offset. By default, the request is sent without a member id. `isFinal` is set after
 * the faults end.
 */
export async function readAs(
  { process, coordinator, history }: OffsetsContext,
  options: { readonly identity?: MemberIdentity; readonly partition: string; readonly isFinal?: boolean }
): Promise<number | undefined> {
  const { identity, partition, isFinal = false } = options
  const { topic, index } = split(partition)
  const commits = history.commits(partition)
  const snapshot = commits.ask(await coordinator.node())
  const topics = [{ name: topic, topicId: process.client.view.topicId(topic), partitionIndexes: [index] }]
  const message = { groups: [{ groupId: history.groupId, ...identity, topics }] }
  const response = await coordinator.ask({ api: OffsetFetchApi, version: 9, message })
  const group = response?.groups[0]
  const result = group?.topics[0]?.partitions[0]
  const errorCode = group === undefined || group.errorCode !== ErrorCode.NONE ? group?.errorCode : result?.errorCode
  if (errorCode !== undefined) checkCode('OffsetFetchOfMember', errorCode, process.name)
  if (errorCode !== ErrorCode.NONE || result === undefined) return errorCode
  if (isFinal) commits.readFinally(result.committedOffset)
  else if (commits.read(snapshot, result.committedOffset) === 'stale') history.staleReads++
  return errorCode
}
