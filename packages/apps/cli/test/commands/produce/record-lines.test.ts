import { describe, expect, test } from '@jest/globals'
import { type LineForm, LineParser } from '../../../src/commands/produce/record-lines.ts'

const nowMs = 1000
const parse = (content: string, form: LineForm) =>
  new LineParser(form).recordsOf(
    content.split('\n').map((line) => Buffer.from(line)),
    nowMs
  )
const text = (content: string, form: Omit<LineForm, 'lines'> = {}) => parse(content, { ...form, lines: 'text' })
const json = (content: string) => parse(content, { lines: 'json' })
const keysAndValues = (records: ReturnType<typeof parse>) =>
  records.map(({ key, value }) => [key && Buffer.from(key).toString(), value && Buffer.from(value).toString()])

describe('parsing text lines', () => {
  test('splits a line into key and value at the first separator, and adds the headers', () => {
    expect(text('a=b')[0]).toEqual({ key: null, value: Buffer.from('a=b'), headers: [], timestamp: nowMs, line: 1 })
    const record = text('a=b=c', { keySeparator: '=', header: [['h', 'x']] })[0]!
    expect(record).toMatchObject({ key: Buffer.from('a'), value: Buffer.from('b=c') })
    expect(record.headers).toEqual([{ key: 'h', value: Buffer.from('x') }])
  })

  test('keeps an empty value, or optionally converts it to null', () => {
    expect(text('a:', { keySeparator: ':' })[0]!.value).toEqual(Buffer.alloc(0))
    expect(text('a:', { keySeparator: ':', nullValue: true })[0]!.value).toBeNull()
  })

  test('treats an empty line as an empty value', () => {
    expect(keysAndValues(text('a\n\nb'))).toEqual([
      [null, 'a'],
      [null, ''],
      [null, 'b']
    ])
  })

  test('rejects a line that has no separator, and allows an empty line only at the end', () => {
    expect(() => text('b:c\na', { keySeparator: ':' })).toThrow('line 2 has no ":" between key and value')
    expect(() => text('a:b\n\nb:c', { keySeparator: ':' })).toThrow('line 2 has no ":" between key and value')
    expect(keysAndValues(text('a:b\n\n', { keySeparator: ':' }))).toEqual([['a', 'b']])
  })
})

describe('parsing JSON lines', () => {
  test('reads strings, objects, base64, null, the partition and the timestamp', () => {
    const document = {
      key: 'k',
      value: { a: 1 },
      headers: [{ key: 'h', value: { base64: 'AP8=' } }],
      partition: 2,
      timestamp: 5
    }
    const { partition, ...record } = json(JSON.stringify(document))[0]!
    expect(partition).toBe(2)
    expect(record).toEqual({
      key: Buffer.from('k'),
      value: Buffer.from('{"a":1}'),
      headers: [{ key: 'h', value: Buffer.from([0, 255]) }],
      timestamp: 5,
      line: 1
    })
    expect(json('{}')[0]!).toMatchObject({ key: null, value: null, timestamp: nowMs })
  })

  test.each([
    ['{"value": {"id": 12345678901234567890, "p": 1.10}}', null, '{"id": 12345678901234567890, "p": 1.10}'],
    ['{"value":1.0,"key":9007199254740993}', '9007199254740993', '1.0'],
    ['{"value":[1e400,"]}",{"a":"\\"}"}] , "key" : "a"}', 'a', '[1e400,"]}",{"a":"\\"}"}]'],
    ['{"value":1,"value":{"b":[]}}', null, '{"b":[]}'],
    ['{"valu\\u0065":true}', null, 'true']
  ])('%s: writes a non-string value exactly as it appears in the input', (line, key, value) => {
    expect(keysAndValues(json(line))).toEqual([[key, value]])
  })

  test('skips empty lines', () => {
    expect(keysAndValues(json('{"value":"a"}\n\n{"value":"b"}\n'))).toEqual([
      [null, 'a'],
      [null, 'b']
    ])
  })

  test.each([
    ['{', 'line 2 is not JSON'],
    ['[1]', 'line 2 is not a JSON object'],
    ['{"id":1,"name":"a"}', 'line 2 has an unknown field "id"'],
    ['{"partition":-1}', 'line 2: partition must be a non-negative integer'],
    ['{"timestamp":"now"}', 'line 2: timestamp must be milliseconds since 1970'],
    ['{"headers":[{"value":"x"}]}', 'line 2: headers must be an object, or a list of']
  ])('rejects %s with: %s', (line, message) => {
    expect(() => json(`{}\n${line}`)).toThrow(message)
  })
})

describe('parsing JSON lines without changing data', () => {
  test.each(['{"a":9007199254740993,"b":1.10}', '[ {"key":"a","value":9007199254740993} , {"value":1.10,"key":"b"} ]'])(
    'preserves the exact digits of numeric header values in %s',
    (headers) => {
      const [record] = json(`{"value":"v","headers":${headers}}`)
      expect(record!.headers!.map(({ value }) => String(value))).toEqual(['9007199254740993', '1.10'])
    }
  )

  test.each([
    ['{"value":{"base64":"no base64!"}}', 'value'],
    ['{"key":"\\ud83d"}', 'key'],
    ['{"headers":{"a":{"base64":"A"}}}', 'header a']
  ])('rejects %s', (line, field) => {
    expect(() => json(line)).toThrow(`line 1: ${field} must be valid Unicode`)
  })

  test('rejects a line encoded in Latin-1', () => {
    const line = Buffer.from('{"value":"Zürich"}', 'latin1')
    expect(() => new LineParser({ lines: 'json' }).recordsOf([line], nowMs)).toThrow('line 1 is not UTF-8')
  })
})
