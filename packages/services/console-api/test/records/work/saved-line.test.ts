import { expect, test } from '@jest/globals'
import { createDecoder } from '../../../src/records/work/decode.ts'
import { savedLine } from '../../../src/records/work/saved-line.ts'

const decode = createDecoder({ key: 'auto', value: 'auto' }, () => undefined)
const record = {
  offset: 5,
  timestamp: 0,
  key: Buffer.from('0020000000000001', 'hex'),
  value: Buffer.from('{\r\n  "n": 1.10}'),
  headers: [
    { key: 'a', value: null },
    { key: 'a', value: Buffer.from([255]) }
  ]
}
const place = '"topic":"t","partition":2,"offset":5,"timestamp":0'
const headers = '[{"key":"a","value":null},{"key":"a","value":{"base64":"/w=="}}]'

test.each([
  [
    'jsonl',
    `{${place},"key":9007199254740993,"value":{"n": 1.10},"headers":${headers},"keyFormat":"Long (guess)","valueFormat":"text"}\n`
  ],
  [
    'exact',
    `{${place},"key":"\\u0000 ${'\\u0000'.repeat(5)}\\u0001","value":"{\\r\\n  \\"n\\": 1.10}","headers":${headers}}\n`
  ],
  [
    'csv',
    `"t","2","5","1970-01-01T00:00:00.000Z","'9007199254740993","{\r\n  ""n"": 1.10}","${headers.replaceAll('"', '""')}","Long (guess)","text"\r\n`
  ]
] as const)('writes a record as %s', (format, line) => {
  expect(savedLine({ topic: 't', partition: 2, format }, record, decode)).toBe(line)
})

test('CSV distinguishes null, empty and binary data', () => {
  const line = (key: Buffer | null, value: Buffer): string =>
    savedLine({ topic: 't', partition: 2, format: 'csv-semicolon' }, { ...record, key, value, headers: [] }, decode)
  expect(line(null, Buffer.alloc(0))).toContain(';"";"";"";"null";"text"\r\n')
  expect(line(null, Buffer.from([8, 255, 0]))).toContain(';"";"CP8A";"";"null";"base64"\r\n')
})

test.each(['{a:1}', '['.repeat(500) + ']'.repeat(500)])('saves invalid or very deep JSON as a string (%#)', (text) => {
  const line = savedLine({ topic: 't', partition: 2, format: 'jsonl' }, { ...record, value: Buffer.from(text) }, decode)
  expect(JSON.parse(line)).toMatchObject({ value: text })
})
