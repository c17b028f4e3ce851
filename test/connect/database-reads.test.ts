import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { debeziumTypes, type Schema, type Value } from '@gregor/data'
import { until } from '../sql/support/patience.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { type Given, typed } from './support/database-sink.ts'
import {
  startMariaDatabase,
  startMysqlDatabase,
  startPostgresDatabase,
  type TestDatabase
} from './support/databases.ts'
import { Mirror, type SourceRow, TableTopic } from './support/mirrored-topic.ts'
import { describeWithMysql, describeWithPgBouncer } from './support/optional-servers.ts'
import { startPgBouncer } from './support/pgbouncer.ts'
import { startTestPostgres } from './support/postgres.ts'

const [int, long, text] = [typed('int32'), typed('int64'), typed('string')]
const idsOf = (...ids: number[]): SourceRow[] => ids.map((id) => ({ id }))
const mirrors: Mirror[] = []

afterEach(() => Promise.all(mirrors.splice(0).map((mirror) => mirror.close())))

describe('Postgres', () => defineTests('postgres', startPostgresDatabase))
describe('MariaDB', () => defineTests('mariadb', startMariaDatabase))
describeWithMysql('MySQL', () => defineTests('mariadb', startMysqlDatabase))

describeWithPgBouncer('behind a pooler in transaction mode', () => {
  test('removes rows, and leaves no temporary table in a session', async () => {
    const server = await startTestPostgres()
    const pooler = await startPgBouncer(server, {
      pool_mode: 'transaction',
      server_round_robin: '1',
      min_pool_size: '3'
    })
    try {
      const url = `jdbc:postgresql://127.0.0.1:${pooler.port}/postgres`
      const query = async (sql: string) => (await server.query(sql)).map((row) => Object.values(row) as string[])
      const topic = new TableTopic('pooled', 2, { id: int })
      const mirror = new Mirror(
        { url, query },
        [topic],
        { 'connection.user': server.user, 'connection.password': server.password },
        2
      )
      mirrors.push(mirror)
      await mirror.restart()
      topic.read(idsOf(1, 2, 3))
      topic.read(idsOf(2))
      await mirror.settle()
      expect(await query('SELECT id::text FROM pooled')).toEqual([['2']])
      await until(
        'the session has ended',
        async () => (await query("SELECT 1 FROM pg_class WHERE relpersistence = 't'")).length === 0
      )
    } finally {
      await pooler.dispose()
      await server.dispose()
    }
  })
})

function defineTests(engine: TestDatabase['engine'], start: () => Promise<TestDatabase>): void {
  let database: TestDatabase
  beforeAll(async () => void (database = await start()))
  afterAll(() => database.dispose())
  const pick = <Item>(postgres: Item, mariadb: Item): Item => (engine === 'postgres' ? postgres : mariadb)
  const query = (sql: string) => database.query(sql)
  const define = (sql: string) => query(pick(`SET LOCAL ROLE sink; ${sql}`, sql))
  const contentOf = async (table: string, columns = '*'): Promise<string> =>
    (await query(`SELECT ${columns} FROM ${table}`)).map(String).sort().join(' ')
  const typeOf = (table: string, column: string): Promise<string> =>
    contentOf(`information_schema.columns WHERE table_name = '${table}' AND column_name = '${column}'`, 'data_type')

  async function mirrorOf(topics: readonly TableTopic[], given?: Given, tasks?: number): Promise<Mirror> {
    const mirror = new Mirror(database, topics, given, tasks)
    mirrors.push(mirror)
    await (await mirror.restart()).settle(() => 'staleRows' in mirror.details)
    return mirror
  }

  describe('removal of rows', () => {
    test.each([1, 2, 3])(
      'equals the source and keeps its live rows, with lags, kills and abandoned reads (seed %i)',
      async (seed) => {
        const random = seededRandom(seed)
        const isKeyless = seed === 3
        const topic = new TableTopic(`drawn${seed}`, 3, { id: int, v: int }, isKeyless ? [] : ['id'])
        let rows = [{ id: 0, v: 0 }]
        topic.read(rows)
        const mirror = await mirrorOf([topic], {}, 2)
        await define(`ALTER TABLE ${topic.name} ADD stamp int`)
        let lasting = new Set<number>()
        const change = (mark: object | undefined, isSent = true): void => {
          const row = { id: random.int(12), v: random.int(2) }
          const old = rows.find(({ id }) => id === row.id)
          const op = old === undefined || (isKeyless && random.int(2) === 0) ? 'c' : random.int(2) === 0 ? 'u' : 'd'
          rows = [...rows.filter((one) => op === 'c' || one !== old), ...(op === 'd' ? [] : [row])]
          if (op === 'd') lasting.delete(row.id)
          if (isSent) topic.send(op, op === 'c' ? null : old!, op === 'd' ? null : row, mark)
        }
        const read = (isAbandoned: boolean): void => {
          if (rows.length === 0) return topic.truncate()
          const unread = [...rows]
          const leftCount = isAbandoned ? 1 : 0
          for (let isFirst = true; unread.length > leftCount; isFirst = false) {
            const row = unread.shift()!
            const isLast = unread.length === 0
            const current = rows.find((one) => (isKeyless ? one === row : one.id === row.id))
            if (current !== undefined) topic.send('r', null, current, { isFirst, isLast })
            else if (isLast) return read(false)
            if (!isKeyless && !isLast && random.int(4) === 0) change({})
          }
        }
        for (let round = 0; round < 3; round++) {
          for (let step = 0; step < 40; step++) {
            const choice = random.int(40)
            if (choice < 18) change(undefined)
            else if (choice < 34) await mirror.advance(topic, random.int(3), 1 + random.int(12))
            else if (choice < 35) await mirror.restart()
            else if (choice < 36) {
              rows = []
              lasting.clear()
              topic.truncate()
            } else {
              for (let lost = 0; lost < 4; lost++) change(undefined, false)
              if (choice < 38) read(true)
              read(false)
            }
          }
          await mirror.settle()
          expect(await contentOf(topic.name, 'id, v')).toBe(
            rows
              .map(({ id, v }) => `${id},${v}`)
              .sort()
              .join(' ')
          )
          const unstamped = await query(`SELECT id FROM ${topic.name} WHERE stamp IS NULL`)
          expect(unstamped.filter(([id]) => !isKeyless && lasting.has(Number(id)))).toEqual([])
          await query(`UPDATE ${topic.name} SET stamp = 1`)
          lasting = new Set(rows.map(({ id }) => id))
        }
        const before = await contentOf(topic.name, 'id, v')
        await (await mirror.restart({ isReset: true })).settle()
        expect([await contentOf(topic.name, 'id, v'), mirror.details['staleRows']]).toEqual([before, undefined])
      }
    )

    test('applies a truncate that a transform drops', async () => {
      const topic = new TableTopic('flattened', 2, { id: int })
      topic.read(idsOf(1, 2, 3))
      const mirror = await mirrorOf([topic])
      mirror.passes = ({ key }) => key !== null
      topic.truncate()
      topic.send('c', null, { id: 4 })
      await mirror.settle()
      expect(await contentOf('flattened')).toBe('4')
    })

    test('has nothing to do or to say about an empty table that was never created', async () => {
      const topic = new TableTopic('unborn', 2, { id: int })
      topic.truncate()
      topic.truncate()
      const mirror = await mirrorOf([topic], { 'auto.create': 'false' })
      expect(mirror.details).toEqual({ delivery: 'exactly-once' })
    })

    test("leaves another connector's rows in a shared table, and says when it cannot tell them apart", async () => {
      const [east, west] = [new TableTopic('east', 1, { id: int }), new TableTopic('west', 1, { id: int })]
      east.read(idsOf(1, 2, 3))
      west.read(idsOf(11, 12))
      const mirror = await mirrorOf([east], { 'table.name.format': 'shards' })
      const other = await mirrorOf([west], { 'table.name.format': pick('public.shards', 'shop.shards') })
      east.send('d', { id: 3 }, null)
      await mirror.settle()
      west.send('c', null, { id: 3 })
      await other.settle()
      east.read(idsOf(2))
      await mirror.settle()
      expect(await contentOf('shards')).toBe('11 12 2 3')
      east.truncate()
      await mirror.settle()
      expect(await contentOf('shards')).toBe('11 12 3')
      west.logStarts[0] = 2
      west.read(idsOf(3))
      await other.settle(() => 'staleRows' in other.details)
      expect([await contentOf('shards'), other.details['staleRows']]).toEqual([
        '11 12 3',
        expect.stringContaining('also written from east')
      ])
    })

    test('removes rows from before its time only after the user has run the statement in the status', async () => {
      await define('CREATE TABLE seeded (id int PRIMARY KEY); INSERT INTO seeded VALUES (1), (9)')
      const topic = new TableTopic('seeded', 1, { id: int })
      topic.read(idsOf(1, 2))
      topic.read(idsOf(1))
      const mirror = await mirrorOf([topic])
      expect(await contentOf('seeded')).toBe('1 9')
      await query(/run (DELETE .*)\.$/.exec(String(mirror.details['staleRows']))![1]!)
      await (await mirror.restart()).settle()
      expect(await contentOf('seeded')).toBe('1')
    })

    test.each<[string, Given, object, string]>([
      ['undeleting', { 'delete.enabled': 'false' }, {}, 'delete.enabled is not true'],
      ['untruncating', { 'truncate.enabled': 'false' }, {}, 'truncate.enabled is false'],
      ['incomplete', {}, { isIncomplete: true }, 'left out rows']
    ])('keeps the rows of an %s copy, and says why', async (name, given, last, reason) => {
      const topic = new TableTopic(name, 1, { id: int })
      topic.read(idsOf(1, 2))
      topic.read(idsOf(1), last)
      const mirror = await mirrorOf([topic], given)
      expect([await contentOf(name), mirror.details['staleRows']]).toEqual(['1 2', expect.stringContaining(reason)])
    })

    test('shows the table as stopped while its rows cannot be deleted, and then catches up', async () => {
      const topic = new TableTopic('parents', 1, { id: int })
      topic.read(idsOf(1, 2))
      const mirror = await mirrorOf([topic])
      await define(
        'CREATE TABLE children (id int, FOREIGN KEY (id) REFERENCES parents (id)); INSERT INTO children VALUES (2)'
      )
      topic.read(idsOf(1))
      await mirror.settle(() => mirror.stopReasons.length > 0)
      expect(mirror.stopReasons).toEqual([expect.stringMatching(/cannot be applied to parents: .*foreign key/)])
      await mirror.restart()
      expect(mirror.stopReasons).toHaveLength(1)
      await query('DELETE FROM children')
      await (await mirror.restart()).settle()
      expect(await contentOf('parents')).toBe('1')
    })
  })

  describe('tables without a key', () => {
    test('changes one of several equal rows, whatever their types, and keeps the old rows during a read', async () => {
      const columns = { s: text, f: typed('float32'), j: typed('string', debeziumTypes.json), b: typed('bytes') }
      const topic = new TableTopic('loose', 1, columns, [])
      const row = { s: "it's", f: 0.1, j: '{"a": 1}', b: Buffer.from('x') }
      topic.read([row, row, row, { s: "IT'S" }, {}, {}])
      const mirror = await mirrorOf([topic])
      topic.send('d', row, null)
      topic.send('u', row, { ...row, s: 'new' })
      topic.send('d', {}, null)
      await mirror.settle()
      expect(await contentOf('loose', 's')).toBe(" IT'S it's new")
      topic.send('r', null, row, { isFirst: true })
      await mirror.settle()
      expect([await contentOf('loose', 's'), mirror.details['tablesAwaitingSnapshot']]).toEqual([
        " IT'S it's new",
        'loose'
      ])
      topic.send('r', null, row, { isLast: true })
      await mirror.settle()
      expect(await contentOf('loose', 's')).toBe("it's it's")
    })
  })

  describe('columns', () => {
    const uuid = '00000000-0000-4000-8000-000000000001'
    const numeric = typed('bytes', 'org.apache.kafka.connect.data.Decimal', { parameters: { scale: '2' } })
    test.each<[string, Schema, Value, Schema, Value, string, string]>([
      [
        'floats',
        typed('float32'),
        0.5,
        typed('float64'),
        52.520008123456,
        '52.520008123456',
        pick('double precision', 'double')
      ],
      ['cents', numeric, Buffer.from([7, 207]), long, 1999, '1999', 'bigint'],
      ['labels', int, 1, text, 'one', 'one', pick('text', 'longtext')],
      ['flags', text, 'yes', typed('boolean'), true, pick('t', '1'), pick('boolean', 'tinyint')],
      ['uuids', int, 1, typed('string', debeziumTypes.uuid), uuid, uuid, pick('uuid', 'char')],
      ['blobs', int, 1, typed('bytes'), Buffer.from('hi'), pick('\\x6869', 'hi'), pick('bytea', 'longblob')],
      ['days', text, 'soon', typed('int32', 'io.debezium.time.Date'), 1, '1970-01-02', 'date']
    ])(
      'gives %s their new type, also if a partition lags',
      async (name, oldType, oldValue, newType, newValue, shown, type) => {
        const topic = new TableTopic(name, 2, { id: int, v: oldType })
        topic.read([{ id: 1, v: oldValue }])
        const mirror = await mirrorOf([topic])
        for (const id of [2, 3]) topic.send('c', null, { id, v: oldValue })
        topic.alter({ id: int, v: newType })
        topic.read([2, 3].map((id) => ({ id, v: newValue })))
        await mirror.settle()
        expect([await contentOf(name), await typeOf(name, 'v')]).toEqual([`2,${shown} 3,${shown}`, type])
      }
    )

    test('widens a key, although the old and the new records of a row are in different partitions', async () => {
      const topic = new TableTopic('outgrown', 2, { id: int, v: text })
      topic.read([{ id: 1, v: 'first' }])
      const mirror = await mirrorOf([topic])
      for (const id of [1, 2]) topic.send('u', null, { id, v: 'old' })
      topic.alter({ id: long, v: text })
      topic.read([1, 2, 3_000_000_000].map((id) => ({ id, v: 'new' })))
      await mirror.settle()
      expect(await contentOf('outgrown')).toBe('1,new 2,new 3000000000,new')
    })

    test('stops with the statement to run if it may not alter the table', async () => {
      await define(`CREATE TABLE fixed (id int PRIMARY KEY, v ${pick('real', 'float')} NOT NULL DEFAULT 1)`)
      const topic = new TableTopic('fixed', 1, { id: int, v: typed('float64') })
      const mirror = await mirrorOf([topic], { 'auto.evolve': 'false' })
      topic.read([{ id: 1, v: 52.520008123456 }])
      const error = await mirror.settle().then(undefined, (failure: Error) => failure)
      expect(error).toMatchObject({ name: 'TableError' })
      await query(/Run: (.*)/.exec(error!.message)![1]!)
      await mirror.settle()
      await query('INSERT INTO fixed (id) VALUES (2)')
      expect(await contentOf('fixed')).toBe('1,52.520008123456 2,1')
    })

    test("empties a renamed column, invents no value, follows NOT NULL, and leaves the user's column alone", async () => {
      await define(
        "CREATE TABLE renamed (id int PRIMARY KEY, v text NOT NULL, n int NOT NULL, own varchar(9) DEFAULT 'mine')"
      )
      const topic = new TableTopic('renamed', 1, { id: int, v: text, n: int })
      topic.read([{ id: 1, v: 'Ada', n: 1 }])
      const mirror = await mirrorOf([topic])
      topic.alter({ id: int, name: text, n: int })
      topic.read([{ id: 1, name: 'Ada' }])
      await mirror.settle()
      topic.alter({ id: int, name: text, n: int, plan: typed('string', undefined, { default: 'trial' }) })
      topic.send('c', null, { id: 2, name: 'Bo', plan: 'trial' })
      await mirror.settle()
      expect(await contentOf('renamed', 'id, v, n, own, name, plan')).toBe('1,,,mine,Ada, 2,,,mine,Bo,trial')
    })

    test('follows a primary key that is extended, replaced, dropped and added', async () => {
      const topic = new TableTopic('rekeyed', 2, { id: int, tenant: text })
      topic.read([1, 2].map((id) => ({ id, tenant: 'a' })))
      const mirror = await mirrorOf([topic], {}, 2)
      const steps: [Record<string, Schema>, string[], SourceRow[]][] = [
        [
          { id: int, tenant: text },
          ['id', 'tenant'],
          [
            { id: 1, tenant: 'a' },
            { id: 1, tenant: 'b' }
          ]
        ],
        [
          { code: text, tenant: text },
          ['code'],
          [
            { code: 'x', tenant: 'c' },
            { code: 'y', tenant: 'c' }
          ]
        ],
        [
          { code: text, tenant: text },
          [],
          [
            { code: 'x', tenant: 'd' },
            { code: 'x', tenant: 'd' }
          ]
        ],
        [
          { code: text, tenant: text },
          ['tenant'],
          [
            { code: 'x', tenant: 'e' },
            { code: 'x', tenant: 'f' }
          ]
        ]
      ]
      for (const [columns, key, rows] of steps) {
        topic.alter(columns, key)
        topic.read(rows)
        await mirror.settle()
        topic.send('u', rows[0]!, rows[0]!)
        await mirror.settle()
        expect(await contentOf('rekeyed', Object.keys(columns).join())).toBe(
          rows.map((row) => Object.values(row).map(String).join()).join(' ')
        )
      }
      await (await mirror.restart({ isReset: true })).settle()
      expect(await contentOf('rekeyed', 'code, tenant')).toBe('x,e x,f')
    })
  })
}
