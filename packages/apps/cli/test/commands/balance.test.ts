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

test('a cluster that is balanced, with why brokers differ even so', () => {
  expect(balanceText(quiet, [])).toBe('The cluster is balanced.')
  expect(balanceText({ ...quiet, notes: ['Rack a has more'] }, [])).toMatch(
    /^The cluster is balanced\.\n\n.*\n- Rack a/
  )
})

test('what moves, and what would follow', () => {
  expect(balanceText({ ...quiet, state: 'moving', moves: [next] }, [moving])).toBe(
    `The cluster is being balanced.

1 partition moves now:
- t-0 moves from broker 1 to 4: broker 4 has copied 1.0 KiB of 4.0 KiB, 3.0 s left

1 move would follow:
- t-1 (9 B) from broker 1 to 4: broker 4 is empty`
  )
})

test('why nothing moves', () => {
  const waiting = { ...quiet, state: 'waiting', moves: [next] } as const
  expect(balanceText({ ...waiting, reason: 'broker 3 is down' }, [])).toMatch(
    /^The balancer waits: broker 3 is down\.\n/
  )
  expect(balanceText(waiting, [])).toMatch(/moves begin within a minute\.\n/)
  expect(balanceText({ ...waiting, state: 'off' }, [])).toMatch(
    /^The balancer is off: .*\n\n1 move would balance the cluster:/
  )
  const stuck = [{ topic: 't', partition: 0, broker: 3, text: 't-0 fits nowhere' }]
  expect(balanceText({ ...quiet, stuck }, [])).toContain(
    'Broker 3 has to give all its replicas away, and cannot yet:\n- t-0 fits'
  )
})
