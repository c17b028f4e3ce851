import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { inferColumns } from '../../src/tables/infer.ts'
import { latestOf } from '../../src/tables/latest.ts'
import { load, parsed } from './load.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const infer = (...texts: string[]) => inferColumns(texts.map((text) => Buffer.from(text)))
const typesOf = (...texts: string[]) => infer(...texts).columns.map(({ name, type }) => `${name} ${type}`)
const column = (type: string) => ({ columns: [{ name: 'a', type }] })

describe('inferred columns', () => {
  test('each JSON type has an SQL type', () => {
    expect(
      typesOf(
        '{"i":1,"d":1,"h":1,"s":"x","t":"2026-01-02T03:04:05Z","n":null,"o":{"l":[true]},"e":{}}',
        '{"d":1.5,"h":9223372036854775808}'
      )
    ).toEqual([
      'i BIGINT',
      'd DECIMAL(21,2)',
      'h HUGEINT',
      's VARCHAR',
      't TIMESTAMP',
      'n JSON',
      'o STRUCT("l" BOOLEAN[])',
      'e JSON'
    ])
  })

  test('a few wrong values do not change a type, but mixed values become JSON', () => {
    expect(typesOf('{"a":1,"b":1}', '{"a":2,"b":"x"}', '{"a":"n/a","b":[]}', 'oops')).toEqual(['a BIGINT', 'b JSON'])
  })

  test('an empty topic, or one whose values are not objects, has a single column named `value`', async () => {
    expect([typesOf('1', '2'), typesOf('1', 'text'), typesOf()]).toEqual([
      ['value BIGINT'],
      ['value VARCHAR'],
      ['value VARCHAR']
    ])
    expect(parsed(await load(db, infer('text'), ['é', Buffer.of(0xff, 0x41)], { metadata: [] }))).toEqual([
      { value: 'é' },
      { value: '\\xFFA' }
    ])
  })

  test('a binary value with every byte is escaped in printable ASCII, with uppercase hex digits', async () => {
    const bytes = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte))
    const escaped = (byte: string) => `\\x${Buffer.from(byte, 'latin1').toString('hex').toUpperCase()}`
    const value = bytes.toString('latin1').replaceAll(/[^ -~]|\\/g, escaped)
    expect(parsed(await load(db, infer('text'), [bytes], { metadata: [] }))).toEqual([{ value }])
  })

  test('values are preserved if field names differ only by case, collide with metadata columns or need quoting', async () => {
    const text = '{"a":1,"A":2,"A_1":3,"_OFFSET":4,"x \\"y\\", (z)":{"b":5,"B":6,"":7},"__proto__":8}'
    expect(await load(db, infer(text), [text], { metadata: ['_offset'] })).toEqual([
      '{"a":1,"A_2":2,"A_1":3,"_OFFSET_1":4,"x \\"y\\", (z)":{"b":5,"B_1":6,"_":7},"__proto__":8,"_offset":0}'
    ])
  })
})

describe('values', () => {
  test.each([
    ['BIGINT', '9223372036854775807', '9223372036854775807'],
    ['BIGINT', '-4294967297', '-4294967297'],
    ['BIGINT', '1.0e3', '1000'],
    ['HUGEINT', '-9223372036854775809', '-9223372036854775809'],
    ['DECIMAL(4,2)', '-1.5', '-1.50'],
    ['DECIMAL(38,6)', '12345678901234567890.123456', '12345678901234567890.123456'],
    ['FLOAT', '1.1', '1.1'],
    ['TIME', '"24:00:00"', '"24:00:00"'],
    ['TIMESTAMP', '"9999-12-31T23:59:59.999999999Z"', '"9999-12-31T23:59:59.999999Z"'],
    ['TIMESTAMP', '"2026-01-01T00:00\\u002b0130"', '"2025-12-31T22:30:00Z"'],
    ['DOUBLE[]', '["NaN","-Infinity",null]', '["NaN","-Infinity",null]'],
    ['TIMESTAMP', '"2026-01-02T03:04:05.25+02:00"', '"2026-01-02T01:04:05.25Z"'],
    ['MAP(VARCHAR, TIMESTAMP)', '{"k":"1969-12-31 23:59:59"}', '{"k":"1969-12-31T23:59:59Z"}'],
    [
      'STRUCT(d DATE, t TIME, b BLOB)',
      '{"b":"/wA=","t":"01:02:03.5","d":"2024-02-29"}',
      '{"d":"2024-02-29","t":"01:02:03.5","b":"/wA="}'
    ],
    ['STRUCT(x BIGINT, y BIGINT)', '{"x":1},"a":{"y":2}', '{"x":null,"y":2}']
  ])('%s reads %s', async (type, json, expected) => {
    expect(await load(db, column(type), [`{"a":${json}}`])).toEqual([`{"a":${expected},"_error":null}`])
  })

  test.each([
    ['BIGINT', '1.5'],
    ['BIGINT', '"12"'],
    ['BIGINT', 'true'],
    ['BIGINT', '9223372036854775808'],
    ['INTEGER', '2147483648'],
    ['DECIMAL(4,2)', '1.234'],
    ['DOUBLE', '1e999'],
    ['VARCHAR', '{"x":1}'],
    ['BOOLEAN', '1'],
    ['TIME', '"24:00:01"'],
    ['TIMESTAMP', '"2026-01-01T24:00:00"'],
    ['TIMESTAMP', '"2026-01-01T00:00:00 PST"'],
    ['TIMESTAMP', '"2026-01-01"'],
    ['TIMESTAMP', '"2026-02-30T00:00:00Z"']
  ])('%s reports %s as an error', async (type, json) => {
    expect(parsed(await load(db, column(type), [`{"a":${json}}`]))).toEqual([
      { a: null, _error: `a must be ${type}, but is ${json}` }
    ])
  })

  test('a nested value of the wrong type is reported, and the other values are kept', async () => {
    expect(
      parsed(await load(db, column('STRUCT(b BIGINT[])'), ['{"a":{"b":[1,"x",3]}}', '[1]', '{"a":{"b":[1]},}', null]))
    ).toEqual([
      { a: { b: [1, null, 3] }, _error: 'a.b must be BIGINT, but is "x"' },
      { a: null, _error: 'the value must be an object, but is [1]' },
      { a: null, _error: 'the value is not valid JSON' },
      { a: null, _error: null }
    ])
  })

  test('metadata columns', async () => {
    const record = {
      key: Buffer.of(0, 0x80),
      value: Buffer.from('{"a": 1}'),
      headers: [
        { key: 'h', value: Buffer.from('a long header value') },
        { key: 'n', value: null }
      ]
    }
    const metadata = ['_partition', '_offset', '_timestamp', '_key', '_headers', '_value']
    expect(parsed(await load(db, column('BIGINT'), [null, record], { metadata }))[1]).toEqual({
      a: 1,
      _partition: 3,
      _offset: 1,
      _timestamp: '1970-01-01T00:00:01Z',
      _key: '\\x00\\x80',
      _value: '{"a": 1}',
      _headers: [
        { key: 'h', value: 'a long header value' },
        { key: 'n', value: null }
      ]
    })
  })

  test('many rows with long lists span several chunks', async () => {
    const rows = Array.from({ length: 5000 }, (_, index) => ({
      a: Array.from({ length: index % 7 }, (_, at) => ({ s: `${'é'.repeat(at * 9)}${index}` }))
    }))
    expect(
      await load(
        db,
        column('STRUCT(s VARCHAR)[]'),
        rows.map((row) => JSON.stringify(row)),
        { metadata: [] }
      )
    ).toEqual(rows.map((row) => JSON.stringify(row)))
  })

  test('corrupted JSON is accepted if and only if JSON.parse accepts it, and yields the same values', async () => {
    const value = fc.record({
      s: fc.string({ unit: 'grapheme' }),
      d: fc.double({ noNaN: true, noDefaultInfinity: true }),
      x: fc.jsonValue({ maxDepth: 2 })
    })
    const damaged = fc
      .tuple(value, fc.nat(), fc.constantFrom('', '', ...'",:\\{}[]0-.e \n'.split('')), fc.nat(1))
      .map(([object, at, inserted, removed]) => {
        const characters = Array.from(JSON.stringify(object))
        return characters.toSpliced(at % characters.length, removed, inserted).join('')
      })
    const table = {
      columns: [
        { name: 's', type: 'VARCHAR' },
        { name: 'd', type: 'DOUBLE' }
      ]
    }
    const check = async (texts: string[]) => {
      for (const [index, row] of parsed(await load(db, table, texts)).entries()) {
        const expected = (await Promise.resolve(texts[index]!)
          .then(JSON.parse)
          .catch(() => undefined)) as Record<string, unknown> | undefined
        expect(row['_error'] === 'the value is not valid JSON').toBe(expected === undefined)
        if (row['_error'] === null)
          expect(row).toEqual({ s: expected!['s'] ?? null, d: expected!['d'] ?? null, _error: null })
      }
    }
    await fc.assert(fc.asyncProperty(fc.array(damaged, { minLength: 50, maxLength: 50 }), check), {
      numRuns: 100,
      seed: 1
    })
  })
})

describe('latestOf', () => {
  const event = (op: string, after: unknown) => ({ before: null, after, source: { db: 'shop' }, op })

  test.each([
    ['a plain event', (value: unknown) => value],
    ['an event with its schema', (payload: unknown) => ({ schema: { type: 'struct' }, payload })]
  ])("unwraps Debezium's envelope in %s", async (_, wrap) => {
    const texts = [event('c', { id: 1, _key: 'x' }), event('d', null)].map((value) => JSON.stringify(wrap(value)))
    const table = latestOf({ topic: 't', isCompacted: false, ...infer(...texts) })
    expect(parsed(await load(db, table, texts, { metadata: ['_value'] }))).toEqual([
      { id: 1, _key_1: 'x', _value: texts[0] },
      { id: null, _key_1: null, _value: null }
    ])
  })

  test('merges different Kafka Connect schemas, and reads a field as JSON if its unit has changed', () => {
    const textOf = (...fields: object[]) =>
      JSON.stringify({ schema: { type: 'struct', optional: false, fields }, payload: {} })
    const at = (name: string) => ({ field: 'at', type: 'int64', name: `io.debezium.time.${name}` })
    const { columns } = infer(
      textOf({ field: 'id', type: 'int32' }, at('Timestamp'), { field: 'former', type: 'string' }),
      textOf({ field: 'id', type: 'int64' }, at('MicroTimestamp'), { field: 'name', type: 'string' })
    )
    expect(columns[1]!.type.replaceAll('"', '')).toBe('STRUCT(id BIGINT, at JSON, former VARCHAR, name VARCHAR)')
  })

  test("takes the types from Kafka Connect's schema, and reports values that do not fit them", async () => {
    const numeric = (more = {}) => ({
      type: 'string',
      parameters: { '__debezium.source.column.type': 'NUMERIC', ...more }
    })
    const time = (name: string) => ({ type: 'int64', name: `io.debezium.time.${name}` })
    /** For each column: its schema, a value, the value in SQL, and a value that does not fit. */
    const columns: Record<string, [object, unknown, unknown, unknown]> = {
      id: [{ type: 'int32', default: 0 }, 1, 1, '1'],
      price: [
        numeric({ '__debezium.source.column.length': '10', '__debezium.source.column.scale': '2' }),
        '-12.50',
        -12.5,
        'NAN'
      ],
      ratio: [numeric(), '0.125', 0.125, ''],
      total: [numeric(), '19.90', 19.9, '12345678901234567.89'],
      bytes: [
        { type: 'bytes', name: 'org.apache.kafka.connect.data.Decimal', parameters: { scale: '2' } },
        '+y4=',
        -12.34,
        '?'
      ],
      day: [time('Date'), -1, '1969-12-31', 10 ** 9],
      clock: [time('Time'), 3_600_000, '01:00:00', -1],
      closes: [time('MicroTime'), 86_400_000_000, '24:00:00', 86_400_000_001],
      days: [{ type: 'array', items: time('Date') }, [20_000], ['2024-10-04'], [1.5]],
      at: [time('MicroTimestamp'), 1_700_000_000_123_456, expect.stringMatching(/^2023-11-14.22:13:20\.123456/), 1e19]
    }
    const entries = Object.entries(columns)
    const rowOf = (index: number) => Object.fromEntries(entries.map(([name, column]) => [name, column[index]]))
    const struct = (fields: object[]) => ({ type: 'struct', optional: true, fields })
    const after = { ...struct(entries.map(([field, [schema]]) => ({ ...schema, field }))), field: 'after' }
    const schema = struct([{ ...after, field: 'before' }, after, { type: 'string', default: 'c', field: 'op' }])
    const textOf = (row: object) => JSON.stringify({ schema, payload: { before: null, after: row, op: 'c' } })
    const table = { topic: 't', isCompacted: false, ...infer(textOf(rowOf(1))) }
    expect(parsed(await load(db, table, [textOf(rowOf(1))]))).toMatchObject([{ _error: null }])
    const wrong = entries.map(([name, column]) => textOf({ [name]: column[3] }))
    expect(parsed(await load(db, latestOf(table), [textOf(rowOf(1)), ...wrong]))).toMatchObject([
      { ...rowOf(2), _error: null },
      ...entries.map(([name]) => ({ _error: expect.stringContaining(`${name} must be`) }))
    ])
  })
})

describe('records with a Kafka Connect schema', () => {
  const decimal = (scale: number) => ({
    field: 'amount',
    type: 'bytes',
    name: 'org.apache.kafka.connect.data.Decimal',
    parameters: { scale: String(scale), 'connect.decimal.precision': '14' }
  })
  const time = (name: string) => ({ field: 'at', type: 'int64', name: `io.debezium.time.${name}` })
  const textOf = (payload: object, ...fields: object[]) =>
    JSON.stringify({ schema: { type: 'struct', optional: false, fields }, payload })
  const payloads = async (...args: Parameters<typeof load>) =>
    parsed(await load(...args)).map(({ payload, _error }) => _error ?? payload)
  /** Both amounts are 19.99. */
  const before = textOf({ amount: Buffer.of(7, 207).toString('base64'), at: 1000 }, decimal(2), time('Timestamp'))
  const after = textOf({ amount: 'Awzc', at: 1_000_000 }, decimal(4), time('MicroTimestamp'))
  const row = { amount: 19.99, at: '1970-01-01T00:00:01Z' }

  test('each record is read with its own scale and unit, whichever records were sampled', async () => {
    for (const sample of [[before], [after], [before, after]])
      expect(await payloads(db, infer(...sample), [before, after, before])).toEqual([row, row, row])
  })

  test('the column `schema` holds the schema, and a null is accepted in any field', async () => {
    const text = textOf({ amount: null }, decimal(2), time('Timestamp'))
    expect(parsed(await load(db, infer(text), [text]))).toEqual([
      { schema: JSON.parse(text).schema, payload: { amount: null, at: null }, _error: null }
    ])
  })

  test('a value that does not fit its schema is a problem only if it has a column', async () => {
    const wrong = (payload: object) => textOf(payload, decimal(2), time('Timestamp'), { field: 'n', type: 'int32' })
    const texts = [wrong({ amount: Buffer.of(7, 207).toString('base64'), at: 1000, n: 'x' }), wrong({ at: 'x' })]
    expect(await payloads(db, infer(before), texts)).toEqual([row, 'payload.at must be TIMESTAMP, but is "x"'])
  })
})
