// Runs a broker with every duration set to its maximum. Operators often use the maximum to mean "never". If a timer's
// delay is too large, Node resets the delay to 1 ms and prints a warning on stderr.
import { setTimeout as pause } from 'node:timers/promises'
import { allBrokerKeys, topicKeys } from '@gregor/config'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { type TestCluster, startTestCluster } from '../../support/brokers/cluster.ts'
import { kafkaClient, withAdmin } from '../../support/clients/kafka.ts'

const longest = (type: string): string => (type === 'int' ? '2147483647' : '9223372036854775807')

const settings = Object.fromEntries(
  [...allBrokerKeys.values()]
    .filter(({ name }) => name.endsWith('.ms'))
    .map(({ name, type, max }) => [name, max === undefined ? longest(type) : String(max)])
)
/** These two settings must stay small, so that the client can join a group within the test's timeout. */
Object.assign(settings, { 'group.min.session.timeout.ms': '6000', 'group.initial.rebalance.delay.ms': '0' })

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings })
}, 90_000)
afterAll(() => cluster?.dispose(), 60_000)

test('the broker serves clients, does not busy-loop on its timers, and shuts down on request', async () => {
  const kafka = kafkaClient(cluster.bootstrap)
  const configEntries = Object.values(topicKeys)
    .filter(({ name }) => name.endsWith('.ms'))
    .map(({ name, type }) => ({ name, value: longest(type) }))
  await withAdmin(kafka, (admin) => admin.createTopics({ topics: [{ topic: 'long', configEntries }] }))
  const producer = kafka.producer({ idempotent: true })
  await producer.connect()
  await producer.send({ topic: 'long', messages: [{ key: 'key', value: 'value' }] })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: 'long' })
  await consumer.connect()
  await consumer.subscribe({ topic: 'long', fromBeginning: true })
  const value = await new Promise<string | undefined>((resolve, reject) => {
    consumer.run({ eachMessage: async ({ message }) => resolve(message.value?.toString()) }).catch(reject)
  })
  expect(value).toBe('value')
  await consumer.disconnect()
  await withAdmin(kafka, (admin) => admin.deleteTopics({ topics: ['long'] }))
  // Give any timer that was reset to 1 ms enough time to fire.
  await pause(200)
  const broker = cluster.process(1)
  await cluster.stop(20_000)
  await expect(broker.ended).resolves.toEqual({ code: 0, signal: null })
  expect(cluster.output.filter(({ line }) => /Timeout\w*Warning/.test(line))).toEqual([])
}, 60_000)
