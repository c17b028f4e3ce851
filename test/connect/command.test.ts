// Runs `gregor connectors` as a child process against a cluster that requires a login. The tests run in order.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { eventually, until, WAIT_MS } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { run } from '../support/run.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { repository } from '../support/sources.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

let cluster: TestCluster
let postgres: TestPostgres
let directory: string

function gregor(line: string, input = '') {
  const environment = { GREGOR_BOOTSTRAP: cluster.bootstrap, GREGOR_COMMAND_CONFIG: join(directory, 'login') }
  const wait = /^connectors (?:create|update|resume) /.test(line) ? ['--wait', '2m'] : []
  const args = [...line.split(' '), ...wait]
  return run(join(repository, 'node_modules/.bin/gregor'), args, { environment, input, timeoutMs: WAIT_MS })
}
const succeeds = (stdout: unknown) => ({ code: 0, stdout, stderr: '' })

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-connectors-command-'))
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="secret";'
  await writeFile(
    join(directory, 'login'),
    `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=${login}`
  )
  postgres = await startTestPostgres()
  cluster = await startTestCluster({ brokers: 1, settings: { ...settingsFor([]), 'connect.file.roots': directory } })
})
afterAll(async () => {
  await cluster?.dispose()
  await Promise.all([postgres?.dispose(), rm(directory, { recursive: true, force: true })])
})

test('creates a sink from a properties file, and moves its offsets', async () => {
  const file = join(directory, 'out.txt')
  const copied = (text: string) => until(text, async () => (await readFile(file, 'utf8').catch(() => '')) === text)
  await gregor('topics create lines --partitions 1')
  await gregor('produce lines', 'a\nb\n')
  const properties = [
    '\uFEFFname=copy',
    'connector.class=FileStreamSink',
    'topics=lines',
    `file=${file}`,
    'value.converter=org.apache.kafka.connect.storage.StringConverter',
    'errors.log.enable=true'
  ]
  expect(await gregor('connectors create --file -', properties.join('\r\n'))).toEqual({
    code: 0,
    stdout: 'connector copy: running\n',
    stderr: expect.stringMatching(/^warning: .*errors\.log\.enable.*\n$/)
  })
  await copied('a\nb\n')
  expect(await gregor('connectors offsets reset copy')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/stop/i)
  })
  expect(await gregor('connectors stop copy')).toEqual(succeeds('connector copy: stopped\n'))
  expect(await gregor('connectors offsets show copy')).toEqual(succeeds(expect.stringMatching(/^lines +0 +2$/m)))
  expect(await gregor('connectors offsets set copy lines:0=1')).toMatchObject({ code: 0 })
  expect(await gregor('connectors resume copy')).toMatchObject({ code: 0, stdout: 'connector copy: running\n' })
  await copied('a\nb\nb\n')
})

test('exits with code 1 if a valid connector fails on its first record', async () => {
  await gregor('produce lines', '{broken\n')
  const { stdout: saved } = await gregor('connectors describe copy --json')
  const line = `connectors create bad value.converter=json file=${join(directory, 'bad.txt')} --file -`
  expect(await gregor(line, saved)).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^connector bad: failed\. .*offset 0/i)
  })
  await eventually(async () => {
    expect((await gregor('connectors list')).stdout).toMatch(/^bad +sink .* failed .*\ncopy .* running .*\n- bad: /m)
  })
  expect(await gregor('connectors update bad value.converter=string --unset errors.log.enable')).toEqual(
    succeeds('connector bad: running\n')
  )
})

test('reports an invalid config and an unknown connector', async () => {
  expect(await gregor('connectors validate copy tasks.max=many')).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^error: tasks\.max.*the config has 1 error\n$/s)
  })
  expect(await gregor('connectors update cpoy --file -', 'connector.class=FileStreamSink')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('gregor connectors list')
  })
})

function sourceConfig(prefix: string): string {
  const { host, port, user, password, database } = postgres
  return JSON.stringify({
    'connector.class': 'postgres-source',
    'database.hostname': host,
    'database.port': port,
    'database.user': user,
    'database.password': password,
    'database.dbname': database,
    'topic.prefix': prefix
  })
}

test('warns that the slot of a Postgres source remains, and drops it on request', async () => {
  await postgres.query('CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)')
  const config = sourceConfig('shop')
  const slots = () => postgres.query('SELECT slot_name FROM pg_replication_slots')
  expect(await gregor('connectors create shop --file -', config)).toMatchObject({ code: 0 })
  expect(await gregor('connectors delete shop')).toEqual({
    code: 0,
    stdout: 'deleted connector shop\n',
    stderr: expect.stringMatching(/^warning: .*replication slot/)
  })
  expect(await slots()).toHaveLength(1)
  expect(await gregor('connectors create shop --stopped --file -', config)).toMatchObject({ code: 0 })
  expect(await gregor('connectors delete shop --drop-slot')).toMatchObject({ code: 0, stderr: '' })
  expect(await slots()).toEqual([])
})

test('reads a table again when a paused source is resumed, and tells a topic that its table is empty', async () => {
  await postgres.query('CREATE TABLE unused (id int PRIMARY KEY)')
  expect(await gregor('connectors create again --file -', sourceConfig('again'))).toMatchObject({ code: 0 })
  const isIdle = async () => {
    const { stdout } = await gregor('connectors offsets show again --json')
    return stdout.includes('public.t') && !/snapshot|request/.test(stdout)
  }
  await until('the tables are read', isIdle)
  await gregor('connectors pause again')
  expect(await gregor('connectors snapshot again missing')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('does not capture a table missing. Its tables are public.t')
  })
  expect(await gregor('connectors snapshot again t unused')).toEqual(
    succeeds(expect.stringContaining('again when it is resumed'))
  )
  await postgres.query('DELETE FROM t')
  await gregor('connectors resume again')
  await until('the tables are read again', isIdle)
  const { stdout } = await gregor('consume again.public.t')
  expect(stdout.match(/(?<="op":")\w/g)).toEqual(['r', 'd', 't'])
  expect((await gregor('topics list')).stdout).not.toContain('again.public.unused')
})

test('shows a dropped table as gone until it is forgotten', async () => {
  await postgres.query('CREATE TABLE brief (id int PRIMARY KEY); INSERT INTO brief VALUES (1)')
  expect(await gregor('connectors create tidy --file -', sourceConfig('tidy'))).toMatchObject({ code: 0 })
  const described = async () => (await gregor('connectors describe tidy')).stdout
  await until('the table is read', async () => /public\.brief +streaming/.test(await described()))
  await postgres.query('DROP TABLE brief')
  await until('the table is gone', async () => /public\.brief +gone/.test(await described()))
  await until('that is stored', async () =>
    (await gregor('connectors offsets show tidy --json')).stdout.includes('"gone"')
  )
  expect(await gregor('connectors forget tidy public.brief')).toMatchObject({ code: 0 })
  // The status can still be the one from before the restart.
  await until('the source runs without the table', async () => {
    const text = await described()
    return /public\.t +streaming/.test(text) && !/^ +public\.brief/m.test(text)
  })
  expect((await gregor('connectors offsets show tidy --json')).stdout).not.toContain('"gone"')
})
