import { expect, test } from '@jest/globals'
import { postgresKeys } from '../../../../src/connectors/postgres/keys.ts'
import { columnTypeOf } from '../../../../src/connectors/postgres/types/lookup.ts'
import { Config } from '../../../../src/kit/index.ts'

const intervalOf = (text: string, isDebezium: boolean) =>
  columnTypeOf(new Config(new Map(), postgresKeys(isDebezium)), { name: 'interval', modifier: -1 })!.parse(text)

test.each([
  ['PT1.001S', 1_001_000],
  ['P-1DT-1.001S', -86_401_001_000],
  ['P1M', 2_629_800_000_000],
  ['P1000YT0.000001S', 31_557_600_000_000_001n]
])('keeps every microsecond of the interval %s', (text, micros) => {
  expect(intervalOf(text, false)).toBe(micros)
})

test("truncates an interval as Debezium does if the connector uses Debezium's class name", () => {
  expect(intervalOf('PT1.001S', true)).toBe(1_000_999)
})
