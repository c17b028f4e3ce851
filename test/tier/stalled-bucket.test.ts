import { expect, test } from '@jest/globals'
import { startTestCluster } from '../support/brokers/cluster.ts'
import { HealthWatch } from '../support/brokers/health-watch.ts'
import { startTestStore } from '../support/servers/seaweed.ts'
import { until } from '../support/until.ts'
import { FaultyProxy, pass } from './faulty-proxy.ts'

test('a bucket that does not respond is reported before the default timeout expires', async () => {
  const store = await startTestStore()
  const proxy = new FaultyProxy(store.port)
  await proxy.listenFor(1)
  let resume!: () => void
  const resumed = new Promise<void>((resolve) => (resume = resolve))
  proxy.treat = (passage) => resumed.then(() => pass(passage))
  const settings = { ...store.settings, 'gregor.tier.endpoint': proxy.endpointOf(1) }
  const cluster = await startTestCluster({ brokers: 1, settings })
  try {
    const health = new HealthWatch(cluster)
    await health.expectNamed({ conditions: ['bucket-fails'], text: /has not responded/ })
    resume()
    await until('the bucket is ready', () => cluster.output.some(({ line }) => line.includes('the bucket is ready')))
    await expect(health.untilSilent()).resolves.toBeUndefined()
  } finally {
    await cluster.dispose()
    proxy.close()
    await store.dispose()
  }
}, 180_000)
