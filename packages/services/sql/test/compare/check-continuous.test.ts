import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { checkContinuous } from '../../src/continuous/compare/check-continuous.ts'
import type { Checked } from '../../src/continuous/compare/check-view.ts'
import type { Reach } from '../../src/continuous/compare/reach.ts'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { parseSelect } from '../../src/syntax/parse.ts'
import { tables } from '../plan/tables.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const accepted: Reach[] = []
const counts = { rows: 1, missing: 0, changed: 0, extra: 0, foreign: 0, undecided: 0, failedRows: 0, badRecords: 0 }
const equal: Checked = { ...counts, rejected: 1, accepted, examples: [], warnings: [] }
const wrong: Checked = { ...equal, changed: 1, rejected: 0 }

/** The view agrees with its own plan, but not with the SELECT over the accepted records. */
async function check(select: string) {
  const [plan, query] = [await planQuery(db, { kind: 'view', select }, tables), await parseSelect(db, select)]
  const subject = { config: { options: {} }, plan, query, hasRejected: true, first: wrong }
  return checkContinuous(
    async (method, records) => (method !== 'plan' && records === accepted ? wrong : equal),
    subject
  )
}

test('a mistake of the plan is found although records were rejected', async () => {
  expect(await check('SELECT sum(v), arg_max(g, v) FROM a')).toMatchObject({ changed: 1, rejected: 1 })
})

test('a tie that only the plan confirms is accepted with a warning', async () => {
  expect(await check('SELECT DISTINCT ON (k) k, g FROM a ORDER BY v')).toMatchObject({
    changed: 0,
    warnings: [expect.stringContaining('chosen differently for 1 row')]
  })
})
