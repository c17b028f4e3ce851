import { expect, test } from '@jest/globals'
import { printTime } from '../../src/avro/times.ts'

const date = { kind: 'date', nanos: 86_400_000_000_000n } as const
const micros = { kind: 'timestamp', nanos: 1000n } as const

test("prints Debezium's infinite values by name, and other values that are out of range as numbers", () => {
  expect([2_146_033_979, -2_147_472_691, 10_000_000].map((days) => printTime(date, days))).toEqual([
    '"infinity"',
    '"-infinity"',
    '10000000'
  ])
  expect(printTime(micros, 9_223_372_036_825_200_000n)).toBe('"infinity"')
  expect(printTime(micros, -9_223_372_036_832_400_000n)).toBe('"-infinity"')
  expect(printTime({ ...micros, nanos: 1n }, 9_223_372_036_825_200_000n)).toMatch(/^"2262-04-11T/)
})
