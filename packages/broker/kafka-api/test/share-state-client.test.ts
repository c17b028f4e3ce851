import { LeaderEpoch, PartitionIndex } from '@gregor/base'
import { type ShareStates, type StateBatch, withoutState } from '@gregor/coordinator'
import { ErrorCode } from '@gregor/protocol'
import { WriteShareGroupStateApi } from '@gregor/protocol/messages/write-share-group-state'
import { expect, test } from '@jest/globals'
import { shareStateApis } from '../src/share-state/state-handlers.ts'
import { MESSAGE_BATCHES_MAX, perRequest } from '../src/share-state/state-requests.ts'
import { Harness } from './support/harness.ts'

const turn = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve))
const ticket = { coordinatorPartition: 0, coordinatorEpoch: 0, sequence: 0 }
const manyBatches: readonly StateBatch[] = Array(0.6 * MESSAGE_BATCHES_MAX)

/** Broker 1 is the coordinator for all share partitions. The keys alternate between two topics. */
async function withKeys(count: number) {
  const harness = new Harness()
  const leaders = Array.from({ length: count }, () => 1)
  const topicIds = ['a', 'b'].map((name) => harness.cluster.addTopic({ name, leaders }))
  harness.cluster.addTopic({ name: '__share_group_state', leaders: [1, 1, 1] })
  await turn()
  const keys = leaders.map((_, index) => ({
    groupId: 'workers',
    topicId: topicIds[index % 2]!,
    partition: PartitionIndex(index)
  }))
  return { harness, keys, states: harness.ports.shareStates }
}

test('calls in one event-loop iteration are batched by group and API, and each call gets its own result', async () => {
  const { harness, keys, states } = await withKeys(64)
  await Promise.all(
    keys.map((key) => states.initialize(key, { stateEpoch: 1, startOffset: 100 + key.partition, ticket }))
  )
  const [other, deleted, ...summaries] = await Promise.all([
    states.readSummary({ ...keys[0]!, groupId: 'others' }),
    states.delete({ ...keys[0]!, groupId: 'gone' }, ticket),
    ...keys.map((key) => states.readSummary(key))
  ])
  expect([other.startOffset, deleted.errorCode]).toEqual([-1, ErrorCode.NONE])
  expect(summaries.map(({ startOffset }) => startOffset)).toEqual(keys.map(({ partition }) => 100 + partition))
  expect(harness.brokers.asked.map(({ apiKey }) => apiKey)).toEqual([83, 87, 86, 87])
})

test('a non-retriable error is not retried', async () => {
  const { harness, keys, states } = await withKeys(1)
  const reads = [keys[0]!, { ...keys[0]!, partition: PartitionIndex(9) }].map((key) => states.read(key, LeaderEpoch(0)))
  const codes = (await Promise.all(reads)).map(({ errorCode }) => errorCode)
  expect(codes).toEqual([ErrorCode.INVALID_REQUEST, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION])
  expect(harness.brokers.asked).toHaveLength(1)
})

test('large changes are split across several requests', async () => {
  const { keys } = await withKeys(5)
  const queries = keys.map((key) => ({
    api: WriteShareGroupStateApi,
    key,
    fields: { stateBatches: manyBatches, notes: [] }
  }))
  expect(Array.from(perRequest(queries), ({ length }) => length)).toEqual([2, 2, 1])
})

test('a retriable error is returned for each share partition whose state does not fit in the response', async () => {
  const read: ShareStates['read'] = () =>
    Promise.resolve({ ...withoutState(ErrorCode.NONE), stateBatches: manyBatches })
  const { handler } = shareStateApis({ read } as ShareStates).find(({ api }) => api.key === 84)!
  const request = {
    groupId: 'workers',
    topics: [{ topicId: 'a', partitions: [0, 1, 2].map((partition) => ({ partition })) }]
  }
  const codes = [ErrorCode.NONE, ErrorCode.NONE, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]
  const { results } = (await handler.handle(request, undefined as never)) as {
    results: { partitions: { errorCode: number }[] }[]
  }
  expect(results[0]!.partitions.map(({ errorCode }) => errorCode)).toEqual(codes)
})
