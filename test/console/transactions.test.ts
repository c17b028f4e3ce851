import { ZERO_TOPIC_ID } from '@gregor/base'
import { buildRecordBatch } from '@gregor/protocol'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { Producer } from 'kafkajs'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient } from '../support/clients/kafka.ts'
import { consoleUrl, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { cellsOf, press, sees } from './support/find.ts'
import { hostileName, hostileNameShown, Orders } from './support/orders.ts'

const browser = useBrowser()
let cluster: TestCluster
let orders: Orders
let producer: Producer

beforeAll(async () => {
  cluster = await startTestCluster({
    brokers: 1,
    settings: {
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      // Disable verification, so that the test can start a transaction that is unknown to the coordinators.
      'transaction.partition.verification.enable': 'false'
    }
  })
  orders = await Orders.create(cluster)
  await orders.commit('billing', [10, 10])
  producer = kafkaClient(cluster.bootstrap).producer({ transactionalId: hostileName, transactionTimeout: 900_000 })
  await producer.connect()
})
afterAll(async () => {
  await producer.disconnect()
  await cluster.dispose()
})

async function begin() {
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: [{ partition: 0, value: 'paid' }] })
  return transaction
}

async function beginWithoutCoordinator(): Promise<void> {
  const record = { key: null, value: Buffer.from('stray'), timestamp: orders.timeOf(9) }
  const records = buildRecordBatch({
    records: [record],
    transactional: true,
    producerId: 4711,
    producerEpoch: 0,
    baseSequence: 0
  })
  const topicData = [{ name: 'orders', topicId: ZERO_TOPIC_ID, partitionData: [{ index: 1, records }] }]
  await (
    await orders.client()
  ).request(ProduceApi, 9, { transactionalId: 'gone', acks: -1, timeoutMs: 30_000, topicData })
}

async function stableOffsets(): Promise<number[]> {
  const topics = [{ name: 'orders', partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, timestamp: -1 })) }]
  const response = await (
    await orders.client()
  ).request(ListOffsetsApi, 7, { replicaId: -1, isolationLevel: 1, timeoutMs: 0, topics })
  return response.topics[0]!.partitions.map(({ offset }) => offset)
}

test('an open transaction is listed with the consumers that it blocks, and aborting it does not affect other transactions', async () => {
  const first = await begin()
  await beginWithoutCoordinator()
  const page = await browser.open(consoleUrl(cluster, '/transactions'))
  const dialog = page.getByRole('dialog')
  expect((await cellsOf(page, 'Consumers of')).join(' ')).toMatch(
    /No coordinator.*Hanging for 1 h.*Consumers of orders-1 wait at 10.*billing/s
  )
  await checkPage(page, 'transactions')
  await press(page, 'Abort the transaction of producer 4711')
  await press(dialog, 'Abort permanently')
  await sees(page, 'Consumers can continue.')
  expect(await stableOffsets()).toEqual([10, 12])

  await press(page, hostileNameShown)
  await checkPage(page, 'transaction-abort')
  await first.commit()
  const second = await begin()
  await press(dialog, 'Abort permanently')
  await sees(dialog, 'this transaction has already ended')
  await page.keyboard.press('Escape')

  await sees(page, 'Consumers of orders-0 wait at 12')
  await press(page, hostileNameShown)
  await press(dialog, 'Abort permanently')
  await sees(page, 'No transaction is open')
  expect(await stableOffsets()).toEqual([14, 12])
  await expect(second.commit()).rejects.toThrow(/epoch/)
})
