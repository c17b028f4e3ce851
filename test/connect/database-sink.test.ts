import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { decimalBytes, logicalTypes, RecordError, type Schema, type Value } from '@gregor/data'
import { until } from '../sql/support/patience.ts'
import { CertificateAuthority } from '../support/brokers/certificates.ts'
import { seededRandom } from '../support/seeded-random.ts'
import {
  automatic,
  event,
  type Given,
  type Input,
  openTask,
  plain,
  structOf,
  type Task,
  typed,
  upserts,
  validateSink
} from './support/database-sink.ts'
import { startMariaDatabase, startPostgresDatabase, type TestDatabase } from './support/databases.ts'
import { startCommitCutter } from './support/commit-cutter.ts'

const UNAVAILABLE = '__debezium_unavailable_value'
const debezium = { 'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector', 'connection.username': 'sink' }
const confluent = { 'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector' }

const authority = new CertificateAuthority()
const databases = {} as Record<TestDatabase['engine'], TestDatabase>
const tasks: Task[] = []

beforeAll(async () => {
  const certificate = authority.issue('/CN=db', { hosts: 'IP:127.0.0.1' })
  await Promise.all([
    startPostgresDatabase().then((database) => (databases.postgres = database)),
    startMariaDatabase(certificate).then((database) => (databases.mariadb = database))
  ])
})
afterEach(() => Promise.all(tasks.splice(0).map((task) => task.close())))
afterAll(async () => {
  await Promise.all(Object.values(databases).map((database) => database.dispose()))
  authority.remove()
})

function helpersOf(engine: TestDatabase['engine']) {
  const query = (sql: string) => databases[engine].query(sql)
  return {
    query,
    /** Runs DDL in such a way that the user `sink` may use the result. */
    define: (sql: string) => query(engine === 'postgres' ? `SET LOCAL ROLE sink; ${sql}` : sql),
    rowsOf: (table: string, columns = '*') => query(`SELECT ${columns} FROM "${table}" ORDER BY 1`),
    open: async (topic: string, given: Given = {}, options?: Parameters<typeof openTask>[3]) => {
      const task = await openTask(databases[engine], topic, given, options)
      tasks.push(task)
      return task
    }
  }
}

async function failureOf(work: Promise<unknown>): Promise<{ kind: string; message: string }> {
  const error = await work.then(
    () => undefined,
    (error: Error) => error
  )
  return { kind: error ? (error instanceof RecordError ? 'record' : 'target') : 'none', message: error?.message ?? '' }
}
const badRecord = (message: RegExp) => ({ kind: 'record', message: expect.stringMatching(message) })
const badTarget = (message: RegExp) => ({ kind: 'target', message: expect.stringMatching(message) })

describe.each(['postgres', 'mariadb'] as const)('%s', (engine) => {
  const { query, define, rowsOf, open } = helpersOf(engine)
  const pick = <Item>(postgres: Item, mariadb: Item): Item => (engine === 'postgres' ? postgres : mariadb)

  describe('rows', () => {
    test('picks up the new type of a widened column when the structure of the records changes', async () => {
      await define(`CREATE TABLE widened (id int, x ${pick('real', 'float')})`)
      const task = await open('widened')
      await task.write(plain('{"id":1,"x":0.5}'))
      await define(`ALTER TABLE widened ${pick('ALTER x TYPE', 'MODIFY x')} double precision`)
      await task.write(plain('{"x":0.1234567890123,"id":2}'))
      expect(await rowsOf('widened', 'x')).toEqual([['0.1234567890123'], ['0.5']])
    })

    test('converts schemaless JSON to the column types of the table without losing digits', async () => {
      await define(`CREATE TABLE plain (id bigint, amount decimal(40,20), at ${pick('timestamp', 'datetime(6)')},
        note varchar(20) DEFAULT 'none', data ${pick('bytea', 'blob')})`)
      const task = await open('plain')
      await task.write(
        plain('{"ID":9007199254740993,"amount":1.2345678901234567890123e5,"at":"2024-05-01T12:00:00.123456+02:00"}'),
        plain('{"note":7,"id":"2","at":1714557600123,"data":"aGk="}')
      )
      expect(await rowsOf('plain')).toEqual([
        ['2', null, pick('2024-05-01 10:00:00.123', '2024-05-01 10:00:00.123000'), '7', pick('\\x6869', 'hi')],
        ['9007199254740993', '123456.78901234567890123000', '2024-05-01 10:00:00.123456', 'none', null]
      ])
    })

    test('merges several changes of one key in a batch', async () => {
      const task = await open('merged', { ...upserts, ...automatic })
      await task.write(event('c', 1, { v: 'a' }), event('u', 1, { v: 'b' }), event('c', 2, { v: 'c' }), event('d', 2))
      await task.write(event('u', 1, { v: 'd' }), event('d', 1), plain(null, { id: 1 }), event('c', 1, { v: 'e' }))
      expect(await rowsOf('merged')).toEqual([['1', 'e']])
    })

    test('produces the same result for a batch of random changes as applying them one by one', async () => {
      const random = seededRandom(7)
      await define('CREATE TABLE modeled (id int PRIMARY KEY, a text, b text)')
      const task = await open('modeled', { ...upserts, 'truncate.enabled': 'true' })
      const model = new Map<number, { a: string | null; b: string | null }>()
      const change = (): Input => {
        const [id, choice, text] = [random.int(30), random.int(200), `v${random.int(1000)}`]
        if (choice === 0) model.clear()
        else if (choice < 50) model.delete(id)
        else model.set(id, { a: null, b: null, ...model.get(id), ...(choice < 150 ? { a: text } : { b: text }) })
        if (choice < 50) return choice === 0 ? event('t', 0) : choice < 25 ? event('d', id) : plain(null, { id })
        return event('u', id, choice < 100 ? { a: text, b: UNAVAILABLE } : choice < 150 ? { a: text } : { b: text })
      }
      for (let round = 0; round < 15; round++) {
        await task.write(...Array.from({ length: 1 + random.int(120) }, change))
        const expected = [...model].sort(([a], [b]) => a - b).map(([id, { a, b }]) => [String(id), a, b])
        expect(await rowsOf('modeled')).toEqual(expected)
      }
    })

    test('does not update a column if its value is the TOAST placeholder, even if the column is NOT NULL', async () => {
      await define('CREATE TABLE toast (id int PRIMARY KEY, n int, body text NOT NULL)')
      const task = await open('toast', upserts)
      await task.write(event('c', 1, { n: 1, body: 'large' }))
      await task.write(
        event('u', 1, { n: 2, body: UNAVAILABLE }),
        event('c', 2, { n: 1, body: 'earlier in the batch' }),
        event('u', 2, { n: 3, body: UNAVAILABLE })
      )
      expect(await rowsOf('toast')).toEqual([
        ['1', '2', 'large'],
        ['2', '3', 'earlier in the batch']
      ])
    })

    test('reports a TOAST placeholder if the sink has never received the actual value', async () => {
      await define('CREATE TABLE unseen (id int PRIMARY KEY, body text)')
      const task = await open('unseen', upserts)
      await task.write(event('u', 1, { body: UNAVAILABLE }))
      expect([await rowsOf('unseen'), task.details['incompleteRows']]).toEqual([[['1', null]], 1])
      expect(await failureOf(task.write(event('c', 2, { body: UNAVAILABLE })))).toEqual(
        badRecord(/REPLICA IDENTITY FULL/)
      )
    })

    test('writes objects and arrays as JSON', async () => {
      const task = await open('nested', automatic)
      await task.write(plain('{"id":"a","object":{"n":9007199254740993},"list":[1,"x"]}'))
      const [[, object, list]] = (await rowsOf('nested')) as [string[]]
      expect([object, list].map((text) => text!.replaceAll(' ', ''))).toEqual(['{"n":9007199254740993}', '[1,"x"]'])
    })

    test('distinguishes neighboring keys and epochs above 2^53', async () => {
      const task = await open('large_keys', { ...upserts, ...automatic, 'pk.fields': 'id' })
      await task.write(plain({ v: 'a' }, '9007199254740992'), plain({ v: 'b' }, '9007199254740993'))
      await task.write(plain(null, '9007199254740992'))
      expect(await rowsOf('large_keys')).toEqual([['9007199254740993', 'b']])
      await query(`UPDATE gregor_connect_offsets SET next_offset = 9007199254740991, epoch = 9007199254740992
        WHERE topic = 'large_keys'`)
      const successor = await open('large_keys')
      await successor.write()
      expect(successor.storedOffset).toBe(Number.MAX_SAFE_INTEGER)
    })

    test('updates existing rows only, and counts the updates that match no row', async () => {
      await define("CREATE TABLE updated (id int, v text); INSERT INTO updated VALUES (1, 'a'), (2, 'b')")
      const task = await open('updated', { 'insert.mode': 'update', 'pk.mode': 'record_value', 'pk.fields': 'id' })
      await task.write(plain({ v: 'x', id: 1 }), plain({ v: 'b', id: 2 }), plain({ v: 'y', id: 3 }))
      expect([(await rowsOf('updated')).join(' '), task.details['unmatchedUpdates']]).toEqual(['1,x 2,b', 1])
    })

    test('uses the Kafka coordinates as the key, and filters fields', async () => {
      const given = { ...automatic, 'pk.mode': 'kafka', 'field.exclude.list': 'secret, other:v, coordinates:w' }
      await (await open('coordinates', given)).write(plain({ v: 'a', w: 1, secret: 1 }), plain({ v: 'a' }))
      expect((await query('SELECT * FROM coordinates ORDER BY __connect_offset')).join(' ')).toBe(
        'coordinates,0,0,a coordinates,0,1,a'
      )
    })

    test('skips deletes only if configured to, and counts them', async () => {
      const given = { 'insert.mode': 'upsert', 'pk.mode': 'record_key', ...automatic }
      const undecided = await open('kept', given)
      expect(await failureOf(undecided.write(event('d', 1)))).toEqual(badRecord(/delete\.enabled/))
      const task = await open('kept', { ...given, 'delete.enabled': 'false' })
      await task.write(event('c', 1, {}), event('d', 1), plain(null, { id: 1 }))
      expect([await rowsOf('kept'), task.details['skippedDeletes']]).toEqual([[['1']], 2])
    })

    test('writes a batch of many megabytes', async () => {
      const task = await open('bulky', { ...upserts, ...automatic })
      await task.write(...Array.from({ length: 3000 }, (_, id) => event('c', id, { v: 'é'.repeat(1000) })))
      await task.write(...Array.from({ length: 1000 }, (_, id) => event('d', id)))
      expect(await query('SELECT count(*), sum(char_length(v)) FROM bulky')).toEqual([['2000', '2000000']])
    })
  })

  describe('tables', () => {
    const time = (name: string): Schema => typed('int64', `io.debezium.time.${name}`)
    const text = (name: string): Schema => typed('string', `io.debezium.${name}`)
    const scaled = structOf({ scale: typed('int32'), value: typed('bytes') }, 'io.debezium.data.VariableScaleDecimal')
    const point = structOf({ x: typed('float64'), y: typed('float64') }, 'io.debezium.data.geometry.Point')
    const uuid = '123e4567-e89b-12d3-a456-426614174000'
    const types: readonly (readonly [Schema, Value, postgres: string, mariadb?: string])[] = [
      [typed('int8'), -128, '-128'],
      [typed('int16'), 32_767, '32767'],
      [typed('int64'), -(2n ** 63n), '-9223372036854775808'],
      [typed('float32'), Math.fround(0.1), '0.1'],
      [typed('float64'), 1.234_567_890_123_456e-200, '1.234567890123456e-200'],
      [typed('boolean'), true, 't', '1'],
      [typed('string'), '😀 ß', '😀 ß'],
      [typed('bytes'), Buffer.from("\0'\\"), '\\x00275c', "\0'\\"],
      [typed('array', undefined, { items: typed('string') }), ['a"b', null], '{"a\\"b",NULL}', '["a\\"b",null]'],
      [
        typed('array', undefined, { items: time('MicroTimestamp') }),
        [1],
        '{"1970-01-01 00:00:00.000001"}',
        '["1970-01-01T00:00:00.000001"]'
      ],
      [
        typed('map', undefined, { keys: typed('string'), values: typed('int32') }),
        new Map([['a', 1]]),
        '{"a": 1}',
        '{"a":1}'
      ],
      [
        typed('bytes', logicalTypes.decimal, { parameters: { scale: '2' } }),
        decimalBytes('-12345678901234567890.10', 2)!,
        '-12345678901234567890.10'
      ],
      [scaled, [30, decimalBytes(`0.${'1'.repeat(30)}`, 30)!], `0.${'1'.repeat(30)}`],
      [typed('int32', logicalTypes.date), -1, '1969-12-31'],
      [typed('int32', logicalTypes.time), 1001, '00:00:01.001', '00:00:01.001000'],
      [typed('int64', logicalTypes.timestamp), -1, '1969-12-31 23:59:59.999', '1969-12-31 23:59:59.999000'],
      [typed('int32', 'io.debezium.time.Date'), 19_844, '2024-05-01'],
      [time('MicroTime'), 86_399_999_999, '23:59:59.999999'],
      [time('NanoTime'), 1000, '00:00:00.000001'],
      [time('MicroTimestamp'), 253_402_300_799_999_999n, '9999-12-31 23:59:59.999999'],
      [time('NanoTimestamp'), 1_714_557_600_123_456_000n, '2024-05-01 10:00:00.123456'],
      [time('MicroDuration'), 90_000_001, '00:01:30.000001', '90000001'],
      [
        text('time.ZonedTimestamp'),
        '2024-05-01T10:00:00.123456Z',
        '2024-05-01 10:00:00.123456+00',
        '2024-05-01 10:00:00.123456'
      ],
      [text('time.ZonedTime'), '10:00:00Z', '10:00:00+00', '10:00:00Z'],
      [text('time.IsoDate'), '2024-05-01Z', '2024-05-01'],
      [text('time.Interval'), 'P1Y2M3DT4H5M6.78S', '1 year 2 mons 3 days 04:05:06.78', 'P1Y2M3DT4H5M6.78S'],
      [text('data.Json'), '"text"', '"text"'],
      [text('data.Uuid'), uuid, uuid],
      [text('data.Xml'), '<a/>', '<a/>'],
      [text('data.Enum'), 'red', 'red'],
      [
        typed('bytes', 'io.debezium.data.Bits', { parameters: { length: '16' } }),
        Buffer.from('ba'),
        '0110000101100010',
        'ab'
      ],
      [point, [1.5, -2], '(1.5,-2)', '{"x":1.5,"y":-2}']
    ]

    test('creates a table with every logical type, and writes values and nulls to it', async () => {
      const valueSchema = structOf(Object.fromEntries(types.map(([schema], index) => [`c${index}`, schema])))
      const task = await open('types', automatic)
      await task.write(
        { valueSchema, value: types.map(([, value]) => value) },
        { valueSchema, value: types.map(() => null) }
      )
      expect(await query('SELECT * FROM types ORDER BY c0 IS NULL')).toEqual([
        types.map(([, , postgres, mariadb = postgres]) => pick(postgres, mariadb)),
        types.map(() => null)
      ])
    })

    test('uses the column precision to interpret dates and times in a schemaless change event', async () => {
      const stamp = pick('timestamp', 'datetime')
      await define(`CREATE TABLE untyped (id int PRIMARY KEY, d date, t time(6), ms ${stamp}(3), us ${stamp}(6))`)
      const task = await open('untyped', upserts)
      await task.write(event('c', 1, { d: 19_844, t: 3_601_000_001, ms: 1_714_557_600_123, us: 1_714_557_600_123_456 }))
      expect(await rowsOf('untyped')).toEqual([
        ['1', '2024-05-01', '01:00:01.000001', '2024-05-01 10:00:00.123', '2024-05-01 10:00:00.123456']
      ])
    })

    test('adds a column with a default value, which also applies to existing rows', async () => {
      const task = await open('evolved', automatic)
      const id = typed('int32')
      await task.write({ valueSchema: structOf({ id }), value: [1] })
      const added = { n: typed('int32', undefined, { default: 5 }), s: typed('string', undefined, { default: "it's" }) }
      await task.write({ valueSchema: structOf({ id, ...added }), value: [2, 6, 'b'] })
      expect((await rowsOf('evolved')).join(' ')).toBe("1,5,it's 2,6,b")
    })

    test("applies a constant default to earlier rows of a new table, but ignores Debezium's placeholder for a computed default", async () => {
      const id = typed('int32')
      const added = {
        n: typed('int32', undefined, { default: 5 }),
        u: typed('string', 'io.debezium.data.Uuid', { default: '00000000-0000-0000-0000-000000000000' }),
        at: typed('int64', 'io.debezium.time.MicroTimestamp', { default: 0 })
      }
      const task = await open('defaulted', automatic)
      await task.write(
        { valueSchema: structOf({ id }), value: [1] },
        { valueSchema: structOf({ id, ...added }), value: [2, 6, '00000000-0000-4000-8000-000000000001', 1] }
      )
      expect((await rowsOf('defaulted'))[0]).toEqual(['1', '5', null, null])
    })

    test('adds a column for plain JSON once a value reveals its type', async () => {
      const task = await open('inferred', automatic)
      await task.write(plain({ id: 'a', price: 10, later: null }))
      await task.write(plain({ id: 'b', price: 10.5, later: true }))
      expect(await rowsOf('inferred', 'id, round(price, 1), later')).toEqual([
        ['a', '10.0', null],
        ['b', '10.5', pick('t', '1')]
      ])
    })

    test('creates a text column for a null field if it is not allowed to add columns later', async () => {
      await (await open('guessed', { 'auto.create': 'true' })).write(plain({ a: null, b: null }), plain({ a: true }))
      expect(await query('SELECT * FROM guessed WHERE a')).toEqual([[pick('t', '1'), null]])
    })

    test('does not commit part of a batch when a later record of the batch needs a new column', async () => {
      await define('CREATE TABLE atomic (id int CHECK (id < 9))')
      const task = await open('atomic', automatic)
      expect((await failureOf(task.write(plain({ id: 1 }), plain({ id: 9, extra: 'x' })))).kind).toBe('record')
      expect([await rowsOf('atomic'), (await open('atomic')).storedOffset]).toEqual([[], undefined])
    })

    test('rejects a field that has no column, and accepts the field after the user adds the column', async () => {
      await define('CREATE TABLE fixed (id int)')
      const task = await open('fixed')
      expect(await failureOf(task.write(plain({ id: 1, extra: 'x' })))).toEqual(
        badRecord(/no column for the field extra/)
      )
      await define('ALTER TABLE fixed ADD extra text')
      await task.write(plain({ id: 1, extra: 'x' }))
      expect(await rowsOf('fixed')).toEqual([['1', 'x']])
    })

    test('lets several tasks create and extend a table at the same time', async () => {
      const group = await Promise.all(
        ['a', 'b', 'c'].map((id) => open(id, { ...automatic, 'table.name.format': 'raced' }))
      )
      await Promise.all(group.map((task, index) => task.write(plain({ id: 'x', [`c${index}`]: 'y' }))))
      expect(await query('SELECT count(id), count(c0), count(c1), count(c2) FROM raced')).toEqual([
        ['3', '1', '1', '1']
      ])
    })

    test('writes to generated and identity columns', async () => {
      const id = pick('int GENERATED ALWAYS AS IDENTITY', 'int AUTO_INCREMENT')
      await define(`CREATE TABLE computed (id ${id} PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (2 * n) STORED)`)
      await (await open('computed', upserts)).write(event('c', 0, { n: 2, twice: 4 }))
      expect(await rowsOf('computed')).toEqual([['0', '2', '4']])
    })

    test('treats quotes and SQL in names and values as data', async () => {
      const names = ['a"b', 'a`b', "x'); DROP TABLE t; --", 'a.b', '?', '$1', '\\', 'select', ':v', '$&']
      const values = ["'); DROP TABLE t; --", '\\', "\\'", '"', '{a,b}', 'NULL', '?', '', '\u001A\r\n', '$&']
      const row = Object.fromEntries(names.map((name, index) => [name, values[index]]))
      const task = await open('hostile', { ...upserts, ...automatic, 'table.name.format': '${source.table}' })
      const table = 'we"i`rd.ta\'ble?'
      const change = (op: string, key: string, after: object | null) =>
        plain({ op, after, source: { table } }, { 'k\'`"': key })
      await task.write(...values.map((key) => change('c', key, row)))
      await task.write(
        change('u', values[0]!, { ...row, '?': UNAVAILABLE }),
        ...values.slice(1).map((key) => change('d', key, null))
      )
      expect(await rowsOf(table.replaceAll('"', '""'))).toEqual([[values[0], ...values]])
    })

    test('rejects names that the database would shorten', async () => {
      const long = 'n'.repeat(pick(64, 65))
      expect(await failureOf((await open('names', automatic)).write(plain({ [long]: 1 })))).toEqual(
        badRecord(/longer than/)
      )
      expect(await failureOf((await open(long, automatic)).write(plain({ a: 1 })))).toEqual(badTarget(/longer than/))
    })

    test('never writes two fields that differ only in case to one column', async () => {
      const failure = await failureOf((await open('cased', automatic)).write(plain({ a: 'lower', A: 'upper' })))
      if (engine === 'postgres') expect(await rowsOf('cased', '"a", "A"')).toEqual([['lower', 'upper']])
      else expect(failure).toEqual(badRecord(/a and A would be written to the same column/))
    })

    test('distinguishes keys that differ only in case or trailing spaces', async () => {
      await (
        await open('keys', { ...upserts, ...automatic })
      ).write(...['a', 'A', 'a ', 'á'].map((id) => event('c', id, {})))
      expect(await query('SELECT count(*) FROM "keys"')).toEqual([['4']])
    })

    test("uses Debezium's defaults when configured with Debezium's class name", async () => {
      const task = await open('db.Public.Orders', { ...debezium, 'schema.evolution': 'basic' })
      await task.write(event('c', 1, { Name: 'a' }), event('u', 1, { Name: 'b' }), event('d', 1))
      const rows = await rowsOf(pick('db_public_orders', 'db_Public_Orders'), '"name"')
      expect([rows, task.details['skippedDeletes']]).toEqual([[['a'], ['b']], 1])
    })

    test("uses Confluent's defaults when configured with Confluent's class name", async () => {
      const task = await open(pick('shop.public.Items', 'shop.Items'), {
        ...confluent,
        ...automatic,
        'fields.whitelist': 'Name'
      })
      await task.write(plain({ Name: 'a', other: 1 }))
      expect(await query('SELECT "Name", "Items".* FROM "Items"')).toEqual([['a', 'a']])
      expect(await failureOf(task.write(plain(null, { id: 1 })))).toEqual(badRecord(/delete\.enabled/))
    })
  })

  describe('bad records', () => {
    beforeAll(() =>
      define(`CREATE TABLE strict (id int PRIMARY KEY, needed int NOT NULL, code varchar(3) UNIQUE, n smallint CHECK (n <> 13),
        price decimal(5,2), day date, at ${pick('timestamp', 'datetime')}(0), parent int, FOREIGN KEY (parent) REFERENCES strict (id));
        INSERT INTO strict (id, needed, code) VALUES (1, 1, 'one')`)
    )

    test.each<[string, object]>([
      ['a null in a NOT NULL column', { needed: null }],
      ['a missing required field', { needed: undefined }],
      ["another row's unique value", { code: 'one' }],
      ['text that is too long', { code: 'four' }],
      ['half of a surrogate pair', { code: '\uD800' }],
      ['a violated check', { n: 13 }],
      ['an integer out of range', { n: 40_000 }],
      ['a fraction in an integer column', { n: 1.5 }],
      ['text in an integer column', { n: '1x' }],
      ['an object in an integer column', { n: {} }],
      ['too many decimal places', { price: 1.005 }],
      ['an impossible date', { day: '2023-02-30' }],
      ['a time of day in a date column', { day: '2023-02-01T10:00:00' }],
      ['fractions of a second that the column lacks', { at: '2023-02-01T10:00:00.5' }],
      ['an impossible timestamp with an offset', { at: '2023-02-30T10:00:00+01:00' }],
      ['a timestamp in seconds', { at: 1_714_557_000 }],
      ['a missing parent', { parent: 99 }]
    ])('rejects %s, and writes no part of the batch', async (_, fields) => {
      const task = await open('strict', upserts)
      const failure = await failureOf(
        task.write(plain({ needed: 2 }, { id: 2 }), plain({ needed: 3, ...fields }, { id: 3 }))
      )
      await task.write()
      expect([failure.kind, await rowsOf('strict', 'id, needed')]).toEqual(['record', [['1', '1']]])
    })

    test.each(['default', 'custom'])(
      'rejects a row or a truncate for which a trigger raises a %s error',
      async (kind) => {
        const table = `guarded_${kind}`
        const state = kind === 'default' ? pick('P0001', '45000') : 'U0001'
        const action = pick(`EXECUTE FUNCTION ${table}()`, `SIGNAL SQLSTATE '${state}' SET MESSAGE_TEXT = 'closed'`)
        const routine = `CREATE FUNCTION ${table}() RETURNS trigger LANGUAGE plpgsql
        AS $$BEGIN RAISE 'closed' USING ERRCODE = '${state}'; END$$;`
        await define(`CREATE TABLE ${table} (id int PRIMARY KEY); INSERT INTO ${table} VALUES (1); ${pick(routine, '')}
        CREATE TRIGGER ${table}_insert BEFORE INSERT ON ${table} FOR EACH ROW ${action};
        CREATE TRIGGER ${table}_delete BEFORE DELETE ON ${table} FOR EACH ROW ${action}`)
        const task = await open(table, { ...upserts, 'truncate.enabled': 'true' })
        for (const input of [event('c', 2, {}), event('t', 1)])
          expect(await failureOf(task.write(input))).toEqual(badRecord(/closed/))
      }
    )

    test('rejects a duplicate key in insert mode', async () => {
      const task = await open('duplicated', { ...automatic, 'pk.mode': 'record_key' })
      expect(await failureOf(task.write(event('c', 1, {}), event('c', 1, {})))).toEqual(badRecord(/duplicate/i))
    })

    test('upserts a row whose value in a unique column is unchanged', async () => {
      await (await open('strict', upserts)).write(plain({ needed: 1, code: 'one', n: 2 }, { id: 1 }))
      expect(await rowsOf('strict', 'n')).toEqual([['2']])
    })

    test('stores a NUL character, or names the field if it cannot', async () => {
      const failure = await failureOf((await open('nul', automatic)).write(plain({ note: 'a\0b' })))
      if (engine === 'postgres') expect(failure).toEqual(badRecord(/field note .* NUL/))
      else expect(await rowsOf('nul')).toEqual([['a\0b']])
    })
  })

  describe('faults of the target', () => {
    test('does not treat a wrong password as a bad record', async () => {
      expect(await failureOf(open('t', { 'connection.password': 'wrong' }))).toEqual(badTarget(/password/))
    })

    test('does not treat a missing table, index or permission as a bad record', async () => {
      await define('CREATE TABLE keyless (id int)')
      const write = async (topic: string, given: Given) =>
        failureOf((await open(topic, given)).write(event('c', 1, {})))
      expect(await write('absent', {})).toEqual(badTarget(/auto\.create/))
      expect(await write('keyless', upserts)).toEqual(badTarget(/unique index/))
      await query('GRANT SELECT ON keyless TO guest')
      expect(await write('keyless', { ...upserts, 'insert.mode': 'update', 'connection.user': 'guest' })).toEqual(
        badTarget(/denied/)
      )
    })

    test('does not treat a read-only server as a bad record', async () => {
      const task = await open('frozen', automatic)
      await task.write(plain({ id: 1 }))
      await databases[engine].setReadOnly(true)
      const failures = [await failureOf(task.write(plain({ id: 2 }))), await failureOf(open('frozen'))]
      await databases[engine].setReadOnly(false)
      expect(failures).toEqual([badTarget(/read-only/), badTarget(/read-only/)])
    })

    test('does not treat a full database as a bad record', async () => {
      await define(
        pick(
          `CREATE TABLE filled (v text);
           CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE disk_full; END$$;
           CREATE TRIGGER fill BEFORE INSERT ON filled EXECUTE FUNCTION fill()`,
          `CREATE TABLE filled (v text); CREATE TRIGGER fill BEFORE INSERT ON filled FOR EACH ROW
           SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1114, MESSAGE_TEXT = 'The table is full'`
        )
      )
      expect(await failureOf((await open('filled')).write(plain({ v: 'x' })))).toEqual(badTarget(/full/))
    })

    test('writes a batch again on the same connection after a deadlock', async () => {
      const task = await open('locked', { ...upserts, ...automatic })
      await task.write(...[1, 2, 3, 4, 5, 6, 7, 8].map((id) => event('c', id, { v: 'a' })))
      const [other, blocker] = [await databases[engine].open(), await databases[engine].open()]
      // Postgres checks for a deadlock only once per lock wait, so the sink must be the last to start waiting. The sink
      // is blocked on row 2 until the other session is waiting for row 1.
      if (engine === 'postgres') await blocker.query('BEGIN; SELECT id FROM locked WHERE id = 2 FOR UPDATE')
      const releaseSink = async (): Promise<void> => {
        const waiting = "SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND usename <> 'sink'"
        if (engine === 'postgres') await until('the other session waits', async () => (await query(waiting)).length > 0)
        await blocker.close()
      }
      // Use one statement per row, because a single statement could scan the table and lock row 1 too.
      const updates = [3, 4, 5, 6, 7, 8].map((id) => `UPDATE locked SET v = 'b' WHERE id = ${id}`)
      // MariaDB aborts the smaller transaction, and Postgres the one whose timeout ends first.
      await other.query(`BEGIN; ${pick("SET deadlock_timeout = '1min';", '')} ${updates.join(';')}`)
      const write = () => task.write(...[1, 2, 3].map((id) => event('u', id, { v: 'c' })))
      const failure = write().catch((error: unknown) => error)
      const unlocked = 'SELECT id FROM locked WHERE id = 1 FOR UPDATE SKIP LOCKED'
      await until('the sink has locked its first row', async () => (await query(unlocked)).length === 0)
      await Promise.all([other.query("UPDATE locked SET v = 'b' WHERE id = 1; COMMIT"), releaseSink()])
      await other.close()
      expect(await failure).toMatchObject({ isBrief: true })
      await write()
      expect(await query("SELECT id FROM locked WHERE v = 'c' ORDER BY id")).toEqual([['1'], ['2'], ['3']])
    })
  })

  describe('offsets', () => {
    test.each(['before', 'after'] as const)(
      'writes each row once if the connection is lost %s each commit',
      async (when) => {
        const topic = `cut_${when}`
        const cutter = await startCommitCutter(databases[engine].url)
        const given = { ...automatic, 'connection.url': cutter.url }
        for (let id = 0; id < 2; id++) {
          const task = await open(topic, given)
          expect(task.storedOffset ?? 0).toBe(id)
          void cutter.cutNext(when)
          expect((await failureOf(task.write(plain({ id: `r${id}` })))).kind).toBe('target')
          const successor = await open(topic, given)
          if ((successor.storedOffset ?? 0) === id) await successor.write(plain({ id: `r${id}` }))
          expect(successor.storedOffset ?? 0).toBe(when === 'after' ? id + 1 : id)
        }
        await cutter.close()
        expect((await rowsOf(topic)).join(' ')).toBe('r0 r1')
      }
    )

    test('fences the previous owner of a partition if that task is still running', async () => {
      const earlier = await open('fenced', automatic, { task: 1 })
      await earlier.write(plain({ id: 'a' }))
      const later = await open('fenced', automatic, { task: 0 })
      expect(await failureOf(earlier.write(plain({ id: 'b' })))).toEqual(badTarget(/Another task/))
      await later.write(plain({ id: 'b' }))
      expect([later.storedOffset, (await rowsOf('fenced')).join(' ')]).toEqual([1, 'a b'])
    })

    test('neither writes nor idles on after its offsets have gone back', async () => {
      const task = await open('restored', automatic)
      await task.write(plain({ id: 'a' }), plain({ id: 'b' }))
      await query("UPDATE gregor_connect_offsets SET next_offset = 1 WHERE connector = 'restored'")
      expect(await failureOf(task.write(plain({ id: 'c' })))).toEqual(badTarget(/restored database/))
      const successor = await open('restored', automatic)
      expect(successor.storedOffset).toBe(1)
      await query("UPDATE gregor_connect_offsets SET next_offset = 0 WHERE connector = 'restored'")
      expect(await failureOf(successor.idle())).toEqual(badTarget(/restored database/))
    })

    test('resumes where it began if a backup has no offset, unless it is another database', async () => {
      const state = new Map<string, string>()
      const task = await open('young', automatic, { state })
      await task.write()
      await task.write(plain({ id: 'a' }))
      await query("DELETE FROM gregor_connect_offsets WHERE connector = 'young'")
      const offsetOf = async (given: Given) =>
        (await open('young', given, { state, committed: { offset: 1 } })).storedOffset
      const cutter = await startCommitCutter(databases[engine].url)
      expect([await offsetOf({}), await offsetOf({ 'connection.url': cutter.url })]).toEqual([0, undefined])
      await cutter.close()
    })

    test('takes over from a predecessor that is frozen in a transaction', async () => {
      const cutter = await startCommitCutter(databases[engine].url)
      const earlier = await open('stuck', { ...automatic, 'connection.url': cutter.url })
      const held = cutter.holdNext()
      const failure = failureOf(earlier.write(plain({ id: 'a' })))
      await held
      await (await open('stuck')).write(plain({ id: 'a' }))
      expect([(await failure).kind, await rowsOf('stuck')]).toEqual(['target', [['a']]])
      expect((await failureOf(earlier.write(plain({ id: 'b' })))).kind).toBe('target')
      await cutter.close()
    })

    test("prefers its stored offsets to the group's offsets, unless the group's offsets were reset or set externally, or the topic was recreated", async () => {
      await (await open('reborn', automatic)).write(plain({ id: 1 }))
      const offsetOf = async (options: object) => (await open('reborn', {}, options)).storedOffset
      expect({
        groupBehind: await offsetOf({ committed: { offset: 0 } }),
        restoredBackup: await offsetOf({ committed: { offset: 5 } }),
        connectorCreatedAgain: await offsetOf({ id: 'second', committed: { offset: 0 } }),
        expired: await offsetOf({}),
        reset: await offsetOf({ id: 'second' }),
        resetAndFailedStart: await offsetOf({ id: 'second' }),
        external: await offsetOf({ committed: { offset: 0, isExternal: true } }),
        newTopic: await offsetOf({ topicId: 'second' }),
        otherConnector: await offsetOf({ name: 'Reborn', committed: { offset: 0 } })
      }).toEqual({ groupBehind: 1, restoredBackup: 1, connectorCreatedAgain: 1, expired: 1 })
    })

    test('without permission on the offsets table, it writes only what can be repeated', async () => {
      await define('CREATE TABLE limited (id int PRIMARY KEY)')
      await query('GRANT SELECT, INSERT, UPDATE, DELETE ON limited TO guest')
      const given = { 'connection.user': 'guest', topics: 'limited' }
      const task = await open('limited', { ...given, ...upserts })
      await task.write(event('c', 1, {}))
      expect(await failureOf(task.write({ ...event('c', 2, {}), key: null }))).toEqual(
        badTarget(/without a key .*twice/)
      )
      expect([task.details, await rowsOf('limited')]).toEqual([{ delivery: 'at-least-once' }, [['1']]])
      expect(await failureOf(open('limited', given))).toEqual(badTarget(/twice/))
      expect((await open('limited')).details).toEqual({ delivery: 'exactly-once' })
      const problem = { key: 'connection.user', message: expect.stringContaining('twice') }
      expect(await validateSink(databases[engine], given)).toEqual([problem])
      expect(await validateSink(databases[engine], { ...given, ...upserts })).toEqual([{ ...problem, isWarning: true }])
    })
  })

  test('rejects a date that the database would misread, and names the column of a value that does not fit', async () => {
    await define('CREATE TABLE misread (id int, day date)')
    const task = await open('misread')
    for (const json of ['{"day":20240101}', '{"day":"today"}', '{"day":"01/02/03"}'])
      expect(await failureOf(task.write(plain(json)))).toEqual(badRecord(/field day/))
    expect(await failureOf(task.write(plain('{"id":5000000000}')))).toEqual(badRecord(/column '?id/))
  })

  test('stores the largest float', async () => {
    const task = await open('floats', { 'auto.create': 'true' })
    await task.write({ valueSchema: structOf({ v: typed('float32') }), value: [2 ** 128 - 2 ** 104] })
    expect(await rowsOf('floats')).toHaveLength(1)
  })

  describe('validation', () => {
    test('warns about a case-insensitive key', async () => {
      await define('CREATE TABLE ignoring (id varchar(10) PRIMARY KEY)')
      expect(await validateSink(databases[engine], { ...upserts, topics: 'ignoring' })).toMatchObject(
        pick([], [{ message: expect.stringContaining('is case-insensitive'), isWarning: true }])
      )
    })

    const errorsOf = async (given: Given) =>
      (await validateSink(databases[engine], given))
        .filter(({ isWarning }) => !isWarning)
        .map(({ key, message }) => `${key}: ${message}`)

    test('accepts a missing table if auto-creation is enabled, but does not create the table', async () => {
      expect(await validateSink(databases[engine], { ...automatic, topics: 'future' })).toEqual([])
      expect(await errorsOf({ topics: 'future' })).toEqual([
        expect.stringMatching(/^table\.name\.format: .*future does not exist/)
      ])
    })

    test('reports a wrong password and missing permissions', async () => {
      await define('CREATE TABLE guarded (id int PRIMARY KEY)')
      await query('GRANT SELECT, INSERT ON guarded TO guest')
      expect(await errorsOf({ 'connection.password': 'wrong' })).toEqual([
        expect.stringMatching(/^connection\.password: /)
      ])
      expect(
        await errorsOf({ ...upserts, ...automatic, 'connection.user': 'guest', topics: 'guarded,future' })
      ).toEqual([
        'table.name.format: Grant UPDATE, DELETE on guarded to the user.',
        expect.stringMatching(/cannot create future/)
      ])
    })

    test('does not connect to an address that the guard rejects', async () => {
      const guard = { address: () => Promise.reject(new Error('not allowed')), path: () => Promise.resolve('') }
      expect(await validateSink(databases[engine], {}, guard)).toEqual([
        { key: 'connection.url', message: 'not allowed' }
      ])
    })
  })
})

describe('only Postgres', () => {
  const { define, query, rowsOf, open } = helpersOf('postgres')

  test('writes domains, enums, hstore, BC dates and infinite values', async () => {
    await query('CREATE EXTENSION hstore')
    await define(`CREATE DOMAIN code AS varchar(3); CREATE TYPE color AS ENUM ('red');
      CREATE TABLE special (c code, e color, h hstore, d date, t timestamp, n numeric, f float8, m int[][], p char(3))`)
    const valueSchema = structOf({
      d: typed('int32', logicalTypes.date),
      t: typed('int64', 'io.debezium.time.MicroTimestamp'),
      f: typed('float64')
    })
    const task = await open('special')
    await task.write(plain({ c: 'abc', e: 'red', h: '{"a":"b"}', n: 'NaN', m: [[1], [2]], p: 'abc' }), {
      valueSchema,
      value: [-719_529, 9_223_372_036_825_200_000n, -Infinity]
    })
    expect((await rowsOf('special')).map((row) => row.filter((cell) => cell !== null))).toEqual([
      ['abc', 'red', '"a"=>"b"', 'NaN', '{{1},{2}}', 'abc'],
      ['0002-12-31 BC', 'infinity', '-Infinity']
    ])
    expect(await failureOf(task.write(plain({ c: 'abcd' })))).toEqual(badRecord(/too long/))
  })

  test('rejects a record that violates a deferred constraint or has a key that is too large to index', async () => {
    await define(
      'CREATE TABLE deferred (id text PRIMARY KEY, parent text REFERENCES deferred DEFERRABLE INITIALLY DEFERRED)'
    )
    const task = await open('deferred')
    expect(await failureOf(task.write(plain({ id: 'a', parent: 'b' })))).toEqual(badRecord(/foreign key/))
    const id = Buffer.from(seededRandom().bytes(3000)).toString('base64')
    expect(await failureOf(task.write(plain({ id })))).toEqual(badRecord(/index row/))
  })

  test('uses the database schema that the URL specifies, and does not fall back to plaintext if TLS is required', async () => {
    await define('CREATE SCHEMA other')
    const { url } = databases.postgres
    await (
      await open('placed', { ...automatic, 'connection.url': `${url}?currentSchema=other` })
    ).write(plain({ id: 'a' }))
    expect(await query('SELECT * FROM other.placed')).toEqual([['a']])
    expect(await failureOf(open('t', { 'connection.url': `${url}?sslmode=require` }))).toEqual(badTarget(/SSL/))
  })
})

describe('only MariaDB', () => {
  const { define, rowsOf, open } = helpersOf('mariadb')

  test('never changes the row of another key that is equal under the collation', async () => {
    await define('CREATE TABLE collated (id varchar(9) PRIMARY KEY)')
    const task = await open('collated', upserts)
    await task.write(event('c', 'é', {}), event('d', 'E'), event('c', 'b', {}), event('d', 'b'), event('c', 'B', {}))
    for (const key of ['e', 'b', 'B '])
      expect(await failureOf(task.write(event('c', key, {})))).toEqual(badRecord(/collation cannot tell/))
    expect(await rowsOf('collated')).toEqual([['B'], ['é']])
  })

  test('stops only the table whose name or key the server cannot store', async () => {
    const named = await open('wide', { ...automatic, 'table.name.format': '語'.repeat(64) })
    await expect(named.write(plain({ id: 1 }))).rejects.toMatchObject({ name: 'TableError' })
    const key = { a: 'a', b: 'b', c: 'c', d: 'd' }
    const keyed = await open('four_texts', { ...automatic, ...upserts })
    expect(await failureOf(keyed.write(plain(key, key)))).toEqual(badTarget(/Shorten the key's columns/))
  })

  test('treats a key that the column cannot hold as a bad record', async () => {
    await define('CREATE TABLE narrow (id varchar(3) PRIMARY KEY) CHARSET utf8mb3')
    const task = await open('narrow', upserts)
    for (const record of [event('d', '😀'), event('c', '😀', {}), event('c', 'abcd', {}), event('c', 'abc ', {})])
      expect(await failureOf(task.write(record))).toEqual(badRecord(/./))
  })

  test('rejects characters, enum values and trailing spaces that the column cannot store', async () => {
    await define("CREATE TABLE lossy (t varchar(2) CHARACTER SET latin1, e enum('a'))")
    const task = await open('lossy')
    for (const row of [{ t: '😀' }, { e: 'b' }, { t: 'ab  ' }])
      expect((await failureOf(task.write(plain(row)))).kind).toBe('record')
  })

  test('rejects a record that exceeds max_allowed_packet', async () => {
    const failure = await failureOf((await open('huge', automatic)).write(plain({ v: 'x'.repeat(17 << 20) })))
    expect(failure).toEqual(badRecord(/max_allowed_packet/))
  })

  test('refuses a table whose storage engine does not support transactions', async () => {
    await define('CREATE TABLE old (id int) ENGINE=MyISAM')
    expect(await failureOf((await open('old')).write(plain({ id: 1 })))).toEqual(badTarget(/MyISAM/))
  })

  test('verifies the certificate according to the TLS mode', async () => {
    const { url } = databases.mariadb
    const connects = async (host: string, parameters: string) => {
      const given = { 'connection.url': `${url.replace('127.0.0.1', host)}?${parameters}` }
      const guard = { address: () => Promise.resolve('127.0.0.1'), path: (path: string) => Promise.resolve(path) }
      return (await validateSink(databases.mariadb, given, guard)).length === 0
    }
    const trusted = `serverSslCert=${authority.file}`
    expect({
      unverified: await connects('db.test', 'sslMode=REQUIRED'),
      unknownAuthority: await connects('127.0.0.1', 'sslMode=VERIFY_IDENTITY'),
      anyName: await connects('db.test', `sslMode=VERIFY_CA&${trusted}`),
      wrongName: await connects('db.test', `sslMode=VERIFY_IDENTITY&${trusted}`),
      wrongAddress: await connects('127.0.0.2', `sslMode=VERIFY_IDENTITY&${trusted}`),
      rightAddress: await connects('127.0.0.1', `sslMode=VERIFY_IDENTITY&${trusted}`)
    }).toEqual({
      unverified: true,
      unknownAuthority: false,
      anyName: true,
      wrongName: false,
      wrongAddress: false,
      rightAddress: true
    })
  })

  test('does not offer LOCAL INFILE to the server', async () => {
    const cutter = await startCommitCutter(databases.mariadb.url)
    await open('t', { 'connection.url': cutter.url })
    await cutter.close()
    const CLIENT_LOCAL_FILES = 0x80
    expect(cutter.firstBytes()!.readUInt32LE(4) & CLIENT_LOCAL_FILES).toBe(0)
  })
})

test("names the address if a Postgres URL has MariaDB's port", async () => {
  const url = databases.mariadb.url.replace(/^jdbc:\w+:/, 'jdbc:postgresql:')
  expect(await validateSink(databases.postgres, { 'connection.url': url })).toEqual([
    { key: 'connection.url', message: expect.stringMatching(/:\d+ did not respond as PostgreSQL/) }
  ])
})
