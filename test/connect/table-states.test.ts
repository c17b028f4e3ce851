// One row or table does not stop the others, and the status says which table is stopped and why.
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals'
import { eventually, TEST_MS, WAIT_MS } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { ConnectClient } from './support/connect.ts'
import { automatic, type Given, upserts } from './support/database-sink.ts'
import { databasePassword, startMariaDatabase, startPostgresDatabase, type TestDatabase } from './support/databases.ts'

jest.setTimeout(TEST_MS)

let cluster: TestCluster
let connect: ConnectClient
const databases = {} as Record<TestDatabase['engine'], TestDatabase>

beforeAll(async () => {
  await Promise.all([
    startTestCluster({ brokers: 1 }).then((started) => (cluster = started)),
    startPostgresDatabase().then((started) => (databases.postgres = started)),
    startMariaDatabase().then((started) => (databases.mariadb = started))
  ])
  connect = new ConnectClient(cluster)
  await databases.postgres.query(`CREATE USER reader SUPERUSER PASSWORD '${databasePassword}'`)
})
afterAll(async () => {
  await cluster?.dispose()
  await Promise.all(Object.values(databases).map((database) => database.dispose()))
})

const gregor = (line: string) =>
  run(join(repository, 'node_modules/.bin/gregor'), line.split(' '), {
    environment: { GREGOR_BOOTSTRAP: cluster.bootstrap },
    timeoutMs: WAIT_MS
  })

const createSink = ({ url }: TestDatabase, name: string, config: Given) =>
  connect.create(name, {
    'connector.class': 'database-sink',
    'connection.url': url,
    'connection.user': 'sink',
    'connection.password': databasePassword,
    ...config
  })

const untilStopped = (name: string, ...tables: string[]) =>
  connect.until(name, ({ gregor: job }) => {
    const stopped = job.tables!.filter(({ state }) => state === 'stopped').map((table) => table.name)
    return job.tables!.length > 0 && String(stopped) === String(tables)
  })

describe.each(['postgres', 'mariadb'] as const)('a sink for %s', (engine) => {
  const isPostgres = engine === 'postgres'
  const query = (sql: string) => databases[engine].query(sql)
  const define = (sql: string) => query(isPostgres ? `SET ROLE sink; ${sql}; RESET ROLE` : sql)
  const untilRows = (sql: string, rows: readonly string[]) =>
    eventually(async () => expect((await query(sql)).map((row) => row.join(' '))).toEqual(rows))
  const topicOf = (table: string): string => `${engine}.${table}`
  const send = (table: string, id: number | string, row: object = {}) =>
    connect.write(topicOf(table), JSON.stringify({ id, ...row }), JSON.stringify({ id }))
  const change = (table: string, op: string, id: number, row: object = {}) =>
    connect.write(topicOf(table), JSON.stringify({ op, source: {}, after: { id, ...row } }), JSON.stringify({ id }))
  async function start(name: string, tables: Record<string, number>, config: Given, first?: () => Promise<void>) {
    for (const [table, partitions] of Object.entries(tables)) await connect.createTopic(topicOf(table), partitions)
    await first?.()
    await createSink(databases[engine], `${engine}-${name}`, {
      topics: Object.keys(tables).map(topicOf).join(),
      transforms: 'route',
      'transforms.route.type': 'RegexRouter',
      'transforms.route.regex': '.*\\.(.*)',
      'transforms.route.replacement': '$1',
      ...config
    })
    return `${engine}-${name}`
  }

  test('holds the topic of a bad record, shows it also while paused, and then writes each record once', async () => {
    await define('CREATE TABLE short (id int, note varchar(3)); CREATE TABLE fine (id int)')
    const name = await start('bad', { short: 1, fine: 1 }, {})
    for (const [id, note] of ['a', 'too long', 'c'].entries()) await send('short', id, { note })
    await send('fine', 1)
    const status = await untilStopped(name, topicOf('short'))
    const reason = expect.stringContaining(`the record at offset 1 of topic ${topicOf('short')}`)
    expect(status).toMatchObject({ connector: { state: 'RUNNING' }, tasks: [{ state: 'FAILED', trace: reason }] })
    await send('fine', 2)
    await untilRows('SELECT id FROM fine ORDER BY id', ['1', '2'])

    await connect.ok(`PUT /connectors/${name}/pause`)
    await send('fine', 3)
    await eventually(async () =>
      expect((await connect.until(name, 'PAUSED')).gregor.tables).toMatchObject([
        { name: topicOf('short'), state: 'stopped', reason, lag: 2 },
        { name: topicOf('fine'), state: 'paused' }
      ])
    )
    expect((await gregor(`connectors describe ${name}`)).stdout).toMatch(/\.short +stopped/)
    expect((await gregor('connectors list')).stdout).toContain(`${topicOf('short')} is stopped`)
    expect((await gregor('doctor')).stdout).toContain(`connector ${name} has stopped 1 table`)
    const metrics = (await http(`${urlOf(cluster, 1)}/metrics`)).text
    expect(metrics).toContain(`gregor_connector_stopped_tables{name="${name}"} 1`)

    await query(`ALTER TABLE short ${isPostgres ? 'ALTER note TYPE' : 'MODIFY note'} text`)
    await connect.ok(`PUT /connectors/${name}/resume`)
    await untilRows('SELECT * FROM short ORDER BY id', ['0 a', '1 too long', '2 c'])
    await untilRows('SELECT id FROM fine ORDER BY id', ['1', '2', '3'])
    await untilStopped(name)
    await connect.ok(`DELETE /connectors/${name}`)
  })

  test('holds a table that is missing or locked, without dead letters', async () => {
    await define('CREATE TABLE gone (id int); CREATE TABLE locked (id int); CREATE TABLE free (id int)')
    const tolerant = { 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': topicOf('dead') }
    const name = await start('faults', { gone: 1, locked: 2, free: 1 }, tolerant)
    await query('DROP TABLE gone')
    const session = await databases[engine].open()
    await session.query(isPostgres ? 'BEGIN; LOCK TABLE locked' : 'LOCK TABLES locked WRITE')
    await send('gone', 1)
    await connect.write(topicOf('gone'), '"not a row"')
    for (const id of [1, 2, 3]) await send('locked', id)
    const { tasks } = await untilStopped(name, topicOf('gone'), topicOf('locked'))
    expect(tasks[0]!.trace).toMatch(/table gone does not exist.*\n.*table locked or one of its rows is locked/)
    await send('free', 1)
    await untilRows('SELECT id FROM free', ['1'])

    await session.close()
    await define('CREATE TABLE gone (id int)')
    await untilRows('SELECT id FROM gone UNION ALL SELECT id + 10 FROM locked ORDER BY 1', ['1', '11', '12', '13'])
    expect((await untilStopped(name)).gregor.restarts).toBe(0)
    expect(await connect.untilRecords(topicOf('dead'), 1)).toMatchObject([{ value: '"not a row"' }])
    await connect.ok(`DELETE /connectors/${name}`)
  })

  test('stops only the topic whose table name is too long', async () => {
    const long = 'n'.repeat(65)
    const name = await start('names', { [long]: 1, brief: 1 }, automatic)
    await send(long, 1)
    const { tasks } = await untilStopped(name, topicOf(long))
    expect(tasks[0]!.trace).toMatch(/longer than .*RegexRouter/)
    await send('brief', 'a')
    await untilRows('SELECT id FROM brief', ['a'])
    await connect.ok(`DELETE /connectors/${name}`)
  })

  test('writes rows that depend on each other in any order', async () => {
    await define(`CREATE TABLE parents (id int PRIMARY KEY);
      CREATE TABLE children (id int PRIMARY KEY, parent int, FOREIGN KEY (parent) REFERENCES parents (id));
      CREATE TABLE staff (id int PRIMARY KEY, boss int, FOREIGN KEY (boss) REFERENCES staff (id))`)
    const config = { ...upserts, 'errors.tolerance': 'all', 'tasks.max': '1' }
    const name = await start('keys', { children: 2, parents: 1, staff: 2 }, config, async () => {
      for (const id of [1, 2]) await change('children', 'c', id, { parent: id })
      for (const id of [1, 2, 3, 4, 5]) await change('staff', 'c', id, { boss: id + 1 })
    })
    await connect.until(name, 'RUNNING')
    for (const id of [1, 2]) await change('parents', 'c', id)
    await change('staff', 'c', 6, { boss: null })
    await untilRows('SELECT * FROM children ORDER BY id', ['1 1', '2 2'])
    await untilRows('SELECT count(*) FROM staff', ['6'])

    // A parent is deleted before its child, another one gets a new key, and a child comes and goes after its parent.
    for (const id of [1, 2]) await change('parents', 'd', id)
    await change('parents', 'c', 3)
    await change('children', 'c', 4, { parent: 4 })
    await change('children', 'd', 1)
    await change('children', 'u', 2, { parent: 3 })
    await change('children', 'd', 4)
    for (const id of [6, 5, 4, 3, 2, 1]) await change('staff', 'd', id)
    await untilRows('SELECT * FROM parents', ['3'])
    await untilRows('SELECT * FROM children', ['2 3'])
    await untilRows('SELECT count(*) FROM staff', ['0'])
    const { gregor: job } = await connect.until(name, (status) => status.gregor.lag === 0)
    expect(job.details).not.toHaveProperty('skippedRecords')
    await connect.ok(`DELETE /connectors/${name}`)
  })
})

describe('a Postgres source', () => {
  const query = (sql: string) => databases.postgres.query(sql)
  async function mirror(schema: string, definition: string, config: Given = {}): Promise<void> {
    await query(`CREATE SCHEMA ${schema}; ${definition}`)
    await connect.create(schema, {
      'connector.class': 'postgres-source',
      'database.hostname': '127.0.0.1',
      'database.port': /:(\d+)\//.exec(databases.postgres.url)![1]!,
      'database.user': 'reader',
      'database.password': databasePassword,
      'database.dbname': 'shop',
      'topic.prefix': `db-${schema}`,
      'schema.include.list': schema,
      ...config
    })
    await connect.until(schema, ({ gregor: job }) => job.details['phase'] === 'streaming')
    const names = { 'topics.regex': `db-${schema}\\..*`, 'table.name.format': `${schema}_\${source.table}` }
    await createSink(databases.postgres, `${schema}-copy`, { ...upserts, ...automatic, ...names })
  }
  const untilEqual = (schema: string, table: string, columns: string) =>
    eventually(async () => {
      const rowsOf = (name: string) => query(`SELECT ${columns} FROM ${name} ORDER BY id`)
      expect(await rowsOf(`${schema}_${table}`)).toEqual(await rowsOf(`${schema}.${table}`))
    })
  const remove = async (schema: string): Promise<void> => {
    await connect.ok(`DELETE /connectors/${schema}-copy`)
    await connect.ok(`DELETE /connectors/${schema}?cleanup=true`)
  }

  test('sends a row of 20 MB, and stops only the table whose topic has a lower limit of its own', async () => {
    const topics = `${urlOf(cluster, 1)}/admin/v1/topics`
    await connect.createTopic('db-large.large.old')
    await http(topics, { json: { topic: 'db-large.large.capped', config: { 'max.message.bytes': '100000' } } })
    const tables = ['fresh', 'old', 'capped']
    await mirror(
      'large',
      tables.map((table) => `CREATE TABLE large.${table} (id int PRIMARY KEY, body text)`).join(';')
    )
    await query(`INSERT INTO large.capped VALUES (1, repeat('x', 200000)), (2, 'small');
      INSERT INTO large.fresh VALUES (1, repeat('x', 20000000)); INSERT INTO large.old VALUES (1, repeat('y', 2000000))`)
    await untilEqual('large', 'fresh', 'id, md5(body)')
    await untilEqual('large', 'old', 'id, md5(body)')
    const { connector, tasks } = await untilStopped('large', 'large.capped')
    expect([connector.state, tasks[0]!.trace]).toEqual(['RUNNING', expect.stringContaining('allows 100000')])

    expect(await gregor('topics alter db-large.large.capped -c max.message.bytes=300000')).toMatchObject({ code: 0 })
    await untilEqual('large', 'capped', 'id, md5(body)')
    await untilStopped('large')
    await remove('large')
  })

  test('stops only the tables whose topics refuse the records, and lists a dropped one until it is forgotten', async () => {
    const topics = `${urlOf(cluster, 1)}/admin/v1/topics`
    await http(topics, {
      json: { topic: 'db-picky.picky.checked', config: { 'confluent.value.schema.validation': 'true' } }
    })
    await http(topics, { json: { topic: 'db-picky.picky.closed', config: { 'gregor.protected': 'true' } } })
    const tables = ['checked', 'closed', 'open', 'old']
    await mirror('picky', tables.map((table) => `CREATE TABLE picky.${table} (id int PRIMARY KEY)`).join(';'))
    await query(tables.map((table) => `INSERT INTO picky.${table} VALUES (1)`).join(';'))
    await untilEqual('picky', 'open', 'id')
    const { tasks } = await untilStopped('picky', 'picky.checked', 'picky.closed')
    expect(tasks[0]!.trace).toMatch(/has no schema id.*\n.*is protected/)

    await query('DROP TABLE picky.old, picky.closed')
    await connect.ok('PATCH /connectors/picky/config', { 'value.converter': 'avro' })
    await untilEqual('picky', 'checked', 'id')
    const untilStates = (states: string) =>
      connect.until(
        'picky',
        (status) =>
          status.tasks[0]?.state === 'RUNNING' && status.gregor.tables?.map(({ state }) => state).join() === states
      )
    await untilStates('gone,gone,streaming,streaming')
    expect(await gregor('connectors forget picky picky.open')).toMatchObject({ code: 1 })
    expect(await gregor('connectors forget picky')).toMatchObject({ code: 0 })
    await untilStates('streaming,streaming')
    await remove('picky')
  })

  test('fills a copy that is dropped or redirected, and shows one that the topic cannot fill', async () => {
    const create = (table: string) =>
      `CREATE TABLE late.${table} (id int PRIMARY KEY, n int); INSERT INTO late.${table} VALUES (1, 0), (2, 0)`
    await mirror('late', `${create('kept')}; ${create('expired')}`)
    const untilCopied = async () => {
      for (const table of ['kept', 'expired']) await untilEqual('late', table, '*')
    }
    const untilIncomplete = (table: string) =>
      connect.until('late-copy', ({ tasks }) => tasks[0]?.trace?.includes(`The table ${table} is incomplete`) === true)
    await untilCopied()
    await query('DROP TABLE late_kept; UPDATE late.kept SET n = 1 WHERE id = 1')
    await untilCopied()

    expect(await gregor('topics trim db-late.late.expired --before latest')).toMatchObject({ code: 0 })
    await connect.ok('PATCH /connectors/late-copy/config', { 'table.name.format': 'moved_${source.table}' })
    const { tasks } = await untilIncomplete('moved_expired')
    expect(tasks[0]!.trace).toContain('`gregor connectors snapshot late late.expired`')
    await eventually(async () => expect(await query('SELECT count(*) FROM moved_kept')).toEqual([['2']]))
    await connect.ok('POST /connectors/late-copy/restart')
    await untilStopped('late-copy', 'db-late.late.expired (missing rows)')
    expect(await gregor('connectors snapshot late late.expired')).toMatchObject({ code: 0 })
    await untilStopped('late-copy')
    expect(await query('SELECT count(*) FROM moved_expired')).toEqual([['2']])

    await query('UPDATE late.kept SET n = 2')
    await eventually(async () => expect(await query('SELECT sum(n) FROM moved_kept')).toEqual([['4']]))
    await connect.ok('PATCH /connectors/late-copy/config', { 'table.name.format': 'late_${source.table}' })
    await untilIncomplete('late_kept')
    expect(await gregor('connectors snapshot late')).toMatchObject({ code: 0 })
    await untilCopied()
    await untilStopped('late-copy')
    await remove('late')
  })

  test('keeps the rows that cascading foreign keys in the target would remove', async () => {
    const tables = (prefix: string) => `CREATE TABLE ${prefix}a (id int PRIMARY KEY);
      CREATE TABLE ${prefix}b (id int PRIMARY KEY, a int REFERENCES ${prefix}a ON DELETE CASCADE ON UPDATE CASCADE);
      CREATE TABLE ${prefix}c (id int PRIMARY KEY, b int REFERENCES ${prefix}b ON DELETE CASCADE)`
    const fill =
      'INSERT INTO fk.a VALUES (1), (2); INSERT INTO fk.b VALUES (1, 1), (2, 2); INSERT INTO fk.c VALUES (1, 1), (2, 2)'
    await query(`SET ROLE sink; ${tables('fk_')}; RESET ROLE`)
    await mirror('fk', `${tables('fk.')}; ${fill}`)
    for (const sql of [
      'SELECT',
      'UPDATE fk.a SET id = 3 WHERE id = 1',
      'DELETE FROM fk.a WHERE id = 2; INSERT INTO fk.a VALUES (2); INSERT INTO fk.b VALUES (4, 2)',
      `TRUNCATE fk.a CASCADE; ${fill}`
    ]) {
      await query(sql)
      for (const table of ['a', 'b', 'c']) await untilEqual('fk', table, '*')
    }
    await remove('fk')
  })

  test.each(['avro', 'protobuf', 'json-schema'])('follows migrations and keeps names with %s', async (converter) => {
    const schema = converter.replace('-', '')
    await mirror(
      schema,
      `CREATE TABLE ${schema}.t (id int PRIMARY KEY, old int NOT NULL, n int, "größe" text, "1 a" text, "1_a" text, tags int[]);
       INSERT INTO ${schema}.t VALUES (1, 1, 1, 'a', 'b', 'c', NULL), (2, 2, 2, 'd', 'e', 'f', '{}')`,
      { 'key.converter': converter, 'value.converter': converter }
    )
    await untilEqual(schema, 't', 'id, "größe", "1 a", "1_a", tags')
    await query(`ALTER TABLE ${schema}.t ADD created date NOT NULL DEFAULT now(), DROP old, ALTER n TYPE text;
      ALTER TABLE ${schema}.t RENAME "größe" TO "order date"; UPDATE ${schema}.t SET id = id`)
    await untilEqual(schema, 't', 'id, created, n, "order date", "1 a", "1_a", tags')
    if (converter === 'protobuf') {
      const subjects = (await http(`${urlOf(cluster)}/subjects`)).json as string[]
      const subject = subjects.find((name) => name.endsWith('protobuf.t-value'))!
      const { text } = await http(`${urlOf(cluster)}/subjects/${subject}/versions/latest`)
      expect(text).toMatch(/ n = 8\b[^]* tags = 7\b[^]* created = 10\b/)
    }
    await remove(schema)
  })
})
