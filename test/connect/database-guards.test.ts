// The database sink stops a table rather than merge, double or lose its rows.
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { withPostgresType } from '../../packages/services/connect/src/values/postgres-type.ts'
import { automatic, event, openTask, plain, structOf, typed, upserts } from './support/database-sink.ts'
import { startMariaDatabase, startPostgresDatabase, type TestDatabase } from './support/databases.ts'
import { Mirror, TableTopic } from './support/mirrored-topic.ts'

const int = typed('int32')

describe.each(['postgres', 'mariadb'] as const)('%s', (engine) => {
  let database: TestDatabase
  const opened: { close(): Promise<void> }[] = []
  beforeAll(
    async () => void (database = await (engine === 'postgres' ? startPostgresDatabase() : startMariaDatabase()))
  )
  afterEach(() => Promise.all(opened.splice(0).map((one) => one.close())))
  afterAll(() => database.dispose())
  const define = (sql: string) => database.query(engine === 'postgres' ? `SET LOCAL ROLE sink; ${sql}` : sql)
  const contentOf = async (table: string, columns = '*') =>
    (await database.query(`SELECT ${columns} FROM ${table}`)).map(String).sort().join(' ')
  const kept = <One extends (typeof opened)[number]>(one: One): One => (opened.push(one), one)
  const open = async (
    ...[topic, given, options]: Parameters<typeof openTask> extends [unknown, ...infer Rest] ? Rest : never
  ) => kept(await openTask(database, topic, given, options))

  test('after a failover, writes the records that reuse the offsets of lost ones, and locks the old cluster out', async () => {
    await define('CREATE TABLE moved (n int)')
    const rows = (...numbers: number[]) => numbers.map((n) => plain({ n }))
    await (await open('moved', {})).write(...rows(1, 2, 3))
    const failover = { atMs: 1_800_000_000_000, offset: 1 }
    const here = { takeovers: [failover], committed: { offset: 0 } }
    const first = await open('moved', {}, here)
    expect(first.storedOffset).toBe(1)
    await first.write(...rows(4))
    await expect(open('moved', {})).rejects.toThrow('Another cluster has taken over topic moved')
    await (await open('moved', {}, here)).write(...rows(5))
    expect((await open('moved', {}, here)).storedOffset).toBe(3)
    const back = { atMs: failover.atMs + 60_000, offset: 2 }
    expect((await open('moved', {}, { takeovers: [failover, back], committed: { offset: 2 } })).storedOffset).toBe(2)
    expect(await contentOf('moved')).toBe('1 2 3 4 5')
  })

  if (engine === 'postgres')
    test.each([
      ['folded', 'CREATE EXTENSION citext', 'citext'],
      [
        'collated',
        "CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level2', deterministic = false)",
        'text COLLATE loose'
      ]
    ])('never changes the row of a key that is only %s to the same', async (table, setup, type) => {
      await database.query(setup)
      await define(`CREATE TABLE ${table} (n int, id ${type} PRIMARY KEY)`)
      const task = await open(table, upserts)
      await task.write(event('c', 'a', { n: 1 }), event('d', 'A'), event('c', 'b', { n: 2 }))
      await expect(task.write(event('c', 'A', { n: 3 }))).rejects.toThrow('cannot tell from this one')
      await task.write(event('d', 'b'), event('c', 'B', { n: 4 }), event('u', 'a', { n: 5 }))
      expect(await contentOf(table)).toBe('4,B 5,a')
    })

  test("accepts trailing spaces in a CHAR key only as the source's own padding", async () => {
    await define('CREATE TABLE padded (id char(2) PRIMARY KEY, n int)')
    const task = await open('padded', upserts)
    await task.write(event('c', 'a', { n: 1 }))
    for (const record of [event('c', 'a ', { n: 2 }), event('d', 'a ')])
      await expect(task.write(record)).rejects.toThrow('ends with a space')
    const keySchema = structOf({ id: withPostgresType(typed('string'), 'bpchar') })
    await task.write({ ...plain({ n: 3 }), keySchema, key: ['b '] })
    expect(await contentOf('padded', 'rtrim(id), n')).toBe('a,1 b,3')
  })

  test('refuses a field that a transform has inserted beside the row of a change event', async () => {
    const task = await open('beside', { ...automatic, 'transforms.t.static.field': 'region' })
    const record = plain({ op: 'c', source: {}, after: { id: 1 }, region: 'eu' })
    await expect(task.write(record)).rejects.toThrow('before InsertField')
  })

  test("a recreated topic's offsets overwrite no rows", async () => {
    const given = { ...automatic, 'insert.mode': 'upsert', 'pk.mode': 'kafka' }
    await (await open('again', given)).write(plain({ n: 1 }))
    const task = await open('again', given, { topicId: 'second' })
    const message = await task.write(plain({ n: 2 })).then(String, (error: Error) => error.message)
    expect([message, Number(await contentOf('again', 'n'))]).toEqual([expect.stringContaining('created again'), 1])
    await database.query(message.slice(message.indexOf('DELETE FROM')))
    await task.write(plain({ n: 2 }))
  })

  test('the removal of rows waits for the children that it would cascade to', async () => {
    await define('CREATE TABLE owners (id int PRIMARY KEY)')
    await define(
      'CREATE TABLE pets (id int PRIMARY KEY, owner int, FOREIGN KEY (owner) REFERENCES owners (id) ON DELETE CASCADE)'
    )
    const [owners, pets] = [
      new TableTopic('owners', 1, { id: int }),
      new TableTopic('pets', 1, { id: int, owner: int })
    ]
    owners.read([{ id: 1 }, { id: 2 }])
    pets.read([{ id: 7, owner: 2 }])
    const mirror = kept(await new Mirror(database, [owners, pets]).restart())
    await mirror.settle()
    owners.read([{ id: 1 }])
    await mirror.settle(() => mirror.stopReasons.length > 0)
    expect([mirror.stopReasons, await contentOf('pets')]).toEqual([
      [expect.stringMatching(/would cascade.*cycle.*in one transaction/)],
      '7,2'
    ])
    pets.send('u', null, { id: 7, owner: 1 })
    await (await mirror.restart()).settle()
    expect([await contentOf('owners'), await contentOf('pets')]).toEqual(['1', '7,1'])
  })

  test('names the leftover row that a new row collides with, and does not give the new row up', async () => {
    await define('CREATE TABLE users (id int PRIMARY KEY, email int UNIQUE)')
    const users = new TableTopic('users', 2, { id: int, email: int })
    users.read([{ id: 1, email: 7 }])
    const mirror = kept(await new Mirror(database, [users]).restart())
    await mirror.settle()
    users.truncate()
    await mirror.advance(users, 0)
    users.send('c', null, { id: 2, email: 7 })
    await expect(mirror.settle()).rejects.toMatchObject({
      isAwaited: true,
      message: expect.stringContaining('delete that row from the copy')
    })
    await database.query('DELETE FROM users WHERE email = 7')
    if (engine === 'mariadb') {
      // That looks like a TRUNCATE there, and writing the topic again must not bring the leftover back.
      await expect(mirror.settle()).rejects.toThrow(/emptied/)
      await mirror.restart()
    }
    await mirror.settle()
    expect(await contentOf('users')).toBe('2,7')
  })

  describe('a copy in the middle of a topic', () => {
    const ofKafkaConnect = { committed: { offset: 7, isExternal: true } }
    test.each<[string, string | undefined, object, number | undefined, boolean]>([
      ['unborn', undefined, {}, 5, true],
      ['vacant', '', {}, 5, true],
      ['prefilled', '(1)', {}, undefined, false],
      ['moved', '', ofKafkaConnect, undefined, false],
      ['dataless', undefined, { hasOldRows: false }, 5, false],
      ['foreign', undefined, { sourceTables: async () => [] }, undefined, false]
    ])('goes back and asks for a snapshot only if it must: %s', async (kind, rows, options, offset, isStopped) => {
      const topic = `${kind}_copy`
      if (rows !== undefined) await define(`CREATE TABLE ${topic} (id int PRIMARY KEY)`)
      if (rows) await database.query(`INSERT INTO ${topic} VALUES ${rows}`)
      const fields = { name: 'shop', db: 'shop', schema: 'public', table: kind }
      const table = {
        connector: 'shop',
        topic,
        routedTopic: topic,
        source: topic,
        fields,
        hasOldRows: true,
        ...options
      }
      const task = await openTask(
        database,
        topic,
        { ...upserts, ...automatic },
        {
          committed: { offset: 7 },
          history: { bounds: async () => ({ topicId: 'first', starts: [5], ends: [9] }), async *read() {} },
          sourceTables: async () => [table],
          ...options
        }
      )
      await task.close()
      expect([task.storedOffset, task.stopCount() > 0]).toEqual([offset, isStopped])
    })

    test('asks for a snapshot if the topic was deleted, with whatever it had not written', async () => {
      const [topic, given] = ['orphan', { ...upserts, ...automatic }]
      await (await open(topic, given)).write(event('c', 1, {}))
      const fields = { name: 'shop', db: 'shop', schema: 'public', table: topic }
      const task = await open(topic, given, {
        topicId: 'second',
        sourceTables: async () => [
          { connector: 'shop', topic, routedTopic: topic, source: topic, fields, hasOldRows: true }
        ]
      })
      expect(task.stopCount()).toBe(1)
    })
  })

  test('gives the statement that widens a column for a longer text', async () => {
    await define('CREATE TABLE codes (id int PRIMARY KEY, fits varchar(5), code varchar(5))')
    const codes = new TableTopic('codes', 1, { id: int, fits: typed('string'), code: typed('string') })
    codes.read([{ id: 1, fits: 'short', code: 'longer text' }])
    const mirror = kept(await new Mirror(database, [codes]).restart())
    const error = await mirror.settle().then(undefined, (failure: Error) => failure)
    await database.query(/run: (.*)/.exec(error!.message)![1]!)
    await mirror.settle()
    expect(await contentOf('codes')).toBe('1,short,longer text')
  })

  test('within one table, it cascades only to rows that go too', async () => {
    await define(
      'CREATE TABLE tree (id int PRIMARY KEY, up int, FOREIGN KEY (up) REFERENCES tree (id) ON DELETE CASCADE)'
    )
    const tree = new TableTopic('tree', 1, { id: int, up: int })
    tree.read([{ id: 1 }, { id: 2 }, { id: 3, up: 2 }, { id: 4, up: 3 }])
    const mirror = kept(await new Mirror(database, [tree]).restart())
    await mirror.settle()
    tree.read([{ id: 1 }, { id: 4, up: 3 }])
    await mirror.settle(() => mirror.stopReasons.length > 0)
    expect(await contentOf('tree', 'id')).toBe('1 2 3 4')
    tree.send('u', null, { id: 4, up: 1 })
    await (await mirror.restart()).settle()
    expect(await contentOf('tree', 'id')).toBe('1 4')
  })
})
