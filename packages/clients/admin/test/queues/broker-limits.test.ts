import { expect, test } from '@jest/globals'
import { type Cluster, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { checkBrokerLimits } from '../../src/queues/broker-limits.ts'

/** The highest number of attempts that a broker allows, or the reason why the broker does not report that number. */
type Broker = number | 'denied' | 'down'

function clusterOf(...brokers: Broker[]): Cluster {
  const request = async (broker: Broker) => {
    if (broker === 'down') throw new KafkaError('the connection was closed')
    if (broker === 'denied') return { results: [{ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, configs: [] }] }
    const configs = [
      { name: 'group.share.min.delivery.count.limit', value: '2' },
      { name: 'group.share.max.delivery.count.limit', value: String(broker) }
    ]
    return { results: [{ errorCode: ErrorCode.NONE, configs }] }
  }
  return {
    brokers: async () => new Map(brokers.map((_, index) => [index + 1, {}])),
    broker: async (id: number) => ({ request: () => request(brokers[id - 1]!) })
  } as unknown as Cluster
}

const tries = (count: number) => ({ 'share.delivery.count.limit': String(count) })

test('accepts a value that every broker allows, without a warning', async () => {
  expect(await checkBrokerLimits(clusterOf(10, 25), tries(10))).toEqual([])
})

test('warns about the brokers whose limits cannot be read', async () => {
  expect(await checkBrokerLimits(clusterOf('down', 25, 'denied'), tries(20))).toEqual([
    expect.stringMatching(/^share.delivery.count.limit=20 was not checked against the limits of brokers 1, 3,/)
  ])
})

test('does not warn if none of the changed settings has a broker limit', async () => {
  expect(await checkBrokerLimits(clusterOf('denied'), { 'share.ordering': 'key' })).toEqual([])
})

test.each([1, 11])(
  'rejects an attempt limit of %i if one broker disallows it, even if the limits of another broker cannot be read',
  async (count) => {
    await expect(checkBrokerLimits(clusterOf('down', 10), tries(count))).rejects.toThrow('broker 2 does not allow')
  }
)
