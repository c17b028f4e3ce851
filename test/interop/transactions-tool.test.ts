// Tests Apache Kafka's kafka-transactions tool on open and hanging transactions.
import { ZERO_TOPIC_ID } from '@gregor/base'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { EndTxnApi } from '@gregor/protocol/messages/end-txn'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { type TestCluster, startTestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient } from '../support/clients/kafka.ts'
import { runKafkaTool } from '../support/java/kafka-tools.ts'
import { type RawClient, rawClient } from '../support/clients/raw-client.ts'
import { until } from '../support/until.ts'

interface Producer {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
}

let cluster: TestCluster
/** A connection to the leader of the only partition of "ledger". */
let leader: RawClient
const open: RawClient[] = []
beforeAll(async () => {
  // Disable partition verification (KIP-890), so that the test can create a hanging transaction.
  cluster = await startTestCluster({ settings: { 'transaction.partition.verification.enable': 'false' } })
  leader = await dial(2)
  const assignments = [{ partitionIndex: 0, brokerIds: [2, 3, 1] }]
  const { topics } = await leader.request(CreateTopicsApi, 7, {
    topics: [{ name: 'ledger', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }],
    timeoutMs: 10_000
  })
  expect(topics[0]!.errorCode).toBe(ErrorCode.NONE)
}, 90_000)
afterAll(async () => {
  for (const client of open) client.close()
  await cluster?.dispose()
}, 60_000)

async function dial(broker: number): Promise<RawClient> {
  const client = await rawClient(cluster.layout.brokers[broker - 1]!.kafkaPort)
  open.push(client)
  return client
}

async function coordinatorOf(transactionalId: string): Promise<RawClient> {
  const nodeId = await until('there is a coordinator', async () => {
    const request = { key: '', keyType: 1, coordinatorKeys: [transactionalId] }
    const { errorCode, nodeId } = (await leader.request(FindCoordinatorApi, 4, request)).coordinators[0]!
    return errorCode === ErrorCode.NONE ? nodeId : undefined
  })
  return dial(nodeId)
}

async function producer(transactionalId: string): Promise<Producer> {
  const coordinator = await coordinatorOf(transactionalId)
  return until('the producer has an id', async () => {
    const request = { transactionalId, transactionTimeoutMs: 600_000, producerId: -1, producerEpoch: -1 }
    const { errorCode, producerId, producerEpoch } = await coordinator.request(InitProducerIdApi, 4, request)
    return errorCode === ErrorCode.NONE ? { transactionalId, producerId, producerEpoch } : undefined
  })
}

/**
 * Writes one transactional record and returns its offset. In Produce version 12 and later, the leader adds the
 * partition to the transaction.
 */
async function write({ transactionalId, ...identity }: Producer, version: number): Promise<number> {
  const records = buildRecordBatch({
    records: [{ key: null, value: Buffer.from(transactionalId), timestamp: Date.now() }],
    baseSequence: 0,
    transactional: true,
    ...identity
  })
  const { responses } = await leader.request(ProduceApi, version, {
    transactionalId,
    acks: -1,
    timeoutMs: 5000,
    topicData: [{ name: 'ledger', topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records }] }]
  })
  const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!
  expect(errorCode).toBe(ErrorCode.NONE)
  return baseOffset
}

/** Returns the offset at which `read_committed` consumers stop. */
async function lastStableOffset(): Promise<number> {
  const { topics } = await leader.request(ListOffsetsApi, 7, {
    replicaId: -1,
    isolationLevel: 1,
    timeoutMs: 5000,
    topics: [{ name: 'ledger', partitions: [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1 }] }]
  })
  return topics[0]!.partitions[0]!.offset
}

/** Returns the values that a `read_committed` consumer sees. */
async function committedValues(): Promise<(string | undefined)[]> {
  const consumer = kafkaClient(cluster.bootstrap).consumer({ groupId: 'auditors' })
  const values: (string | undefined)[] = []
  await consumer.connect()
  await consumer.subscribe({ topics: ['ledger'], fromBeginning: true })
  const end = new Promise<void>((resolve) => {
    consumer.on('consumer.end_batch_process', ({ payload }) => void (payload.lastOffset === '3' && resolve()))
  })
  await consumer.run({ eachMessage: async ({ message }) => void values.push(message.value?.toString()) })
  await end
  await consumer.disconnect()
  return values
}

async function transactions(...args: string[]): Promise<string> {
  const tool = 'org.apache.kafka.tools.TransactionsCommand'
  return (await runKafkaTool(tool, ['--bootstrap-server', cluster.bootstrap, ...args])).stdout
}

/** Splits a table into rows and columns. The header is omitted. */
const rows = (table: string): string[][] =>
  table
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => line.split('\t').map((cell) => cell.trim()))

const number: unknown = expect.stringMatching(/^\d+$/)
const place = ['--topic', 'ledger', '--partition', '0']
/** With this option, every open transaction is considered too old. */
const anyAge = ['--max-transaction-timeout', '0']

describe('kafka-transactions', () => {
  let known: Producer
  let lost: Producer
  beforeAll(async () => {
    known = await producer('known')
    lost = await producer('lost')
    expect(await write(known, 12)).toBe(0)
    // The coordinator does not know about this transaction and will never complete it.
    expect(await write(lost, 11)).toBe(1)
  }, 60_000)

  test('lists transactions with their coordinators', async () => {
    const listed = rows(await transactions('list')).map(([id, , producerId, state]) => [id, producerId, state])
    expect(listed.sort(([left], [right]) => (left! < right! ? -1 : 1))).toEqual([
      ['known', String(known.producerId), 'Ongoing'],
      ['lost', String(lost.producerId), 'Empty']
    ])
  })

  test('describes a transaction', async () => {
    const [described] = rows(await transactions('describe', '--transactional-id', 'known'))
    const identity = [number, 'known', String(known.producerId), '0']
    expect(described!.slice(0, 9)).toEqual([...identity, 'Ongoing', '600000', number, number, 'ledger-0'])
  })

  test('describes the producers of a partition', async () => {
    const described = rows(await transactions('describe-producers', ...place))
    expect(described.map(([id, epoch, , sequence, , start]) => [id, epoch, sequence, start])).toEqual([
      [String(known.producerId), '0', '0', '0'],
      [String(lost.producerId), '0', '0', '1']
    ])
  })

  test.each([
    ['the leader', ['--broker-id', '2']],
    ['a follower', ['--broker-id', '3']],
    ['the leaders of a topic', ['--topic', 'ledger']]
  ])('finds only the hanging transaction when searching %s', async (_, where) => {
    const found = rows(await transactions('find-hanging', ...where, ...anyAge))
    expect(found.map((columns) => [...columns.slice(0, 4), columns[5]])).toEqual([
      ['ledger', '0', String(lost.producerId), '0', '1']
    ])
  })

  test('aborts the hanging transaction, which unblocks read_committed consumers', async () => {
    const coordinator = await coordinatorOf('known')
    const { errorCode } = await coordinator.request(EndTxnApi, 5, { ...known, committed: true })
    expect(errorCode).toBe(ErrorCode.NONE)
    // The commit marker of the regular transaction is at offset 2.
    await until('the marker is written', async () => (await lastStableOffset()) === 1)
    await transactions('abort', ...place, '--start-offset', '1')
    await until('nothing is open', async () => (await lastStableOffset()) === 4)
    expect(await committedValues()).toEqual(['known'])
    expect(rows(await transactions('describe-producers', ...place)).map((columns) => columns[5])).toEqual([
      'None',
      'None'
    ])
    expect(rows(await transactions('find-hanging', '--topic', 'ledger', ...anyAge))).toEqual([])
  })
})
