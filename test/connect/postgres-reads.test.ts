import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { entriesOf, requestOffset } from '../../packages/services/connect/src/connectors/postgres/reads/entries.ts'
import type { SourceOffset } from '../../packages/services/connect/src/kit/index.ts'
import { until } from '../sql/support/patience.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { loginOf, type RunOptions, type Settings, sourceContext, SourceRun } from './support/postgres-source.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

let postgres: TestPostgres
let runs: SourceRun[] = []

beforeAll(async () => {
  postgres = await startTestPostgres({ settings: { wal_writer_delay: '10ms' } })
})
afterAll(() => postgres.dispose())
afterEach(async () => {
  await Promise.all(runs.map((run) => run.stop()))
  runs = []
  await dropSlots()
  await sql('DROP PUBLICATION IF EXISTS gregor_shop; DROP SCHEMA public CASCADE; CREATE SCHEMA public')
})

const sql = (text: string) => postgres.query(text)
const settings = () => ({ ...loginOf(postgres, 'postgres'), 'topic.prefix': 'shop', 'database.sslmode': 'disable' })
const stateOf = (run: SourceRun, table: string) => run.context.tables.get(`public.${table}`)
const untilState = (run: SourceRun, table: string, state: string) =>
  run.until(`${table} is ${state}`, () => stateOf(run, table)?.state === state)
const afterOneBatch: RunOptions['crashesAt'] = (_, run) => run.records.length > 0
const large = "(SELECT string_agg(md5(random()::text || n), '') FROM generate_series(1, 100) n)"

async function dropSlots(): Promise<void> {
  await until(
    'no slot is active',
    async () => (await sql('SELECT FROM pg_replication_slots WHERE active')).length === 0
  )
  await sql('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots')
}

function start(more?: Settings, options?: RunOptions): SourceRun {
  runs.push(new SourceRun({ ...settings(), ...more }, options))
  return runs.at(-1)!
}

const prepare = async (more?: Settings) => (await start(more).streaming()).stop()

function withRequest(offsets: readonly SourceOffset[], ...tables: string[]): SourceOffset[] {
  const { config } = sourceContext(settings())
  const entries = entriesOf(config, offsets).filter(({ name }) => tables.includes(name))
  const oids = entries.map(({ oid }) => oid)
  return [...offsets, requestOffset(config, 'one', oids)]
}

const valuesOf = (table: string) =>
  runs.flatMap((run) => run.values).flatMap((value) => (value?.source['table'] === table ? [value] : []))
const texts = (rows: Iterable<object>) => [...rows].map((row) => Object.values(row).join('|')).sort()

/** Restarts the source after every few batches while `write` runs, until it has read all tables and caught up. */
async function readWhileWriting(write: () => string): Promise<void> {
  await sql('CREATE TABLE mark (id int PRIMARY KEY)')
  const writes = new AbortController()
  const writers = [await postgres.connect(), await postgres.connect()].map(async (client) => {
    while (!writes.signal.aborted) await client.query(`${write()}; SELECT pg_sleep(0.003)`).catch(() => {})
    await client.end()
  })
  let offsets: readonly SourceOffset[] = []
  try {
    for (let restarts = 0; restarts < 5; restarts++) {
      const reads = (run: SourceRun) => run.values.filter((value) => value?.op === 'r').length
      const run = start({}, { offsets, crashesAt: (_, self) => reads(self) > 20 })
      await run.until('it has read rows', () => reads(run) > 20 || run.context.details['phase'] === 'streaming')
      offsets = await run.stop()
    }
    await start({}, { offsets }).until(
      'the tables are read',
      () => runs.at(-1)!.context.details['phase'] === 'streaming'
    )
  } finally {
    writes.abort()
    await Promise.all(writers)
  }
  await sql('INSERT INTO mark VALUES (1)')
  await runs.at(-1)!.until('it has caught up', () => runs.at(-1)!.records.at(-1)?.topic === 'shop.public.mark')
}

describe('with restarts and concurrent writes, a read', () => {
  test('gives each key its versions in order, also with a collation, large values and changing keys', async () => {
    await sql(`CREATE TABLE items (id text COLLATE "und-x-icu" PRIMARY KEY, version bigserial, body text);
      ALTER TABLE items ALTER body SET STORAGE EXTERNAL;
      INSERT INTO items (id, body) SELECT chr(65 + n % 2 * 32) || n, ${large} || n FROM generate_series(0, 1499) n`)
    const random = seededRandom(1)
    const key = (n = random.int(1800)) => `'${n % 2 === 0 ? 'A' : 'a'}${n}'`
    const writes = [
      () => `UPDATE items SET version = DEFAULT WHERE id = ${key()}`,
      () => `UPDATE items SET version = DEFAULT, id = ${key(1500 + random.int(300))} WHERE id = ${key()}`,
      () => `DELETE FROM items WHERE id = ${key()}`,
      () => `INSERT INTO items (id, body) VALUES (${key()}, ${large})`
    ]
    await readWhileWriting(() => writes[random.int(writes.length)]!())
    const copy = new Map<unknown, Record<string, unknown>>()
    let deleted: Record<string, unknown> | undefined
    for (const { before, after, op } of valuesOf('items')) {
      if (op === 't') continue
      const old = copy.get((after ?? before)!['id'])
      if (after && old) expect(Number(after['version'])).toBeGreaterThanOrEqual(Number(old['version']))
      const isMissing = after?.['body'] === '__debezium_unavailable_value'
      if (after) copy.set(after['id'], isMissing ? { ...after, body: (op === 'c' ? deleted : old)?.['body'] } : after)
      else copy.delete(before!['id'])
      deleted = after ? undefined : old
    }
    expect(texts(copy.values())).toEqual(texts(await sql('SELECT * FROM items')))
  })

  test('writes each row of a table without a key exactly once', async () => {
    await sql(String.raw`CREATE TABLE events (n int, note text, code char(3), flag bool, address inet);
      ALTER TABLE events REPLICA IDENTITY FULL;
      INSERT INTO events SELECT n % 300, (ARRAY[NULL, '', 'it''s \ ü'])[n % 3 + 1], 'a', true, '10.0.0.1' FROM generate_series(1, 3000) n`)
    const random = seededRandom(2)
    const one = () => `ctid = (SELECT ctid FROM events WHERE n = ${random.int(300)} LIMIT 1)`
    const writes = [
      () => `UPDATE events SET n = ${random.int(300)} WHERE ${one()}`,
      () => `DELETE FROM events WHERE ${one()}`,
      () => `INSERT INTO events SELECT * FROM events WHERE ${one()}`
    ]
    await readWhileWriting(() => writes[random.int(writes.length)]!())
    const copy: string[] = []
    for (const { before, after } of valuesOf('events')) {
      const [old, current] = [before, after].map((row) => row && `${String(row['n'])}|${String(row['note'])}`)
      if (old) expect(copy.splice(copy.indexOf(old), 1)).toEqual([old])
      if (current) copy.push(current)
    }
    expect(copy.sort()).toEqual(texts(await sql("SELECT n, coalesce(note, 'null') FROM events")))
  })
})

describe('a requested read', () => {
  const tables = `CREATE TABLE items (id int PRIMARY KEY, word text); INSERT INTO items VALUES (1, 'a'), (2, 'b');
    CREATE TABLE other (id int PRIMARY KEY)`

  test('is made once, of the named table, and marks its first and last records', async () => {
    await sql(`${tables}; INSERT INTO other VALUES (7)`)
    const run = start({}, { offsets: withRequest(await prepare(), 'public.items') })
    expect(await run.changes(2)).toEqual(['r 1,a', 'r 2,b'])
    expect(run.records.map(({ read }) => [read?.isFirst, read?.isLast])).toEqual([
      [true, false],
      [false, true]
    ])
    const offsets = await run.stop()
    expect(JSON.stringify(offsets)).not.toMatch(/snapshot|request/)
    await sql('INSERT INTO other VALUES (8)')
    expect(await start({}, { offsets }).changes(1)).toEqual(['c 8'])
  })

  test('of all tables replaces a lost slot', async () => {
    await sql(tables)
    const offsets = await prepare()
    await dropSlots()
    await sql('DELETE FROM items WHERE id = 1')
    const run = start({}, { offsets: withRequest(offsets) })
    expect(await run.changes(1)).toEqual(['r 2,b'])
    expect(run.records[0]!.read).toMatchObject({ isFirst: true, isLast: true })
  })

  test('waits for a lock on its table while the other tables stream', async () => {
    await sql(tables)
    const offsets = withRequest(await prepare(), 'public.items')
    const migration = await postgres.connect()
    await migration.query('BEGIN; LOCK items')
    const run = start({}, { offsets })
    try {
      await run.until('the read waits', () => stateOf(run, 'items')?.reason?.includes('It waits for a lock'))
      await sql('INSERT INTO other VALUES (1)')
      await run.changes(1)
    } finally {
      await migration.end()
    }
    expect(await run.changes(3)).toEqual(['c 1', 'r 1,a', 'r 2,b'])
  })

  test('does not undo a commit that was streamed before it became visible', async () => {
    await sql(tables)
    const first = await start().streaming()
    const awaitStandby = (name: string) =>
      sql(`ALTER SYSTEM SET synchronous_standby_names = '${name}'`).then(() => sql('SELECT pg_reload_conf()'))
    await awaitStandby('absent')
    const waiting = "SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
    await sql('SELECT pg_sleep(0.5)')
    const committing = sql("UPDATE items SET word = 'new' WHERE id = 1")
    try {
      await first.changes(3)
      await until('the commit waits', async () => (await sql(waiting)).length > 0)
      const run = start({}, { offsets: withRequest(await first.stop(), 'public.items') })
      await run.until('the read waits', () => stateOf(run, 'items')?.reason?.includes('It waits for the end'))
    } finally {
      await awaitStandby('')
      await committing
    }
    expect(await runs.at(-1)!.changes(2)).toEqual(['r 1,new', 'r 2,b'])
  })

  test('holds no lock while its rows wait to be written, and goes on after a truncate', async () => {
    await sql('CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items SELECT generate_series(1, 3000)')
    let truncated: Promise<unknown> | undefined
    const truncate = () => (truncated ??= sql('TRUNCATE items; INSERT INTO items VALUES (0)')).then(() => false)
    const run = start({}, { crashesAt: ({ records }) => records.length > 0 && truncate() })
    await run.streaming()
    const last = run.values.slice(run.records.findLastIndex(({ read }) => read?.isFirst))
    expect(new Set(last.flatMap((value) => value!.after?.['id'] ?? []))).toEqual(new Set([0]))
    expect(run.records.at(-1)!.read?.isLast).toBe(true)
  })
})

test.each(['filtered', 'all_tables'])('a table that is included again is read, in the mode %s', async (mode) => {
  await sql('CREATE TABLE items (id int PRIMARY KEY); CREATE TABLE other (id int PRIMARY KEY)')
  const more = { 'publication.autocreate.mode': mode }
  const excluding = start({ ...more, 'table.exclude.list': 'public.items' }, { offsets: await prepare(more) })
  await excluding.streaming()
  await sql('INSERT INTO items VALUES (1); INSERT INTO other VALUES (2)')
  await excluding.changes(1)
  expect(await start(more, { offsets: await excluding.stop() }).changes(1)).toEqual(['r 1'])
})

test('without snapshots, a table that is created later is read, and one that is included later is not', async () => {
  await sql(
    'CREATE TABLE items (id int PRIMARY KEY); CREATE TABLE old (id int PRIMARY KEY); INSERT INTO old VALUES (1)'
  )
  const offsets = await prepare({ 'snapshot.mode': 'no_data', 'table.exclude.list': 'public.old' })
  await sql('CREATE TABLE later (id int PRIMARY KEY); INSERT INTO later VALUES (2)')
  expect(await start({ 'snapshot.mode': 'no_data' }, { offsets }).changes(1)).toEqual(['r 2'])
})

test('continues a snapshot from the offset that Gregor 0.3 writes, and leaves one that it can continue', async () => {
  await sql(
    'CREATE TABLE done (id int PRIMARY KEY); INSERT INTO done VALUES (0); CREATE TABLE items (id int PRIMARY KEY)'
  )
  await sql('INSERT INTO items SELECT generate_series(1, 30)')
  const [{ oid } = {}] = await sql("SELECT 'items'::regclass::oid AS oid")
  const { partition, offset } = (await prepare())[0]!
  const { lsn, lsn_commit: commit } = offset!
  const unread = { snapshot: 'INITIAL', snapshot_completed: false, snapshot_tables: String(oid) }
  const offsets = [{ partition, offset: { lsn: lsn!, lsn_commit: commit!, ...unread, snapshot_key: '{"id":"10"}' } }]
  const run = start({}, { offsets, crashesAt: afterOneBatch })
  expect((await run.changes(16))[0]).toBe('r 11')
  expect(run.records.filter(({ read }) => read)).toEqual([])
  expect(run.offsets[0]!.offset).toMatchObject({ ...unread, snapshot_key: '{"id":"26"}' })
})

describe('a table is stopped while the others continue, and catches up,', () => {
  test('if a row cannot be converted', async () => {
    await sql('CREATE TABLE odd (id int PRIMARY KEY, n numeric(5)); CREATE TABLE other (id int PRIMARY KEY)')
    const more = { 'decimal.handling.mode': 'precise' }
    const first = await start(more).streaming()
    await sql("INSERT INTO odd VALUES (2, 'NaN'), (1, NULL); INSERT INTO other VALUES (7)")
    expect(await first.changes(1)).toEqual(['c 7'])
    const run = await untilState(start(more, { offsets: await first.stop() }), 'odd', 'stopped')
    expect(stateOf(run, 'odd')!.reason).toContain('public.odd.n')
    await sql('DELETE FROM odd WHERE id = 2')
    await untilState(run, 'odd', 'streaming')
    expect(await run.changes(1)).toEqual(['r 1,'])
  })

  test('if a policy would hide rows', async () => {
    await sql(`CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (1); ALTER TABLE items ENABLE ROW LEVEL SECURITY;
      CREATE USER limited REPLICATION PASSWORD 'secret'; GRANT USAGE ON SCHEMA public TO limited;
      GRANT SELECT (id) ON items TO limited; CREATE PUBLICATION gregor_shop FOR TABLE items`)
    const run = await untilState(
      start({ 'database.user': 'limited', 'database.password': 'secret' }),
      'items',
      'stopped'
    )
    expect(stateOf(run, 'items')!.reason).toContain('BYPASSRLS')
    await sql('ALTER USER limited BYPASSRLS')
    expect(await run.changes(1)).toEqual(['r 1'])
    await untilState(run, 'items', 'streaming')
  })
})

test.each([
  ['with a key', 'ADD PRIMARY KEY (id)', 'r'],
  ['without a key', 'REPLICA IDENTITY FULL', 'u']
])('a read of a table %s marks its end even if its unread rows have been deleted', async (_, identity, op) => {
  await sql(`CREATE TABLE items AS SELECT generate_series(1, 30) AS id; ALTER TABLE items ${identity}`)
  const first = start({}, { crashesAt: afterOneBatch })
  await first.ended
  const written = first.values.map((value) => Number(value!.after!['id']))
  await sql(`DELETE FROM items WHERE id NOT IN (${written.join()})`)
  const run = await start({}, { offsets: first.offsets }).streaming()
  expect(run.records.filter(({ read }) => read?.isLast)).toEqual([run.records.at(-1)])
  expect(run.values.at(-1)!.op).toBe(op)
  expect(written).toContain(run.values.at(-1)!.after!['id'])
})
