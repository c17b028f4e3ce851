import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { inferColumns } from '../../src/tables/infer.ts'
import { widened } from '../../src/tables/inferred/inferred-columns.ts'
import { addRecord, emptyProfile, jsonIn } from '../../src/tables/inferred/profile.ts'
import { latestOf } from '../../src/tables/latest.ts'
import type { TableDefinition } from '../../src/tables/table.ts'
import { load, parsed } from './load.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const tableOf = (texts: readonly string[]): TableDefinition => ({
  topic: 't',
  isCompacted: false,
  ...inferColumns(texts.map((text) => Buffer.from(text)))
})
const records = (values: readonly string[]): string[] => values.map((value) => `{"a":${value}}`)
const typeOf = ({ columns }: TableDefinition): string => columns.map(({ type }) => type).join()

function widen(table: TableDefinition, texts: readonly string[]): TableDefinition {
  const found = emptyProfile()
  for (const text of texts) addRecord(found, jsonIn(Buffer.from(text)))
  // A continuous query stores its tables as JSON.
  return widened(JSON.parse(JSON.stringify(table)) as TableDefinition, found)
}

const TIME = '"2026-01-02T03:04:05Z"'

describe('numbers', () => {
  test.each([
    [['10', '99.5'], 'DECIMAL(21,2)'],
    [['1e-7', '1.5e3'], 'DECIMAL(27,8)'],
    [['1.123456789012345678', '9007199254740993'], 'DECIMAL(37,18)'],
    [['1', '2', '3', '0.30000000000000004'], 'DECIMAL(37,18)'],
    [['0.5488135039273248', '12'], 'DOUBLE'],
    [['1.5e-300', '6.02e23'], 'DOUBLE'],
    [['1.5', '"NaN"'], 'DOUBLE'],
    [['1.5', '2', '3', '"NaN"'], 'DECIMAL(21,2)'],
    [['1', '2', '1'.repeat(60)], 'BIGINT'],
    [['1'.repeat(60)], 'JSON']
  ])('%j are %s', (values, type) => {
    expect(typeOf(tableOf(records(values)))).toBe(type)
  })

  test('a number that its column cannot hold is bad, not rounded', async () => {
    const floats = tableOf(records(['0.5488135039273248']))
    const rows = parsed(await load(db, floats, records(['9007199254740993', '1e-400', '0.25'])))
    expect(rows.map(({ a, _error }) => a ?? _error)).toEqual([
      'a must be DOUBLE, but is 9007199254740993',
      'a must be DOUBLE, but is 1e-400',
      0.25
    ])
  })

  test('widened columns read every number with its digits, wherever the sample ends', async () => {
    const digits = (maxLength: number) => fc.string({ unit: fc.constantFrom(...'0123456789'.split('')), maxLength })
    const amount = fc
      .tuple(fc.constantFrom('', '-'), fc.integer({ min: 1, max: 9 }), digits(17), digits(18))
      .map(([sign, first, whole, places]) => `${sign}${first}${whole}${`.${places}`.replace(/\.?0*$/, '')}`)
    const check = async (amounts: string[], sampled: number) => {
      const table = widen(tableOf(records(amounts.slice(0, sampled))), records(amounts.slice(sampled)))
      const rows = await load(db, table, records(amounts), { metadata: [] })
      expect(rows.map((row) => row.replace(/(\.\d*?)0*\}/, '$1}').replace('.}', '}'))).toEqual(records(amounts))
    }
    const amounts = fc.array(amount, { minLength: 1, maxLength: 6 })
    await fc.assert(fc.asyncProperty(amounts, fc.integer({ min: 1, max: 6 }), check), { numRuns: 150, seed: 1 })
  })
})

describe('widening', () => {
  test.each([
    ['10', '99.5', 'DECIMAL(21,2)'],
    ['10', '9223372036854775808', 'HUGEINT'],
    ['null', TIME, 'TIMESTAMP'],
    ['[]', '[{"b":1}]', 'STRUCT("b" BIGINT)[]'],
    ['{}', '{"b":true}', 'STRUCT("b" BOOLEAN)'],
    ['{"z":1}', '{"1":"x","z":1}', 'STRUCT("z" BIGINT, "1" VARCHAR)'],
    [TIME, '"2026-01-02T03:04:05.0000001Z"', 'TIMESTAMP_NS']
  ])('from %s by %s to %s', (first, later, type) => {
    expect(typeOf(widen(tableOf(records([first])), records([later])))).toBe(type)
  })

  test('odd values change no type, in the sample or after it', () => {
    expect(typeOf(tableOf(records([TIME, '"n/a"'])))).toBe('TIMESTAMP')
    expect(typeOf(tableOf(['1', '2', 'n/a']))).toBe('BIGINT')
    expect(typeOf(widen(tableOf(records(['1'])), [...records(['"x"', '"y"', '"z"', '{}']), '[]']))).toBe('BIGINT')
  })

  test('an object with ever new keys becomes a map', () => {
    const later = Array.from({ length: 300 }, (_, index) => `{"k${index}":1.5}`)
    expect(typeOf(widen(tableOf(records(['{"k":1}'])), records(later)))).toBe('MAP(VARCHAR, DECIMAL(21,2))')
  })
})

test('a foreign record leaves the types of a Kafka Connect schema alone', () => {
  const textOf = (field: object) =>
    JSON.stringify({ schema: { type: 'struct', optional: false, fields: [{ field: 'day', ...field }] }, payload: {} })
  const usual = textOf({ type: 'int32', name: 'io.debezium.time.Date' })
  for (const foreign of ['{"ping":1}', textOf({ type: 'string' })])
    expect(typeOf(tableOf([usual, usual, usual, foreign]))).toBe('JSON,STRUCT("day" DATE)')
})

test('change events that are all deletes have the columns of the deleted rows', () => {
  const { columns } = latestOf(tableOf(['{"before":{"id":1},"after":null,"op":"d"}']))
  expect(columns).toEqual([{ name: 'id', type: 'BIGINT' }])
})
