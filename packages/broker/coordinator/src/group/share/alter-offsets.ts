import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { AlterShareGroupOffsetsResponse } from '@gregor/protocol/messages/alter-share-group-offsets'
import { rejection, type Rejection } from '../consumer/responses.ts'
import type { GroupContext } from '../context.ts'
import { appendShareChange } from './changes.ts'
import {
  initializationOf,
  type PartitionStart,
  recordsAfterInitialization,
  UNINITIALIZED_OFFSET
} from './initialize-states.ts'
import type { AlterOffsetsInput } from './inputs.ts'
import { offsetsResponse, offsetsFailure, SUCCESS } from './offsets-responses.ts'
import { openEmptyShareGroup, openShareGroup } from './open-group.ts'
import type { CallOutcome } from './state-calls.ts'
import { startJob, waitForJob } from './state-jobs.ts'

/** A topic in the request. Each of its partitions has either an error or an index into the list of start offsets. */
interface PlannedTopic {
  readonly topicName: string
  readonly topicId: string
  readonly partitions: readonly { readonly partition: number; readonly start: number | Rejection }[]
}

/** AlterShareGroupOffsets (key 91). Sets the start offsets of an empty group, creating the group if necessary. */
export function alterShareOffsets(context: GroupContext, input: AlterOffsetsInput): void {
  const { requestId } = input
  const { groupId } = input.request
  const reject = (rejected: Rejection, now = context): void => now.respond(requestId, offsetsFailure(rejected))
  const { cluster } = context
  const isCopied = ({ topicName }: { readonly topicName: string }): boolean =>
    cluster.isCopiedQueue(groupId, cluster.topics.byName(topicName)?.id ?? ZERO_TOPIC_ID)
  // Members get no records from a topic whose state a link copies, so they cannot be using that state.
  const isUnused = input.request.topics.length > 0 && input.request.topics.every(isCopied)
  const group = (isUnused ? openShareGroup : openEmptyShareGroup)(context, groupId, { creates: true })
  if ('errorCode' in group) return reject(group)
  if (waitForJob(context, groupId, { input, reject })) return
  const { topics, starts } = plan(context, input)
  const { records, calls } = initializationOf(context, group, starts)
  startJob(context, groupId, {
    records,
    calls,
    reject: (next, rejected) => reject(rejected, next),
    finish(next, current, outcomes) {
      const count = outcomes.filter(({ errorCode }) => errorCode === ErrorCode.NONE).length
      if (count > 0) next.emit({ type: 'offsets-set', group: groupId, count })
      const responses = [offsetsResponse(requestId, responseOf(topics, outcomes))]
      appendShareChange(next, groupId, recordsAfterInitialization(next, current, { calls, outcomes }), { responses })
    }
  })
}

function plan(
  { cluster }: GroupContext,
  { request }: AlterOffsetsInput
): { readonly topics: readonly PlannedTopic[]; readonly starts: readonly PartitionStart[] } {
  const starts: PartitionStart[] = []
  const indexes = new Map<string, number>()
  const topics = request.topics.map(({ topicName, partitions: requested }) => {
    const topic = cluster.topics.byName(topicName)
    const topicId = topic?.id ?? ZERO_TOPIC_ID
    const partitions = requested.map(({ partitionIndex: partition, startOffset, stateBatches = [], notes = [] }) => {
      const name = `${topicName}-${partition}`
      if (partition < 0 || partition >= (topic?.partitionCount ?? 0)) {
        return { partition, start: rejection(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Partition ${name} does not exist`) }
      }
      // If the request lists a partition twice, the last offset wins.
      const start = indexes.get(name) ?? starts.length
      indexes.set(name, start)
      starts[start] = {
        topicId,
        partition,
        startOffset: Math.max(startOffset, UNINITIALIZED_OFFSET),
        ...(stateBatches.length > 0 && { stateBatches, notes })
      }
      return { partition, start }
    })
    return { topicName, topicId, partitions }
  })
  return { topics, starts }
}

function responseOf(topics: readonly PlannedTopic[], outcomes: readonly CallOutcome[]): AlterShareGroupOffsetsResponse {
  const responses = topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map(({ partition, start }) => {
      const { errorCode, errorMessage } = typeof start === 'number' ? outcomes[start]! : start
      return { partitionIndex: partition, errorCode, errorMessage }
    })
  }))
  return { throttleTimeMs: 0, ...SUCCESS, responses }
}
