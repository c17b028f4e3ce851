// Both clusters assign producer ids starting at 0, so their ids already overlap when the link is created
// (redpanda#31659).
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { callOperation } from '../support/clients/admin-api.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient, transactionTimeout, withAdmin } from '../support/clients/kafka.ts'
import { until } from '../support/until.ts'

let east: TestCluster
let west: TestCluster
beforeAll(() =>
  Promise.all([
    startTestCluster({ brokers: 1 }).then((cluster) => (east = cluster)),
    startTestCluster({ brokers: 1 }).then((cluster) => (west = cluster))
  ])
)
afterAll(() => Promise.all([east?.dispose(), west?.dispose()]), 60_000)

const record = (topic: string) => ({ topic, messages: [{ value: 'v' }] })
const producerOf = (cluster: TestCluster, transactionalId?: string) =>
  kafkaClient(cluster.bootstrap).producer({
    idempotent: true,
    maxInFlightRequests: 1,
    createPartitioner: () => () => 0,
    ...(transactionalId === undefined ? {} : { transactionalId, transactionTimeout })
  })

test('a failover aborts a copied transaction, and keeps the records of a local producer that has the same id as a copied producer', async () => {
  await callOperation(east, 'topics create', { topic: 'orders', partitions: 1 })
  await callOperation(west, 'topics create', { topic: 'local', partitions: 1 })
  const producers = [producerOf(east), producerOf(west), producerOf(east, 'remote'), producerOf(west, 'local')] as const
  const [remote, local, remoteTransactional, localTransactional] = producers
  try {
    for (const producer of producers) await producer.connect()
    await remote.send(record('orders'))
    await local.send(record('local'))
    await (await localTransactional.transaction()).abort()
    await (await remoteTransactional.transaction()).send(record('orders'))
    await callOperation(west, 'link create', { name: 'dr', bootstrap: [east.bootstrap] })
    await until('both records are copied', async () => {
      const { json } = await callOperation(west, 'link status')
      const [link] = (json as { links: { lag: number | null; mirrors: unknown[] }[] }).links
      return link?.mirrors.length === 1 && link.lag === 0
    })
    expect((await callOperation(west, 'transactions list')).json).toMatchObject({ transactions: [] })

    expect((await callOperation(west, 'link failover', { name: 'dr', confirmed: true })).status).toBe(200)
    expect(await local.send(record('orders'))).toMatchObject([{ baseOffset: '3' }])
    // kafkajs asks for the last stable offset.
    expect(await withAdmin(kafkaClient(west.bootstrap), (admin) => admin.fetchTopicOffsets('orders'))).toMatchObject([
      { high: '4' }
    ])
  } finally {
    await Promise.all(producers.map((producer) => producer.disconnect()))
  }
})
