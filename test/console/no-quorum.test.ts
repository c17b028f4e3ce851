import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { callOperation } from '../support/clients/admin-api.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { consoleUrl, goTo, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { cellsOf, press, sees } from './support/find.ts'

const browser = useBrowser()
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({ settings: { 'gregor.balance.enable': 'false' } })
  const replicaAssignment = [
    [1, 2, 3],
    [2, 3, 1],
    [3, 1, 2]
  ].map((replicas, partition) => ({ partition, replicas }))
  await withAdmin(kafkaClient(cluster.bootstrap), (admin) =>
    admin.createTopics({ topics: [{ topic: 'orders', replicaAssignment }], timeout: 30_000 })
  )
  await Promise.all([killBroker(cluster, 2), killBroker(cluster, 3)])
})
afterAll(async () => {
  // A graceful stop would wait for a controller.
  await killBroker(cluster, 1)
  await cluster.dispose()
})

test('with two of three brokers dead, every page names those two, although nobody can fence them', async () => {
  const page = await browser.open(consoleUrl(cluster, '/topics/orders/partitions'))
  await sees(page, '0 of 3 partitions in sync')
  const table = page.getByRole('table', { name: 'Partitions' })
  for (const text of ['Broker 2 does not respond', 'Broker 3 does not respond', '2 is down', '3 is down'])
    expect(await table.getByText(text).count()).toBe(3)
  expect(await table.innerText()).not.toMatch(/1 (?:is|does)|Broker [23]\s*$/m)
  await checkPage(page, 'partitions-no-quorum')
  await press(page, 'Explain partition 1')
  expect((await cellsOf(page.getByRole('dialog'), /^Broker 3/))[1]).toBe('no response')
  await checkPage(page, 'partition-why-no-quorum')

  await goTo(page, '/brokers')
  for (const id of [2, 3])
    expect((await cellsOf(page, `Broker ${id}`)).slice(1, 4)).toEqual(['No response', '0', '0 of 3'])
  await checkPage(page, 'brokers-no-quorum')
  expect((await callOperation(cluster, 'brokers list')).json).toMatchObject({
    brokers: [{ inSync: 3 }, { inSync: 0, leaders: 0 }, { inSync: 0, leaders: 0 }]
  })
  expect((await callOperation(cluster, 'topics list')).json).toMatchObject({
    topics: [{ underReplicated: 3, offline: 2 }]
  })
  expect((await callOperation(cluster, 'topics describe', { topic: 'orders' })).json).toMatchObject({
    partitions: [1, -1, -1].map((leader) => ({ leader, isr: [1] }))
  })
})
