import { expect, test } from '@jest/globals'
import { barsOf, linesOf } from '../../../src/areas/sql/chart-data.ts'
import { LIVE_ROWS_MAX, ResultRows, ROWS_MAX } from '../../../src/areas/sql/result-rows.ts'

const columnsOf = (types: Record<string, string>) => Object.entries(types).map(([name, type]) => ({ name, type }))
const columns = columnsOf({ id: 'BIGINT', n: 'BIGINT' })
const change = (id: string, n: string, isDeleted = false) => ({ row: [id, n], isDeleted })

test('a live row replaces or removes the row with its key, even if the keys differ only in their last digit', () => {
  const rows = new ResultRows({ columns, key: ['id'] }, true)
  rows.apply([change('9007199254740992', '1'), change('9007199254740993', '1'), change('3', '1')])
  rows.apply([change('9007199254740992', '2'), change('3', 'null', true)])
  expect(rows.list().map(({ cells }) => cells.join())).toEqual(['9007199254740993,1', '9007199254740992,2'])
})

test.each([
  [false, ROWS_MAX, '0'],
  [true, LIVE_ROWS_MAX, String(LIVE_ROWS_MAX)]
])('a result (live: %s) keeps only %d rows and reports that it was truncated', (isLive, max, first) => {
  const rows = new ResultRows({ columns }, isLive)
  rows.apply(Array.from({ length: max }, (_, id) => change(String(id), '1')))
  expect(rows.isCut).toBe(false)
  rows.apply([change(String(max), '1')])
  const kept = rows.list()
  expect([rows.isCut, kept.length, kept[0]!.cells[0]]).toEqual([true, max, first])
})

test('a numeric id column provides the labels for bars and lines, and NULL is not drawn as zero', () => {
  const rows = ['7,1', '8,3', '9,null'].map((row) => row.split(','))
  expect(barsOf(columns, rows, 1).map(({ label, text }) => `${label}: ${text}`)).toEqual(['8: 3', '7: 1'])
  const timed = [...rows.map((row) => ['"1970-01-01T00:00:02Z"', ...row]), ['"1970-01-01T00:00:01Z"', '8', '5']]
  expect(linesOf([{ name: 'at', type: 'TIMESTAMP' }, ...columns], timed, 2)).toMatchObject({
    timesMs: [1000, 2000],
    lines: [
      { label: '7', values: [null, 1] },
      { label: '8', values: [5, 3] }
    ]
  })
})
