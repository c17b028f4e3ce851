import { expect, jest, test } from '@jest/globals'
import { Offset } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { kinds, type Link } from '@gregor/metadata'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { DeleteRecordsApi } from '@gregor/protocol/messages/delete-records'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import type { ForwardWrites } from '@gregor/replication'
import type { CheckSchemas } from '../../src/ports.ts'
import { refusedOutcome } from '../../src/transactions/transactional-entries.ts'
import { Harness, type HarnessOptions } from '../support/harness.ts'
import { batchOf } from '../support/records.ts'

function setUp(options: HarnessOptions = {}) {
  const checkSchemas = jest.fn<CheckSchemas>().mockResolvedValue(undefined)
  const harness = new Harness({ ...options, ports: { checkSchemas, ...options.ports } })
  const guarded = harness.cluster.addTopic({ name: 'guarded', leaders: [1] })
  const open = harness.cluster.addTopic({ name: 'open', leaders: [1] })
  const set = (key: string, value = 'true') =>
    harness.cluster.setConfig(ConfigResourceType.topic, 'guarded', key, value)
  const produce = async (...topicIds: string[]) => {
    const topicData = topicIds.map((topicId) => ({ topicId, partitionData: [{ index: 0, records: batchOf(['a']) }] }))
    const { responses } = await harness.call(ProduceApi, 13, { acks: -1, timeoutMs: 1000, topicData })
    return responses.flatMap(({ partitionResponses }) => partitionResponses)
  }
  return { harness, checkSchemas, guarded, open, set, produce }
}

test('confluent.value.schema.validation: batches are validated only if their topic has this config', async () => {
  const { harness, checkSchemas, guarded, open, set, produce } = setUp()
  await produce(guarded)
  set('confluent.value.schema.validation')
  checkSchemas.mockResolvedValue({
    code: ErrorCode.INVALID_RECORD,
    message: 'all',
    recordErrors: [{ batchIndex: 0, message: 'one' }]
  })
  expect(await produce(guarded, open)).toMatchObject([
    { errorCode: 87, errorMessage: 'all', recordErrors: [{ batchIndex: 0, batchIndexErrorMessage: 'one' }] },
    { errorCode: 0 }
  ])
  expect(checkSchemas).toHaveBeenCalledTimes(1)
  expect(harness.replicas.appends[1]!.entries).toMatchObject([{ topicId: open }])
})

test('confluent.key.schema.validation, confluent.key.subject.name.strategy, confluent.value.subject.name.strategy: keys and values have separate rules', async () => {
  const { checkSchemas, guarded, set, produce } = setUp()
  const rules = [
    { topic: 'guarded', field: 'key', strategy: 'One' },
    { topic: 'guarded', field: 'value', strategy: 'Other' }
  ]
  for (const { field, strategy } of rules) {
    set(`confluent.${field}.schema.validation`)
    set(`confluent.${field}.subject.name.strategy`, strategy)
  }
  await produce(guarded)
  expect(checkSchemas.mock.calls[0]![1]).toEqual(rules)
})

test('batches are appended in order even if the schema check of an earlier batch is slow', async () => {
  const { checkSchemas, guarded, set, produce } = setUp()
  set('confluent.value.schema.validation')
  checkSchemas.mockImplementationOnce(() => new Promise((resolve) => setImmediate(() => resolve(undefined))))
  expect(await Promise.all([produce(guarded), produce(guarded)])).toMatchObject([
    [{ baseOffset: 0 }],
    [{ baseOffset: 1 }]
  ])
})

test('a batch that cannot be validated gets a retriable error', async () => {
  const { harness, checkSchemas, guarded, set, produce } = setUp()
  set('confluent.value.schema.validation')
  checkSchemas.mockRejectedValue(new Error('no leader'))
  const postpone = jest.spyOn(harness.replicas, 'postpone')
  const [response] = await produce(guarded)
  expect(errorInfo(response!.errorCode).retriable).toBe(true)
  expect(postpone).toHaveBeenCalledTimes(1)
  expect(harness.replicas.appends).toEqual([])
})

test.each([
  ['User:root', ErrorCode.NONE],
  ['User:other', ErrorCode.TOPIC_AUTHORIZATION_FAILED]
])(
  'gregor.protected: %s gets error code %i when it produces to the topic or deletes it',
  async (principal, errorCode) => {
    for (const version of [5, 6]) {
      const { harness, guarded, open, set, produce } = setUp({ principal, config: { 'super.users': 'User:root' } })
      set('gregor.protected')
      expect(await produce(open, guarded)).toMatchObject([{ errorCode: 0 }, { errorCode }])
      const named =
        version === 5
          ? { topicNames: ['open', 'guarded'], topics: [] }
          : { topicNames: [], topics: [open, guarded].map((topicId) => ({ name: null, topicId })) }
      const passing = errorCode === ErrorCode.NONE ? ['open', 'guarded'] : ['open']
      harness.controller.answers.set(DeleteTopicsApi.key, {
        responses: passing.map((name) => ({ name, topicId: open, errorCode: 0 }))
      })
      for (const topicId of [open, guarded]) setImmediate(() => harness.cluster.removeTopic(topicId))
      const { responses } = await harness.call(DeleteTopicsApi, version, { ...named, timeoutMs: 0 })
      expect(harness.controller.forwarded[0]!.request).toHaveProperty(
        [version === 5 ? 'topicNames' : 'topics', 'length'],
        passing.length
      )
      expect(responses).toMatchObject([{ errorCode: 0 }, { errorCode }])
    }
  }
)

test('a protected topic rejects DeleteRecords and CreatePartitions', async () => {
  const { harness, set } = setUp()
  set('gregor.protected')
  const refused = [{ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }]
  const topics = [{ name: 'guarded', count: 2, assignments: null, partitions: [{ partitionIndex: 0, offset: -1 }] }]
  const request = { topics, timeoutMs: 0, validateOnly: false }
  expect(await harness.call(CreatePartitionsApi, 3, request)).toMatchObject({ results: refused })
  expect(await harness.call(DeleteRecordsApi, 2, request)).toMatchObject({ topics: [{ partitions: refused }] })
})

function setUpForwarding(options: HarnessOptions = {}) {
  const forwardWrites = jest.fn<ForwardWrites>()
  const parts = setUp({ ...options, ports: { forwardWrites } })
  const { harness, guarded: topicId } = parts
  const records = [
    kinds.links.record('east', { forwardsWrites: true } as Link),
    kinds.mirrors.record(topicId, { link: 'east', topicId, hasSourceId: true, state: 'copying', sinceMs: 0 })
  ]
  harness.cluster.replay(records)
  return { ...parts, forwardWrites }
}

test('a batch for a mirror topic is forwarded, and the other batches in the request are appended locally', async () => {
  const { harness, forwardWrites, guarded, open, produce } = setUpForwarding()
  forwardWrites.mockResolvedValue([Promise.resolve({ ...refusedOutcome(0), baseOffset: Offset(42) })])
  expect(await produce(guarded, open)).toMatchObject([
    { errorCode: 0, baseOffset: 42 },
    { errorCode: 0, baseOffset: 0 }
  ])
  expect(forwardWrites.mock.calls).toMatchObject([[{ entries: [{ topicId: guarded }] }]])
  expect(harness.replicas.appends).toMatchObject([{ entries: [{ topicId: open }] }])
})

test('batches that were held back during a mirror promotion are appended in order', async () => {
  const { forwardWrites, guarded, produce } = setUpForwarding()
  forwardWrites.mockResolvedValue([undefined])
  forwardWrites.mockImplementationOnce(() => new Promise((resolve) => setImmediate(() => resolve([undefined]))))
  expect(await Promise.all([produce(guarded), produce(guarded)])).toMatchObject([
    [{ baseOffset: 0 }],
    [{ baseOffset: 1 }]
  ])
})

test('a batch that the local cluster rejects is not forwarded', async () => {
  const { forwardWrites, guarded, set, produce } = setUpForwarding()
  set('gregor.protected')
  expect(await produce(guarded)).toMatchObject([{ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }])
  expect(forwardWrites).not.toHaveBeenCalled()
})

test('a batch is not forwarded if its producer lacks Write permission in the local cluster', async () => {
  const config = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' }
  const { forwardWrites, guarded, produce } = setUpForwarding({ principal: 'User:other', config })
  expect(await produce(guarded)).toMatchObject([{ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }])
  expect(forwardWrites).not.toHaveBeenCalled()
})
