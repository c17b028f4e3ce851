import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'

import { afterAll, describe, expect, test } from '@jest/globals'
import { parquetMetadata } from 'hyparquet'
import { decimalBytes, inUtc, logicalTypes, parseJson, type Schema, textDecimalSchema, type Value } from '@gregor/data'
import { seededRandom } from '../support/seeded-random.ts'
import { type Content, filesBelow, loadSink, readInPython, runSink } from './support/file-sink.ts'

const root = mkdtempSync(join(tmpdir(), 'gregor-formats-'))
afterAll(() => rmSync(root, { recursive: true }))

/** Writes all records that are not rejected into one file. */
async function write(config: Record<string, string>, contents: readonly Content[], rejections: string[] = []) {
  const directory = mkdtempSync(join(root, 'out-'))
  const given = { directory, 'file.max.records': String(contents.length - rejections.length), ...config }
  const { sink, context } = await loadSink('file-sink', given, { tolerates: true })
  await runSink(sink, context, contents).finally(() => context.stop())
  expect(context.rejected.map(({ error }) => error.message)).toEqual(
    rejections.map((it) => expect.stringContaining(it))
  )
  expect(filesBelow(directory)).toHaveLength(1)
  return join(directory, filesBelow(directory)[0]!)
}

async function readBoth(contents: readonly Content[], rejections?: string[]) {
  const paths: string[] = []
  for (const format of ['parquet', 'avro']) paths.push(await write({ format }, contents, rejections))
  const [parquet, avro] = await readInPython(paths)
  return { parquet: parquet!, avro: avro! }
}

const of = (type: string, more: object = {}) => ({ type, optional: true, ...more }) as Schema
const named = (type: string, name: string) => of(type, { name })
const struct = (fields: Record<string, Schema>, more: object = {}) =>
  of('struct', { fields: Object.entries(fields).map(([name, schema]) => ({ name, schema })), ...more })
const decimal = (scale: number, precision?: number) =>
  of('bytes', {
    name: logicalTypes.decimal,
    parameters: { scale: String(scale), ...(precision && { 'connect.decimal.precision': String(precision) }) }
  })
const json = (...lines: string[]): Content[] =>
  lines.map((line) => ({ value: (parseJson(line) as { value: Value }).value }))
const mapValues = <From, To>(object: Record<string, From>, change: (value: From) => To) =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value)]))

test.each<[string, Content]>([
  ['with a schema', { valueSchema: struct({ body: of('string') }), value: [null] }],
  ['without a schema', json('{"body":null}')[0]!]
])('every format shows which values of a record %s are unavailable or newer', async (_, plain) => {
  const marked = (name: string): Content => ({
    ...plain,
    headers: [{ key: `__gregor.${name}`, value: Buffer.from('["body"]') }]
  })
  const contents = [plain, marked('unavailable'), marked('newer'), plain]
  const { parquet, avro } = await readBoth(contents)
  const expected = {
    body: [null, null, null, null],
    __gregor_unavailable: [null, "['body']", null, null],
    __gregor_newer: [null, null, "['body']", null]
  }
  expect([parquet.columns, avro.columns]).toEqual([expected, expected])
  expect(readFileSync(await write({ format: 'json' }, contents), 'utf8')).toBe(
    '{"body":null}\n{"body":null,"__gregor_unavailable":["body"]}\n{"body":null,"__gregor_newer":["body"]}\n{"body":null}\n'
  )
  expect(readFileSync(await write({ format: 'csv' }, contents.slice(0, 2)), 'utf8')).toBe(
    'body,__gregor_unavailable\r\n,\r\n,"[""body""]"\r\n'
  )
})

const variable = struct({ scale: of('int32'), value: of('bytes') }, { name: 'io.debezium.data.VariableScaleDecimal' })
const point = struct(
  { x: of('int32', { optional: false }), tags: of('array', { items: of('string') }) },
  { name: 'geo.Point' }
)
const big = '-1234567890123456789012345678.0123456789'

/** For each column: the schema, a value, the type in pyarrow, the value in Python, and the value in fastavro if it differs. */
const columns: Record<string, [Schema, Value, string, string, string?]> = {
  flag: [of('boolean'), true, 'bool', 'True'],
  tiny: [of('int8'), -128, 'int32', '-128'],
  long: [of('int64'), -(2n ** 63n), 'int64', '-9223372036854775808'],
  safe: [of('int64'), 2 ** 53 - 1, 'int64', '9007199254740991'],
  float: [of('float32'), 0.5, 'float', '0.5'],
  double: [of('float64'), NaN, 'double', 'nan'],
  text: [of('string'), 'Grüße 😀', 'string', 'Grüße 😀'],
  bytes: [of('bytes'), Buffer.from([0, 255]), 'binary', "b'\\x00\\xff'"],
  price: [decimal(2, 10), decimalBytes('-0.05', 2)!, 'decimal128(10, 2)', '-0.05'],
  numeric: [textDecimalSchema({ precision: 10, scale: 2 }, true), '-12.50', 'decimal128(10, 2)', '-12.50'],
  big: [decimal(10), decimalBytes(big, 10)!, 'decimal128(38, 10)', big],
  huge: [decimal(0, 100), decimalBytes('9'.repeat(90), 0)!, 'string', '9'.repeat(90)],
  variable: [variable, [3, decimalBytes('1.250', 3)!], 'string', '1.250'],
  date: [named('int32', logicalTypes.date), -1, 'date32[day]', '1969-12-31'],
  time: [named('int32', logicalTypes.time), 3_600_001, 'time32[ms]', '01:00:00.001000'],
  instant: [
    named('int64', logicalTypes.timestamp),
    1_700_000_000_123,
    'timestamp[ms, tz=UTC]',
    '2023-11-14 22:13:20.123000+00:00'
  ],
  day: [named('int32', 'io.debezium.time.Date'), 20_000, 'date32[day]', '2024-10-04'],
  micro_time: [named('int64', 'io.debezium.time.MicroTime'), 1, 'time64[us]', '00:00:00.000001'],
  local: [
    named('int64', 'io.debezium.time.MicroTimestamp'),
    1_700_000_000_123_456n,
    'timestamp[us]',
    '2023-11-14 22:13:20.123456'
  ],
  utc: [
    of('int64', { name: 'io.debezium.time.MicroTimestamp', parameters: inUtc }),
    1_700_000_000_123_456n,
    'timestamp[us, tz=UTC]',
    '2023-11-14 22:13:20.123456+00:00'
  ],
  nanos: [
    named('int64', 'io.debezium.time.NanoTimestamp'),
    1000,
    'timestamp[ns]',
    '1970-01-01 00:00:00.000001',
    '1000'
  ],
  zoned: [
    named('string', 'io.debezium.time.ZonedTimestamp'),
    '1969-12-31T23:00:00.000001-00:30',
    'timestamp[us, tz=UTC]',
    '1969-12-31 23:30:00.000001+00:00'
  ],
  point: [
    point,
    [1, ['a', null]],
    'struct<x: int32 not null, tags: list<element: string>>',
    "{'x': 1, 'tags': ['a', None]}"
  ],
  points: [
    of('array', { items: point }),
    [[1, []], null, [2, null]],
    'list<element: struct<x: int32 not null, tags: list<element: string>>>',
    "[{'x': 1, 'tags': []}, None, {'x': 2, 'tags': None}]"
  ],
  grid: [
    of('array', { items: of('array', { items: of('int64') }) }),
    [[1], [], null],
    'list<element: list<element: int64>>',
    '[[1], [], None]'
  ],
  by_name: [
    of('map', { keys: of('string'), values: of('int32') }),
    new Map([['a', null]]),
    "map<string, int32 ('by_name')>",
    "[('a', None)]",
    "{'a': None}"
  ],
  by_id: [
    of('map', { keys: of('int32'), values: of('string') }),
    new Map([[1, 'a']]),
    "map<int32, string ('by_id')>",
    "[(1, 'a')]",
    "[{'key': 1, 'value': 'a'}]"
  ],
  empty: [struct({}), [], 'string', '{}']
}
const valueSchema = struct(mapValues(columns, ([schema]) => schema))
const typed: Content[] = [
  { valueSchema, value: Object.values(columns).map(([, value]) => value) },
  { valueSchema, value: Object.values(columns).map(() => null) }
]

describe('Parquet and Avro', () => {
  test('keep the type and the exact value of every column', async () => {
    const { parquet, avro } = await readBoth(typed)
    expect(parquet.types).toEqual(mapValues(columns, ([, , type]) => type))
    expect(parquet.columns).toEqual(mapValues(columns, ([, , , text]) => [text, null]))
    expect(avro.columns).toEqual(mapValues(columns, ([, , , text, other]) => [other ?? text, null]))
  })

  test('annotate times for readers that know only the legacy types of Parquet', async () => {
    const { schema } = parquetMetadata(new Uint8Array(readFileSync(await write({ format: 'parquet' }, typed))).buffer)
    expect(Object.fromEntries(schema.map(({ name, converted_type: type }) => [name, type]))).toMatchObject({
      time: 'TIME_MILLIS',
      micro_time: 'TIME_MICROS',
      instant: 'TIMESTAMP_MILLIS',
      local: 'TIMESTAMP_MICROS',
      zoned: 'TIMESTAMP_MICROS',
      nanos: undefined
    })
  })

  test('can be read with each compression, across many row groups and blocks', async () => {
    const schema = struct({ id: of('int64', { optional: false }), text: of('string') })
    const contents = Array.from({ length: 9000 }, (_, id) => ({
      valueSchema: schema,
      value: [id, id % 3 ? null : String(id).repeat(600)]
    }))
    const paths: string[] = []
    for (const format of ['parquet', 'avro'])
      for (const compression of ['none', 'gzip', 'snappy']) paths.push(await write({ format, compression }, contents))
    const expected = { id: contents.map(({ value }) => String(value[0])), text: contents.map(({ value }) => value[1]) }
    for (const file of await readInPython(paths)) expect(file.columns).toEqual(expected)
  })

  test('preserve random nested values, with nulls and empty lists at every level', async () => {
    const random = seededRandom()
    const chance = (probability: number) => random.int(100) < 100 * probability
    const pick = <Item>(items: readonly Item[]): Item => items[random.int(items.length)]!
    /** Returns a schema, and a function that generates a value along with its Python representation. */
    function draw(depth: number): [Schema, () => [Value, string]] {
      const optional = chance(0.6)
      const [schema, present] = drawPresent(depth)
      return [{ ...schema, optional }, () => (optional && chance(0.25) ? [null, 'None'] : present())]
    }
    function drawPresent(depth: number): ReturnType<typeof draw> {
      const kind = pick(depth === 0 ? ['boolean', 'int64'] : ['array', 'array', 'struct', 'boolean'])
      if (kind === 'boolean') return [of(kind), () => (chance(0.5) ? [true, 'True'] : [false, 'False'])]
      if (kind === 'int64')
        return [
          of(kind),
          () =>
            pick<[Value, string]>([
              [0, '0'],
              [-7, '-7'],
              [2n ** 62n, String(2n ** 62n)]
            ])
        ]
      const [[first, nextFirst], [second, nextSecond]] = [draw(depth - 1), draw(depth - 1)]
      function list(): [Value, string] {
        const items = Array.from({ length: pick([0, 1, 3]) }, nextFirst)
        return [items.map(([value]) => value), `[${items.map(([, text]) => text).join(', ')}]`]
      }
      function pair(): [Value, string] {
        const [a, b] = [nextFirst(), nextSecond()]
        return [[a[0], b[0]], `{'a': ${a[1]}, 'b': ${b[1]}}`]
      }
      return kind === 'array' ? [of(kind, { items: first }), list] : [struct({ a: first, b: second }), pair]
    }
    const count = 60 * Number(process.env['CONNECT_ROUNDS'] ?? 1)
    const drawn = Object.fromEntries(Array.from({ length: count }, (_, at) => [`c${at}`, draw(at % 5)]))
    const schema = struct(mapValues(drawn, ([it]) => it))
    const rows = Array.from({ length: 100 }, () => Object.values(drawn).map(([, next]) => next()))
    const { parquet, avro } = await readBoth(
      rows.map((row) => ({ valueSchema: schema, value: row.map(([value]) => value) }))
    )
    const expected = Object.keys(drawn).map((_, at) => rows.map((row) => (row[at]![0] === null ? null : row[at]![1])))
    expect(Object.values(parquet.columns)).toEqual(expected)
    expect(Object.values(avro.columns)).toEqual(expected)
  })

  test('infer columns from plain JSON without losing later fields or digits', async () => {
    const ids = (from: number) =>
      JSON.stringify(Object.fromEntries(Array.from({ length: 150 }, (_, at) => [from + at, 1])))
    const { parquet, avro } = await readBoth(
      json(
        `{"id":9007199254740993,"ratio":1,"exact":0.1,"mixed":1,"never":null,"nested":{"a":[]},"blank":{},"ids":${ids(0)}}`,
        `{"id":-1,"ratio":2.5,"exact":12345678901234567890.5,"mixed":{"a":"b"},"nested":{"a":[true],"__proto__":"p"},"ids":${ids(150)},"late":1e400}`
      )
    )
    expect(parquet.types).toEqual({
      id: 'int64',
      ratio: 'double',
      exact: 'decimal128(38, 1)',
      nested: 'struct<a: list<element: bool>, __proto__: string>',
      never: 'null',
      ...Object.fromEntries(['mixed', 'blank', 'ids', 'late'].map((name) => [name, 'string']))
    })
    expect(parquet.columns).toEqual({
      id: ['9007199254740993', '-1'],
      ratio: ['1.0', '2.5'],
      exact: ['0.1', '12345678901234567890.5'],
      mixed: ['1', '{"a":"b"}'],
      never: [null, null],
      nested: ["{'a': [], '__proto__': None}", "{'a': [True], '__proto__': 'p'}"],
      blank: ['{}', null],
      ids: [ids(0), ids(150)],
      late: [null, '1e400']
    })
    expect(avro.columns).toEqual(parquet.columns)
  })

  test('put values that are not objects into one column, and give fields with unusual names separate columns', async () => {
    const { parquet, avro } = await readBoth([
      ...json('"text"', '{"a.b":1,"a_b":2,"":3,"1ü":4}'),
      { valueSchema: of('int32'), value: 5 }
    ])
    const second = (text: string) => [null, text, null]
    const value = ['text', null, '5']
    expect(parquet.columns).toEqual({
      value,
      'a.b': second('1.0'),
      a_b: second('2.0'),
      '': second('3.0'),
      '1ü': second('4.0')
    })
    expect(avro.columns).toEqual({
      value,
      a_X002E_b: second('1.0'),
      a_b: second('2.0'),
      _: second('3.0'),
      _X0031__X00FC_: second('4.0')
    })
  })

  test('use the newest schema for records whose schemas alternate, and keep removed fields', async () => {
    const required = { optional: false }
    const older = struct(
      {
        id: of('int32', required),
        price: decimal(1, 5),
        code: of('int32'),
        removed: of('string', { ...required, default: 'x' })
      },
      { version: 1 }
    )
    const newer = struct(
      {
        added: of('string', { ...required, default: 'none' }),
        id: of('int64', required),
        price: decimal(3, 5),
        code: of('string')
      },
      { version: 2 }
    )
    const { parquet, avro } = await readBoth([
      { valueSchema: newer, value: ['new', 2n ** 60n, decimalBytes('1.234', 3)!, 'x'] },
      { valueSchema: older, value: [1, decimalBytes('9999.9', 1)!, 7, 'old'] }
    ])
    expect(Object.entries(parquet.columns)).toEqual([
      ['added', ['new', 'none']],
      ['id', ['1152921504606846976', '1']],
      ['price', ['1.234', '9999.900']],
      ['code', ['x', '7']],
      ['removed', [null, 'old']]
    ])
    expect(avro.columns).toEqual(parquet.columns)
  })

  test('reject a record that does not fit its column, and write the others', async () => {
    const schema = struct({ id: of('int32', { optional: false }), price: decimal(0, 2), at: columns['zoned']![0] })
    const values = [
      [null, null, null],
      [1, decimalBytes('100', 0)!, null],
      [2, null, 'noon'],
      [3, decimalBytes('99', 0)!, null]
    ]
    const contents = values.map((value) => ({ valueSchema: schema, value }))
    const { parquet, avro } = await readBoth(contents, [
      'The field id contains a null',
      'more than the 2 digits',
      'ISO 8601'
    ])
    expect([parquet.columns['id'], avro.columns['id']]).toEqual([['3'], ['3']])
  })
})

describe('CSV', () => {
  const contents = json(
    '{"=name":"=1+1","n":-1.5,"zip":"01234"}',
    '{"=name":"a;\\"b\\"\\nc","n":null,"zip":"","more":{"a":[1]}}'
  )

  test('prevents spreadsheets from interpreting text as a formula or a number', async () => {
    expect(
      readFileSync(
        await write({ format: 'csv', 'csv.delimiter': ';', 'csv.for.spreadsheets': 'true' }, contents),
        'utf8'
      )
    ).toBe(`\ufeff'=name;n;zip;more\r\n'=1+1;-1.5;'01234;\r\n"a;""b""\nc";;"";"{""a"":[1]}"\r\n`)
  })

  test('keeps the values unchanged for other programs, even with gzip or with a null in a single-column file', async () => {
    const config = { format: 'csv', compression: 'gzip' }
    const paths = [
      await write(config, contents),
      await write(config, json('{"a":null}', '{"a":1}')),
      await write(config, typed)
    ]
    const [plain, single, all] = await readInPython(paths)
    expect(plain!.columns['=name']).toEqual(['=1+1', 'a;"b"\nc'])
    expect(String(gunzipSync(readFileSync(paths[0]!)))).toMatch(/^=name,n,zip,more\r\n=1\+1,-1.5,01234,\r\n/)
    expect(single!.columns).toEqual({ a: [null, '1'], __gregor_empty: [null, null] })
    for (const name of ['long', 'date', 'instant', 'local', 'price'])
      expect(all!.columns[name]![0]).toBe(columns[name]![3])
  })
})

test('JSON lines keep all digits, and show logical types in readable form', async () => {
  const line = '{"id":9007199254740993,"price":1.10,"text":"a\\nb"}'
  const schema = struct({ price: decimal(2), date: columns['date']![0] })
  const path = await write({ compression: 'gzip' }, [
    ...json(line),
    { valueSchema: schema, value: [decimalBytes('1.5', 2)!, 0] }
  ])
  expect(path).toMatch(/orders\+0\+0000000000\.json\.gz$/)
  expect(String(gunzipSync(readFileSync(path)))).toBe(`${line}\n{"price":1.50,"date":"1970-01-01"}\n`)
})

test('decimal strings with different scales share one decimal column, and a record with NaN is rejected', async () => {
  const row = (precision: number, scale: number, price: string): Content => ({
    valueSchema: struct({ price: textDecimalSchema({ precision, scale }, true) }),
    value: [price]
  })
  const { parquet, avro } = await readBoth(
    [row(5, 3, '1.125'), row(5, 3, 'NAN'), row(8, 1, '-1234567.5')],
    ['finite numbers']
  )
  expect(parquet).toEqual({ types: { price: 'decimal128(10, 3)' }, columns: { price: ['1.125', '-1234567.500'] } })
  expect(avro.columns).toEqual(parquet.columns)
})
