import { ErrorCode } from '@gregor/protocol'
import type { OffsetCommitRequest, OffsetCommitResponse } from '@gregor/protocol/messages/offset-commit'
import { committedResponse, type RecordsTransaction, type RequestId } from '../../runtime/core.ts'
import { offsetAppendError } from '../responses.ts'
import type { GroupContext } from '../context.ts'
import type { GroupRecord } from '../records.ts'
import { clientRule, type OffsetRule } from './link-commit.ts'

interface OffsetsToCommit {
  readonly requestId: RequestId<OffsetCommitResponse>
  readonly request: Pick<OffsetCommitRequest, 'groupId' | 'topics'>
  /** The wall-clock time after which the offsets expire, or -1 to use the broker's retention time. */
  readonly expireTimestampMs: number
  readonly transaction?: RecordsTransaction
  readonly rule?: OffsetRule
}

/** Appends a request's offsets, and responds once they are committed. */
export function appendOffsets(context: GroupContext, commit: OffsetsToCommit): void {
  const { requestId, transaction } = commit
  const { records, response } = offsetRecords(context, commit)
  if (records.length === 0) {
    context.respond(requestId, response)
    return
  }
  const failure = (errorCode: number): OffsetCommitResponse => withError(response, offsetAppendError(errorCode))
  const responses = [committedResponse(requestId, response, failure)]
  if (records.every(({ value }) => value !== null)) return context.append(records, { responses }, transaction)
  context.append(records, { responses, whenComplete: ({ state }) => state.offsets.prune(commit.request.groupId) })
}

function offsetRecords(
  context: GroupContext,
  { request, expireTimestampMs, rule = clientRule(context) }: OffsetsToCommit
): { readonly records: readonly GroupRecord[]; readonly response: OffsetCommitResponse } {
  const { settings, now } = context
  const records: GroupRecord[] = []
  const metadataMax = settings['offset.metadata.max.bytes']
  const topics = request.topics.map(({ name, topicId, partitions }) => ({
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex, committedOffset, committedLeaderEpoch, committedMetadata }) => {
      const metadata = committedMetadata ?? ''
      // As in Kafka, the length is measured in UTF-16 code units, not bytes.
      if (metadata.length > metadataMax) {
        return { partitionIndex, errorCode: ErrorCode.OFFSET_METADATA_TOO_LARGE }
      }
      const key = { group: request.groupId, topic: name, partition: partitionIndex }
      const stored = rule(key, { offset: committedOffset, leaderEpoch: committedLeaderEpoch, metadata })
      if (typeof stored === 'number') return { partitionIndex, errorCode: stored }
      const value = stored && {
        offset: stored.offset,
        leaderEpoch: stored.leaderEpoch,
        metadata: stored.metadata,
        commitTimestampMs: now.wallMs,
        // No record format has both a mark and an expiry time.
        expireTimestampMs: stored.mark === undefined ? expireTimestampMs : -1,
        topicId,
        ...(stored.mark && { mark: stored.mark })
      }
      records.push({ type: 'offset', key, value })
      return { partitionIndex, errorCode: ErrorCode.NONE }
    })
  }))
  return { records, response: { throttleTimeMs: 0, topics } }
}

function withError(response: OffsetCommitResponse, errorCode: number): OffsetCommitResponse {
  const topics = response.topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) =>
      partition.errorCode === ErrorCode.NONE ? { ...partition, errorCode } : partition
    )
  }))
  return { ...response, topics }
}

export function commitFailure(
  { topics }: Pick<OffsetCommitRequest, 'topics'>,
  errorCode: number
): OffsetCommitResponse {
  return {
    throttleTimeMs: 0,
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode }))
    }))
  }
}
