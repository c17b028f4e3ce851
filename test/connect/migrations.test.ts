// Draws migrations, truncations, kills, lost slots, restores and failovers while an application writes. After each
// round, every table of the copy equals its source as PostgreSQL prints it, and its topic has as many live keys.
// A loss is reported only after the test has
// caused one, and only tables that are gone stay stopped. CONNECT_SEED draws other events, and CONNECT_ROUNDS sets the
// number of rounds. An even seed uses Avro.
import { setTimeout as wait } from 'node:timers/promises'
import { afterEach, expect, test } from '@jest/globals'
import { signalTask, taskProcesses } from '../sql/support/continuous.ts'
import { TEST_MS, until } from '../sql/support/patience.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { ConnectClient } from './support/connect.ts'
import { liveKeys } from './support/live-keys.ts'
import {
  drawWrite,
  firstSchema,
  pick,
  printedRows,
  type Random,
  type Table,
  tablesOf
} from './support/migrations/application.ts'
import { migrations, undoneMigrations } from './support/migrations/migrations.ts'
import { describeWithPostgres18 } from './support/optional-servers.ts'
import { startTestPostgres, type TestPostgres, untilReplayed, untilSlotSynced } from './support/postgres.ts'

const rounds = Number(process.env['CONNECT_ROUNDS'] ?? 12)
const firstSeed = Number(process.env['CONNECT_SEED'] ?? 1)
const SLOT = 'gregor_shop'
/** PostgreSQL rejects a write with these codes if a publication has made it impossible. */
const harmfulCodes = new Set(['55000', '42P10'])

let cluster: TestCluster
let connect: ConnectClient
let primary: TestPostgres
let target: TestPostgres
let random: Random
let backup: string | undefined
let mayReportLoss = false
let serial = 0
let history: string[] = []
let servers: TestPostgres[] = []

afterEach(() => Promise.all([cluster, ...servers].map((server) => server.dispose())))

async function start(seed: number, version: 18 | undefined): Promise<void> {
  random = seededRandom(seed)
  ;[backup, mayReportLoss, history] = [undefined, false, []]
  ;[cluster, primary, target] = await Promise.all([
    startTestCluster({ brokers: 1, settings: { 'num.partitions': '3' } }),
    startTestPostgres({ version }),
    startTestPostgres({ version })
  ])
  servers = [primary, target]
  connect = new ConnectClient(cluster)
  await primary.query(firstSchema)
  await connect.create('source', {
    'connector.class': 'postgres-source',
    'database.hostname': `127.0.0.1:${primary.port}`,
    'database.user': primary.user,
    'database.password': primary.password,
    'database.dbname': primary.database,
    'topic.prefix': 'shop',
    ...(version === 18 && { 'slot.failover': 'true' }),
    ...(seed % 2 === 0 && { 'key.converter': 'avro', 'value.converter': 'avro' })
  })
  await connect.create('sink', {
    'connector.class': 'database-sink',
    'connection.url': `jdbc:postgresql://127.0.0.1:${target.port}/${target.database}`,
    'connection.user': target.user,
    'connection.password': target.password,
    'topics.regex': 'shop\\..*',
    'table.name.format': '${source.table}',
    'insert.mode': 'upsert',
    'pk.mode': 'record_key',
    'delete.enabled': 'true',
    'auto.create': 'true',
    'auto.evolve': 'true',
    'tasks.max': '2'
  })
}

async function migrate(among = migrations): Promise<void> {
  const tables = await tablesOf(primary)
  for (;;) {
    const [name, migration] = pick(random, Object.entries(among))
    const fresh = pick(random, [`n${++serial}`, `"Größe ${serial}"`])
    const transactions = migration({ random, table: pick(random, tables), other: pick(random, tables), fresh })
    if (transactions === undefined) continue
    history.push(`${name}: ${transactions.join(' | ').replaceAll(/\s+/g, ' ')}`)
    try {
      for (const transaction of transactions) await primary.query(transaction)
    } catch (error) {
      // For example, a partition key cannot be retyped. Users' migrations fail too.
      history.push(`  failed: ${(error as Error).message}`)
    }
    return
  }
}

async function whileStopped(name: string, work: () => Promise<unknown>): Promise<void> {
  await connect.ok(`PUT /connectors/${name}/stop`)
  await work()
  await connect.ok(`PUT /connectors/${name}/resume`)
}

async function restore(startsTimeline: boolean): Promise<void> {
  if (backup === undefined) return void (backup = await primary.backUp())
  mayReportLoss = true
  await primary.restore(backup, { startsTimeline })
  backup = undefined
  // The log soon grows past the connector's position again.
  await primary.query('CREATE TEMP TABLE work (n int); SELECT pg_switch_wal(); SELECT pg_current_xact_id()')
}

const faults: Readonly<Record<string, (version: 18 | undefined) => Promise<unknown>>> = {
  'kill the connectors': async () => {
    await wait(random.int(3000))
    for (const pid of taskProcesses(cluster, 1, 'connector-process')) signalTask(pid, 'SIGKILL')
  },
  'kill the broker': async () => {
    await wait(random.int(3000))
    await killBroker(cluster, 1)
    await cluster.start(1)
    await cluster.ready(60_000)
    await until('the jobs are loaded', async () => (await connect.send('GET /connectors/sink/status')).status === 200)
  },
  'crash the source database': () => primary.kill().then(() => primary.start()),
  'migrate while the source is stopped': () => whileStopped('source', () => migrate().then(() => migrate())),
  'migrate while the sink is stopped': () =>
    whileStopped('sink', () => migrate().then(() => wait(4000).then(() => migrate()))),
  'read a table again, twice': async () => {
    const tables = [`public.${pick(random, await tablesOf(primary)).name.replaceAll('"', '')}`]
    for (let time = 0; time < 2; time++) await connect.send('POST /connectors/source/snapshot', { tables })
  },
  'drop the slot': () =>
    whileStopped('source', async () => {
      mayReportLoss = true
      const drop = `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '${SLOT}'`
      await until('the slot is dropped', () => primary.query(drop).catch(() => undefined))
      await migrate()
    }),
  'back up, or restore the files': () => restore(false),
  'back up, or recover to that moment': () => restore(true),
  'back up, or restore while the source is stopped': () => whileStopped('source', () => restore(false)),
  'fail over': async (version) => {
    const standby = await primary.startStandby({ syncsSlots: version === 18 })
    servers.push(standby)
    const hosts = [primary, standby].map(({ port }) => `127.0.0.1:${port}`).join(',')
    await connect.ok('PATCH /connectors/source/config', {
      'database.hostname': hosts,
      'database.password': primary.password
    })
    if (version === 18 && !mayReportLoss) await untilSlotSynced(primary, standby, SLOT)
    await untilReplayed(primary, standby)
    // The standby is asynchronous, so it can lack changes that the connector has read.
    mayReportLoss = true
    await primary.kill()
    await standby.promote()
    ;[primary, backup] = [standby, undefined]
  }
}

/** The writes have their own generator, so that their timing does not change the events that a seed draws. */
async function write(own: Random, stop: AbortSignal): Promise<string[]> {
  const harms: string[] = []
  for (; !stop.aborted; await wait(25)) {
    const writeOne = async () => primary.query(drawWrite(own, pick(own, await tablesOf(primary))))
    // Writes also fail because of duplicate keys, concurrent migrations and restarts.
    await writeOne().catch(
      (error: Error & { code?: string }) => harmfulCodes.has(error.code!) && harms.push(error.message)
    )
  }
  return harms
}

const topicOf = (table: string): string => `shop.public.${table.replaceAll('"', '').replaceAll(/[^\w.-]/g, '_')}`

/** Returns the columns that only the copy has, and that still have values. */
async function filledLeftovers({ name, columns }: Table): Promise<unknown[]> {
  const sql = `SELECT DISTINCT quote_ident(key) AS name FROM ${name} t, json_each_text(to_json(t)) WHERE value IS NOT NULL`
  const filled = await target.query(sql).catch(() => [])
  return filled.filter((one) => !columns.some((column) => column.name === one['name']))
}

/** Returns what is still wrong. Follows the advice of a source that reports a loss. */
async function faultsOfCopy(mark: number): Promise<unknown[]> {
  const statuses = await Promise.all(['source', 'sink'].map(async (name) => (await connect.status(name)).gregor))
  const { state, error } = statuses[0]!
  if (state === 'failed' && error?.includes('gregor connectors snapshot')) {
    if (!mayReportLoss) throw new Error(`A loss was reported without a cause: ${error}\n${history.join('\n')}`)
    await connect.ok('POST /connectors/source/snapshot', { tables: [] })
  }
  const tables = await tablesOf(primary)
  const exists = (name: string) => tables.some((table) => `public.${table.name.replaceAll('"', '')}` === name)
  const found: unknown[] = statuses.flatMap((status, index) => [
    ...(status.state === 'running' ? [] : [`${status.class} is ${status.state}: ${status.error}`]),
    ...(status.tables ?? []).filter((one) => one.state !== 'streaming' && (index === 1 || exists(one.name)))
  ])
  if ((await target.query(`SELECT FROM mark WHERE id = ${mark}`).catch(() => [])).length === 0)
    found.push('The last write has not arrived.')
  for (const table of tables) {
    const own = await printedRows(primary, table)
    if (table.columns.some(({ isKey }) => isKey)) {
      const keys = await liveKeys(cluster, topicOf(table.name))
      if (keys !== own.length) found.push({ table: table.name, rows: own.length, keys, source: statuses[0]!.details })
    }
    const filled = await filledLeftovers(table)
    if (filled.length > 0) found.push({ table: table.name, filled })
    // A copy is created with its first row.
    const copied = await printedRows(target, table).catch(({ code, message }: Error & { code?: string }) =>
      code === '42P01' ? [] : [message]
    )
    if (String(own) === String(copied)) continue
    const only = (rows: string[], others: Set<string>) => rows.filter((row) => !others.has(row)).slice(0, 3)
    const [missing, extra] = [only(own, new Set(copied)), only(copied, new Set(own))]
    found.push({ table: table.name, rows: [own.length, copied.length], missing, extra })
  }
  return found
}

async function expectEqualCopy(): Promise<void> {
  const mark = ++serial
  await primary.query(`INSERT INTO mark VALUES (${mark})`)
  let found: unknown[] | undefined
  const isEqual = async () => (found = await faultsOfCopy(mark)).length === 0 || (await wait(500))
  await until('the copy equals its source', isEqual).catch((error: Error) => {
    const shown = JSON.stringify(
      found,
      (_, value: unknown) => (typeof value === 'string' ? value.slice(0, 400) : value),
      1
    )
    throw new Error(`${error.message}\n${shown}\n${history.join('\n')}`)
  })
  mayReportLoss = false
}

async function drawAndCheck(seed: number, version?: 18): Promise<void> {
  await start(seed, version)
  const writes = seededRandom(-seed)
  for (let round = 0; round < rounds; round++) {
    const stop = new AbortController()
    // A migration must also reach the copy if no write follows it.
    const isQuiet = random.int(3) === 0
    history.push(`round ${round}${isQuiet ? ', without writes' : ''}`)
    const writing = isQuiet ? [] : write(writes, stop.signal)
    try {
      for (let events = 1 + random.int(4); events > 0; events--) {
        const [name, fault] = random.int(3) === 0 ? pick(random, Object.entries(faults)) : [undefined, () => migrate()]
        if (name) history.push(name)
        await fault(version)
        await wait(pick(random, [0, 300, 2500]))
      }
    } finally {
      stop.abort()
    }
    expect({ history, harms: await writing }).toEqual({ history, harms: [] })
    await expectEqualCopy()
  }
  expect(await connect.ok('POST /connectors/sink/verify')).toMatchObject({ isEqual: true })
}

test('keeps a copy equal to its source through migrations and faults', () => drawAndCheck(firstSeed), rounds * TEST_MS)

test(
  'keeps a copy equal through each migration that is undone',
  async () => {
    await start(firstSeed, undefined)
    await expectEqualCopy()
    for (const [name, migration] of Object.entries(undoneMigrations)) {
      await migrate({ [name]: migration })
      expect(history.at(-1)).not.toContain('failed')
      await expectEqualCopy()
    }
  },
  3 * TEST_MS
)

describeWithPostgres18('PostgreSQL 18', () => {
  test('keeps a copy equal to its source', () => drawAndCheck(firstSeed + 1, 18), rounds * TEST_MS)
})
