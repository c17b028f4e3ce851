// Follows the runbooks for links. The health engine must report each fault, and must be silent after the runbook's
// steps. The tests run in order on the same two clusters.
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { callOperation } from '../support/clients/admin-api.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { HealthWatch } from '../support/brokers/health-watch.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { until } from '../support/until.ts'

let east: TestCluster
let west: TestCluster
let health: HealthWatch

beforeAll(async () => {
  await Promise.all([
    startTestCluster({ brokers: 1 }).then((cluster) => (east = cluster)),
    startTestCluster({ brokers: 1 }).then((cluster) => (west = cluster))
  ])
  health = new HealthWatch(west)
  await callOperation(east, 'topics create', { topic: 'orders', partitions: 1 })
  await link(west, 'create', { bootstrap: [east.bootstrap] })
  await health.untilSilent()
})
afterAll(() => Promise.all([east?.dispose(), west?.dispose()]))

async function link(cluster: TestCluster, command: string, input: object = {}): Promise<void> {
  expect(await callOperation(cluster, `link ${command}`, { name: 'dr', ...input })).toMatchObject({ status: 200 })
}

async function writeToSource(): Promise<void> {
  const producer = kafkaClient(east.bootstrap).producer({ createPartitioner: () => () => 0 })
  await producer.connect()
  try {
    await producer.send({ topic: 'orders', messages: [{ value: 'order' }] })
  } finally {
    await producer.disconnect()
  }
}

test('link-fails.md: the link resumes when the source cluster comes back', async () => {
  await killBroker(east, 1)
  await health.expectNamed({ conditions: ['link-fails'], text: /^link dr/i })
  await east.start(1)
  await east.ready(60_000)
  await health.untilSilent()
})

test('link-behind.md, link-lost-records.md: records that expire during a pause are reported until acknowledged', async () => {
  await link(west, 'pause')
  await writeToSource()
  await withAdmin(kafkaClient(east.bootstrap), async (admin) => {
    // KafkaJS finds the leader only if it has loaded the topic's metadata.
    await admin.fetchTopicOffsets('orders')
    await admin.deleteTopicRecords({ topic: 'orders', partitions: [{ partition: 0, offset: '1' }] })
  })
  await link(west, 'resume')
  await health.expectNamed({ conditions: ['link-lost-records'] })
  await link(west, 'acknowledge')
  await health.untilSilent()
})

test('link-source-written.md: reversing the link stops the writes to the old source', async () => {
  await killBroker(east, 1)
  await health.expectNamed({ conditions: ['link-fails'] })
  await link(west, 'failover')
  // After the failover, the lost source is no longer reported as a problem.
  expect((await callOperation(west, 'link status')).json).toMatchObject({ links: [{ healthy: true, problems: [] }] })
  await east.start(1)
  await east.ready(60_000)
  await writeToSource()
  await health.expectNamed({ conditions: ['link-source-written'] })
  await link(east, 'reverse', { bootstrap: [west.bootstrap] })
  await until('the old source is a mirror', async () =>
    (await callOperation(east, 'link status')).text.includes('"copying"')
  )
  await expect(writeToSource()).rejects.toMatchObject({ type: 'POLICY_VIOLATION' })
  await health.untilSilent()
})
