import { expect, test } from '@jest/globals'
import { clientMetricsSubscriptions, ConfigResourceType, type ClientAttribute } from '../src/index.ts'
import { imageOf } from './fake-image.ts'

const client: Record<ClientAttribute, string> = {
  client_instance_id: 'b69cc35a-7a54-4790-aa69-cc2bd4ee4538',
  client_id: 'flights-7',
  client_software_name: 'apache-kafka-java',
  client_software_version: '4.3.1',
  client_source_address: '10.0.0.9',
  client_source_port: '5555'
}

function subscriptions(configs: Readonly<Record<string, Readonly<Record<string, string>>>>) {
  return clientMetricsSubscriptions(imageOf(ConfigResourceType.clientMetrics, configs))
}

test('metrics, interval.ms: a subscription specifies which metrics are sent and how often', () => {
  expect(subscriptions({ all: { metrics: '*' }, some: { metrics: 'a.,b.', 'interval.ms': '100' } })).toMatchObject([
    { name: 'all', metrics: ['*'], intervalMs: 300_000 },
    { name: 'some', metrics: ['a.', 'b.'], intervalMs: 100 }
  ])
})

test("match: a client is selected if each expression matches the entire value of the client's corresponding attribute", () => {
  const isMeant = (match: string): boolean => subscriptions({ s: { match } })[0]!.matches(client)
  expect(isMeant('client_id=flights-.*,client_software_version=4\\..*')).toBe(true)
  expect(isMeant('client_id=flights-.*,client_software_name=librdkafka')).toBe(false)
  expect(isMeant('client_id=flights')).toBe(false)
  expect(subscriptions({ s: { metrics: '*' } })[0]!.matches(client)).toBe(true)
})
