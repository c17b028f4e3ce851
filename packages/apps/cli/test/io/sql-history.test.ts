import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, jest, test } from '@jest/globals'
import { SqlHistory } from '../../src/io/sql-history.ts'

const directory = mkdtempSync(join(tmpdir(), 'gregor-history-'))
afterAll(() => rmSync(directory, { recursive: true }))

test('the history is kept in a file that only its owner can read', () => {
  const file = join(directory, 'state', 'history')
  const history = new SqlHistory(file, jest.fn())
  for (const entry of ['SELECT 1;', 'SELECT 1;', '', 'SELECT 2;']) history.add(entry)
  expect(statSync(file).mode & 0o777).toBe(0o600)
  expect(new SqlHistory(file, jest.fn()).entries).toEqual(['SELECT 2;', 'SELECT 1;'])
})

test('a file that cannot be written causes one warning', () => {
  writeFileSync(join(directory, 'file'), '')
  const warn = jest.fn()
  const history = new SqlHistory(join(directory, 'file', 'history'), warn)
  for (const entry of ['SELECT 1;', 'SELECT 2;']) history.add(entry)
  expect(history.entries).toHaveLength(2)
  expect(warn.mock.calls).toEqual([[expect.stringMatching('the history is not saved')]])
})
