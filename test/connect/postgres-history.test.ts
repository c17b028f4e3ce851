import { afterEach, describe, expect, test } from '@jest/globals'
import { requestOffset } from '../../packages/services/connect/src/connectors/postgres/reads/entries.ts'
import { postgresSource } from '../../packages/services/connect/src/connectors/postgres/source.ts'
import { DataLossError, type SourceOffset } from '../../packages/services/connect/src/kit/index.ts'
import { until } from '../sql/support/patience.ts'
import { openTask, plain } from './support/database-sink.ts'
import type { TestDatabase } from './support/databases.ts'
import { describeWithPostgres18 } from './support/optional-servers.ts'
import { loginOf, type Settings, sourceContext, SourceRun } from './support/postgres-source.ts'
import { startTestPostgres, type TestPostgres, untilReplayed, untilSlotSynced } from './support/postgres.ts'

type Offsets = readonly SourceOffset[]

let postgres: TestPostgres
let settings: Settings
let cleanUps: (() => Promise<unknown>)[] = []

afterEach(async () => {
  for (const cleanUp of cleanUps.toReversed()) await cleanUp()
  cleanUps = []
})

async function prepare(version?: 18): Promise<void> {
  const server = (postgres = await startTestPostgres({ version }))
  cleanUps.push(() => server.dispose())
  await server.query(
    'CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (1); CREATE TABLE other (n int)'
  )
  settings = { ...loginOf(server, 'postgres'), 'topic.prefix': 'shop', 'table.include.list': 'public.items' }
}

async function addStandby(syncsSlots = false): Promise<TestPostgres> {
  const standby = await postgres.startStandby({ syncsSlots })
  cleanUps.push(() => standby.dispose())
  settings = { ...settings, 'database.hostname': `127.0.0.1:${standby.port},127.0.0.1:${postgres.port}` }
  return standby
}

function start(offsets: Offsets = [], more: Settings = {}): SourceRun {
  const run = new SourceRun({ ...settings, ...more }, { offsets })
  cleanUps.push(() => run.stop())
  return run
}

const insert = (id: number) => postgres.query(`INSERT INTO items VALUES (${id})`)
const writeOthers = (rows: number) => postgres.query(`INSERT INTO other SELECT generate_series(1, ${rows})`)

async function untilCaughtUp(run: SourceRun): Promise<SourceRun> {
  await run.streaming()
  const [{ lsn } = {}] = await postgres.query("SELECT pg_current_wal_lsn() - '0/0' AS lsn")
  return run.until('it has caught up', () => Number(run.offsets[0]!.offset!['lsn']) >= Number(lsn))
}

/** Runs the connector until it has committed all of the WAL, and returns its offsets. */
const catchUp = (offsets: Offsets = []): Promise<Offsets> => untilCaughtUp(start(offsets)).then((run) => run.stop())

/** Has the connector confirm more quiet positions than it remembers. */
async function confirmMany(run: SourceRun): Promise<Offsets> {
  Object.assign(run.context.clock, { monotonicMs: () => 1000 * performance.now() })
  for (let left = 40; left > 0; left--) await writeOthers(1).then(() => untilCaughtUp(run))
  return run.stop()
}

async function expectLoss(offsets: Offsets, cause: string): Promise<Offsets> {
  const run = start(offsets)
  const error = await run.ended
  expect(error).toBeInstanceOf(DataLossError)
  expect(error!.message).toContain(cause)
  expect(error!.message).toContain('gregor connectors snapshot test')
  expect(run.records).toEqual([])
  return run.offsets
}

describe('a restore', () => {
  test('stays detected when the WAL has grown, until a snapshot recreates the slot', async () => {
    await prepare()
    const first = await catchUp()
    const backup = await postgres.backUp()
    await writeOthers(5000).then(() => insert(2))
    const second = await catchUp(first)
    await postgres.restore(backup)
    const lost = await expectLoss(second, 'restored from a backup')
    await insert(3).then(() => writeOthers(20_000))
    await expectLoss(lost, 'restored from a backup')
    const run = start([...lost, requestOffset(sourceContext(settings).config, 'one', [])])
    expect(await run.changes(2)).toEqual(['r 1', 'r 3'])
    const repaired = await run.streaming().then(() => run.stop())
    await insert(4)
    expect(await start(repaired).changes(1)).toEqual(['c 4'])
  })

  test.each([
    ['the files', false],
    ['a point in time', true]
  ])('of %s is detected even if the WAL has grown before the connector looks', async (_, startsTimeline) => {
    await prepare()
    const first = await catchUp()
    const backup = await postgres.backUp()
    await insert(2)
    const second = await catchUp(first)
    await postgres.restore(backup, { startsTimeline })
    // The same amount of WAL makes it likely that another commit is at the very same LSN.
    await insert(3).then(() => writeOthers(20_000))
    const lost = await expectLoss(second, 'restored')
    expect(await start(lost, { 'snapshot.mode': 'when_needed' }).changes(2)).toEqual(['r 1', 'r 3'])
  })

  test('that undoes only changes to other tables skips nothing', async () => {
    await prepare()
    const first = await catchUp()
    await insert(2)
    const second = await catchUp(first)
    const backup = await postgres.backUp()
    await writeOthers(20_000)
    const third = await catchUp(second)
    await postgres.restore(backup)
    await insert(3).then(() => writeOthers(40_000))
    expect(await start(third).changes(1)).toEqual(['c 3'])
  })

  test.each(['just', 'long'])(
    'of the files is detected if the slot was created again %s before the position',
    async (when) => {
      await prepare()
      const first = await catchUp()
      await insert(2)
      const second = await catchUp(first)
      const backup = await postgres.backUp()
      await writeOthers(20_000)
      const third = await (when === 'long' ? confirmMany(start(second)) : catchUp(second))
      await postgres.restore(backup)
      await postgres.query("SELECT pg_drop_replication_slot('gregor_shop')")
      await insert(3)
      await postgres.query("SELECT pg_create_logical_replication_slot('gregor_shop', 'pgoutput')")
      await insert(4)
      await expectLoss(third, 'was recreated')
    }
  )

  test('from a dump is detected even if the slot was created again', async () => {
    await prepare()
    await writeOthers(100_000).then(() => postgres.query('TRUNCATE other'))
    const offsets = await catchUp()
    await postgres.reloadFromDump()
    await postgres.query("SELECT pg_create_logical_replication_slot('gregor_shop', 'pgoutput')")
    await insert(2).then(() => writeOthers(120_000))
    await expectLoss(offsets, 'another PostgreSQL cluster')
  })
})

test.each(['kill', 'stop'] as const)('a restart after %s is no loss, although the slot goes back', async (end) => {
  await prepare()
  let offsets = await catchUp()
  await postgres[end]().then(() => postgres.start())
  await insert(2).then(() => writeOthers(100))
  offsets = await catchUp(offsets)
  await postgres[end]().then(() => postgres.start())
  await insert(3)
  expect(await start(offsets).changes(1)).toEqual(['c 3'])
})

async function crashLongAfterSave(version?: 18): Promise<void> {
  await prepare(version)
  const run = await start().streaming()
  const slot = async () =>
    (await postgres.query('SELECT restart_lsn, confirmed_flush_lsn AS lsn FROM pg_replication_slots'))[0]!
  const created = await slot()
  await until('the slot is saved', async () => {
    await writeOthers(1).then(() => postgres.query('CHECKPOINT'))
    return (await slot())['restart_lsn'] !== created['restart_lsn']
  })
  // An open transaction keeps the server from saving the slot again.
  const open = await postgres.connect()
  await open.query('BEGIN; INSERT INTO other VALUES (0)')
  const offsets = await confirmMany(run)
  await postgres.kill().then(() => postgres.start())
  await open.end()
  expect((await slot())['lsn']).not.toBe(created['lsn'])
  await insert(2)
  expect(await start(offsets).changes(1)).toEqual(['c 2'])
}

test('a crash is no loss if the slot was saved many positions ago', () => crashLongAfterSave())

describeWithPostgres18('on PostgreSQL 18', () => {
  test('a crash is no loss if the slot was saved many positions ago', () => crashLongAfterSave(18))
})

describe('a failover', () => {
  test('without a synced slot is a loss, but a sink goes on', async () => {
    await prepare()
    const standby = await addStandby()
    const offsets = await catchUp()
    const target = { url: `jdbc:postgresql://${settings['database.hostname']}/postgres` } as TestDatabase
    const login = { 'connection.user': postgres.user, 'connection.password': postgres.password }
    const write = async (n: number) => {
      const task = await openTask(target, 'other', login)
      await task.write(plain({ n }))
      await task.close()
    }
    await write(1)
    await untilReplayed(postgres, standby).then(() => postgres.kill())
    const error = await start(offsets).ended
    expect(error).not.toBeInstanceOf(DataLossError)
    expect(error!.message).toMatch(/None of the hosts is an available primary.*It is a standby/)
    await standby.promote()
    await expectLoss(offsets, 'no longer exists')
    await write(2)
    expect(await standby.query('SELECT n FROM other ORDER BY n')).toEqual([{ n: '1' }, { n: '2' }])
  })

  test('slot.failover is refused before PostgreSQL 17', async () => {
    await prepare()
    const [{ server_version_num: version } = {}] = await postgres.query('SHOW server_version_num')
    const problems = await postgresSource.validate(sourceContext({ ...settings, 'slot.failover': 'true' }))
    const errors = problems.filter(({ isWarning }) => !isWarning).map(({ message }) => message)
    expect(errors).toEqual(Number(version) < 170_000 ? [expect.stringContaining('PostgreSQL 17')] : [])
  })
})

describeWithPostgres18('a failover with slot.failover', () => {
  /** The slot exists before the key is set, unless `isNew`. */
  async function prepareSynced(isNew: boolean): Promise<[TestPostgres, Offsets]> {
    await prepare(18)
    const standby = await addStandby(true)
    const earlier = isNew ? [] : await catchUp()
    settings = { ...settings, 'slot.failover': 'true' }
    const run = await start(earlier).streaming()
    await untilSlotSynced(postgres, standby, 'gregor_shop')
    return [standby, await run.stop()]
  }

  test('loses and repeats nothing', async () => {
    const [standby, first] = await prepareSynced(true)
    await insert(2)
    const second = await catchUp(first)
    await insert(3)
    await untilReplayed(postgres, standby).then(() => postgres.kill())
    await standby.promote()
    postgres = standby
    await insert(4)
    const run = start(second)
    expect(await run.changes(2)).toEqual(['c 3', 'c 4'])
    const third = await run.stop()
    await standby.kill().then(() => standby.start())
    await insert(5)
    expect(await start(third).changes(1)).toEqual(['c 5'])
  })

  test('is a loss if the standby lacked a commit that the connector had read', async () => {
    const [standby, first] = await prepareSynced(false)
    await standby.stop()
    await insert(2)
    const second = await catchUp(first)
    await postgres.kill()
    await standby.start().then(() => standby.promote())
    postgres = standby
    await insert(3).then(() => writeOthers(20_000))
    await expectLoss(second, 'restored or promoted')
  })
})

test('heartbeats are written while no table changes, and run their statement', async () => {
  await prepare()
  const run = start([], { 'heartbeat.interval.ms': '100', 'heartbeat.action.query': 'INSERT INTO beats VALUES (1)' })
  const beats = () => run.records.filter(({ topic }) => topic === '__debezium-heartbeat.shop')
  await run.until('the statement fails', () => run.context.details['heartbeatError'])
  expect(run.context.details['heartbeatError']).toContain('"beats" does not exist')
  await postgres.query('CREATE TABLE beats (n int)')
  await until('the statement runs', async () => (await postgres.query('SELECT FROM beats')).length >= 2)
  expect(run.context.details['heartbeatError']).toBeNull()
  expect(beats()[1]).toMatchObject({
    keySchema: { name: 'io.debezium.connector.common.ServerNameKey', fields: [{ name: 'serverName' }] },
    key: ['shop'],
    valueSchema: { name: 'io.debezium.connector.common.Heartbeat', fields: [{ name: 'ts_ms' }] },
    value: [expect.any(Number)]
  })
})
