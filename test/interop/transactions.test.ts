// Tests transactions with two clients. librdkafka adds partitions explicitly. The Java client lets the leaders add them
// (KIP-890).
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { killBroker, type TestCluster, startTestCluster } from '../support/brokers/cluster.ts'
import { compileJava, startJava } from '../support/java/java.ts'
import { kafkaClient, sendByPartition, withAdmin } from '../support/clients/kafka.ts'
import { runKafkaTool } from '../support/java/kafka-tools.ts'
import { type Program, startProgram } from '../support/program.ts'
import { runOk } from '../support/run.ts'
import { until } from '../support/until.ts'

let cluster: TestCluster
const programs: Program[] = []
beforeAll(async () => {
  await compileJava()
  cluster = await startTestCluster({ settings: { 'log.retention.check.interval.ms': '1000' } })
}, 120_000)
afterAll(async () => {
  await Promise.all(programs.map((program) => program.kill()))
  await cluster?.dispose()
}, 60_000)

const python = process.env['GREGOR_PYTHON'] ?? 'python3'
const scriptPath = (name: string): string => fileURLToPath(new URL(`librdkafka/${name}`, import.meta.url))
async function script(name: string, ...args: string[]): Promise<unknown> {
  const { stdout } = await runOk(python, [scriptPath(name), cluster.bootstrap, ...args], { timeoutMs: 250_000 })
  return JSON.parse(stdout.trim().split('\n').at(-1)!)
}

/** Runs a Java program to completion and returns its output. */
async function java(main: string, ...args: string[]): Promise<readonly string[]> {
  const program = startJava(main, [cluster.bootstrap, ...args])
  programs.push(program)
  await program.ended
  return [...program.lines, ...program.errors]
}

async function makeTopics(topics: readonly string[], numPartitions = 4): Promise<void> {
  await withAdmin(kafkaClient(cluster.bootstrap), async (admin) => {
    const made = topics.map((topic) => ({ topic, numPartitions, replicationFactor: 3 }))
    await admin.createTopics({ waitForLeaders: true, topics: made })
  })
}

/** `transactions.py` cannot create its own topics, because that request fails if a broker is killed meanwhile. */
const makeScriptTopics = (suffix: string): Promise<void> =>
  makeTopics([`plain-${suffix}`, `source-${suffix}`, `copy-${suffix}`], 3)

/** The expected output of `transactions.py` after it has copied `copied` records exactly once. */
const right = (copied: number) => ({
  committed: 160,
  abortedSeen: 0,
  written: 240,
  zombie: '_FENCED',
  copy: { copied, missing: 0, doubled: 0 }
})

describe('transactions', () => {
  test('librdkafka supports commits, aborts, fencing and exactly-once copying of a topic', async () => {
    await makeScriptTopics('steady')
    expect(await script('transactions.py', '300', 'steady')).toEqual(right(300))
  })

  test('librdkafka transactions complete correctly while brokers are killed one at a time', async () => {
    await makeScriptTopics('kills')
    const copied = script('transactions.py', '600', 'kills')
    const progress = { done: false }
    void copied.catch(() => {}).finally(() => (progress.done = true))
    for (let kills = 0; kills < 6 && !progress.done; kills++) {
      const { id } = cluster.layout.brokers[kills % 3]!
      await killBroker(cluster, id)
      await cluster.start(id)
      await cluster.ready(60_000)
    }
    expect(await copied).toEqual(right(600))
  })

  test('a transaction committed by the Java client shows up in kafka-transactions', async () => {
    const server = `--bootstrap-server ${cluster.bootstrap}`
    const perf =
      '--topic java-transactions --num-records 2000 --record-size 100 --throughput -1 --transactional-id perf ' +
      `--transaction-duration-ms 50 --producer-props bootstrap.servers=${cluster.bootstrap}`
    await runKafkaTool('org.apache.kafka.tools.ProducerPerformance', perf.split(' '))
    const reader =
      `${server} --topic java-transactions --from-beginning --max-messages 2000 --timeout-ms 30000 ` +
      '--isolation-level read_committed'
    const { stdout } = await runKafkaTool('org.apache.kafka.tools.consumer.ConsoleConsumer', reader.split(' '))
    expect(stdout.trim().split('\n')).toHaveLength(2000)
    const tool = (command: string) =>
      runKafkaTool('org.apache.kafka.tools.TransactionsCommand', `${server} ${command}`.split(' '))
    expect((await tool('list')).stdout).toMatch(/^perf\s+\d+\s+\d+\s+CompleteCommit/m)
    expect((await tool('describe --transactional-id perf')).stdout).toContain('CompleteCommit')
  })

  test.each(['0', '5', '300'])('the Java client runs transactions back to back with linger.ms %s', async (linger) => {
    await makeTopics([`ends-${linger}`])
    expect(await java('Ends', `ends-${linger}`, linger, '100')).toEqual([expect.stringMatching(/^equal \d+$/)])
  })

  test('the Java client processes every valid record once even though one record in ten causes an abort and a retry', async () => {
    await makeTopics(['listened', 'processed'])
    const producer = kafkaClient(cluster.bootstrap).producer()
    await producer.connect()
    const messages = Array.from({ length: 500 }, (_, number) => ({ value: String(number), partition: number % 4 }))
    await sendByPartition(producer, { topic: 'listened', messages })
    await producer.disconnect()
    expect(await java('Skipper', 'listened', 'processed', '500')).toEqual(['processed 450'])
  })

  test('kafkajs runs transactions back to back, including empty ones', async () => {
    await makeTopics(['kafkajs-ends'])
    const kafka = kafkaClient(cluster.bootstrap)
    const producer = kafka.producer({ transactionalId: 'kafkajs-ends', maxInFlightRequests: 1, idempotent: true })
    await producer.connect()
    for (let turn = 0; turn < 40; turn++) {
      const transaction = await producer.transaction()
      if (turn % 4 > 0) await transaction.send({ topic: 'kafkajs-ends', messages: [{ value: String(turn) }] })
      await (turn % 3 === 0 ? transaction.abort() : transaction.commit())
    }
    await producer.disconnect()
    const consumer = kafka.consumer({ groupId: 'kafkajs-ends' })
    await consumer.connect()
    await consumer.subscribe({ topics: ['kafkajs-ends'], fromBeginning: true })
    const read: number[] = []
    await consumer.run({ eachMessage: async ({ message }) => void read.push(Number(message.value)) })
    const committed = Array.from({ length: 40 }, (_, turn) => turn).filter((turn) => turn % 4 > 0 && turn % 3 > 0)
    await until('all that was committed is read', () => read.length >= committed.length, 60_000)
    await consumer.disconnect()
    expect(read.toSorted((left, right) => left - right)).toEqual(committed)
  })
})

describe('after a topic is deleted and recreated', () => {
  test('librdkafka producers keep working', async () => {
    expect(await script('lost_state.py')).toEqual({
      idempotent: 10,
      'between transactions': 4,
      'within one that commits': 4,
      'within one that aborts': 4,
      'deleted permanently': 4
    })
  })

  test('Java producers keep working', async () => {
    const cases = ['java-idempotent equal 5', 'java-between equal 20', 'java-commit equal 20', 'java-abort equal 20']
    expect(await java('MadeAgain')).toEqual(cases)
  })
})

test('an idempotent librdkafka producer keeps working with a new leader after retention has emptied the log', async () => {
  const producer = startProgram(python, [scriptPath('emptied_log.py'), cluster.bootstrap, 'emptied'])
  programs.push(producer)
  await until('the log is empty', () => producer.lines.length > 0, 90_000)
  const leader = Number(/^emptied (\d)$/.exec(producer.lines[0]!)?.[1])
  expect([1, 2, 3]).toContain(leader)
  await killBroker(cluster, leader)
  producer.tell('go on')
  await producer.ended
  expect(producer.lines.at(-1)).toBe('delivered 10')
  await cluster.start(leader)
  await cluster.ready(60_000)
})
