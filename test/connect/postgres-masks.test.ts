// Tests the settings that hide columns or choose the records' keys.
import { createHash } from 'node:crypto'
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals'
import { postgresSource } from '../../packages/services/connect/src/connectors/postgres/source.ts'
import { loginOf, type Settings, sourceContext, SourceRun } from './support/postgres-source.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

let postgres: TestPostgres
let database = ''
let count = 0
let run: SourceRun | undefined

beforeAll(async () => void (postgres = await startTestPostgres()))
afterAll(() => postgres.dispose())

const sql = (text: string) => postgres.query(text, database)
const settingsWith = (more: Settings) => ({ ...loginOf(postgres, database), 'topic.prefix': database, ...more })
const start = (more: Settings) => (run = new SourceRun(settingsWith(more), { tolerates: true }))
const stars = 'column.mask.with.3.chars'

beforeEach(async () => {
  await postgres.query(`CREATE DATABASE ${(database = `d${++count}`)}`)
  await sql(`CREATE TABLE users (id int PRIMARY KEY, email text, born date, note text, n numeric);
    INSERT INTO users VALUES (1, 'ada@example.com', '1815-12-10', 'ab😀', 1)`)
})
afterEach(() => run?.stop())

test('masks apply to the snapshot, to both rows of a change, and to dead letters', async () => {
  await sql(
    "ALTER TABLE users REPLICA IDENTITY FULL; INSERT INTO users VALUES (2, 'bo@example.com', NULL, NULL, 'NaN')"
  )
  const started = await start({
    [stars]: 'public.users.born',
    'column.mask.hash.v2.SHA-256.with.salt.pepper': 'public.users.email',
    'column.truncate.to.3.chars': '.*\\.note',
    'decimal.handling.mode': 'precise'
  }).streaming()
  await sql('DELETE FROM users WHERE id = 2; UPDATE users SET n = 2')
  await started.changes(2)
  const row = { email: createHash('sha256').update('pepperada@example.com').digest('hex'), born: '***', note: 'ab' }
  expect(started.values).toMatchObject([{ after: row }, { before: row, after: row }])
  const letters = started.context.rejected.map(({ record }) => String('bytes' in record && record.bytes))
  expect(letters).toEqual(Array(2).fill(expect.not.stringContaining('example.com')))
})

test('a table stops if its masked column is renamed', async () => {
  const started = await start({ [stars]: 'public.users.email' }).streaming()
  await sql('ALTER TABLE users RENAME email TO mail; UPDATE users SET n = 2')
  await started.until('the table stops', () => started.context.tables.get('public.users')?.state === 'stopped')
  expect(started.context.tables.get('public.users')!.reason).toContain('public.users.email is now public.users.mail')
  expect(JSON.stringify(started.values)).not.toContain('example.com')
})

const transform = (type: string, key: string, names: string): Settings => ({
  transforms: 't',
  'transforms.t.type': type,
  [`transforms.t.${key}`]: names
})

test.each<[Settings, string]>([
  [{ [stars]: 'users.email' }, 'No column matches users.email'],
  [{ [stars]: 'public.users.id' }, 'part of the key'],
  [{ [stars]: '.*email', 'column.truncate.to.1.chars': '.*email' }, 'matches two masks'],
  [{ 'message.key.columns': 'users:id' }, 'No table matches users'],
  [{ 'message.key.columns': 'public.users:mail' }, 'does not have'],
  [{ 'message.key.columns': 'public.users:email' }, 'REPLICA IDENTITY FULL'],
  [transform('MaskField$Value', 'fields', 'email,mail'), 'No table has mail'],
  [transform('ReplaceField$Key', 'exclude', 'email'), 'No table has email in its key']
])('validation rejects %j', async (settings, message) => {
  const problems = await postgresSource.validate(sourceContext(settingsWith(settings)))
  expect(problems).toEqual([{ key: expect.any(String), message: expect.stringContaining(message) }])
})

test('message.key.columns keys every change, and stops the table when PostgreSQL no longer sends the key', async () => {
  await sql('ALTER TABLE users REPLICA IDENTITY FULL')
  const started = await start({
    'message.key.columns': 'public.users:email',
    'tombstones.on.delete': 'false'
  }).streaming()
  await sql("UPDATE users SET email = 'new'; UPDATE users SET id = 2")
  await sql('ALTER TABLE users REPLICA IDENTITY DEFAULT; DELETE FROM users')
  await started.until('the table stops', () => started.context.tables.get('public.users')?.state === 'stopped')
  await started.changes(4)
  expect(started.records.map(({ key }, at) => `${started.values[at]!.op} ${(key as string[])[0]}`)).toEqual([
    'r ada@example.com',
    'd ada@example.com',
    'c new',
    'u new'
  ])
})

test('validation accepts masks and a key column that allows NULL', async () => {
  await sql('ALTER TABLE users REPLICA IDENTITY FULL')
  const settings = { 'message.key.columns': 'public.users:email', [stars]: '.*born' }
  const masking = transform('MaskField$Value', 'fields', 'note')
  expect(await postgresSource.validate(sourceContext(settingsWith({ ...settings, ...masking })))).toEqual([])
})
