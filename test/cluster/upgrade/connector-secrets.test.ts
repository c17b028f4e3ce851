// The previous release lets any client read the passwords of connectors. An upgrade must close that without stopping them.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterAll, expect, test } from '@jest/globals'
import { ConnectClient } from '../../connect/support/connect.ts'
import { startTestCluster, stopBroker, type TestCluster } from '../../support/brokers/cluster.ts'
import { hasRelease, previousRelease, releaseCommand } from '../../support/brokers/releases.ts'
import { http, urlOf } from '../../support/clients/http.ts'
import { inSyncReplicas, kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { until } from '../../support/until.ts'

const received = new Set<string>()
const receiver = createServer((request, response) => {
  void text(request).then((body) => {
    received.add(`${request.headers.authorization} ${body}`)
    response.end()
  })
})
let cluster: TestCluster
afterAll(async () => {
  await cluster?.dispose()
  receiver.close()
}, 60_000)

const mixing = hasRelease(previousRelease) ? test : test.skip

mixing(
  'connectors run during a rolling upgrade, after which their stored passwords cannot be read',
  async () => {
    const old = await releaseCommand(previousRelease)
    const commands = new Map([1, 2, 3].map((id) => [id, old]))
    await once(receiver.listen(0, '127.0.0.1'), 'listening')
    cluster = await startTestCluster({ commandOf: (id) => commands.get(id) })
    const client = new ConnectClient(cluster)
    await client.createTopic('orders')
    const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/hook`
    const config = { 'connector.class': 'webhook-sink', topics: 'orders', 'webhook.url': url }
    await client.create('hook', { ...config, 'webhook.authorization': 'old-token' })
    expect(JSON.stringify(await client.read('__jobs'))).toContain('old-token')

    const isInSync = () =>
      withAdmin(kafkaClient(cluster.bootstrap), async (admin) =>
        (await inSyncReplicas(admin, '__jobs')).every((isr) => isr.length === 3)
      )
    for (const id of [1, 2, 3]) {
      await stopBroker(cluster, id)
      commands.delete(id)
      await cluster.start(id)
      await cluster.ready(120_000)
      await until('all replicas are in sync', () => isInSync().catch(() => false), 120_000)
      await client.write('orders', `after ${id}`)
      await until('the record is delivered', () => received.has(`old-token after ${id}`), 120_000)
      for (const broker of [1, 2, 3])
        expect(await new ConnectClient(cluster, { broker }).ok('GET /connectors')).toEqual(['hook'])
    }

    await expect(client.read('__jobs')).rejects.toThrow('403')
    const lag = `${urlOf(cluster)}/v3/clusters/${(await client.ok<{ kafka_cluster_id: string }>('GET ')).kafka_cluster_id}/topics/__jobs/configs/max.compaction.lag.ms`
    await until('old definitions are compacted', async () => (await http(lag)).text.includes('"value":"60000"'), 60_000)
  },
  600_000
)
