// Injects faults into the S3 sink while transactions are written, and then compares the bucket with the topic.
// CONNECT_ROUNDS repeats the faults, and CONNECT_SEED changes the random writes.
import type { ServerResponse } from 'node:http'
import { setTimeout as wait } from 'node:timers/promises'
import { type ClientContext, Producer } from '@gregor/client'
import { listAll } from '@gregor/s3'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { clientContext, signalTask, taskProcesses } from '../sql/support/continuous.ts'
import { TEST_MS, until } from '../sql/support/patience.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { startTestStore, type TestStore } from '../support/servers/seaweed.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { ConnectClient } from './support/connect.ts'
import { bucketKeys } from './support/file-sink.ts'
import { type Intercept, startStoreProxy } from './support/store-proxy.ts'

const rounds = Number(process.env['CONNECT_ROUNDS'] ?? 1)
const random = seededRandom(Number(process.env['CONNECT_SEED'] ?? 1))
const PARTITIONS = 4
const HOUR = 3_600_000
let cluster: TestCluster
let store: TestStore
let kafka: ClientContext
let connect: ConnectClient
let proxy: Awaited<ReturnType<typeof startStoreProxy>>
let onUpload: Intercept | undefined

beforeAll(async () => {
  // Disable the default of killing a frozen broker, or its connector would never wake up.
  const settings = { 'stopped.process.kill.ms': '0' }
  await Promise.all([
    startTestCluster({ settings }).then((it) => (cluster = it)),
    startTestStore().then((it) => (store = it))
  ])
  proxy = await startStoreProxy(
    store.port,
    (incoming, response) => incoming.method === 'PUT' && (onUpload?.(incoming, response) ?? false)
  )
  kafka = clientContext(cluster)
  connect = new ConnectClient(cluster)
})

afterAll(async () => {
  kafka.cluster.close()
  proxy.close()
  await Promise.all([cluster.dispose(), store.dispose()])
})

const configFor = (topic: string, more: Record<string, string>) => ({
  'connector.class': 's3-sink',
  ...bucketKeys(store),
  'store.url': proxy.url,
  topics: topic,
  format: 'json',
  ...more
})

async function linesOf(topic: string): Promise<string[]> {
  const lines: string[] = []
  for (const { key } of await listAll(store.bucket, `topics/${topic}/`))
    lines.push(
      ...String(await store.bucket.get(key))
        .trimEnd()
        .split('\n')
    )
  return lines
}

/** Commits and aborts transactions whose records have times in three different hours. */
async function writeUntil(signal: AbortSignal): Promise<void> {
  const producer = new Producer(kafka, { transaction: { transactionalId: 'writer' } })
  await producer.initTransactions()
  while (!signal.aborted) {
    producer.beginTransaction()
    for (let count = 1 + random.int(30); count > 0; count--) {
      const timestamp = Date.now() - random.int(3) * HOUR
      producer.append('events', random.int(PARTITIONS), { key: null, value: Buffer.from('{}'), timestamp })
    }
    await producer.flush()
    await (random.int(5) === 0 ? producer.abortTransaction() : producer.commitTransaction())
    await wait(30)
  }
}

/**
 * Waits until the connector's current process has written a file, and then for a random delay. Returns the process's
 * broker.
 */
async function untilWriting(): Promise<number> {
  const nextFile = ({ gregor: before }: Awaited<ReturnType<ConnectClient['status']>>) =>
    connect.until(
      'lake',
      ({ gregor: { details } }) => Boolean(details['lastFile']) && details['lastFile'] !== before.details['lastFile']
    )
  // Wait for two changes of `lastFile`, because the first may be the final report from a killed process.
  const { gregor } = await nextFile(await nextFile(await connect.status('lake')))
  await wait(random.int(200))
  return gregor.broker!
}

function signalProcess(broker: number, signal: NodeJS.Signals): void {
  const pids = taskProcesses(cluster, broker, 'connector-process')
  expect(pids).toHaveLength(1)
  signalTask(pids[0]!, signal)
}

/** The sink commits its plan for a file before the upload, and commits the file's completion after the upload. */
const killAtUpload = (when: 'before' | 'after') => async (broker: number) => {
  const response = await new Promise<ServerResponse>((resolve) => {
    onUpload = (_, pending) => {
      if (when === 'before') resolve(pending)
      // This prevents the store's response from reaching the task.
      else pending.writeHead = () => (resolve(pending), pending.destroy())
      return when === 'before'
    }
  })
  signalProcess(broker, 'SIGKILL')
  onUpload = undefined
  response.destroy()
}

const faults: Record<string, (broker: number) => Promise<void>> = {
  killBeforeUpload: killAtUpload('before'),
  killAfterUpload: killAtUpload('after'),
  killProcess: async (broker) => signalProcess(broker, 'SIGKILL'),
  async killBroker(broker) {
    await killBroker(cluster, broker)
    await cluster.start(broker)
    await cluster.ready(60_000)
  },
  async freezeUntilSuccessorWrites(broker) {
    const pids = [...taskProcesses(cluster, broker, 'connector-process'), cluster.process(broker).pid]
    for (const pid of pids) signalTask(pid, 'SIGSTOP')
    try {
      const other = new ConnectClient(cluster, { broker: (broker % 3) + 1 })
      await other.until('lake', ({ gregor }) => gregor.broker !== broker && Number(gregor.details['filesWritten']) > 0)
    } finally {
      for (const pid of pids) signalTask(pid, 'SIGCONT')
    }
  },
  async fillBucket() {
    onUpload = (incoming, response) => {
      incoming.resume()
      return Boolean(response.writeHead(507).end('<Error><Code>XMinioStorageFull</Code></Error>'))
    }
    await connect.until('lake', ({ gregor }) => /full/i.test(gregor.error ?? ''))
    onUpload = undefined
  },
  async stopBucketAndChangeConfig() {
    await store.kill()
    await connect.until('lake', ({ gregor }) => /cannot be reached|closed the connection/.test(gregor.error ?? ''))
    await store.start()
    await connect.ok('PATCH /connectors/lake/config', {
      'tasks.max': String(1 + random.int(3)),
      timezone: `Etc/GMT+${1 + random.int(9)}`
    })
  }
}

test(
  'every offset is in exactly one file after kills, a freeze, a full bucket and an outage',
  async () => {
    await connect.createTopic('events', PARTITIONS)
    await connect.create(
      'lake',
      configFor('events', {
        'tasks.max': '2',
        'partition.by': 'hour',
        'file.max.age.ms': '300',
        transforms: 'origin',
        'transforms.origin.type': 'org.apache.kafka.connect.transforms.InsertField$Value',
        'transforms.origin.partition.field': 'partition',
        'transforms.origin.offset.field': 'offset'
      })
    )
    const stop = new AbortController()
    const writing = writeUntil(stop.signal)
    writing.catch(() => {})
    try {
      for (let round = 0; round < rounds; round++)
        for (const fault of Object.values(faults)) await fault(await untilWriting())
      await untilWriting()
    } finally {
      stop.abort()
      await writing
    }
    await connect.until('lake', ({ gregor }) => gregor.lag === 0)
    const expected = (await connect.read('events')).map(({ partition, offset }) => `${partition}:${offset}`).sort()
    const written = await until('all records are in the bucket', async () => {
      const lines = await linesOf('events')
      return lines.length >= expected.length ? lines : undefined
    })
    const origins = written.map((line) => JSON.parse(line) as { partition: number; offset: number })
    expect(expected.length).toBeGreaterThan(100)
    expect(origins.map(({ partition, offset }) => `${partition}:${offset}`).sort()).toEqual(expected)
  },
  TEST_MS * rounds
)

test('the task writes all records that precede a bad record before it stops, so skipping the bad record loses nothing else', async () => {
  await connect.createTopic('strict')
  for (const value of ['{"at":0}', '{"at":1}', '{"at":"never"}']) await connect.write('strict', value)
  await connect.create('strict', configFor('strict', { 'partition.by': 'day', 'timestamp.field': 'at' }))
  const { gregor } = await connect.until('strict', (status) => status.gregor.state === 'failed')
  expect(gregor.error).toMatch(/offset 2.*timestamp\.field/)
  expect(await linesOf('strict')).toEqual(['{"at":0}', '{"at":1}'])
})
