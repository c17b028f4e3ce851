// Consumers that set client.rack read from the replica in their rack (KIP-392). If that replica is down, they read from
// the leader.
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { rackAwareSelector } from '@gregor/config'
import type { Kafka } from 'kafkajs'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { compileJava, startJava } from '../support/java/java.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { type Program, startProgram } from '../support/program.ts'
import { until } from '../support/until.ts'

const topic = 'near'
let cluster: TestCluster
let kafka: Kafka
const readers: Program[] = []

beforeAll(async () => {
  await compileJava()
  cluster = await startTestCluster({
    settings: ({ id }) => ({ 'broker.rack': `rack-${id}`, 'replica.selector.class': rackAwareSelector })
  })
  kafka = kafkaClient(cluster.bootstrap)
}, 150_000)
afterAll(async () => {
  await Promise.all(readers.map((reader) => reader.kill()))
  await cluster?.dispose()
}, 60_000)

/** Writes values in one transaction. */
async function write(values: readonly string[], end: 'commit' | 'abort'): Promise<void> {
  const producer = kafka.producer({ transactionalId: 'writer', idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic, messages: values.map((value) => ({ value })) })
  await transaction[end]()
  await producer.disconnect()
}

/** Returns how many bytes a broker has served to consumers from its follower replicas. */
async function servedAsFollower(id: number): Promise<number> {
  const { adminPort } = cluster.layout.brokers[id - 1]!
  const metrics = await (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text()
  return Number(/^gregor_replication_follower_read_bytes_total (\d+)/m.exec(metrics)![1])
}

test('the Java consumer and librdkafka read from the follower in their rack, and switch to the leader when that follower dies', async () => {
  await withAdmin(kafka, (admin) =>
    admin.createTopics({ topics: [{ topic, replicaAssignment: [{ partition: 0, replicas: [1, 2, 3] }] }] })
  )
  const args = [cluster.bootstrap, topic, 'rack-2']
  const script = fileURLToPath(new URL('librdkafka/near_reader.py', import.meta.url))
  readers.push(
    startJava('NearReader', args),
    startProgram(process.env['GREGOR_PYTHON'] ?? 'python3', [script, ...args])
  )
  const allHave = (values: readonly string[]): Promise<unknown> =>
    until(`both have read ${values.join()}`, () => readers.every(({ lines }) => lines.length >= values.length), 60_000)

  await write(['a', 'b'], 'commit')
  await write(['never'], 'abort')
  await write(['c'], 'commit')
  await allHave(['a', 'b', 'c'])
  expect(await servedAsFollower(2)).toBeGreaterThan(2 * 'abc'.length)
  expect(await servedAsFollower(3)).toBe(0)

  await killBroker(cluster, 2)
  await write(['d'], 'commit')
  await allHave(['a', 'b', 'c', 'd'])
  for (const { lines } of readers) expect(lines).toEqual(['a', 'b', 'c', 'd'])
}, 150_000)
