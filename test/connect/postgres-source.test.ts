import { readFileSync } from 'node:fs'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { fieldOf, type StructSchema } from '@gregor/data'
import { postgresSource } from '../../packages/services/connect/src/connectors/postgres/source.ts'
import { DataLossError } from '../../packages/services/connect/src/kit/index.ts'
import { until } from '../sql/support/patience.ts'
import { CertificateAuthority } from '../support/brokers/certificates.ts'
import {
  debeziumClass,
  loginOf,
  type RunOptions,
  type Settings,
  sourceContext,
  SourceRun
} from './support/postgres-source.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

const authority = new CertificateAuthority()
let postgres: TestPostgres
let runs: SourceRun[] = []

beforeAll(async () => {
  const { keyFile, certificateFile } = authority.issue('/CN=database', { hosts: 'DNS:localhost' })
  postgres = await startTestPostgres({
    files: { 'server.key': readFileSync(keyFile, 'utf8'), 'server.crt': readFileSync(certificateFile, 'utf8') },
    // The connector must not depend on the server's output format settings.
    settings: {
      ssl: 'on',
      timezone: 'Asia/Kolkata',
      datestyle: 'German',
      bytea_output: 'escape',
      wal_writer_delay: '10ms'
    }
  })
})
afterAll(async () => {
  await postgres.dispose()
  authority.remove()
})

const sql = (text: string) => postgres.query(text)
const slots = () => sql("SELECT slot_name, confirmed_flush_lsn - '0/0' AS lsn FROM pg_replication_slots")
const published = async () =>
  (await sql('SELECT tablename FROM pg_publication_tables ORDER BY 1')).map((row) => row['tablename'])
const untilSlotsAreFree = () =>
  until('no slot is active', async () => (await sql('SELECT FROM pg_replication_slots WHERE active')).length === 0)
const dropSlots = () =>
  untilSlotsAreFree().then(() => sql('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots'))

beforeEach(() => sql('CREATE TABLE items (id int PRIMARY KEY, word text)'))
afterEach(async () => {
  await Promise.all(runs.map((run) => run.stop()))
  runs = []
  await dropSlots()
  await sql('DROP PUBLICATION IF EXISTS gregor_shop, dbz_publication; DROP SCHEMA public CASCADE; CREATE SCHEMA public')
})

const settingsWith = (more: Settings = {}) => ({
  ...loginOf(postgres, 'postgres'),
  'topic.prefix': 'shop',
  'database.sslmode': 'disable',
  ...more
})
const validate = (more?: Settings) => postgresSource.validate(sourceContext(settingsWith(more)))
const problem = (key: string, text: string) => ({ key, message: expect.stringContaining(text) })
const warning = (key: string, text: string) => ({ ...problem(key, text), isWarning: true })
const range = (length: number) => Array.from({ length }, (_, index) => index + 1)

function start(more?: Settings, options?: RunOptions): SourceRun {
  runs.push(new SourceRun(settingsWith(more), options))
  return runs.at(-1)!
}

/** Runs the source until it streams, and returns its offsets. */
const prepare = async (more?: Settings) => (await start(more).streaming()).stop()
const afterOneBatch: RunOptions['crashesAt'] = (_, run) => run.records.length > 0

describe('the snapshot', () => {
  test('and the change stream together deliver each row once, even during concurrent inserts', async () => {
    const writer = await postgres.connect()
    let count = 0
    const insert = () => writer.query(`INSERT INTO items VALUES (${++count})`)
    await insert()
    const run = start()
    while (!run.records.some(({ value }) => (value as unknown[])[4] === 'c')) await insert()
    await writer.end()
    await run.changes(count)
    await run.streaming()
    expect(run.values.map((value) => Number(value!.after!['id'])).toSorted((a, b) => a - b)).toEqual(range(count))
  })

  test('continues after its last key, and marks its first and last rows', async () => {
    await sql(`INSERT INTO items VALUES (1, 'a'), (2, 'b'); CREATE TABLE unused (id int PRIMARY KEY);
      CREATE TABLE pairs (word text, n int, PRIMARY KEY (n, word)); INSERT INTO pairs SELECT 'it''s ' || n, n % 3 FROM generate_series(1, 100) n`)
    const all: SourceRun[] = []
    while (all.at(-1)?.offsets[0]?.offset?.['snapshot'] ?? all.length === 0) {
      const run = start({}, { offsets: all.at(-1)?.offsets ?? [], crashesAt: afterOneBatch })
      all.push(run)
      await run.until('it has written a batch', () => run.records[0] ?? run.context.details['phase'] === 'streaming')
      await run.stop()
    }
    const values = all.flatMap((run) => run.values)
    expect(all.length).toBeGreaterThan(3)
    expect(values).toHaveLength(102)
    expect(new Set(values.map((value) => value!.after!['word'])).size).toBe(102)
    expect([0, 1, 101].map((index) => values[index]!.source['snapshot'])).toEqual([
      'first',
      'last_in_data_collection',
      'last'
    ])
  })

  test('continues after the changes that were made while it was interrupted', async () => {
    await sql("INSERT INTO items SELECT n, 'old' FROM generate_series(1, 20) n")
    const first = start({}, { crashesAt: afterOneBatch })
    await first.ended
    await sql("UPDATE items SET word = 'new' WHERE id = 1; DELETE FROM items WHERE id = 20")
    expect(await start({}, { offsets: first.offsets }).changes(6)).toEqual([
      'u 1,new',
      'd 20,',
      'tombstone',
      'r 17,old',
      'r 18,old',
      'r 19,old'
    ])
  })

  test('does not duplicate changes from a slot that existed before the first offset was committed', async () => {
    await prepare()
    await sql("INSERT INTO items VALUES (1, 'a')")
    const run = await start().streaming()
    await sql("INSERT INTO items VALUES (2, 'b')")
    expect(await run.changes(2)).toEqual(['r 1,a', 'c 2,b'])
  })

  test('is skipped if snapshot.mode is no_data', async () => {
    await sql("INSERT INTO items VALUES (1, 'a')")
    const run = await start({ 'snapshot.mode': 'no_data' }).streaming()
    await sql("INSERT INTO items VALUES (2, 'b')")
    expect(await run.changes(1)).toEqual(['c 2,b'])
  })

  test('is taken only once and needs no slot if the mode is initial_only', async () => {
    await sql("INSERT INTO items VALUES (1, 'a')")
    const finish = (run: SourceRun) => run.until('it finishes', () => run.context.details['phase'] === 'finished')
    const first = await finish(start({ 'snapshot.mode': 'initial_only' }))
    const second = await finish(start({ 'snapshot.mode': 'initial_only' }, { offsets: first.offsets }))
    expect([await first.changes(1), second.records, await slots(), await published()]).toEqual([['r 1,a'], [], [], []])
  })
})

describe('after a restart, the stream', () => {
  test('delivers a transaction whose commit directly follows the last confirmed commit', async () => {
    const offsets = await prepare()
    const [a, b] = [await postgres.connect(), await postgres.connect()]
    await b.query("BEGIN; INSERT INTO items VALUES (2, 'b')")
    await a.query("INSERT INTO items VALUES (1, 'a')")
    const second = start({}, { offsets })
    await second.changes(1)
    const confirmed = await second.stop()
    await b.query('COMMIT')
    await Promise.all([a.end(), b.end()])
    expect(Number((await slots())[0]!['lsn'])).toBeLessThanOrEqual(Number(confirmed[0]!.offset!['lsn_commit']))
    expect(await start({}, { offsets: confirmed }).changes(1)).toEqual(['c 2,b'])
  })

  test('resumes in the middle of a large COPY, in which several rows share an LSN', async () => {
    let offsets = await prepare()
    await sql(
      `COPY (SELECT n, repeat('x', 200) FROM generate_series(1, 6000) n) TO '${(await sql('SHOW data_directory'))[0]!['data_directory']}/rows'; COPY items FROM 'rows'`
    )
    const ids: unknown[] = []
    while (ids.length < 6000) {
      const run = start({}, { offsets, crashesAt: (_, { records }) => records.length > 1000 })
      const wanted = Math.min(1001, 6000 - ids.length)
      await run.until('it has read enough', () => run.records.length >= wanted)
      offsets = await run.stop()
      ids.push(...run.records.map(({ key }) => (key as unknown[])[0]))
    }
    expect(runs.length).toBeGreaterThan(2)
    expect(ids).toEqual(range(6000))
  })

  test('repeats a batch that was read but not committed', async () => {
    const first = await start({}, { crashesAt: ({ records }) => records.length > 0 }).streaming()
    await sql("INSERT INTO items VALUES (1, 'a')")
    await first.ended
    expect(await start({}, { offsets: first.offsets }).changes(1)).toEqual(['c 1,a'])
  })

  test('uses the columns and key that the table had at the time of each change', async () => {
    const offsets = await prepare()
    await sql(`INSERT INTO items VALUES (1, NULL); UPDATE items SET word = 'a'; ALTER TABLE items ALTER word SET NOT NULL;
      ALTER TABLE items RENAME id TO code; ALTER TABLE items ADD n int; INSERT INTO items VALUES (2, 'b', 3)`)
    const run = start({}, { offsets })
    await run.changes(5)
    expect(run.values.map((value) => value!.after)).toEqual([
      { id: 1, word: null },
      { id: 1, word: 'a' },
      { code: 2, word: 'b', n: 3 },
      { code: 1, word: 'a', n: null },
      { code: 2, word: 'b', n: 3 }
    ])
    expect(run.records.map(({ key }) => key)).toEqual([[1], [1], [2], [1], [2]])
  })
})

describe('the slot', () => {
  test('advances while only other tables change, and its size is reported', async () => {
    await sql('CREATE TABLE busy (n int)')
    const run = await start({ 'table.include.list': 'public.items' }).streaming()
    await sql('INSERT INTO busy SELECT generate_series(1, 1000)')
    const [{ lsn } = {}] = await sql("SELECT pg_current_wal_lsn() - '0/0' AS lsn")
    await until('the slot advances', async () => Number((await slots())[0]!['lsn']) >= Number(lsn))
    expect(run.records).toEqual([])
    expect(run.context.details).toHaveProperty('slotRetainedBytes')
    await start({ 'table.include.list': 'public.items' }, { offsets: await run.stop() }).streaming()
  })

  test.each([
    ['no longer exists', 'SELECT'],
    ['was recreated', "SELECT pg_create_logical_replication_slot('gregor_shop', 'pgoutput')"]
  ])('stops the task if it %s, unless the mode is when_needed', async (cause, statement) => {
    const offsets = await prepare()
    await dropSlots()
    await sql("INSERT INTO items VALUES (1, 'a')")
    await sql(statement)
    const error = await start({}, { offsets }).ended
    expect(error).toBeInstanceOf(DataLossError)
    expect(error!.message).toContain(cause)
    expect(await start({ 'snapshot.mode': 'when_needed' }, { offsets }).changes(1)).toEqual(['r 1,a'])
  })

  test('stops the task if PostgreSQL has invalidated it', async () => {
    const offsets = await prepare()
    await untilSlotsAreFree()
    const limit = (size: number) =>
      sql(`ALTER SYSTEM SET max_slot_wal_keep_size = ${size}`).then(() => sql('SELECT pg_reload_conf()'))
    await limit(0)
    await until('the slot is lost', async () => {
      const [slot] = await sql(
        'SELECT txid_current(), pg_switch_wal(); CHECKPOINT; SELECT wal_status FROM pg_replication_slots'
      )
      return slot!['wal_status'] === 'lost'
    })
    await limit(-1)
    expect((await start({}, { offsets }).ended)!.message).toContain('was invalidated')
    await start().streaming()
  })

  test('can be read even if it is older than its publication', async () => {
    await sql("SELECT pg_create_logical_replication_slot('gregor_shop', 'pgoutput')")
    await sql("INSERT INTO items VALUES (1, 'a')")
    const run = await start().streaming()
    await sql("INSERT INTO items VALUES (2, 'b')")
    expect(await run.changes(2)).toEqual(['r 1,a', 'c 2,b'])
  })

  test('is taken over from a predecessor, but not from another connector', async () => {
    // In a cluster, the predecessor is fenced before its offsets are read, so it cannot commit during the takeover.
    const takeover: { done?: Promise<SourceRun> } = {}
    const predecessor = await start({}, { crashesAt: () => takeover.done?.then(() => false) ?? false }).streaming()
    takeover.done = start({}, { offsets: predecessor.offsets }).streaming()
    const successor = await takeover.done
    expect(await predecessor.ended).toBeInstanceOf(Error)
    const other = { ...sourceContext(settingsWith(), { id: 'other', name: 'other' }), pause: async () => {} }
    expect(await postgresSource.validate(other)).toEqual([warning('slot.name', 'is in use')])
    await expect(postgresSource.read(other, [])[Symbol.asyncIterator]().next()).rejects.toThrow('is in use')
    await sql("INSERT INTO items VALUES (1, 'a')")
    expect(await successor.changes(1)).toEqual(['c 1,a'])
  })

  test('can be dropped on request, together with its publication', async () => {
    await prepare()
    const cleanUp = () => postgresSource.cleanUp!(sourceContext(settingsWith()))
    expect(await cleanUp()).toBe(
      'The replication slot gregor_shop was dropped. The publication gregor_shop was dropped.'
    )
    expect([await slots(), await published(), await cleanUp()]).toEqual([
      [],
      [],
      'The replication slot gregor_shop does not exist.'
    ])
  })
})

describe('tables', () => {
  test('that are created later are published and read, including the writes of an open transaction', async () => {
    const run = await start().streaming()
    await sql('CREATE TABLE later (id int PRIMARY KEY); INSERT INTO later VALUES (1); CREATE TABLE keyless (n int)')
    const writer = await postgres.connect()
    await writer.query('BEGIN; INSERT INTO later VALUES (2)')
    Object.assign(run.context.clock, { monotonicMs: () => performance.now() + 60_000 })
    await until('the table is published', async () => (await published()).includes('later'))
    await writer.query('COMMIT')
    await writer.end()
    await run.changes(2)
    await sql('INSERT INTO later VALUES (3)')
    expect(await run.changes(3)).toEqual(['r 1', 'r 2', 'c 3'])
    expect(run.context.details['skippedTables']).toContain('public.keyless has no replica identity')
  })

  test('are stopped if they no longer match the include list after a rename', async () => {
    const run = await start({ 'table.include.list': 'public.items' }).streaming()
    await sql('ALTER TABLE items RENAME TO goods')
    Object.assign(run.context.clock, { monotonicMs: () => performance.now() + 60_000 })
    const skipped = await until('the table is reported', () => run.context.tables.get('public.items')?.reason)
    expect(skipped).toContain('public.items was renamed to public.goods')
  })

  test('that are created later include the writes of a transaction that stays open during a restart', async () => {
    const first = await start().streaming()
    await sql('CREATE TABLE later (id int PRIMARY KEY); INSERT INTO later VALUES (1)')
    const writer = await postgres.connect()
    await writer.query('BEGIN; INSERT INTO later VALUES (2)')
    Object.assign(first.context.clock, { monotonicMs: () => performance.now() + 60_000 })
    await until('the table is published', async () => (await published()).includes('later'))
    const second = start({}, { offsets: await first.stop() })
    await second.until('the read waits', () => second.context.tables.get('public.later')?.reason?.includes('It waits'))
    await writer.query('COMMIT')
    await writer.end()
    expect(await second.changes(2)).toEqual(['r 1', 'r 2'])
  })

  test('and columns are read only if they are selected', async () => {
    await sql(
      "CREATE TABLE items_old (id int PRIMARY KEY); INSERT INTO items_old VALUES (1); INSERT INTO items VALUES (1, 'a')"
    )
    const offsets = await prepare()
    await start({ 'table.include.list': 'PUBLIC.items' }, { offsets })
      .streaming()
      .then((run) => run.stop())
    expect(await published()).toEqual(['items'])
    const run = start({ 'table.exclude.list': '.*_old', 'column.include.list': 'public.items.word' })
    expect([await run.changes(1), run.records[0]!.key]).toEqual([['r a'], [1]])
  })

  test.each([
    ['true', 'shop.public.parts'],
    ['false', 'shop.public.parts_1']
  ])(
    'are read without duplicate rows if they are partitioned and publish.via.partition.root is %s',
    async (isViaRoot, topic) => {
      await sql(
        'CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE parts_1 PARTITION OF parts DEFAULT; INSERT INTO parts VALUES (1)'
      )
      const run = await start({ 'publish.via.partition.root': isViaRoot }).streaming()
      await sql('INSERT INTO parts VALUES (2)')
      expect(await run.changes(2)).toEqual(['r 1', 'c 2'])
      expect(run.records.map((record) => record.topic)).toEqual([topic, topic])
    }
  )

  test("are read with an existing publication's row filter and column list", async () => {
    await sql(
      "CREATE PUBLICATION gregor_shop FOR TABLE items (id) WHERE (id > 1); INSERT INTO items VALUES (1, 'a'), (2, 'b')"
    )
    const run = await start({ 'publication.autocreate.mode': 'disabled' }).streaming()
    await sql("INSERT INTO items VALUES (0, 'c'), (3, 'd')")
    expect(await run.changes(2)).toEqual(['r 2', 'c 3'])
  })

  test('are all read, even if there are hundreds of them with unusual names', async () => {
    const names = range(200).map((index) => `"t${index}""; --'"`)
    await sql(
      names.map((name) => `CREATE TABLE ${name} (${name} int PRIMARY KEY); INSERT INTO ${name} VALUES (1)`).join(';')
    )
    const run = await start().streaming()
    expect(new Set(run.records.map(({ topic }) => topic)).size).toBe(200)
  })
})

describe('values', () => {
  test('keep all their digits, whatever the time zone and formats of the server', async () => {
    const insert = (id: number) =>
      sql(
        `INSERT INTO exact VALUES (${id}, '2024-02-29 13:14:15.123456', '2024-02-29', '{"n": 9007199254740993}', 12.5, '\\x00ff')`
      )
    await sql(
      'CREATE TABLE exact (id int PRIMARY KEY, at timestamp, day date, document jsonb, price numeric(6,2), bytes bytea)'
    )
    await insert(1)
    const run = await start().streaming()
    await insert(2)
    await run.changes(2)
    const row = [1_709_212_455_123_456, 19_782, '{"n": 9007199254740993}', '12.50', Buffer.from([0, 255])]
    expect(run.records.map(({ value }) => (value as unknown[])[1])).toEqual([
      [1, ...row],
      [2, ...row]
    ])
  })

  test('are rejected if they do not fit their schema, and the error names the column', async () => {
    await sql("CREATE TABLE odd (id int PRIMARY KEY, n numeric, grid int[]); INSERT INTO odd VALUES (1, 'NaN')")
    const run = await start({ 'decimal.handling.mode': 'precise' }, { tolerates: true }).streaming()
    await sql("INSERT INTO odd VALUES (2, 1, '{{1},{2}}'), (3, NULL, '[0:1]={1,2}')")
    expect(await run.changes(2)).toEqual(['c 2,1,{{1},{2}}', 'c 3,,[0:1]={1,2}'])
    expect(run.context.rejected.map(({ error }) => error.message)).toEqual([
      expect.stringContaining('public.odd.n: NaN')
    ])
  })

  test('of excluded columns are omitted from a rejected change', async () => {
    await sql('CREATE TABLE odd (id int PRIMARY KEY, secret text, n numeric); ALTER TABLE odd REPLICA IDENTITY FULL')
    const run = await start(
      { 'column.exclude.list': 'public.odd.secret', 'decimal.handling.mode': 'precise' },
      { tolerates: true }
    ).streaming()
    await sql("INSERT INTO odd VALUES (1, 'private', 'NaN'); DELETE FROM odd; INSERT INTO odd VALUES (2)")
    await run.changes(1)
    const letters = run.context.rejected.map(({ record }) => String('bytes' in record && record.bytes))
    expect(letters).toEqual([
      expect.stringContaining('"before":null,"after":["1",null,"NaN"]'),
      expect.stringContaining('"before":["1",null,"NaN"],"after":null')
    ])
  })

  test('of an unknown type are reported if they are omitted', async () => {
    await sql('ALTER TABLE items ADD mark pg_lsn; INSERT INTO items VALUES (1)')
    const settings = { 'connector.class': debeziumClass }
    expect(await validate(settings)).toEqual([warning('include.unknown.datatypes', 'public.items.mark')])
    expect((await start(settings).streaming()).context.details['skippedColumns']).toBe('public.items.mark')
  })
})

test("keeps its idle connections despite the user's idle_session_timeout", async () => {
  // The timeout is in effect from login until a query disables it, so it must be long enough to tolerate a stall in
  // between.
  await sql("CREATE USER hasty SUPERUSER PASSWORD 'secret'; ALTER USER hasty SET idle_session_timeout = '2s'")
  const run = await start({ 'database.user': 'hasty', 'database.password': 'secret' }).streaming()
  await sql("SELECT pg_sleep(2.5); INSERT INTO items VALUES (1, 'a')")
  expect(await run.changes(1)).toEqual(['c 1,a'])
})

test('rereads the rows of a table that was excluded and then included again', async () => {
  await sql("CREATE TABLE other (id int PRIMARY KEY); INSERT INTO items VALUES (1, 'a')")
  const excluding = start({ 'table.exclude.list': 'public.items' }, { offsets: await prepare() })
  const offsets = await (await excluding.streaming()).stop()
  expect(await start({}, { offsets }).changes(1)).toEqual(['r 1,a'])
})

test('the schema includes the default of a new column even if the transaction is streamed before it becomes visible', async () => {
  const run = await start({ 'schema.style': 'debezium' }).streaming()
  const awaitStandby = (name: string) =>
    sql(`ALTER SYSTEM SET synchronous_standby_names = '${name}'`).then(() =>
      sql('SELECT pg_reload_conf(), pg_sleep(0.2)')
    )
  // A commit that waits for a standby is already flushed, but other sessions do not see it yet.
  await awaitStandby('absent')
  const committing = sql('ALTER TABLE items ADD n int DEFAULT 5; INSERT INTO items VALUES (1)')
  await sql('SELECT pg_sleep(0.5)')
  await awaitStandby('')
  await committing
  await run.changes(1)
  const row = fieldOf(run.records[0]!.valueSchema, run.records[0]!.value, 'after')!.schema as StructSchema
  expect(row.fields.at(-1)).toMatchObject({ name: 'n', schema: { default: 5 } })
})

describe('validation', () => {
  test('rejects a table without a replica identity, and the task also refuses to publish it', async () => {
    await sql('CREATE TABLE keyless (n int)')
    expect(await validate()).toEqual([problem('table.include.list', 'public.keyless has no replica identity')])
    const everything = { 'connector.class': debeziumClass, 'table.include.list': 'public.items' }
    expect(await validate(everything)).toEqual([problem('publication.autocreate.mode', 'public.keyless')])
    expect((await start(everything).ended)!.message).toContain('public.keyless')
    expect([await slots(), await published()]).toEqual([[], []])
  })

  test('refuses to add a table without a replica identity to a running connector', async () => {
    await start().streaming()
    await sql('CREATE TABLE keyless (n int)')
    expect(await validate({ 'table.include.list': 'public.items,public.keyless' })).toContainEqual(
      problem('table.include.list', 'public.keyless has no replica identity')
    )
    expect((await validate({ 'table.include.list': 'public.*' })).filter(({ isWarning }) => !isWarning)).toEqual([])
  })

  test('names the config key if a password, database or pattern is wrong', async () => {
    expect(await validate({ 'database.password': 'wrong' })).toEqual([
      problem('database.password', 'authentication failed')
    ])
    expect(await validate({ 'database.dbname': 'absent' })).toEqual([problem('database.dbname', 'does not exist')])
    expect(await validate({ 'table.include.list': 'items' })).toEqual([
      warning('table.include.list', 'No table matches items')
    ])
  })

  test('lists missing privileges, and passes once they are granted', async () => {
    await sql("CREATE USER reader PASSWORD 'secret'; INSERT INTO items VALUES (1, 'a')")
    const login = { 'database.user': 'reader', 'database.password': 'secret' }
    expect(await validate(login)).toEqual([
      problem('table.include.list', 'owner'),
      problem('database.user', 'REPLICATION'),
      problem('database.user', 'CREATE')
    ])
    await sql('ALTER USER reader REPLICATION; CREATE PUBLICATION gregor_shop FOR TABLE items')
    expect(await validate(login)).toEqual([problem('database.user', 'SELECT privilege on public.items')])
    await sql('GRANT USAGE ON SCHEMA public TO reader; GRANT SELECT ON items TO reader')
    expect([await validate(login), await start(login).changes(1)]).toEqual([[], ['r 1,a']])
  })

  test('warns if a table cannot have its usual topic', async () => {
    await sql('CREATE TABLE "größe" (id int PRIMARY KEY); CREATE TABLE "grüße" (id int PRIMARY KEY)')
    expect(await validate()).toEqual([warning('table.include.list', 'The usual topic of public.grüße')])
  })

  test('asks for BYPASSRLS if a policy would hide rows', async () => {
    await sql(`CREATE USER tenant REPLICATION PASSWORD 'secret'; CREATE PUBLICATION gregor_shop FOR TABLE items;
      GRANT USAGE ON SCHEMA public TO tenant; GRANT SELECT ON items TO tenant; ALTER TABLE items ENABLE ROW LEVEL SECURITY`)
    const login = { 'database.user': 'tenant', 'database.password': 'secret' }
    expect(await validate(login)).toEqual([problem('database.user', 'BYPASSRLS')])
    await sql('ALTER USER tenant BYPASSRLS')
    expect(await validate(login)).toEqual([])
  })

  test('verifies the certificate and its host name according to the TLS mode', async () => {
    const trusted = { 'database.sslrootcert': authority.file }
    expect(await validate({ 'database.sslmode': 'require' })).toEqual([])
    expect(await validate({ 'database.sslmode': 'verify-full' })).toEqual([problem('database.hostname', 'certificate')])
    expect(await validate({ ...trusted, 'database.sslmode': 'verify-ca' })).toEqual([])
    expect(await validate({ ...trusted, 'database.sslmode': 'verify-full' })).toEqual([
      problem('database.hostname', 'altnames')
    ])
  })

  test('reports a problem unless wal_level=logical', async () => {
    const server = await startTestPostgres({ settings: { wal_level: 'replica' } })
    try {
      expect(await validate({ ...loginOf(server, 'postgres'), 'database.sslmode': 'prefer' })).toContainEqual(
        problem('database.hostname', 'wal_level is replica')
      )
    } finally {
      await server.dispose()
    }
  })
})
