import { expect, test } from '@jest/globals'
import { ok } from '@gregor/base'
import { StatementTimeout } from '../../src/http/statement-timeout.ts'

const REPLACE = 'CREATE OR REPLACE MATERIALIZED VIEW v AS SELECT count(*) FROM t'

test.each([
  ['SELECT * FROM t', 'within 2 s. Filter by _timestamp'],
  ['VERIFY v', 'within 2 s. To allow more time'],
  [REPLACE, 'No query was created or replaced.'],
  ['CREATE OR REPLACE TABLE t (n INT)', 'It may have taken effect.'],
  ['DROP STREAM s', 'It may have taken effect.']
])('the timeout of %s', (sql, text) => {
  expect(new StatementTimeout(sql).error(2000).message).toContain(text)
})

test('a timeout says whether the definition was stored', async () => {
  const timeout = new StatementTimeout(REPLACE)
  const storing = timeout.watching({ 'sql.replace': async () => ok(null) })['sql.replace']!(null)
  expect(timeout.error(2000).message).toContain('The definition may have been stored.')
  await storing
  expect(timeout.error(2000).message).toContain('The definition was stored')
})
