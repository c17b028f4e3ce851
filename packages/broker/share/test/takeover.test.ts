import { expect, test } from '@jest/globals'
import { Leader } from './support/leader.ts'

const longLocks = {
  configs: { 'share.record.lock.duration.ms': 600_000 },
  settings: { 'group.share.max.record.lock.duration.ms': 600_000 }
}

test('a new leader preserves a lock even if more than share.partition.max.record.locks released records precede the locked record', async () => {
  const leader = new Leader(longLocks)
  leader.configure({ 'share.release.backoff.mode': 'fixed' })
  const [a, b] = [leader.worker('a'), leader.worker('b')]
  for (let batch = 0; batch < 5; batch++) {
    leader.produce(500)
    expect(await b.settle('release', await b.take())).toBe('NONE')
  }
  leader.produce(1)
  expect(await a.take()).toBe('2500')
  leader.log.changeLeader()
  expect(await a.settle('renew', '2500')).toBe('COORDINATOR_LOAD_IN_PROGRESS')
  await leader.pass()
  expect(await a.settle('renew', '2500')).toBe('NONE')
  await leader.pass(15_000)
  expect(leader.report().counts).toMatchObject({ available: 2500, acquired: 1 })
  expect(await a.settle('accept', '2500')).toBe('NONE')
})

test('a worker can reclaim its lock after a leader change even if renewals are disabled, but cannot renew it again', async () => {
  const leader = new Leader(longLocks)
  leader.configure({ 'share.renew.acknowledge.enable': false })
  leader.produce(2)
  const [a, b] = [leader.worker('a'), leader.worker('b')]
  expect(await a.take()).toBe('0-1')
  leader.log.changeLeader()
  expect(await b.take()).toBe('')
  expect(await a.settle('renew', '0')).toBe('NONE')
  expect(await a.settle('renew', '0-1')).toBe('INVALID_RECORD_STATE')
  await leader.pass(15_000)
  expect(await b.take()).toBe('1#2')
  expect(await a.settle('accept', '0')).toBe('NONE')
})

test.each([
  ['the same leader', false],
  ['a new leader', true]
])(
  'with a delivery limit of 1, a delivery that cannot be saved is withheld, and %s delivers the message once',
  async (_, moves) => {
    const leader = new Leader({ configs: { 'share.delivery.count.limit': 1 } })
    const worker = leader.worker()
    expect(await worker.take()).toBe('')
    leader.produce(2)
    leader.produce(1)
    leader.states.isAway = true
    expect(await worker.take()).toBe('')
    await leader.pass(60_000)
    expect(await worker.take()).toBe('')
    leader.states.isAway = false
    if (moves) leader.log.changeLeader()
    await leader.pass(60_000)
    const savedBatches = leader.states.writes.flatMap(({ stateBatches }) => stateBatches)
    expect(savedBatches.filter(({ deliveryCount }) => deliveryCount > 0)).toEqual([])
    expect(await worker.take()).toBe('0-2')
    leader.log.changeLeader()
    for (const pauseMs of [0, 60_000]) {
      await leader.pass(pauseMs)
      expect(await worker.take()).toBe('')
    }
  }
)
