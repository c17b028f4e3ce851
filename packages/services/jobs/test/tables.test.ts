import { expect, test } from '@jest/globals'
import { combineTables } from '../src/core/tables.ts'
import type { TableReport } from '../src/task.ts'

test('shows a table as stopped if any task has stopped it, also while the job is paused', () => {
  const ofTasks: TableReport[][] = [
    [
      { name: 'a', state: 'streaming' },
      { name: 'b', state: 'streaming' }
    ],
    [{ name: 'b', state: 'stopped', reason: 'No permission.' }]
  ]
  expect(combineTables(ofTasks, 'paused').tables).toEqual([
    { name: 'b', state: 'stopped', reason: 'No permission.', task: 1 },
    { name: 'a', state: 'paused' }
  ])
})

test.each([
  [10, 1000],
  [1500, 1500]
])('lists all of %i stopped tables, and others only up to a limit', (stopped, listed) => {
  const all = Array.from({ length: 3000 }, (_, at): TableReport => {
    return { name: `t${at}`, state: at >= 3000 - stopped ? 'stopped' : 'streaming' }
  })
  const { tables = [], tableCount } = combineTables([all], 'running')
  expect([tables.filter(({ state }) => state === 'stopped').length, tables.length, tableCount]).toEqual([
    stopped,
    listed,
    3000
  ])
})
