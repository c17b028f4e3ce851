import { expect, test } from '@jest/globals'
import { barsOf, linesOf, lonePoints } from '../../../src/areas/sql/chart-data.ts'
import { textAt, withoutRun, withTyped } from '../../../src/areas/sql/drafts.ts'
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

test('a live result keeps its rows when it gains a column', () => {
  const rows = new ResultRows({ columns, key: ['id'] }, true)
  rows.apply([change('1', '10'), change('2', '20')])
  const grown = rows.withHead({ columns: columnsOf({ id: 'BIGINT', tip: 'BIGINT', n: 'BIGINT' }), key: ['id'] })
  grown.apply([{ row: ['2', '5', '21'], isDeleted: false }])
  expect(grown.list().map(({ cells }) => cells.join())).toEqual(['2,5,21', '1,null,10'])
})

const timeCell = (ms: number): string => JSON.stringify(new Date(ms).toISOString())
const timed = columnsOf({ at: 'TIMESTAMP', n: 'BIGINT' })
const [SECOND, DAY] = [1000, 86_400_000]

test('a full live result keeps the latest times, in whatever order they arrive', () => {
  const rows = new ResultRows({ columns: timed, key: ['at'] }, true)
  const seconds = Array.from({ length: LIVE_ROWS_MAX + 500 }, (_, index) => LIVE_ROWS_MAX + 499 - index)
  rows.apply(seconds.map((second) => change(timeCell(second * SECOND), '1')))
  rows.apply([change(timeCell(0), '2')])
  expect(rows.list().map(({ cells }) => cells[0])).toEqual(
    seconds.slice(0, -500).map((second) => timeCell(second * SECOND))
  )
})

test('a full live result without times keeps a row that has just changed', () => {
  const rows = new ResultRows({ columns, key: ['id'] }, true)
  rows.apply(Array.from({ length: LIVE_ROWS_MAX }, (_, id) => change(String(id), '1')))
  rows.apply([change('0', '2'), change('-1', '1')])
  expect(
    rows
      .list()
      .map(({ cells }) => cells.join())
      .slice(-2)
  ).toEqual(['2,1', '0,2'])
})

test.each([
  ['windows', [0, 5, 10, 20, 25].map((second) => second * SECOND), '111-11'],
  ['windows of which none are adjacent', [5, 15, 25].map((second) => second * SECOND), '1-1-1'],
  ['days with a change of the clocks', [0, DAY, 2 * DAY - 3_600_000, 4 * DAY - 3_600_000], '111-1'],
  ['months', [0, 1, 2, 4].map((month) => Date.UTC(2026, month)), '111-1'],
  ['single records', [3, 1017, 1950, 3100, 60_001], '1111-1']
])('the line through %s is interrupted where rows are missing', (_, timesMs, drawn) => {
  const { lines } = linesOf(
    timed,
    timesMs.map((ms) => [timeCell(ms), '1']),
    1
  )
  expect(lines[0]!.values.map((value) => value ?? '-').join('')).toBe(drawn)
})

test("the windows' ends show a gap that their starts do not, and a point between gaps gets a dot", () => {
  const rows = [0, 60].map((second) => [timeCell(second * SECOND), timeCell((second + 5) * SECOND), '1'])
  const { lines } = linesOf(columnsOf({ start: 'TIMESTAMP', end: 'TIMESTAMP', n: 'BIGINT' }), rows, 2)
  expect(lines[0]!.values).toEqual([1, null, 1])
  expect(lonePoints([1, null, 2, undefined, 3, null, 0])).toEqual([0, 6])
})

test('typed text returns at its address and at the bare one, until it is run', () => {
  const drafts = withTyped([], 'SELECT 1', 'SELECT 12')
  expect(['SELECT 1', '', 'SELECT 2'].map((shared) => textAt(drafts, shared))).toEqual([
    'SELECT 12',
    'SELECT 12',
    'SELECT 2'
  ])
  expect(textAt(withoutRun(drafts, 'SELECT 12'), 'SELECT 1')).toBe('SELECT 1')
})
