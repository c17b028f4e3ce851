// Uses Kafka's tools to move replicas between log dirs, both within a broker and across brokers. A producer writes
// during the whole test.
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient } from '../support/clients/kafka.ts'
import { runKafkaTools } from '../support/java/kafka-tools.ts'
import { until } from '../support/until.ts'

const tools = 'org.apache.kafka.tools'
const reassign = `${tools}.reassign.ReassignPartitionsCommand @`
const dirsOf = (directory: string): readonly [string, string] => [join(directory, 'first'), join(directory, 'second')]

let cluster: TestCluster
let dirs: readonly (readonly [string, string])[]
beforeAll(async () => {
  cluster = await startTestCluster({
    brokers: 2,
    settings: ({ dataFolder }) => ({
      'log.dirs': dirsOf(dataFolder).join(','),
      'offsets.topic.replication.factor': '1'
    })
  })
  dirs = cluster.layout.brokers.map(({ dataFolder }) => dirsOf(dataFolder))
}, 120_000)
afterAll(() => cluster?.dispose())

async function tell(...commands: readonly string[]): Promise<string> {
  const { answers, said } = await runKafkaTools(cluster.bootstrap, commands)
  expect({ codes: answers.map(({ code }) => code), said }).toEqual({ codes: commands.map(() => '0'), said })
  return said
}

/**
 * Returns each replica's location as `partition broker/dir`, followed by `future` if the replica is still being copied.
 */
async function places(): Promise<string[]> {
  const said = await tell(`${tools}.LogDirsCommand @ --describe --topic-list orders`)
  const { brokers } = JSON.parse(said.split('\n').find((line) => line.startsWith('{'))!) as {
    brokers: { logDirs: { logDir: string; partitions: { partition: string; isFuture: boolean }[] }[] }[]
  }
  const found = brokers.flatMap(({ logDirs }) =>
    logDirs.flatMap(({ logDir, partitions }) =>
      partitions.map(({ partition, isFuture }) => `${partition} ${logDir}${isFuture ? ' future' : ''}`)
    )
  )
  return found.sort()
}

/** Moves both single-replica partitions and waits until the tool reports completion. */
async function move(to: readonly (readonly [broker: number, dir: string])[], options = ''): Promise<void> {
  const partitions = to.map(([broker, dir], partition) => ({
    topic: 'orders',
    partition,
    replicas: [broker],
    log_dirs: [dir]
  }))
  const file = join(cluster.layout.folder, 'move.json')
  await writeFile(file, JSON.stringify({ version: 1, partitions }))
  await tell(`${reassign} --reassignment-json-file ${file} --execute --additional${options}`)
  await until(
    'the replicas have moved',
    async () => {
      const said = await tell(`${reassign} --reassignment-json-file ${file} --verify`)
      return !said.includes('still in progress')
    },
    60_000
  )
  expect(await places()).toEqual(to.map(([, dir], partition) => `orders-${partition} ${dir}`).sort())
}

test('kafka-reassign-partitions moves replicas between log directories, and kafka-log-dirs shows the result', async () => {
  const [[a, b], [c, d]] = dirs as [readonly [string, string], readonly [string, string]]
  await tell(`${tools}.TopicCommand @ --create --topic orders --replica-assignment 1,1`)
  const producer = kafkaClient(cluster.bootstrap).producer({ idempotent: true })
  await producer.connect()
  let sent = 0
  const stop = new AbortController()
  // Send to one partition at a time. Otherwise, kafkajs 2.2.4 can lose records if a partition moves to a broker that
  // has already responded.
  const sending = (async () => {
    for (let partition = 0; !stop.signal.aborted || partition > 0; partition = 1 - partition) {
      const messages = Array.from({ length: 10 }, () => ({ partition, value: String(sent++).padEnd(2000, '.') }))
      await producer.send({ topic: 'orders', messages })
    }
  })()
  await until('there is something to copy', () => sent > 2000, 60_000)
  await move(
    [
      [1, b],
      [1, a]
    ],
    ' --replica-alter-log-dirs-throttle 20000000'
  )
  await move([
    [2, d],
    [2, c]
  ])
  stop.abort()
  await sending
  await producer.disconnect()
  const said = await tell(`${tools}.GetOffsetShell @ --topic orders`)
  expect(said).toBe(`orders:0:${sent / 2}\norders:1:${sent / 2}`)
}, 240_000)
