import { expect, test } from '@jest/globals'
import { readBytes } from '../../support/read-bytes.ts'

const format = 'jsonl'

test('keeps all digits, skips blank lines, and rejects only the line that is not JSON', async () => {
  const exact = '{"id":9007199254740993,"amount":0.10000000000000000001}'
  const { texts, rows } = await readBytes(`\ufeff${exact}\r\n\r\n{"id":\r\n[1]`, { format })
  expect(texts).toEqual([exact, expect.stringContaining('line 3 is not JSON'), '[1]'])
  expect(rows.map(({ line }) => line)).toEqual([1, 3, 4])
})

test('a pretty-printed JSON document produces a single error for the whole file', async () => {
  expect((await readBytes('[\n  {"a":1},\n  {"a":2}\n]\n', { format })).texts).toEqual([
    expect.stringContaining('one value per line')
  ])
})

test('an array of objects on one line is unreadable too', async () => {
  expect((await readBytes('[{"a":1},{"a":2}]', { format })).texts).toEqual([
    expect.stringContaining('one value per line')
  ])
})
