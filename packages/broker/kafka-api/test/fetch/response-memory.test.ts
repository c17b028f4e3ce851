import { expect, test } from '@jest/globals'
import { ResponseMemory } from '../../src/fetch/response-memory.ts'
import { createBrokerMemory } from '../../src/memory/broker-memory.ts'
import { ConnectionMemory } from '../../src/memory/connection-memory.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

function fullMemory() {
  const time = new ManualTime()
  const shares = createBrokerMemory({ requests: 1, answers: 1000 })
  const memory = new ConnectionMemory(shares)
  const granted: number[] = []
  shares.answers.take(1000)
  const waiting = (maxWaitMs: number): ResponseMemory => {
    const space = new ResponseMemory(memory, time, maxWaitMs)
    expect(space.tryTake(10, 500)).toBe(0)
    space.wait(10, 500, (bytes) => granted.push(bytes))
    return space
  }
  return { time, shares, granted, waiting }
}

test('a fetch cancels its timer if it gets memory before the timeout', () => {
  const { time, shares, granted, waiting } = fullMemory()
  const space = waiting(500)
  time.advance(499)
  shares.answers.release(1000)
  expect([granted, shares.answers.usedBytes, time.timerCount]).toEqual([[10], 10, 0])
  space.took(300)
  expect(shares.answers.usedBytes).toBe(300)
})

test('a fetch stops waiting for memory after its maximum wait time, which is at least 100 ms', () => {
  const { time, shares, granted, waiting } = fullMemory()
  waiting(500)
  time.advance(500)
  waiting(0)
  time.advance(99)
  expect(granted).toEqual([0])
  time.advance(1)
  expect([granted, shares.answers.waiting]).toEqual([[0, 0], 0])
})

test('the callback is not called after the connection has closed', () => {
  const { time, shares, granted, waiting } = fullMemory()
  waiting(500).close()
  shares.answers.release(1000)
  time.advance(1000)
  expect([granted, shares.answers.usedBytes, time.timerCount]).toEqual([[], 0, 0])
})
