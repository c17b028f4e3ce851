// Changes the topics, ACLs, offsets and slot of running connectors on a broker with ACLs, and compares their targets
// with what was written. The tests in each group share their connectors, so each test starts from the state that the
// previous one left.
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ClientContext, Producer } from '@gregor/client'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { admin, clientContext, signalTask, write } from '../sql/support/continuous.ts'
import { until } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { startCommitCutter } from './support/commit-cutter.ts'
import { ConnectClient } from './support/connect.ts'
import { automatic, upserts } from './support/database-sink.ts'
import { databasePassword, startPostgresDatabase, type TestDatabase } from './support/databases.ts'
import { filesBelow } from './support/file-sink.ts'
import { connectorProcess } from './support/processes.ts'

const root = mkdtempSync(join(tmpdir(), 'gregor-pipelines-'))
const lake = join(root, 'lake')
let cluster: TestCluster
let postgres: TestDatabase
let kafka: ClientContext
let connect: ConnectClient

const asAdmin = (line: string, json?: object) => admin(cluster, line, { user: 'admin:secret', json })
const setAcl = (path: '/acls' | '/acls/remove', acl: object) =>
  asAdmin(`POST ${path}`, { acls: [{ principal: 'User:alice', ...acl }] })
const onTopic = (operation: string, name: string) => ({ operation, resource: 'topic', name })
const untilError = (name: string, pattern: RegExp) =>
  connect.until(name, ({ gregor }) => pattern.test(gregor.error ?? ''))

const databaseSink = (url: string) => ({
  'connector.class': 'database-sink',
  'connection.url': url,
  'connection.user': 'sink',
  'connection.password': databasePassword,
  ...automatic
})

async function expectEventually(read: () => Promise<unknown>, expected: unknown): Promise<void> {
  // Ignore a timeout, so that the final assertion shows the difference.
  const isExpected = async () => JSON.stringify(await read()) === JSON.stringify(expected)
  await until('the target has caught up', isExpected).catch(() => {})
  expect(await read()).toEqual(expected)
}

async function whileStopped(name: string, change: () => Promise<unknown>): Promise<void> {
  await connect.ok(`PUT /connectors/${name}/stop`)
  await change()
  await connect.ok(`PUT /connectors/${name}/resume`)
}

const alterOffset = (name: string, topic: string, partition: number, offset: number | null) =>
  connect.ok(`PATCH /connectors/${name}/offsets`, {
    offsets: [
      {
        partition: { kafka_topic: topic, kafka_partition: partition },
        offset: offset === null ? null : { kafka_offset: offset }
      }
    ]
  })

beforeAll(async () => {
  mkdirSync(lake)
  const users = settingsFor([{ name: 'alice', permissions: [] }])
  const settings = { ...users, 'connect.file.roots': root, 'log.cleaner.backoff.ms': '100' }
  await Promise.all([
    startTestCluster({ brokers: 1, settings }).then((started) => (cluster = started)),
    startPostgresDatabase().then((started) => (postgres = started))
  ])
  kafka = clientContext(cluster, { mechanism: 'PLAIN', user: 'admin', password: 'secret' })
  connect = new ConnectClient(cluster, { user: 'alice' })
  await setAcl('/acls', { operation: 'Alter', resource: 'cluster' })
})

afterAll(async () => {
  kafka.cluster.close()
  await Promise.all([cluster.dispose(), postgres.dispose()])
  rmSync(root, { recursive: true })
})

let serial = 0
/** Writes records with unique serial numbers, and returns those numbers. */
async function send(topic: string, count: number, partition = 0): Promise<number[]> {
  const numbers = Array.from({ length: count }, () => ++serial)
  await write(
    kafka,
    topic,
    numbers.map((n) => ({ partition, key: String(n), value: { n } }))
  )
  return numbers
}

const sorted = (numbers: readonly number[]) => numbers.toSorted((a, b) => a - b)
const numbersIn = async (table: string) => (await postgres.query(`SELECT n FROM ${table} ORDER BY n`)).map(Number)

describe('a database sink and a file sink write each record once', () => {
  const sinks = ['table', 'files']
  const expected: number[] = []
  const inFiles = () =>
    filesBelow(lake)
      .filter((path) => path.endsWith('.json'))
      .flatMap((path) => readFileSync(join(lake, path), 'utf8').trimEnd().split('\n'))
      .map((line) => (JSON.parse(line) as { n: number }).n)
  const forSinks = (work: (name: string) => Promise<unknown>) => Promise.all(sinks.map(work))

  async function expectAdded(numbers: readonly number[]): Promise<void> {
    expected.push(...numbers)
    await forSinks((name) => connect.until(name, ({ gregor }) => gregor.lag === 0))
    const targets = async () => ({ table: await numbersIn('events'), files: sorted(inFiles()) })
    await expectEventually(targets, { table: sorted(expected), files: sorted(expected) })
  }

  afterAll(() => forSinks((name) => connect.ok(`DELETE /connectors/${name}`)))

  test('from a compacted topic with aborted transactions', async () => {
    const config = { 'cleanup.policy': 'compact', 'segment.ms': '100', 'min.cleanable.dirty.ratio': '0' }
    await asAdmin('POST /topics', { topic: 'events', partitions: 1, config })
    await setAcl('/acls', onTopic('Read', 'events'))
    await postgres.query('CREATE TABLE events (n int); ALTER TABLE events OWNER TO sink')
    const producer = new Producer(kafka, { transaction: { transactionalId: 'writer' } })
    await producer.initTransactions()
    const transaction = async (outcome: 'commit' | 'abort', key: string): Promise<number> => {
      const n = ++serial
      producer.beginTransaction()
      producer.append('events', 0, { key: Buffer.from(key), value: Buffer.from(`{"n":${n}}`), timestamp: Date.now() })
      await producer.flush()
      await producer[`${outcome}Transaction`]()
      return n
    }
    const kept = [await transaction('commit', 'a')]
    await transaction('commit', 'b')
    await transaction('abort', 'a')
    kept.push(await transaction('commit', 'b'))
    await until('the topic is compacted', async () => {
      await transaction('abort', 'b')
      return (await connect.read('events')).length === kept.length
    })
    const common = { topics: 'events', 'tasks.max': '2' }
    await Promise.all([
      connect.create('table', { ...common, ...databaseSink(postgres.url) }),
      connect.create('files', {
        ...common,
        'connector.class': 'file-sink',
        transport: 'local',
        directory: lake,
        'local.broker.id': '1',
        format: 'json',
        'file.max.age.ms': '100'
      })
    ])
    await expectAdded(kept)
    const last = await transaction('commit', 'c')
    await transaction('abort', 'c')
    await expectAdded([last])
  })

  test('from newly added partitions', async () => {
    await asAdmin('PATCH /topics/events', { partitions: 3, config: { 'cleanup.policy': 'delete' } })
    await expectAdded([...(await send('events', 5, 1)), ...(await send('events', 5, 2))])
  })

  test('after the ACL of their owner is removed and then restored', async () => {
    await setAcl('/acls/remove', onTopic('Read', 'events'))
    await forSinks((name) => untilError(name, /events.*(AUTHORIZATION|not authorized)/i))
    const numbers = await send('events', 5)
    expect(await numbersIn('events')).toEqual(sorted(expected))
    await setAcl('/acls', onTopic('Read', 'events'))
    await expectAdded(numbers)
  })

  test('after retention has deleted unread records, and the sink offsets were altered as the error message suggests', async () => {
    await forSinks((name) => connect.ok(`PUT /connectors/${name}/pause`))
    const numbers = await send('events', 5, 1)
    await asAdmin('POST /topics/events/trim', { partition: 1, before: 8 })
    await forSinks(async (name) => {
      await connect.ok(`PUT /connectors/${name}/resume`)
      await untilError(name, /Offsets 5 to 7 of topic events, partition 1 were deleted.* to 8,/)
      await whileStopped(name, () => alterOffset(name, 'events', 1, 8))
    })
    await expectAdded(numbers.slice(3))
  })

  test('from a topic that is created again and immediately has more records than the old one', async () => {
    renameSync(join(lake, 'events'), join(lake, 'old'))
    const pids = await Promise.all(sinks.map((name) => connectorProcess(cluster, name)))
    // Freeze the tasks, so that they never see the topic while it is missing or has fewer records than before.
    for (const pid of pids) signalTask(pid, 'SIGSTOP')
    const replace = async () => {
      await asAdmin('DELETE /topics/events')
      await asAdmin('POST /topics', { topic: 'events', partitions: 3 })
      return (await Promise.all([0, 1, 2].map((partition) => send('events', 1000, partition)))).flat()
    }
    await expectAdded(await replace().finally(() => pids.forEach((pid) => signalTask(pid, 'SIGCONT'))))
  })
})

describe('a database sink continues at the right offset', () => {
  let cutter: Awaited<ReturnType<typeof startCommitCutter>>
  let config: Record<string, string>
  const written: [number[], number[]] = [[], []]
  const expected: number[] = []

  async function add(partition: 0 | 1): Promise<number[]> {
    const numbers = await send('orders', 3, partition)
    written[partition].push(...numbers)
    return numbers
  }

  async function expectAdded(numbers: readonly number[]): Promise<void> {
    expected.push(...numbers)
    await connect.until('orders', ({ gregor }) => gregor.lag === 0)
    await expectEventually(() => numbersIn('orders'), sorted(expected))
  }

  /**
   * Writes new records to partition 0, and kills the task when it commits them to the database. Returns the records'
   * numbers.
   */
  async function killAtCommit(when: 'before' | 'after'): Promise<number[]> {
    const pid = await connectorProcess(cluster, 'orders')
    const [, numbers] = await Promise.all([cutter.cutNext(when, () => signalTask(pid, 'SIGKILL')), add(0)])
    return numbers
  }

  /** Stops the sink so that the group's offset for partition 0 lags behind the offset stored in the database. */
  async function stopAfterKill(): Promise<number[]> {
    const numbers = await killAtCommit('after')
    cutter.refuse(true)
    await connect.ok('PUT /connectors/orders/stop')
    cutter.refuse(false)
    expect((await connect.until('orders', ({ gregor }) => gregor.lag !== null)).gregor.lag).toBe(numbers.length)
    return numbers
  }

  beforeAll(async () => {
    cutter = await startCommitCutter(postgres.url)
    config = { ...databaseSink(cutter.url), topics: 'orders' }
    await asAdmin('POST /topics', { topic: 'orders', partitions: 2 })
    await setAcl('/acls', onTopic('Read', 'orders'))
    await postgres.query('CREATE TABLE orders (n int); ALTER TABLE orders OWNER TO sink')
    await connect.create('orders', config)
    await expectAdded([...(await add(0)), ...(await add(1))])
  })

  afterAll(async () => {
    await connect.ok('DELETE /connectors/orders')
    await cutter.close()
  })

  test.each(['before', 'after'] as const)('if it is killed %s the database commit', async (when) => {
    await expectAdded(await killAtCommit(when))
  })

  test('if it is deleted and created again, even though its group offset lags behind', async () => {
    const numbers = await stopAfterKill()
    await connect.ok('DELETE /connectors/orders')
    await connect.create('orders', config)
    await expectAdded(numbers)
  })

  test('if the offset of one partition is altered, even though its group offset lags behind in another partition', async () => {
    const numbers = await stopAfterKill()
    await whileStopped('orders', () => alterOffset('orders', 'orders', 1, 1))
    await expectAdded([...numbers, ...written[1].slice(1)])
  })

  test('if another consumer of its group, such as Kafka Connect, has taken its place for a while', async () => {
    await whileStopped('orders', async () => {
      await add(0)
      const { offsets } = await connect.ok<{ offsets: { offset: object }[] }>('GET /connectors/orders/offsets')
      expect(offsets[0]!.offset).toEqual({ kafka_offset: written[0].length - 3 })
      await asAdmin('POST /groups/connect-orders/reset-offsets', { target: { kind: 'latest' }, execute: true })
    })
    await expectAdded(await add(1))
  })

  test('if it is restarted after it has skipped records, and before it has written any', async () => {
    await whileStopped('orders', async () => {})
    await expectAdded(await add(1))
  })

  test('if one offset is removed', async () => {
    await whileStopped('orders', () => alterOffset('orders', 'orders', 1, null))
    await expectAdded(written[1])
  })

  test('if all offsets are reset', async () => {
    await whileStopped('orders', () => connect.ok('DELETE /connectors/orders/offsets'))
    await expectAdded(written.flat())
  })
})

describe('a copy of a Postgres table becomes equal to it again', () => {
  const topic = 'db.src.items'
  const rowsOf = (table: string) => postgres.query(`SELECT id, md5(body) FROM ${table} ORDER BY id`)
  const expectEqual = async () =>
    expectEventually(() => rowsOf('db_src_items').catch(String), await rowsOf('src.items'))
  const insert = (id: number) => postgres.query(`INSERT INTO src.items VALUES (${id}, repeat('${id}', 5000))`)

  beforeAll(async () => {
    await postgres.query(`CREATE USER reader SUPERUSER PASSWORD '${databasePassword}'; CREATE SCHEMA src;
      CREATE TABLE src.items (id int PRIMARY KEY, body text); ALTER TABLE src.items ALTER body SET STORAGE EXTERNAL`)
    await insert(1)
    await asAdmin('POST /topics', { topic, partitions: 1 })
    for (const operation of ['Read', 'Write']) await setAcl('/acls', onTopic(operation, topic))
    await Promise.all([
      connect.create('source', {
        'connector.class': 'postgres-source',
        'database.hostname': '127.0.0.1',
        'database.port': /:(\d+)\//.exec(postgres.url)![1]!,
        'database.user': 'reader',
        'database.password': databasePassword,
        'database.dbname': 'shop',
        'topic.prefix': 'db',
        'table.include.list': 'src.items'
      }),
      connect.create('copy', { ...databaseSink(postgres.url), ...upserts, topics: topic })
    ])
    await expectEqual()
  })

  test("after the source's owner has had its ACL removed and restored", async () => {
    await setAcl('/acls/remove', onTopic('Write', topic))
    await insert(2)
    await untilError('source', /db\.src\.items.*(AUTHORIZATION|not authorized)/i)
    await setAcl('/acls', onTopic('Write', topic))
    await expectEqual()
    expect(await connect.read(topic)).toHaveLength(2)
  })

  test('after its topic was recreated', async () => {
    await asAdmin(`DELETE /topics/${topic}`)
    await asAdmin('POST /topics', { topic, partitions: 1 })
    await insert(3)
    await expectEqual()
  })

  test('after the slot is dropped and the offsets are reset', async () => {
    const drop = `SELECT pg_terminate_backend(active_pid, 5000) FROM pg_replication_slots;
      SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots`
    await until('the slot is dropped', () => postgres.query(drop).catch(() => undefined))
    await insert(4)
    await untilError(
      'source',
      /no longer exists, so the changes after LSN .* cannot be followed.*connectors snapshot source/
    )
    await whileStopped('source', () => connect.ok('DELETE /connectors/source/offsets'))
    await expectEqual()
  })

  test('after a row with a large value changes its key', async () => {
    await postgres.query('UPDATE src.items SET id = 5 WHERE id = 1')
    await expectEqual()
  })
})
