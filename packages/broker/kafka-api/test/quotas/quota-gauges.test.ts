import { expect, test } from '@jest/globals'
import { type Metrics, noMetrics } from '@gregor/base'
import { parseBrokerConfig } from '@gregor/config'
import { kinds } from '@gregor/metadata'
import { ApiKey } from '@gregor/protocol'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { ClientQuotas } from '../../src/quotas/client-quotas.ts'
import { registerQuotaGauges } from '../../src/quotas/quota-gauges.ts'
import { FakeCluster } from '../support/fake-cluster.ts'

test('gauges are exported for an active client that has a quota', () => {
  const time = new ManualTime()
  const metadata = new FakeCluster()
  const everybody = new Map([['client-id', null]])
  metadata.replay([
    kinds.quotas.record(everybody, 'producer_byte_rate', 100),
    kinds.quotas.record(everybody, 'controller_mutation_rate', 1)
  ])
  const quotas = new ClientQuotas({ clock: time, metadata, settings: parseBrokerConfig(new Map()).config.values })
  const gauges = new Map<string, number>()
  const collectors: (() => void)[] = []
  const nameOf = (name: string, labels = {}): string => [name, ...Object.values(labels)].join(' ')
  const metrics: Metrics = {
    ...noMetrics,
    gauge: ({ name }, labels) => ({ set: (value) => gauges.set(nameOf(name, labels), value) }),
    remove: ({ name }, labels) => gauges.delete(nameOf(name, labels)),
    onScrape: (collect) => collectors.push(collect)
  }
  registerQuotaGauges(metrics, quotas)
  const scrape = () => {
    for (const collect of collectors) collect()
    return Object.fromEntries(gauges)
  }
  const request = { apiKey: ApiKey.Produce, bytes: 2000, workMs: 0, isAnswered: true, waitMs: 0 }
  const waitMs = quotas.charge({ ...request, connection: { principal: 'User:alice' }, clientId: 'app' })
  expect(waitMs).toBe(10_000)
  // For CreateTopics, the active controller counts the partitions and computes the throttle time.
  const creation = { ...request, apiKey: ApiKey.CreateTopics, waitMs: 700 }
  quotas.charge({ ...creation, connection: { principal: 'User:alice' }, clientId: 'app' })
  expect(scrape()).toEqual({
    'kafka_server_quota_byte_rate Produce  app': 200,
    'kafka_server_quota_throttle_time Produce  app': waitMs,
    'kafka_server_quota_throttle_time ControllerMutation  app': 700
  })
  time.advance(11_000)
  expect(scrape()).toEqual({})
})
