import { expect, test } from '@jest/globals'
import { ApiKey, buildRecordBatch, ErrorCode, recordsOf } from '@gregor/protocol'
import type { CreateTopicsRequest } from '@gregor/protocol/messages/create-topics'
import type { FetchRequest } from '@gregor/protocol/messages/fetch'
import type { ListOffsetsRequest } from '@gregor/protocol/messages/list-offsets'
import type { ProduceRequest } from '@gregor/protocol/messages/produce'
import { fakeRequest } from '../../../rest/test/support/fake-request.ts'
import { BrokerPartitionLog, InternalTopic, type ServiceNode, Unavailable } from '../../src/index.ts'

/** The cluster has two brokers. `serve` handles all requests except Metadata. */
function topicIn(serve: Parameters<typeof fakeRequest>[1], { exists = true } = {}) {
  const { request } = fakeRequest([1], serve)
  const node = {
    ...request.node,
    config: { values: { 'offsets.topic.replication.factor': 3 } },
    metadata: { image: { brokers: new Set([1, 2]), topicByName: () => (exists ? {} : undefined) } },
    self: request.caller
  } as unknown as ServiceNode
  return { node, topic: new InternalTopic(node, { name: 't', configs: { 'cleanup.policy': 'compact' } }) }
}

function creatable(...errorCodes: number[]) {
  const requests: CreateTopicsRequest[] = []
  const serve = (_: number, request: CreateTopicsRequest) => {
    requests.push(request)
    return { topics: [{ errorCode: errorCodes.shift(), errorMessage: 'Because' }] }
  }
  return { requests, ...topicIn(serve, { exists: false }) }
}

test('creation is retried during an election, and succeeds if another broker was faster', async () => {
  const { topic, requests } = creatable(ErrorCode.NOT_CONTROLLER, ErrorCode.TOPIC_ALREADY_EXISTS)
  await topic.create()
  const configs = [{ name: 'cleanup.policy', value: 'compact' }]
  const topics = [{ name: 't', numPartitions: 1, replicationFactor: 2, configs }]
  const request = { validateOnly: false, topics }
  expect(requests).toMatchObject([request, request])
})

test.each([
  [ErrorCode.POLICY_VIOLATION, 'topic t cannot be created: Because (POLICY_VIOLATION)'],
  [ErrorCode.UNSUPPORTED_VERSION, 'Because']
])('a refused creation fails with code %i', async (code, message) => {
  await expect(creatable(code).topic.create()).rejects.toMatchObject({ code, message })
})

test('a topic that this broker does not know counts as absent only if the controller agrees', async () => {
  const { node, topic, requests } = creatable(ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS, ErrorCode.NOT_CONTROLLER)
  const log = new BrokerPartitionLog(node, topic, () => new Error('unused'))
  expect(await log.term()).toBeUndefined()
  await expect(log.term()).rejects.toThrow(Unavailable)
  await expect(log.term()).rejects.toThrow(Unavailable)
  expect(requests.map(({ validateOnly }) => validateOnly)).toEqual([true, true, true])
})

test('appends with acks=all, and fails if the leader refuses the records', async () => {
  const written: string[] = []
  const errorCodes = [ErrorCode.NONE, ErrorCode.INVALID_RECORD]
  const { topic } = topicIn((apiKey, { acks, topicData }: ProduceRequest) => {
    if (apiKey === ApiKey.InitProducerId) return { errorCode: 0, producerId: 1, producerEpoch: 0 }
    for (const { key, value } of recordsOf(topicData[0]!.partitionData[0]!.records!, { decompressedBytesMax: 1024 }))
      written.push(`${acks} ${String(key)}=${String(value)}`)
    const partitionResponses = [{ index: 0, errorCode: errorCodes.shift(), baseOffset: 0, recordErrors: [] }]
    return { responses: [{ name: 't', partitionResponses }] }
  })
  await topic.append([{ key: Buffer.from('a'), value: null }])
  expect(written).toEqual(['-1 a=null'])
  await expect(topic.append([{ key: null, value: null }])).rejects.toMatchObject({ code: ErrorCode.INVALID_RECORD })
})

/** Offsets 2 to 4 are left. A record's timestamp is its offset, and each fetch returns one record. */
function serveLog(apiKey: number, request: FetchRequest | ListOffsetsRequest) {
  if (apiKey === ApiKey.ListOffsets) {
    const { timestamp } = (request as ListOffsetsRequest).topics[0]!.partitions[0]!
    const offset = timestamp === -1 ? 5 : timestamp > 4 ? -1 : Math.max(2, timestamp)
    return { topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: 0, offset }] }] }
  }
  const { fetchOffset } = (request as FetchRequest).topics[0]!.partitions[0]!
  const records = buildRecordBatch({ records: [{ key: null, value: null, timestamp: fetchOffset }] })
  records.writeBigInt64BE(BigInt(fetchOffset))
  const result = fetchOffset < 2 ? { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE } : { errorCode: 0, records }
  return { responses: [{ topic: 't', partitions: [{ partitionIndex: 0, highWatermark: 5, ...result }] }] }
}

test.each([
  [{}, true, [2, 3, 4]],
  [{ sinceMs: 3 }, true, [3, 4]],
  [{ sinceMs: 9 }, true, []],
  [{}, false, []]
])('a replay of %j, when the topic exists (%s), visits %j', async (range, exists, expected) => {
  const offsets: number[] = []
  const { topic } = topicIn(serveLog, { exists })
  await topic.replay((records) => offsets.push(...Array.from(records, ({ offset }) => offset)), range)
  expect(offsets).toEqual(expected)
})

test('a replay that is cancelled fails, so that a part is not mistaken for the whole state', async () => {
  const stop = new AbortController()
  await expect(topicIn(serveLog).topic.replay(() => stop.abort(), { signal: stop.signal })).rejects.toThrow('aborted')
})
