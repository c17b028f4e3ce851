// Runs an exactly-once Kafka Streams application while killing brokers and the application itself. The application has
// a state store, a changelog and a repartition topic.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { killBroker, type TestCluster, startTestCluster } from '../support/brokers/cluster.ts'
import { compileJava, startJava } from '../support/java/java.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import type { Program } from '../support/program.ts'
import { readAll } from '../support/clients/reader.ts'
import { until } from '../support/until.ts'

const partitions = 3
const vocabulary = ['ant', 'bee', 'cat', 'dog', 'eel', 'fox', 'gnu', 'hen', 'ibis', 'jay']
const wordsPerLine = 5
const linesPerSlice = 300

let cluster: TestCluster
let stateFolder: string
const programs: Program[] = []
beforeAll(async () => {
  await compileJava()
  stateFolder = await mkdtemp(join(tmpdir(), 'gregor-streams-'))
  // With a short session timeout, a killed application is quickly removed from its group.
  cluster = await startTestCluster({
    settings: { 'group.min.session.timeout.ms': '1000', 'group.initial.rebalance.delay.ms': '0' }
  })
  const configEntries = [{ name: 'min.insync.replicas', value: '2' }]
  await withAdmin(kafkaClient(cluster.bootstrap), (admin) =>
    admin.createTopics({
      waitForLeaders: true,
      topics: ['lines', 'counts'].map((topic) => ({
        topic,
        numPartitions: partitions,
        replicationFactor: 3,
        configEntries
      }))
    })
  )
}, 120_000)
afterAll(async () => {
  await Promise.all(programs.map((program) => program.kill()))
  await cluster?.dispose()
  if (stateFolder !== undefined) await rm(stateFolder, { recursive: true, force: true })
}, 60_000)

function start(main: string, ...args: string[]): Program {
  const program = startJava(main, [cluster.bootstrap, ...args])
  programs.push(program)
  return program
}

/** Creates a writer. Each line that it writes has a different mix of words. */
function createWriter() {
  let lines = 0
  const nextLine = () => {
    const words = Array.from({ length: wordsPerLine }, (_, index) => vocabulary[(lines * 3 + index * index) % 10]!)
    lines++
    return words.join(' ')
  }
  /** Returns the number of words written so far. */
  return async () => {
    const producer = kafkaClient(cluster.bootstrap).producer({ idempotent: true, maxInFlightRequests: 1 })
    await producer.connect()
    // Sends to one partition at a time. See startLoad in test/support/clients/load.ts for the reason.
    for (let partition = 0; partition < partitions; partition++) {
      const messages = Array.from({ length: linesPerSlice / partitions }, () => ({ partition, value: nextLine() }))
      await producer.send({ topic: 'lines', acks: -1, messages })
    }
    await producer.disconnect()
    return lines * wordsPerLine
  }
}

/** Returns the expected output: one `WORD COUNT` record for each occurrence of a word in the topic "lines". */
async function expectedCounts(): Promise<string[]> {
  const lines = await readAll(cluster.layout, 'lines', { partitions })
  const words = lines.flatMap(({ value }) => value!.split(' '))
  return vocabulary.flatMap((word) => words.filter((each) => each === word).map((_, index) => `${word} ${index + 1}`))
}

/**
 * Returns true if the repartition topic is almost empty. That happens only if Kafka Streams sends DeleteRecords
 * requests.
 */
async function isPurged(): Promise<boolean> {
  const offsets = await withAdmin(kafkaClient(cluster.bootstrap), (admin) =>
    admin.fetchTopicOffsets('word-count-by-word-repartition')
  )
  return offsets.every(({ low, high }) => Number(high) > 0 && Number(high) - Number(low) <= 2)
}

async function bounceBroker(id: number): Promise<void> {
  await killBroker(cluster, id)
  await cluster.start(id)
  await cluster.ready(60_000)
}

describe('Kafka Streams', () => {
  test('counts words exactly once while brokers and the application are killed', async () => {
    let application = start('WordCount', stateFolder)
    const reader = start('Member', 'counts-readers', 'counts', 'isolation.level=read_committed')
    const counted = () => reader.lines.flatMap((line) => line.match(/^read \d+ (.*)/)?.[1] ?? [])
    const isWell = () => {
      if (!application.running) throw new Error(`the application has ended: ${application.errors.join('\n')}`)
      return true
    }
    const writeSlice = createWriter()
    const faults = [
      ...cluster.layout.brokers.map(
        ({ id }) =>
          () =>
            bounceBroker(id)
      ),
      async () => {
        await application.kill()
        application = start('WordCount', stateFolder)
      }
    ]
    let written = 0
    for (const fault of faults) {
      const before = counted().length
      written = await writeSlice()
      // The application must be killed while it is processing records.
      await until('some words are counted', () => isWell() && counted().length > before, 90_000)
      await fault()
    }
    written = await writeSlice()
    await until('all words are counted', () => isWell() && counted().length >= written, 120_000)
    // All records for the same word are in one partition, so their order can be checked.
    const byWord = vocabulary.flatMap((word) => counted().filter((record) => record.startsWith(`${word} `)))
    expect(byWord).toEqual(await expectedCounts())
    await until('the application has deleted what it has counted', async () => isWell() && (await isPurged()), 60_000)
  }, 400_000)
})
