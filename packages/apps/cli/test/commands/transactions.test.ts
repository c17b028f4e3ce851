import { expect, jest, test } from '@jest/globals'
import type { Session } from '@gregor/admin'
import { listTransactions } from '@gregor/admin/transactions'
import { listOpen, listText } from '../../src/commands/transactions.ts'

test('the list marks a hanging transaction, and abbreviates the list of partitions that it blocks', () => {
  const holds = Array.from({ length: 200 }, (_, partition) => ({ topic: 't', partition, offset: 0, waiting: 1 }))
  const times = { startMs: 5, ageMs: 7_260_000, timeoutMs: null }
  const orphan = { id: null, producerId: 7, producerEpoch: 0, state: 'Ongoing', hanging: true, holds, ...times }
  expect(listText([orphan], []).split('\n')[1]!.split(/ {2,}/)).toEqual([
    '(no coordinator)',
    '7',
    'Ongoing (hanging)',
    '5',
    '2 h 1 min',
    '-',
    't-0,t-1,t-2,t-3,t-4 and 195 more'
  ])
})

test('the output for an empty list says whether transactions may be missing', () => {
  expect(listText([], [])).toBe('no open transactions were found')
  expect(listText([], ['broker 2 is down'])).toMatch(/\nthe list may be incomplete:\n- broker 2 is down$/)
})

test.each([
  { missing: [], healthy: true },
  { missing: ['broker 2 is down'], healthy: false }
])('the command succeeds only if the list is complete (%j)', async ({ missing, healthy }) => {
  jest.spyOn(listTransactions, 'run').mockResolvedValueOnce({ transactions: [], missing })
  expect(await listOpen({} as Session)).toMatchObject({ healthy })
})
