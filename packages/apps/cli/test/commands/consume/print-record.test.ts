import { describe, expect, test } from '@jest/globals'
import type { KafkaRecord } from '@gregor/protocol'
import { PrintBuffer } from '../../../src/format/print-buffer.ts'
import { type PrintOptions, recordPrinter } from '../../../src/commands/consume/print-record.ts'

const place = { topic: 'orders', partition: 2 }
const record = {
  offset: 7,
  timestamp: 1_700_000_000_000,
  key: Buffer.from('k'),
  value: Buffer.from('v\u001b[0m'),
  headers: [
    { key: 'a', value: Buffer.from('1') },
    { key: 'b', value: null }
  ]
}

function recordLine(from: typeof place, what: KafkaRecord, options: PrintOptions): string {
  const output = new PrintBuffer()
  recordPrinter(options)(from, what, output)
  return output.take().toString('latin1').slice(0, -1)
}

describe('recordPrinter', () => {
  test('prints the value, optionally preceded by the headers and key', () => {
    expect(recordLine(place, record, { terminal: false })).toBe('v\u001b[0m')
    expect(recordLine(place, record, { terminal: false, keys: true, headers: true })).toBe('a=1,b=null\tk\tv\u001b[0m')
  })

  test('prints binary data unchanged', () => {
    const value = Buffer.from([0x08, 0x96, 0xff, 0x00])
    expect(recordLine(place, { ...record, value }, { terminal: false })).toBe(value.toString('latin1'))
    expect(recordLine(place, { ...record, value }, { terminal: false, format: '%v' })).toBe(value.toString('latin1'))
  })

  test('escapes control characters for a terminal', () => {
    expect(recordLine(place, record, { terminal: true })).toBe('v\\x1b[0m')
  })

  test('fills in a template', () => {
    const format = '%t-%p@%o %T\\t%k=%v %h %%'
    expect(recordLine(place, { ...record, value: null }, { terminal: false, format })).toBe(
      'orders-2@7 2023-11-14T22:13:20.000Z\tk=null a=1,b=null %'
    )
  })

  test('prints JSON, with base64 for data that is not UTF-8', () => {
    const line = recordLine(place, { ...record, key: null, value: Buffer.from([255]) }, { terminal: false, json: true })
    expect(JSON.parse(line)).toEqual({
      topic: 'orders',
      partition: 2,
      offset: 7,
      timestamp: 1_700_000_000_000,
      key: null,
      value: { base64: '/w==' },
      headers: [
        { key: 'a', value: '1' },
        { key: 'b', value: null }
      ]
    })
  })
})
