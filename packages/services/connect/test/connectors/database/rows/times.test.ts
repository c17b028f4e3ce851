import { expect, test } from '@jest/globals'
import { RecordError } from '@gregor/data'
import type { Column } from '../../../../src/connectors/database/database.ts'
import { fitTemporal, untypedTemporal } from '../../../../src/connectors/database/rows/times.ts'

const [millis, micros] = ['1767323045000', '1767323045000000']
const read = (text: string, scale: number) => untypedTemporal(text, { kind: 'timestamp', scale } as Column, true)

test("in a change event without a schema, the column's precision determines the unit of a timestamp", () => {
  expect([read(millis, 3), read(micros, 6)]).toEqual(Array(2).fill(expect.stringMatching(/^2026-01-02T03:04:05/)))
})

test.each([
  [millis, 6],
  [micros, 3],
  ['631152000000', 6],
  ['253402300799999', 6],
  ['100000000000000', 3],
  [`${micros}000`, 6]
])('%s is rejected for precision %i, because its unit does not match that precision', (text, scale) => {
  expect(() => read(text, scale)).toThrow(RecordError)
})

test.each([true, false])(
  'a time of day that could be in a coarser unit is rejected (change event: %s)',
  (isEnvelope) => {
    expect(() => untypedTemporal('36000', { kind: 'time', scale: 6 } as Column, isEnvelope)).toThrow(RecordError)
  }
)

const withoutZone = (text: string) => fitTemporal(text, { kind: 'timestamp' } as Column, 'postgres')

test.each([
  ['2026-01-31 12:00:00+01', '2026-01-31T11:00:00'],
  ['2026-01-31 12:00:00 UTC', '2026-01-31 12:00:00'],
  ['2026-01-31 01:00:00 PM', '2026-01-31 01:00:00 PM']
])('in a column without a time zone, %s is stored as %s', (text, stored) => expect(withoutZone(text)).toBe(stored))

test.each(['20260131T120000+0100', '2026-01-31 12:00:00 EST', '2026-01-31 12:00 Europe/Berlin'])(
  '%s is rejected, because Postgres would ignore its zone',
  (text) => expect(() => withoutZone(text)).toThrow('cannot be converted to UTC')
)

test('nanoseconds are rejected unless they are zero', () => {
  expect(withoutZone('2026-01-31T12:00:00.123456000')).toBe('2026-01-31T12:00:00.123456000')
  expect(() => withoutZone('2026-01-31T12:00:00.123456789Z')).toThrow('only 6 decimal places')
})
