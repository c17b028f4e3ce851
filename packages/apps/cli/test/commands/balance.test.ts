import { expect, test } from '@jest/globals'
import type { BalanceReport, MoveProgress } from '@gregor/admin/moves'
import { balanceText } from '../../src/commands/balance.ts'

const quiet: BalanceReport = { state: 'balanced', moves: [], notes: [], stuck: [] }
const next = {
  topic: 't',
  partition: 1,
  from: 1,
  to: 4,
  bytes: 9,
  text: 't-1 (9 B) from broker 1 to 4: broker 4 is empty'
}
const moving: MoveProgress = {
  topic: 't',
  partition: 0,
  replicas: [4, 2, 1],
  adding: [4],
  removing: [1],
  leader: 1,
  isr: [1, 2],
  copies: [{ broker: 4, state: 'copying', bytes: 1024, totalBytes: 4096, bytesPerSecond: 1024, secondsLeft: 3 }],
  secondsLeft: 3
}

test('reports that the cluster is balanced, and explains any remaining imbalance', () => {
  expect(balanceText(quiet, [])).toBe('The cluster is balanced.')
  expect(balanceText({ ...quiet, notes: ['Rack a has more'] }, [])).toMatch(
    /^The cluster is balanced\.\n\n.*\n- Rack a/
  )
})

test('lists the moves in progress and the planned moves', () => {
  expect(balanceText({ ...quiet, state: 'moving', moves: [next] }, [moving])).toBe(
    `The cluster is being balanced.

1 partition is being moved:
- t-0 is moving from broker 1 to 4: broker 4 has copied 1.0 KiB of 4.0 KiB, 3.0 s left

1 move planned:
- t-1 (9 B) from broker 1 to 4: broker 4 is empty`
  )
})

test('explains why no replica is being moved', () => {
  const waiting = { ...quiet, state: 'waiting', moves: [next] } as const
  expect(balanceText({ ...waiting, reason: 'broker 3 is down' }, [])).toMatch(
    /^The balancer is waiting: broker 3 is down\.\n/
  )
  expect(balanceText(waiting, [])).toMatch(/Moves will start within a minute\.\n/)
  expect(balanceText({ ...waiting, state: 'off' }, [])).toMatch(
    /^The balancer is off, .*\n\n1 move would balance the cluster:/
  )
  const stuck = [{ topic: 't', partition: 0, broker: 3, text: 't-0 fits nowhere' }]
  expect(balanceText({ ...quiet, stuck }, [])).toContain(
    'These replicas must leave broker 3 but cannot be moved yet:\n- t-0 fits'
  )
})
