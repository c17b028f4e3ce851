// Copies tables from Postgres to Postgres and MariaDB during random writes and faults, and compares the results.
// CONNECT_ROUNDS repeats the faults. CONNECT_SEED changes the random writes, and an even seed sends records with
// schemas.
import { setTimeout as wait } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { signalTask, taskProcesses } from '../sql/support/continuous.ts'
import { TEST_MS, until } from '../sql/support/patience.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { ConnectClient } from './support/connect.ts'
import { automatic, upserts } from './support/database-sink.ts'
import { databasePassword, startMariaDatabase, startPostgresDatabase, type TestDatabase } from './support/databases.ts'

const rounds = Number(process.env['CONNECT_ROUNDS'] ?? 1)
const seed = Number(process.env['CONNECT_SEED'] ?? 1)
const random = seededRandom(seed)
const brokers = [1, 2, 3]
const KEYS = 60
/**
 * Each fault begins with this many quick transactions, and then the writer slows down. Otherwise, the backlog would grow
 * without limit on a busy machine, where connectors get little CPU time.
 */
const QUICK_WRITES = 50
const sinks = ['postgres-rows', 'postgres-events', 'mariadb-rows', 'mariadb-events']

let cluster: TestCluster
let postgres: TestDatabase
let mariadb: TestDatabase
let serial = 0

const connect = (broker = 1) => new ConnectClient(cluster, { broker })
const processesOf = (broker: number) => taskProcesses(cluster, broker, 'connector-process')
const pick = <Item>(items: readonly Item[]): Item => items[random.int(items.length)]!

beforeAll(async () => {
  await Promise.all([
    // A frozen broker must not be killed, so that its old tasks can resume while their replacements are running.
    startTestCluster({ settings: { 'stopped.process.kill.ms': '0' } }).then((started) => (cluster = started)),
    startPostgresDatabase().then((started) => (postgres = started)),
    startMariaDatabase().then((started) => (mariadb = started))
  ])
  await postgres.query(`CREATE USER reader SUPERUSER PASSWORD '${databasePassword}'; CREATE SCHEMA src;
    CREATE TABLE src.accounts (id int PRIMARY KEY, n bigint, amount numeric(30,4), body text);
    ALTER TABLE src.accounts ALTER body SET STORAGE EXTERNAL;
    CREATE TABLE src.documents (LIKE src.accounts INCLUDING ALL); ALTER TABLE src.documents REPLICA IDENTITY FULL;
    CREATE TABLE src.events (n bigint); ALTER TABLE src.events REPLICA IDENTITY FULL`)
  for (let count = 0; count < 10; count++) await writeTransaction()
  const topics = ['accounts', 'documents', 'events'].map((table) => `db.src.${table}`)
  await Promise.all(topics.map((topic) => connect().createTopic(topic, 3)))
  await connect().create('source', {
    'connector.class': 'postgres-source',
    'database.hostname': '127.0.0.1',
    'database.port': /:(\d+)\//.exec(postgres.url)![1]!,
    'database.user': 'reader',
    'database.password': databasePassword,
    'database.dbname': 'shop',
    'topic.prefix': 'db',
    'table.include.list': 'src\\..*',
    ...(seed % 2 === 1 && { 'key.converter': 'json', 'value.converter': 'json' })
  })
  for (const { engine, url } of [postgres, mariadb]) {
    const common = {
      'connector.class': 'database-sink',
      'connection.url': url,
      'connection.user': 'sink',
      'connection.password': databasePassword,
      'tasks.max': '2',
      // If a failure of the target were treated as a bad record, a row would be missing.
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'dead',
      ...automatic
    }
    await Promise.all([
      connect().create(`${engine}-rows`, { ...common, ...upserts, topics: topics.slice(0, 2).join(',') }),
      connect().create(`${engine}-events`, { ...common, topics: topics[2]! })
    ])
  }
})

afterAll(() => Promise.all([cluster, postgres, mariadb].map((server) => server.dispose())))

function randomStatement(): string {
  const table = pick(['src.accounts', 'src.documents'])
  const [id, other, n] = [random.int(KEYS), random.int(KEYS), ++serial]
  const body = `repeat('${n} é''\\', ${pick([1, 1, 1000])})`
  // When a row's key changes, Postgres sends its unchanged large values only if the replica identity is FULL.
  const newBody = table === 'src.accounts' ? `, body = ${body}` : ''
  return pick([
    `INSERT INTO ${table} VALUES (${id}, ${n}, 12345678901234567890.1234 + ${n}, ${body}) ON CONFLICT DO NOTHING`,
    `INSERT INTO ${table} VALUES (${id}, ${n}, -0.5, ${body}) ON CONFLICT (id) DO UPDATE SET body = excluded.body`,
    `UPDATE ${table} SET n = 9007199254740993 + ${n} WHERE id BETWEEN ${id} AND ${id + 3}`,
    `UPDATE ${table} SET id = ${other}${newBody} WHERE id = ${id} AND ${other} NOT IN (SELECT id FROM ${table})`,
    `DELETE FROM ${table} WHERE id = ${id}`,
    `INSERT INTO src.events SELECT 10 * ${n} + generate_series(0, 9)`
  ])
}

const writeTransaction = () => postgres.query(Array.from({ length: 12 }, randomStatement).join(';'))

async function untilProgress(database: TestDatabase): Promise<void> {
  const count = () => database.query('SELECT count(*) FROM db_src_events').then(String, () => '')
  const before = await count()
  await until(`${database.engine} receives rows`, async () => ![before, ''].includes(await count()))
}

const brokerOf = async (name: string) =>
  (await connect().until(name, ({ gregor }) => gregor.memoryBytes !== null)).gregor.broker!

async function untilEventSinksFail(cause: RegExp): Promise<void> {
  for (const name of ['postgres-events', 'mariadb-events'])
    await connect().until(name, ({ gregor }) => cause.test(gregor.error ?? ''))
}

const faults: Record<string, () => Promise<unknown>> = {
  killProcesses: async () => {
    for (const pid of brokers.flatMap((broker) => processesOf(broker))) signalTask(pid, 'SIGKILL')
  },
  killBroker: async () => {
    const broker = await brokerOf(pick(sinks))
    await killBroker(cluster, broker)
    await cluster.start(broker)
    await cluster.ready(60_000)
  },
  freezeUntilSuccessorRuns: async () => {
    const name = pick(['postgres-events', 'mariadb-events'])
    const frozen = await brokerOf(name)
    const pids = processesOf(frozen)
    for (const pid of pids) signalTask(pid, 'SIGSTOP')
    cluster.process(frozen).signal('SIGSTOP')
    try {
      const other = connect(brokers.find((id) => id !== frozen))
      await other.until(name, ({ gregor }) => gregor.state === 'running' && gregor.broker !== frozen)
    } finally {
      for (const pid of pids) signalTask(pid, 'SIGCONT')
      cluster.process(frozen).signal('SIGCONT')
    }
  },
  restartDatabases: () => Promise.all([postgres.restart(), mariadb.restart()]),
  fillTargets: async () => {
    await postgres.query(`CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE disk_full; END$$;
      CREATE TRIGGER fill BEFORE INSERT ON db_src_events EXECUTE FUNCTION fill()`)
    await mariadb.query(`CREATE TRIGGER fill BEFORE INSERT ON db_src_events FOR EACH ROW
      SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1114, MESSAGE_TEXT = 'The table is full'`)
    await untilEventSinksFail(/full/)
    await Promise.all([postgres.query('DROP FUNCTION fill CASCADE'), mariadb.query('DROP TRIGGER fill')])
  },
  makeReadOnly: async () => {
    await Promise.all([postgres, mariadb].map((database) => database.setReadOnly(true)))
    await untilEventSinksFail(/read-only/)
    await Promise.all([postgres, mariadb].map((database) => database.setReadOnly(false)))
  }
}

async function contents(database: TestDatabase, prefix: string) {
  const rows = (table: string) =>
    database.query(`SELECT id, round(n, 0), amount, md5(body), added FROM ${prefix}${table} ORDER BY id`)
  const events = await database.query(`SELECT round(n, 0) FROM ${prefix}events ORDER BY n`)
  return { accounts: await rows('accounts'), documents: await rows('documents'), events: events.flat() }
}

/** Waits until the target equals `expected`, or has stopped changing. */
async function untilCopied(database: TestDatabase, expected: string): Promise<void> {
  // The query fails until the sink has added the new column.
  const read = () => contents(database, 'db_src_').then(JSON.stringify, String)
  for (let before = await read(); before !== expected; before = await read()) {
    if (await until('the target changes', async () => (await read()) !== before).catch(() => false)) continue
    const statuses = await Promise.all(['source', ...sinks].map(async (name) => (await connect().status(name)).gregor))
    console.error(`${database.engine} has stopped changing:`, statuses)
    return
  }
}

test(
  'keeps the target tables equal to the source through faults, and writes no row twice',
  async () => {
    const stop = new AbortController()
    let quickWritesLeft = QUICK_WRITES
    const writing = (async () => {
      // Writes fail while Postgres restarts.
      while (!stop.signal.aborted)
        await Promise.all([writeTransaction().catch(() => {}), wait(quickWritesLeft-- > 0 ? 50 : 400)])
    })()
    try {
      await Promise.all([postgres, mariadb].map(untilProgress))
      for (const table of ['accounts', 'documents'])
        await postgres.query(
          `ALTER TABLE src.${table} ADD added text; UPDATE src.${table} SET added = 'x' WHERE id % 2 = 0`
        )
      for (let round = 0; round < rounds; round++) {
        for (const fault of Object.values(faults)) {
          quickWritesLeft = QUICK_WRITES
          await fault()
          await Promise.all([postgres, mariadb].map(untilProgress))
        }
      }
    } finally {
      stop.abort()
      await writing
    }
    const expected = await contents(postgres, 'src.')
    expect(Math.min(...Object.values(expected).map(({ length }) => length))).toBeGreaterThan(10)
    for (const database of [postgres, mariadb]) {
      await untilCopied(database, JSON.stringify(expected))
      expect(await contents(database, 'db_src_')).toEqual(expected)
    }
    expect(await connect().read('dead')).toEqual([])
    for (const name of sinks)
      expect((await connect().until(name, 'RUNNING')).gregor.details).toMatchObject({ delivery: 'exactly-once' })
  },
  rounds * TEST_MS
)
