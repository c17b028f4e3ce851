import { expect, test } from '@jest/globals'
import { Leader } from './support/leader.ts'

test.each([1, 2])('a record that is given back keeps its %i attempts, even across a leader change', async (limit) => {
  const leader = new Leader({ configs: { 'share.delivery.count.limit': limit, 'share.release.backoff.mode': 'fixed' } })
  leader.produce(1)
  const worker = leader.worker()
  for (let round = 0; round < 4; round++) {
    expect(await worker.take()).toBe('0')
    expect(await worker.giveBack(0)).toBe('NONE')
    if (round % 2 === 1) leader.log.changeLeader()
  }
})

test('once a record that was given back is delivered, a new leader counts that attempt', async () => {
  const leader = new Leader({ configs: { 'share.delivery.count.limit': 1 } })
  leader.produce(3)
  const worker = leader.worker()
  await worker.take()
  await worker.giveBack(0)
  await worker.giveBack(1)
  expect(await worker.take({ maxRecords: 1, isExact: true })).toBe('0')
  leader.log.changeLeader()
  expect(await worker.take()).toBe('1')
})

test('a record that a member cannot read lets later records pass, and keeps its attempt', async () => {
  const leader = new Leader({ configs: { 'share.delivery.count.limit': 1 } })
  leader.produce(2)
  const worker = leader.worker()
  const one = { maxRecords: 1, isExact: true }
  await worker.take(one)
  await worker.giveBack(0, 'too large')
  expect(await worker.take(one)).toBe('1')
  await worker.settle('accept', '1')
  await leader.pass(30_000)
  expect(await worker.take(one)).toBe('0')
})
