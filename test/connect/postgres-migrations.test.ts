import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { groupBy } from '@gregor/base'
import { postgresSource } from '../../packages/services/connect/src/connectors/postgres/source.ts'
import { DataLossError } from '../../packages/services/connect/src/kit/index.ts'
import { eventually, until } from '../sql/support/patience.ts'
import { describeWithPostgres18 } from './support/optional-servers.ts'
import {
  debeziumClass,
  loginOf,
  type RunOptions,
  type Settings,
  sourceContext,
  SourceRun
} from './support/postgres-source.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

type Row = Record<string, unknown>

const plain = "CREATE TABLE t (id int PRIMARY KEY, n int, word text); INSERT INTO t VALUES (1, 10, 'a'), (2, 20, 'b')"
const parted = `CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY RANGE (id);
  CREATE TABLE p1 PARTITION OF t FOR VALUES FROM (0) TO (10); CREATE TABLE p2 PARTITION OF t FOR VALUES FROM (10) TO (20);
  INSERT INTO t VALUES (1, 1), (11, 11)`
const moods = `CREATE TYPE mood AS ENUM ('sad'); CREATE TABLE t (id int PRIMARY KEY, m mood[]); INSERT INTO t VALUES (1, '{sad}')`
const third = 'FOR VALUES FROM (20) TO (30)'

/** A table `t`, and transactions after which its copy must equal it. */
const migrations: Record<string, readonly [before: string, ...transactions: string[]]> = {
  'a nullable column': [plain, 'ALTER TABLE t ADD x int'],
  'a default for new rows': [
    plain,
    'ALTER TABLE t ADD x int',
    'ALTER TABLE t ALTER x SET DEFAULT 5',
    'INSERT INTO t VALUES (3)'
  ],
  'a default for old rows': [plain, 'ALTER TABLE t ADD x int NOT NULL DEFAULT 5; ALTER TABLE t ALTER x DROP DEFAULT'],
  'a volatile default': [plain, 'ALTER TABLE t ADD x serial'],
  'a generated column': [
    plain,
    'ALTER TABLE t ADD x int GENERATED ALWAYS AS (n + 1) STORED',
    'INSERT INTO t VALUES (3, 30)'
  ],
  'a renamed column': [plain, 'ALTER TABLE t RENAME n TO m'],
  'a column that is renamed and renamed back': [
    plain,
    'ALTER TABLE t RENAME n TO m; UPDATE t SET m = 7; ALTER TABLE t RENAME m TO n'
  ],
  'a column that is dropped and added': [plain, 'ALTER TABLE t DROP word, ADD word text'],
  'another type': [plain, 'ALTER TABLE t ALTER n TYPE text'],
  'a rewrite with the same type': [plain, 'ALTER TABLE t ALTER n TYPE int USING n * 100'],
  'a rewrite after TRUNCATE': [
    plain,
    'TRUNCATE t; INSERT INTO t VALUES (3, 3); ALTER TABLE t ALTER n TYPE int USING n * 100'
  ],
  'a renamed label': [moods, "ALTER TYPE mood RENAME VALUE 'sad' TO 'blue'"],
  'a new label that is renamed': [
    moods.replace('mood[]', 'mood').replace('{sad}', 'sad'),
    "ALTER TYPE mood ADD VALUE 'glad'",
    "INSERT INTO t VALUES (2, 'glad'); ALTER TYPE mood RENAME VALUE 'glad' TO 'happy'"
  ],
  'another key': [
    plain,
    'ALTER TABLE t DROP CONSTRAINT t_pkey',
    'INSERT INTO t VALUES (1, 30)',
    'ALTER TABLE t ADD x serial PRIMARY KEY'
  ],
  'a column that is added twice': [
    plain,
    'ALTER TABLE t ADD x int; UPDATE t SET x = 1; ALTER TABLE t DROP x, ADD x int'
  ],
  'a key that is changed back': [
    plain,
    `ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id, n); INSERT INTO t VALUES (1, 77);
     DELETE FROM t WHERE n = 77; ALTER TABLE t DROP CONSTRAINT t_pkey, ADD PRIMARY KEY (id)`
  ],
  'a key that is missing for a while': [
    `${plain}; ALTER TABLE t REPLICA IDENTITY FULL`,
    `ALTER TABLE t DROP CONSTRAINT t_pkey; INSERT INTO t VALUES (1, 77);
     DELETE FROM t WHERE n = 77; ALTER TABLE t ADD PRIMARY KEY (id)`
  ],
  'a swap': [
    `${plain}; CREATE TABLE u (LIKE t INCLUDING ALL); INSERT INTO u VALUES (3)`,
    'ALTER TABLE t RENAME TO v; ALTER TABLE u RENAME TO t; ALTER TABLE v RENAME TO u'
  ],
  'a renamed table': [`${plain}; ALTER TABLE t RENAME TO u`, 'ALTER TABLE u RENAME TO t'],
  'a table that is made again': [
    plain,
    'DROP TABLE t',
    'CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (3)'
  ],
  'a gap in the publication': [
    plain,
    'ALTER PUBLICATION gregor_shop DROP TABLE t; DELETE FROM t WHERE id = 1; ALTER PUBLICATION gregor_shop ADD TABLE t'
  ],
  'a row filter that is removed': [
    plain,
    'ALTER PUBLICATION gregor_shop DROP TABLE t; ALTER PUBLICATION gregor_shop ADD TABLE t WHERE (id > 1)',
    'UPDATE t SET n = 0',
    'ALTER PUBLICATION gregor_shop DROP TABLE t'
  ],
  TRUNCATE: [plain, 'TRUNCATE t; INSERT INTO t VALUES (3)'],
  'a truncated partition': [parted, 'TRUNCATE p1'],
  'a detached partition': [parted, 'ALTER TABLE t DETACH PARTITION p1'],
  'an attached partition': [
    parted,
    `CREATE TABLE p3 (LIKE t); INSERT INTO p3 VALUES (21); ALTER TABLE t ATTACH PARTITION p3 ${third}`
  ],
  'a partition that comes and goes': [
    parted,
    `CREATE TABLE p3 PARTITION OF t ${third}; INSERT INTO t VALUES (21); DROP TABLE p3`
  ],
  'a table that is a partition for a while': [
    `${parted}; CREATE TABLE u (LIKE t INCLUDING ALL); INSERT INTO u VALUES (21, 21)`,
    `ALTER TABLE t ATTACH PARTITION u ${third}; UPDATE t SET n = 5; ALTER TABLE t DETACH PARTITION u`
  ],
  'a partition that is unlogged for a while': [
    parted,
    'ALTER TABLE p1 SET UNLOGGED; INSERT INTO t VALUES (2); ALTER TABLE p1 SET LOGGED'
  ],
  'a deferrable key that moves': [
    'CREATE TABLE t (id int PRIMARY KEY DEFERRABLE, n int); ALTER TABLE t REPLICA IDENTITY FULL; INSERT INTO t VALUES (1, 1), (2, 2)',
    'UPDATE t SET id = id + 1'
  ]
}

/** Returns the rows that a sink has which follows the topic and its reads, and the columns that it last saw. */
function copyOf(run: SourceRun, topic: string): { rows: Row[]; columns: string[] } {
  const rows = new Map<string, Row>()
  let [seen, columns] = [new Set<string>(), [] as string[]]
  const { values } = run
  for (const [index, record] of run.records.entries()) {
    if (record.topic !== topic) continue
    const [key, after] = [JSON.stringify([record.keySchema, record.key]), values[index]?.after]
    if (record.read?.isFirst) seen = new Set()
    seen.add(key)
    if (after) [columns] = [Object.keys(after), rows.set(key, after)]
    else rows.delete(key)
    if (record.read?.isLast) for (const other of rows.keys()) if (!seen.has(other)) rows.delete(other)
  }
  return { rows: [...rows.values()], columns }
}

function suite(version: 18 | undefined): void {
  let postgres: TestPostgres
  let runs: SourceRun[] = []
  let [database, count] = ['', 0]

  beforeAll(async () => {
    postgres = await startTestPostgres({ version, settings: { wal_writer_delay: '10ms' } })
  })
  afterAll(() => postgres.dispose())
  afterEach(async () => {
    await Promise.all(runs.map((run) => run.stop()))
    runs = []
    await until(
      'no slot is active',
      async () => (await sql('SELECT FROM pg_replication_slots WHERE active')).length === 0
    )
    await sql('SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots')
  })

  const sql = (text: string) => postgres.query(text, database)
  const settingsWith = (more: Settings = {}) => ({ ...loginOf(postgres, database), 'topic.prefix': 'shop', ...more })
  const published = async () =>
    (await sql('SELECT tablename FROM pg_publication_tables')).map((row) => row['tablename'])

  function start(more?: Settings, options?: RunOptions): SourceRun {
    runs.push(new SourceRun(settingsWith(more), options))
    return runs.at(-1)!
  }

  async function create(tables: string): Promise<void> {
    await postgres.query(`CREATE DATABASE ${(database = `d${++count}`)}`)
    await sql(tables)
  }

  async function streaming(tables: string, more?: Settings): Promise<SourceRun> {
    await create(tables)
    return start(more).streaming()
  }

  async function expectEqual(run: SourceRun, table: string, topic = `shop.${table}`): Promise<void> {
    const source = (await sql(`SELECT to_json(t) AS row FROM ${table} t`)).map(({ row }) => JSON.parse(row!) as Row)
    const { rows, columns } = copyOf(run, topic)
    const texts = (all: Row[]) => all.map((row) => JSON.stringify(columns.map((name) => row[name] ?? null))).toSorted()
    expect([topic, columns, texts(rows)]).toEqual([topic, Object.keys(source[0]!), texts(source)])
  }

  const stopReason = (run: SourceRun, name: string) =>
    until(
      `${name} is stopped`,
      () => run.context.tables.get(name)?.state === 'stopped' && run.context.tables.get(name)!.reason
    )

  /** Waits until the source has compared the catalog and has done all that follows from it. */
  async function settle(run: SourceRun): Promise<void> {
    const marker = `marker${++count}`
    await sql(`CREATE TABLE ${marker} (id int PRIMARY KEY); INSERT INTO ${marker} VALUES (1)`)
    const isMarked = (key: string) => () =>
      run.values.some((value) => value?.source['table'] === marker && key in (value.after ?? {}))
    await run.until('the marker is read', isMarked('id'))
    await sql(`ALTER TABLE ${marker} ADD x int`)
    await run.until('the marker has its column', isMarked('x'))
  }
  const operationsOf = (run: SourceRun, topic: string) =>
    run.values.flatMap((value, index) => (run.records[index]!.topic === topic ? (value?.op ?? []) : [])).join('')

  test.each(['running', 'stopped'])('every copy follows the migrations while the connector is %s', async (state) => {
    const schemas = Object.entries(migrations).map(([name, steps]) => ({
      schema: name.toLowerCase().replaceAll(' ', '_'),
      steps
    }))
    const first = await streaming(
      schemas
        .map(({ schema, steps }) => `CREATE SCHEMA "${schema}"; SET search_path = "${schema}"; ${steps[0]}`)
        .join(';')
    )
    if (state === 'stopped') await first.stop()
    for (const { schema, steps } of schemas)
      for (const step of steps.slice(1)) await sql(`SET search_path = "${schema}"; ${step}`)
    const run = state === 'stopped' ? start({}, { offsets: first.offsets }) : first
    if (run !== first) run.records.push(...first.records)
    await settle(run)
    await eventually(async () => {
      for (const { schema } of schemas) await expectEqual(run, `"${schema}".t`, `shop.${schema}.t`)
      await expectEqual(run, 'a_table_that_is_a_partition_for_a_while.u')
      const others = [...run.context.tables].filter(([, table]) => table.state !== 'streaming')
      expect(others.map(([name, table]) => [name, table.state])).toEqual([['a_renamed_table.u', 'gone']])
    })
  })

  test('nothing is read again for migrations that the stream covers', async () => {
    const run = await streaming(`${parted}; CREATE TYPE mood AS ENUM ('sad');
      CREATE TABLE u (id int PRIMARY KEY, m mood, word varchar(5)); INSERT INTO u VALUES (1), (2)`)
    await sql(`CREATE TABLE p3 PARTITION OF t ${third}; INSERT INTO t VALUES (21)`)
    await sql('CREATE TABLE p4 (LIKE t); ALTER TABLE t ATTACH PARTITION p4 FOR VALUES FROM (30) TO (40)')
    await sql(
      "ALTER TYPE mood ADD VALUE 'glad'; ALTER TABLE u ALTER word TYPE text, REPLICA IDENTITY FULL; CREATE INDEX ON u (m)"
    )
    await sql("ALTER TABLE u ADD x int; INSERT INTO u VALUES (3, 'glad')")
    await settle(run)
    await sql('TRUNCATE t, u; INSERT INTO t VALUES (1); INSERT INTO u VALUES (1)')
    await settle(run)
    const next = start({}, { offsets: await run.stop() })
    await settle(next)
    const operations = [run, next].flatMap((one) => ['t', 'u'].map((name) => operationsOf(one, `shop.public.${name}`)))
    expect(operations).toEqual(['rrctc', 'rrctc', '', ''])
  })

  test('nothing is read again for maintenance', async () => {
    const run =
      await streaming(`${parted}; CREATE TABLE u (id varchar(5) PRIMARY KEY, n int); INSERT INTO u VALUES ('a');
      CREATE TABLE v (id int NOT NULL, n int); CREATE UNIQUE INDEX v_id ON v (id);
      ALTER TABLE v REPLICA IDENTITY USING INDEX v_id; INSERT INTO v VALUES (1)`)
    await sql('ALTER TABLE u ALTER id TYPE varchar(9)')
    await settle(run)
    for (const table of ['t', 'u', 'v']) {
      const statements = `ANALYZE $; VACUUM FREEZE; CREATE INDEX ON $ (n); GRANT SELECT, UPDATE (n) ON $ TO PUBLIC;
        ALTER TABLE $ ALTER n SET DEFAULT 1, ALTER n SET STATISTICS 50; COMMENT ON TABLE $ IS 'a'; UPDATE $ SET n = 2`
      for (const statement of statements.replaceAll('$', table).split(';')) await sql(statement)
    }
    for (const table of ['p1', 'CONCURRENTLY p2', 'CONCURRENTLY u', 'v']) await sql(`REINDEX TABLE ${table}`)
    // This transaction makes the rebuilding last as a large table would.
    const reader = await postgres.connect(database)
    await reader.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1')
    const rebuilt = sql('REINDEX INDEX CONCURRENTLY v_id')
    const ready = "SELECT FROM pg_index WHERE indrelid = 'v'::regclass AND indisready AND NOT indisvalid"
    await until('the new index is built', async () => (await sql(ready)).length > 0)
    await settle(run)
    await Promise.all([reader.end(), rebuilt])
    await settle(run)
    expect(['t', 'u', 'v'].map((name) => operationsOf(run, `shop.public.${name}`))).toEqual(['rruu', 'ru', 'ru'])
  })

  test('a table is read again when an operation is no longer skipped', async () => {
    const first = await streaming(plain, { 'skipped.operations': 'd' })
    const second = start({ 'skipped.operations': 'd,u' }, { offsets: await first.stop() })
    await sql('DELETE FROM t WHERE id = 1; UPDATE t SET n = 0')
    await settle(second)
    expect(operationsOf(second, 'shop.public.t')).toBe('')
    const run = start({ 'skipped.operations': 'u' }, { offsets: await second.stop() })
    run.records.push(...first.records)
    await eventually(() => expectEqual(run, 'public.t'))
  })

  test("under Debezium's name, the copy follows TRUNCATE and an unlogged time", async () => {
    const run = await streaming(`${plain}; CREATE TABLE u (id int PRIMARY KEY)`, { 'connector.class': debeziumClass })
    await sql('TRUNCATE t; INSERT INTO t VALUES (3)')
    await sql('ALTER TABLE u SET UNLOGGED; INSERT INTO u VALUES (1)')
    expect(await stopReason(run, 'public.u')).toContain('public.u is unlogged')
    await sql('ALTER TABLE u SET LOGGED')
    await eventually(() => expectEqual(run, 'public.t').then(() => expectEqual(run, 'public.u')))
    expect(operationsOf(run, 'shop.public.t')).not.toContain('t')
  })

  test('a dropped or renamed table delivers its last changes, and is shown until it is excluded', async () => {
    const both = { 'table.include.list': 'public.t,public.u' }
    const first = await streaming(`${plain}; CREATE TABLE u (id int PRIMARY KEY)`, both)
    await first.stop()
    await sql('INSERT INTO t VALUES (3)')
    await sql('DROP TABLE t; ALTER TABLE u RENAME TO v')
    const run = start(both, { offsets: first.offsets })
    await until('the table is gone', () => run.context.tables.get('public.t')?.state === 'gone')
    expect(run.context.tables.get('public.t')!.reason).toContain('public.t was dropped')
    expect(await stopReason(run, 'public.u')).toContain('public.u was renamed to public.v')
    expect(operationsOf(run, 'shop.public.t')).toBe('c')
    const last = start({ 'table.include.list': 'public.u' }, { offsets: await run.stop() })
    await stopReason(last, 'public.u')
    expect([...last.context.tables.keys()]).toEqual(['public.u'])
  })

  test('the old name of a renamed table is gone across restarts, until a new table is read into its topic', async () => {
    const config = { 'connector.class': debeziumClass }
    const first = await streaming(plain, config)
    await sql('ALTER TABLE t RENAME TO u')
    await until('the name is gone', () => first.context.tables.get('public.t')?.state === 'gone')
    await settle(first)
    const run = start(config, { offsets: await first.stop() })
    await settle(run)
    expect(run.context.tables.get('public.t')).toEqual({
      state: 'gone',
      reason: expect.stringContaining('renamed to public.u')
    })
    await sql('CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (7)')
    await until('the table is back', () => run.context.tables.get('public.t')?.state === 'streaming')
    await eventually(() => expectEqual(run, 'public.t'))
  })

  test.each(['column.mask.with.3.chars', 'column.exclude.list'])(
    'a new name reveals nothing that %s hid',
    async (key) => {
      const first = await streaming(plain, { [key]: 'public.t.word' })
      await sql("ALTER TABLE t RENAME TO u; INSERT INTO u VALUES (3, 30, 'secret')")
      expect(await stopReason(first, 'public.u')).toContain('public.t.word is now public.u.word')
      const run = start({ [key]: 'public.u.word' }, { offsets: await first.stop() })
      await eventually(async () => expect(copyOf(run, 'shop.public.u').rows).toHaveLength(3))
      expect([operationsOf(first, 'shop.public.u'), JSON.stringify(run.values.map((value) => value?.after))]).toEqual([
        '',
        expect.not.stringContaining('secret')
      ])
    }
  )

  test.each([
    { 'column.exclude.list': 'public.t.word' },
    { transforms: 'm', 'transforms.m.type': 'MaskField$Value', 'transforms.m.fields': 'word' }
  ])("a column's new name reveals nothing that %j hid, even if it is taken back", async (config) => {
    const run = await streaming(plain, config)
    await sql('ALTER TABLE t RENAME word TO text; UPDATE t SET n = 1; ALTER TABLE t RENAME text TO word')
    await settle(run)
    await sql('ALTER TABLE t RENAME word TO text; UPDATE t SET n = 2')
    expect(await stopReason(run, 'public.t')).toContain('public.t.word is now public.t.text')
    await settle(run)
    expect(run.values.filter((value) => 'text' in (value?.after ?? {}))).toEqual([])
  })

  test('a table that is published during a write gets its later changes', async () => {
    const run = await streaming(
      `${plain}; CREATE TABLE u (id int PRIMARY KEY); CREATE PUBLICATION gregor_shop FOR TABLE t`,
      {
        'publication.autocreate.mode': 'disabled'
      }
    )
    const writer = await postgres.connect(database)
    await writer.query('BEGIN; INSERT INTO u VALUES (1)')
    await sql('ALTER PUBLICATION gregor_shop ADD TABLE u')
    await writer.query('INSERT INTO u VALUES (2); COMMIT')
    await writer.end()
    await eventually(() => expectEqual(run, 'public.u'))
    await sql('INSERT INTO u VALUES (3); INSERT INTO t VALUES (3)')
    await eventually(() => expectEqual(run, 'public.t'))
    expect(operationsOf(run, 'shop.public.t')).toBe('rrc')
    // Only servers that refresh their cache of the publication also stream the open transaction's second insert.
    expect(operationsOf(run, 'shop.public.u')).toMatch(/^c?rrc$/)
  })

  test('a table that loses its key leaves the publication, and catches up when it has one again', async () => {
    const run = await streaming(plain)
    await sql('ALTER TABLE t DROP CONSTRAINT t_pkey')
    expect(await stopReason(run, 'public.t')).toContain('public.t has no replica identity')
    await until('the table is not published', async () => (await published()).length === 0)
    await sql('DELETE FROM t WHERE id = 1; ALTER TABLE t ADD PRIMARY KEY (id)')
    await eventually(() => expectEqual(run, 'public.t'))
  })

  test('the partition that lacks a replica identity is named', async () => {
    const run = await streaming('CREATE TABLE t (id int) PARTITION BY RANGE (id); ALTER TABLE t REPLICA IDENTITY FULL')
    await sql(`CREATE TABLE p3 PARTITION OF t ${third}`)
    expect(await stopReason(run, 'public.t')).toContain('REPLICA IDENTITY FULL on the partition public.p3')
  })

  test("tables are stopped while the user's publication omits them or their deletes", async () => {
    const run = await streaming(`${plain}; CREATE TABLE other (id int); CREATE PUBLICATION gregor_shop FOR TABLE t`, {
      'publication.autocreate.mode': 'disabled'
    })
    await sql("ALTER PUBLICATION gregor_shop SET (publish = 'insert, update'); DELETE FROM t WHERE id = 1")
    expect(await stopReason(run, 'public.t')).toContain('does not publish delete')
    await sql("ALTER PUBLICATION gregor_shop SET (publish = 'insert, update, delete')")
    await eventually(() => expectEqual(run, 'public.t'))
    await sql('ALTER PUBLICATION gregor_shop DROP TABLE t')
    expect(await stopReason(run, 'public.t')).toContain('is not in the publication')
    expect([...run.context.tables.keys()]).toEqual(['public.t'])
  })

  test('a publication that is made again is a loss, also after a restart', async () => {
    const publish = 'CREATE PUBLICATION gregor_shop FOR TABLE t'
    const run = await streaming(`${plain}; ${publish}`)
    await sql(`DROP PUBLICATION gregor_shop; ${publish}`)
    expect(await run.ended).toBeInstanceOf(DataLossError)
    const error = await start({}, { offsets: run.offsets }).ended
    expect([error instanceof DataLossError, error!.message]).toEqual([true, expect.stringContaining('created again')])
  })

  test('locks on other tables delay no change, no new table and no validation', async () => {
    const run =
      await streaming(`${parted}; CREATE TABLE u (id int PRIMARY KEY, n int DEFAULT 1, g int GENERATED ALWAYS AS (n) STORED);
      CREATE TABLE free (id int PRIMARY KEY); CREATE TABLE later (id int); ALTER TABLE later REPLICA IDENTITY FULL`)
    await sql('ALTER PUBLICATION gregor_shop DROP TABLE u; ALTER PUBLICATION gregor_shop ADD TABLE u WHERE (id > 0)')
    const locker = await postgres.connect(database)
    await locker.query('BEGIN; LOCK t, u, later')
    await sql('INSERT INTO free VALUES (1)')
    await settle(run)
    expect(await postgresSource.validate(sourceContext(settingsWith()))).toEqual([])
    await locker.end()
    await expectEqual(run, 'public.free')
  })

  test('generated values are those of each change, also if they need a lookup', async () => {
    const run = await streaming(`CREATE FUNCTION twice(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 2 * $1';
      CREATE TABLE t (id int PRIMARY KEY, size int GENERATED ALWAYS AS (length(word) + n) STORED, n int, word text);
      ALTER TABLE t ALTER word SET STORAGE EXTERNAL;
      CREATE TABLE u (id int PRIMARY KEY, n int, g int GENERATED ALWAYS AS (twice(n)) STORED);
      INSERT INTO t (id, n, word) VALUES (1, 0, repeat('x', 9000))`)
    await sql(`INSERT INTO t (id, n, word) VALUES (2, 1, 'ab'); UPDATE t SET n = 2 WHERE id = 2; DELETE FROM t WHERE id = 2;
      UPDATE t SET n = 5; INSERT INTO u VALUES (1, 4)`)
    await run.until('the last change arrives', () => operationsOf(run, 'shop.public.u').includes('c'))
    const sizes = run.values.flatMap((value) => (value?.source['table'] === 't' ? (value.after?.['size'] ?? []) : []))
    expect([sizes, run.values.at(-1)!.after]).toEqual([[9000, 3, 4, 9005], { id: 1, n: 4, g: 8 }])
  })

  // Version 18 publishes stored columns itself.
  if (version === undefined)
    test('a generated value that is looked up is that of its change, or is marked', async () => {
      const first = await streaming(
        `CREATE FUNCTION twice(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT 2 * $1';
      CREATE TABLE t (id int PRIMARY KEY, n int, word text, hidden int,
        g int GENERATED ALWAYS AS (twice(n)) STORED, h int GENERATED ALWAYS AS (twice(hidden)) STORED)`,
        { 'column.exclude.list': 'public.t.hidden' }
      )
      await first.stop()
      await sql(`INSERT INTO t VALUES (1, 1, 'a', 5), (2, 2, 'a', 5); UPDATE t SET n = 3 WHERE id = 1;
      UPDATE t SET word = 'b' WHERE id = 1; DELETE FROM t WHERE id = 2`)
      const run = start({ 'column.exclude.list': 'public.t.hidden' }, { offsets: first.offsets })
      const marksOf = (at: number) => run.records[at]!.headers?.map(({ key, value }) => `${key} ${String(value)}`)
      expect((await run.changes(6)).slice(0, 5).map((text, at) => [text, marksOf(at)])).toEqual([
        ['c 1,1,a,,10', ['__gregor.unavailable ["g"]', '__gregor.newer ["h"]']],
        ['c 2,2,a,,', ['__gregor.unavailable ["g","h"]']],
        ['u 1,3,a,6,10', ['__gregor.newer ["h"]']],
        ['u 1,3,b,6,10', ['__gregor.newer ["h"]']],
        ['d 2,,,,', undefined]
      ])
      const offsets = await run.stop()
      await sql("INSERT INTO t VALUES (3, 1, 'a', 5)")
      const locker = await postgres.connect(database)
      await locker.query('BEGIN; LOCK t')
      const locked = start({ 'column.exclude.list': 'public.t.hidden' }, { offsets })
      const changes = await locked.changes(1)
      await locker.end()
      expect(changes).toEqual(['c 3,1,a'])
      expect(locked.records[0]!.headers).toEqual([{ key: '__gregor.unavailable', value: Buffer.from('["g","h"]') }])
    })

  test('tables with similar names keep their own topics', async () => {
    const table = (name: string, id: number) =>
      `CREATE TABLE "${name}" (id int PRIMARY KEY); INSERT INTO "${name}" VALUES (${id})`
    const first = await streaming(['订单', '客户', 'a.b'].map(table).join(';'))
    await first.stop()
    await sql(`${table('a_b', 3)}; INSERT INTO 客户 VALUES (11); INSERT INTO "a.b" VALUES (12)`)
    const run = start({}, { offsets: first.offsets })
    await run.changes(3)
    const topics = groupBy([...first.records, ...run.records], ({ topic }) => topic.replace(/_[\da-f]{8}$/, '#'))
    expect(
      Object.fromEntries([...topics].map(([topic, records]) => [topic, records.flatMap(({ key }) => key)]))
    ).toEqual({
      'shop.public.__': [0],
      'shop.public.__#': [1, 11],
      'shop.public.a.b': [2, 12],
      'shop.public.a_b#': [3]
    })
  })

  test('after a release that kept no fingerprints, only the topics that it left incomplete are read', async () => {
    const table = (name: string) => `CREATE TABLE "${name}" (id int PRIMARY KEY); INSERT INTO "${name}" VALUES (1)`
    const first = await streaming(
      `${['users', 'Users', 'ä', 'ö', 'g'].map(table).join(';')}; ALTER TABLE g ADD x int GENERATED ALWAYS AS (id) STORED`
    )
    const { partition, offset } = (await first.stop())[0]!
    const run = start({}, { offsets: [{ partition, offset: { lsn: offset!['lsn_commit']! } }] })
    await run.streaming()
    await sql('INSERT INTO "Users" VALUES (2)')
    await settle(run)
    const topics = run.records.map(({ topic }) => topic.replace('shop.public.', '').replace(/_[\da-f]{8}$/, '#'))
    expect(topics.filter((topic) => !topic.startsWith('marker')).toSorted()).toEqual(['Users', '_', '_#', 'g'])
  })

  test('a table that loses its key leaves the publication while no task runs', async () => {
    const offsets = await (await streaming(plain)).stop()
    await sql('ALTER TABLE t DROP CONSTRAINT t_pkey')
    await postgresSource.measure!(sourceContext(settingsWith()), offsets)
    await sql('DELETE FROM t WHERE id = 1; ALTER TABLE t ADD PRIMARY KEY (id)')
    expect(await start({}, { offsets }).changes(1)).toEqual(['r 2,20,b'])
  })

  test('a row with NULL in a unique key stops its table', async () => {
    await create('CREATE TABLE t (code int UNIQUE); ALTER TABLE t REPLICA IDENTITY FULL; INSERT INTO t VALUES (1)')
    const run = await start().streaming()
    await sql('INSERT INTO t VALUES (NULL)')
    expect(await stopReason(run, 'public.t')).toContain('public.t has NULL in its key')
  })

  if (version === undefined) return

  test('generated columns make no update fail', async () => {
    const run = await streaming(
      `${plain}; ALTER TABLE t REPLICA IDENTITY FULL, ADD s int GENERATED ALWAYS AS (n + 1) STORED`
    )
    await sql('UPDATE t SET n = 1')
    await eventually(() => expectEqual(run, 'public.t'))
    await sql('ALTER TABLE t ADD v int GENERATED ALWAYS AS (n + 2) VIRTUAL')
    expect(await stopReason(run, 'public.t')).toContain('has a virtual generated column')
    await until('the table is not published', async () => (await published()).length === 0)
    await sql('UPDATE t SET n = 2; ALTER TABLE t REPLICA IDENTITY DEFAULT')
    await eventually(() => expectEqual(run, 'public.t'))
    await sql('UPDATE t SET n = 3')
    await eventually(() => expectEqual(run, 'public.t'))
  })
}

describe('the default server', () => suite(undefined))
describeWithPostgres18('PostgreSQL 18', () => suite(18))
