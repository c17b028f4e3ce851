import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import { hasWiderInputs } from '../../src/continuous/widen/wider-inputs.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { table } from '../plan/tables.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

test.each([
  ['BIGINT', 'DECIMAL(12,2)', true],
  ['INTEGER', 'BIGINT', true],
  ['DECIMAL(12,2)', 'DOUBLE', true],
  ['TIMESTAMP', 'TIMESTAMP_NS', true],
  ['STRUCT(a BIGINT)[]', 'STRUCT(a DECIMAL(12,2))[]', true],
  ['DECIMAL(12,4)', 'DECIMAL(20,2)', false],
  ['DOUBLE', 'FLOAT', false],
  ['TIMESTAMP_NS', 'TIMESTAMP', false],
  ['VARCHAR', 'BIGINT', false],
  ['STRUCT(a BIGINT)', 'STRUCT(a BIGINT, b BIGINT)', false]
])('a column of the type %s is widened by %s: %s', async (before, after, expected) => {
  const planWith = (v: string, unread: string) =>
    planQuery(db, { kind: 'view', select: 'SELECT count(v) FROM a' }, new Map([table('a', { v, unread })]))
  expect(hasWiderInputs(await planWith(before, 'VARCHAR'), await planWith(after, 'BOOLEAN'))).toBe(expected)
})
