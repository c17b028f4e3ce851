import { expect, test } from '@jest/globals'
import type { Column } from '../../../../src/connectors/database/database.ts'
import { untypedTemporal } from '../../../../src/connectors/database/rows/times.ts'
import { RecordError } from '../../../../src/kit/index.ts'

const [millis, micros] = ['1767323045000', '1767323045000000']
const read = (text: string, scale: number) => untypedTemporal(text, { kind: 'timestamp', scale } as Column, true)

test("a timestamp in a change event without a schema has the unit of the column's precision", () => {
  expect([read(millis, 3), read(micros, 6)]).toEqual(Array(2).fill(expect.stringMatching(/^2026-01-02T03:04:05/)))
})

test.each([
  [millis, 6],
  [micros, 3]
])('%s is rejected for the precision %i, because it has the other unit', (text, scale) => {
  expect(() => read(text, scale)).toThrow(RecordError)
})
