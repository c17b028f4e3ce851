import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import type { Filter } from '../../../src/records/filter/condition.ts'
import { noCoverage } from '../../../src/records/read/coverage.ts'
import { createDecoder } from '../../../src/records/work/decode.ts'
import { compileFilter } from '../../../src/records/work/filter.ts'

const record = {
  offset: 0,
  timestamp: 0,
  key: Buffer.from('order-7'),
  value: Buffer.from(
    '{"id":9007199254740993,"to":{"city":"K\\u00f6ln"},"items":[{"n":1},{"n":2}],"a.b":null,"sum":"x = y"}'
  ),
  headers: [
    { key: 'trace', value: Buffer.from('abc') },
    { key: 'raw', value: Buffer.from([0xca, 0xfe]) }
  ]
}
const decode = createDecoder({ key: 'auto', value: 'auto' }, () => undefined)

test.each<[Partial<Filter>, unknown]>([
  [{}, true],
  [{ search: 'ORDER' }, true],
  [{ search: 'order', scope: 'value' }, false],
  [{ search: 'trace', scope: 'headers' }, true],
  [{ search: 'ca fe' }, true],
  [{ search: 'id = 9007199254740993' }, true],
  [{ search: 'id = 9007199254740992' }, false],
  [{ search: 'id = "9007199254740993"' }, false],
  [{ search: '$.to.city = Köln' }, true],
  [{ search: 'items.n = 2' }, true],
  [{ search: 'items[0].n = 2' }, false],
  [{ search: 'a.b = null' }, true],
  [{ search: 'absent = null' }, false],
  [{ search: 'trace = abc' }, true],
  [{ search: 'x = y' }, true],
  [{ search: '"x = y"' }, true],
  [{ search: '/^order-\\d$/' }, true],
  [{ search: '/ORDER/' }, false],
  [{ search: '/ORDER/i' }, true],
  [{ search: '/(.*.*)*!/' }, false],
  [{ search: '/(/' }, expect.stringContaining('The pattern is invalid')],
  [{ key: 'order-7' }, true],
  [{ key: 'order' }, false]
])('the filter %j returns %p', (filter, expected) => {
  const matches = compileFilter({ search: '', scope: 'all', ...filter }, decode)
  expect(matches.ok ? matches.value(record, 0, noCoverage()) : matches.error).toEqual(expected)
})

type Data = string | Buffer | null
const hex = (digits: string): Buffer => Buffer.from(digits, 'hex')
const bytesOf = (data: Data): Buffer | null => (typeof data === 'string' ? Buffer.from(data) : data)

/**
 * Returns the indexes of the matching records. Each record is either a value, or an array that holds the key, the value
 * and the `trace-id` header.
 */
function find(
  search: string,
  records: readonly (Data | readonly Data[])[],
  coverage = noCoverage(),
  zone = 'UTC'
): number[] {
  const matches = compileFilter({ search, scope: 'all', zone }, decode)
  if (!matches.ok) throw new Error(matches.error)
  return records.flatMap((data, offset) => {
    const [key = null, value = null, trace] = (Array.isArray(data) ? data : [null, data]).map(bytesOf)
    const headers = trace === undefined ? [] : [{ key: 'trace-id', value: trace }]
    return matches.value({ offset, timestamp: offset * 86_400_000, key, value, headers }, 3, coverage) ? [offset] : []
  })
}

describe('text', () => {
  const escaped = (text: string): string =>
    text.replaceAll(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)

  test.each([
    ['MÜLLER', String.raw`{"a":"M\u00FCller"}`],
    ['Müller', 'Mu\u0308ller'],
    ['Mu\u0308ller', 'Müller'],
    ['müller', String.raw`{"a":"{\"b\":\"Mu\\u0308ller\"}"}`],
    [String.raw`M\u00fcller`, 'Müller'],
    ['😀', String.raw`"\ud83d\ude00"`],
    ['shop.example/cart', String.raw`"https:\/\/shop.example\/cart"`],
    ['<b>R&D', String.raw`"\u003cb\u003eR\u0026D"`],
    ['O’Brien', String.raw`"O\u0027Brien"`],
    [String.raw`C:\new\table`, String.raw`"C:\\new\\table"`],
    ['say "hi"', String.raw`"say \"hi\""`],
    ['STRASSE', String.raw`"Stra\u00dfe"`],
    ['istanbul', 'İSTANBUL'],
    ['οδοσ', 'ΟΔΟΣ'],
    ['abc', 'abc\0']
  ])('%s finds %s', (search, value) => {
    expect(find(search, ['other', value])).toEqual([1])
  })

  test('finds quoted text regardless of its escaping and Unicode normalization', () => {
    const text = fc.string({ unit: fc.constantFrom(...Array.from('aZ üÉ東😀/\\"<한ß')), minLength: 1 })
    fc.assert(
      fc.property(text, fc.constantFrom('NFC', 'NFD'), (typed, form) => {
        const stored = typed.normalize(form)
        const values = [stored, JSON.stringify({ a: stored }), `{"a":"${escaped(stored)}"}`]
        expect(find(JSON.stringify(typed), values)).toEqual([0, 1, 2])
        expect(find(`a = ${JSON.stringify(typed)}`, values)).toEqual([1, 2])
      })
    )
  })

  test('finds any text that a log line contains, even if the text looks like a filter', () => {
    const pieces = fc.constantFrom(
      ...'a b 1 = : > < != ( ) [ { " , & / . * - ://'.split(' '),
      ' ',
      ' and ',
      ' or ',
      ' is ',
      'not '
    )
    fc.assert(
      fc.property(fc.array(pieces, { minLength: 1, maxLength: 8 }), (parts) => {
        const typed = `a${parts.join('')}`
        expect(find(typed, [`log ${typed} end`])).toEqual([0])
      }),
      { numRuns: 500 }
    )
  })
})

describe('conditions', () => {
  const records = [
    ['k-1', '{"id": 1, "status": "paid", "total": 20, "name": "Zo\\u00eb M\\u00fcller", "tags": ["a", "b"]}', 'abc'],
    [
      '{"shop":7}',
      '{"id":12,"status":"failed","total":150.50,"to":{"city":"Oslo","id":1},"at":"2026-03-01T12:00:00+02:00"}'
    ],
    '{"id":9007199254740993,"status":"open","total":"1e3","items":[{"n":1},{"n":5}],"title":"War and Peace","x y":true}',
    'level=error code=500 msg="no route" GET https://shop.example/?a=b&c=d',
    [hex('000000000000002a'), hex('82a6737461747573a66661696c6564a5746f74616c07'), hex('00000007')],
    ['gone', null]
  ]

  test.each<[string, number[]]>([
    ...[
      'status=failed',
      'status:failed',
      'Status == FAILED',
      '"status": "failed",',
      "status = 'failed'",
      '“status”: “failed”',
      'status = „failed“',
      '{"status": "failed"}',
      'value.status === "failed"',
      '$.status=fail*',
      'status is failed',
      "where status = 'failed'",
      'status contains ail'
    ].map((search): [string, number[]] => [search, [1, 4]]),
    ['status != paid', [1, 2, 4]],
    ['status <> "paid"', [1, 2, 4]],
    ['not status = paid', [1, 2, 3, 4, 5]],
    ['total > 100', [1, 2]],
    ['total:>=150.5', [1, 2]],
    ['total<20', [4]],
    ['total ≤ 20', [0, 4]],
    ['total > -1', [0, 1, 2, 4]],
    ['total = 150.5', [1]],
    ['total = 1000', [2]],
    ['id > 9007199254740992', [2]],
    ['id > 9007199254740993', []],
    ['id = 1', [0]],
    ['"id": 1', [0, 1]],
    ['"total": 2', []],
    ['"n": 5 } ]', [2]],
    ['"n":1},{"n":5', [2]],
    ['city = oslo', [1]],
    ['.city = oslo', []],
    ['"to": {"city": "Oslo"}', [1]],
    ['tags = b', [0]],
    ['tags != b', []],
    ['tags = ["a", "b"]', [0]],
    ['items[*].n > 4', [2]],
    ['items[0].n > 4', []],
    ['["x y"] = true', [2]],
    ['to:*', [1]],
    ['name = Zoë Müller and id = 1', [0]],
    ['title = War and Peace', [2]],
    ['status = failed AND total > 100', [1]],
    ['status=failed total>100', [1]],
    ['"id": 12, "status": "failed"', [1]],
    ['status=paid || status=open && id=1', [0]],
    ['(status=paid or status=open) and total > 100', [2]],
    ['status = paid or open', [0, 2]],
    ['status = failed and oslo', [1]],
    ['status in (paid, "open")', [0, 2]],
    ['status not in [paid, open]', [1, 4]],
    ['Müller or Oslo', [0, 1]],
    ['no such route or shop', []],
    ['at >= 2026-03-01 and at < 2026-03-01T10:00:01Z', [1]],
    ['timestamp < 1970-01-01 00:01', [0]],
    ['partition = 3 and offset >= 5', [5]],
    ['key = k-1', [0]],
    ['key.shop = 7', [1]],
    ['key > 41', [4]],
    ['value is null', [5]],
    ['headers contains AB', [0]],
    ['headers.trace-id = abc', [0]],
    ['headers["trace-id"] = 7', [4]],
    ['code >= 500 and msg = "no route"', [3]],
    ['https://shop.example/?a=b&c=d', [3]],
    ['/Zoë M.ller/', [0]]
  ])('%s finds the records %j', (search, expected) => {
    expect(find(search, records)).toEqual(expected)
  })

  test.each([
    ['ISO 8601', (ms: number) => `"${new Date(ms).toISOString()}"`],
    ['days', (ms: number) => Math.floor(ms / 86_400_000)],
    ['seconds', (ms: number) => ms / 1000],
    ['milliseconds', (ms: number) => ms],
    ['microseconds', (ms: number) => `${ms}123`],
    ['nanoseconds', (ms: number) => `${ms}123456`],
    ['quoted milliseconds', (ms: number) => `"${ms}"`]
  ])('compares a date with a timestamp that is given in %s', (_, write) => {
    const times = ['1985-06-01T00:00Z', '2026-01-31T14:30Z', '2026-02-01T00:00Z', '2200-01-01T00:00Z']
    const values = times.map((time) => `{"at":${write(Date.parse(time))}}`)
    expect(find('at < 2026-02-01', values)).toEqual([0, 1])
    expect(find('at >= 2026-02-01', values)).toEqual([2, 3])
    expect(find('at = 2026-01-31', values)).toEqual([1])
    expect(find('at != 2026-01-31', values)).toEqual([0, 2, 3])
    expect(find('at in (1985-06-01, 2026-02-01T01:00+01:00)', values)).toEqual([0, 2])
  })

  test('a time matches the whole minute or second that it names', () => {
    const values = ['30:00', '30:00.5', '30:59', '31:00'].map((time) => `{"at":"2026-01-31T14:${time}Z"}`)
    expect(find('at = 2026-01-31 14:30', values)).toEqual([0, 1, 2])
    expect(find('at = 2026-01-31T14:30:00Z', values)).toEqual([0, 1])
    expect(find('at = 2026-01-31T14:30:00.500Z', values)).toEqual([1])
  })

  test('a field name from a .proto file matches its JSON name, unless the record has both names', () => {
    const values = ['{"shipTo":{"zipCode":"7"},"id":1}', '{"ship_to":{"zip_code":8},"shipTo":{"zipCode":7},"_id":1}']
    const coverage = noCoverage()
    expect(find('ship_to.zip_code = 7', values)).toEqual([0])
    expect(find('zip_code > 6', values)).toEqual([0, 1])
    expect(find('_id = 1', values)).toEqual([1])
    expect(find('zip_code = 9', values.slice(0, 1), coverage)).toEqual([])
    expect(coverage.fields).toEqual(['zip_code'])
  })

  test.each(['status=failed', 'status:failed', 'status = failed'])(
    '%s matches only whole names and values',
    (search) => {
      const others = ['prev_', 'prev-', 'prev.', 'sub', 'é'].map((prefix) => prefix + search)
      others.push(...['_over', '-over', '.2', 'X'].map((suffix) => search + suffix))
      const records = others.flatMap((text) => [
        text,
        `status=ok ${text}`,
        JSON.stringify({ status: 'ok', note: text })
      ])
      expect(find(search, [...records, '{"prev_status":"failed"}'])).toEqual([])
      const hits = [`prev_${search} ${search}`, `run --${search}.`, JSON.stringify({ log: `first\n${search}` })]
      expect(find(search, hits)).toEqual([0, 1, 2])
    }
  )

  test('a number in a log line does not match a longer number', () => {
    expect(find('id=1', ['id=12', 'id=1.5', 'uid=1', 'id=1, id=2', '{"url":"/?id=12"}', '{"url":"/?id=1&a"}'])).toEqual(
      [3, 5]
    )
  })

  test('a time without a zone is in the zone of the console, also on the day when clocks change', () => {
    const times = ['28T22:59Z', '28T23:00Z', '29T21:59Z', '29T22:00Z'].map((time) => `2026-03-${time}`)
    const inBerlin = (search: string, values: unknown[]) =>
      find(
        search,
        values.map((at) => JSON.stringify({ at })),
        noCoverage(),
        'Europe/Berlin'
      )
    expect(inBerlin('at = 2026-03-29', times)).toEqual([1, 2])
    expect(inBerlin('at >= 2026-03-29 23:59', times.map(Date.parse))).toEqual([2, 3])
    expect(inBerlin('at >= 2026-03-29T22:00Z', times)).toEqual([3])
    // Days and clock readings in a record are compared as they are written.
    expect(inBerlin('at = 2026-03-29', ['2026-03-29', '2026-03-29 23:30', '2026-03-28 23:30', 20_541])).toEqual([
      0, 1, 3
    ])
    expect(() => find('at = 2026-03-29', [], noCoverage(), 'Nowhere')).toThrow('does not know the time zone')
  })

  test('a value can be a URL with a query string', () => {
    const values = ['d', 'e'].map((last) => `{"url":"https://a.example/?b=c&d=${last}"}`)
    expect(find('url = https://a.example/?b=c&d=e', values)).toEqual([1])
  })

  test('reports the fields that it saw, and the records that it could not decode', () => {
    const coverage = noCoverage()
    expect(find('status = none and total > 1 and staus = 1', [...records, hex('08ff01ff07')], coverage)).toEqual([])
    expect(coverage).toEqual({
      skipped: 0,
      undecoded: 1,
      cause: 'value: not UTF-8',
      guessed: 1,
      fields: ['status', 'total']
    })
  })
})
