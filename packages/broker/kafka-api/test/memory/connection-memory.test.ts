import { describe, expect, test } from '@jest/globals'
import { createBrokerMemory, planMemory } from '../../src/memory/broker-memory.ts'
import {
  ConnectionMemory,
  READ_BYTES_MIN,
  RESPONSE_SHARE_OF_FREE,
  SMALL_RESPONSE_BYTES
} from '../../src/memory/connection-memory.ts'
import { ResponseMemory } from '../../src/fetch/response-memory.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

const mebibyte = 1024 * 1024

function connections({ requests = 100, answers = 64 * mebibyte } = {}) {
  const shares = createBrokerMemory({ requests, answers })
  return { shares, one: new ConnectionMemory(shares), other: new ConnectionMemory(shares) }
}

test("the default limit covers the memory budgets plus Node's own overhead", () => {
  const { requests, answers, unwritten, indexes, replication, recentRecords } = planMemory(512 * mebibyte)
  expect(requests + answers + unwritten + indexes + replication + 128 * mebibyte).toBe(512 * mebibyte)
  expect(recentRecords).toBeLessThanOrEqual(unwritten)
})

describe('fetch responses', () => {
  test('get all the memory that they ask for if they ask for a small amount, and get a share of the free memory otherwise', () => {
    const { shares, one, other } = connections()
    expect(one.tryRead(1000, 2000)).toBe(2000)
    const share = Math.floor((64 * mebibyte - 2000) * RESPONSE_SHARE_OF_FREE)
    expect(other.tryRead(1000, 50 * mebibyte)).toBe(share)
    expect(shares.answers.usedBytes).toBe(2000 + share)
  })

  test('get less memory once half the pool is used, and are delayed if a batch does not fit', () => {
    const plenty = 50 * READ_BYTES_MIN
    const { shares, one, other } = connections({ answers: 4 * READ_BYTES_MIN })
    expect(one.tryRead(plenty, plenty)).toBe(READ_BYTES_MIN)
    one.recordsRead(2.5 * READ_BYTES_MIN)
    expect(other.tryRead(plenty, plenty)).toBe(SMALL_RESPONSE_BYTES)
    expect(shares.answers.usedBytes).toBe(3.5 * READ_BYTES_MIN)
    other.recordsRead(1000)
    one.responseQueued(3.5 * READ_BYTES_MIN)
    const third = new ConnectionMemory(shares)
    expect(third.tryRead(plenty, plenty)).toBe(0)
    const granted: number[] = []
    third.waitForRead(plenty, plenty, (bytes) => granted.push(bytes))
    other.responseQueued(1000)
    expect(granted).toEqual([])
    one.responseSent(3.5 * READ_BYTES_MIN)
    expect([granted, shares.answers.usedBytes]).toEqual([[SMALL_RESPONSE_BYTES], READ_BYTES_MIN + 1000])
  })

  test('wait until there is memory for an entire large batch, and hold no memory while waiting', () => {
    const { shares, one, other } = connections({ answers: 10 * mebibyte })
    other.tryRead(mebibyte, mebibyte)
    other.recordsRead(2 * mebibyte)
    one.tryRead(9 * mebibyte, mebibyte)
    expect(one.tryBatch(9 * mebibyte)).toBe(false)
    expect(shares.answers.usedBytes).toBe(2 * mebibyte)
    const granted: number[] = []
    one.waitForBatch(9 * mebibyte, (bytes) => granted.push(bytes))
    other.recordsRead(mebibyte)
    expect([granted, shares.answers.usedBytes]).toEqual([[9 * mebibyte], 10 * mebibyte])
    one.close()
    expect(other.tryBatch(50 * mebibyte)).toBe(true)
  })

  test('any reserved memory that a response does not need is released as soon as its records have been read', () => {
    const { shares, one } = connections()
    one.tryRead(1, 3 * mebibyte)
    one.recordsRead(10)
    expect(shares.answers.usedBytes).toBe(10)
    one.responseQueued(50)
    one.responseSent(50)
    expect(shares.answers.usedBytes).toBe(0)
  })
})

test('a closed connection releases its memory, stops waiting for more, and ignores later calls', () => {
  const { shares, one, other } = connections()
  const granted: string[] = []
  one.tryRequest(80)
  one.tryRead(1, 1000)
  one.responseQueued(900)
  other.waitForRequest(90, () => granted.push('gone'))
  other.close()
  one.close()
  one.releaseRequest(80)
  one.responseSent(900)
  one.recordsRead(10)
  expect([one.tryRequest(10), one.tryRead(1, 1000), one.tryBatch(1000)]).toEqual([false, 0, false])
  expect([granted, shares.requests.usedBytes, shares.answers.usedBytes, shares.requests.waiting]).toEqual([[], 0, 0, 0])
})

test('a read for a closed connection ends without waiting for the timeout of its fetch', () => {
  const { one } = connections()
  const time = new ManualTime()
  const granted: number[] = []
  one.close()
  new ResponseMemory(one, time, 500).wait(1, 1000, (bytes) => void granted.push(bytes))
  time.advance(1)
  expect(granted).toEqual([0])
})

test('a connection is reported as blocking if it holds memory that other connections are waiting for', () => {
  const { one, other } = connections()
  one.tryRequest(80)
  expect(one.isBlockingOthers).toBe(false)
  other.waitForRequest(30, () => {})
  expect([one.isBlockingOthers, other.isBlockingOthers]).toEqual([true, false])
})

test('when unread responses fill the memory, their connections stop, and large new responses are refused', () => {
  const { one, other } = connections({ answers: 4 * mebibyte })
  one.responseQueued(4 * mebibyte)
  expect([one.mustSendFirst, other.mustSendFirst, other.mayQueue(mebibyte)]).toEqual([true, false, true])
  one.responseQueued(2 * mebibyte)
  expect([other.mayQueue(1000), other.mayQueue(mebibyte)]).toEqual([true, false])
})

test('many connections take memory from requests and responses, and give it back', () => {
  const { requests, answers, connections: budget } = createBrokerMemory(planMemory(512 * mebibyte))
  const freeWith = (mebibytes: number): number[] => {
    budget.tryTake(mebibytes * mebibyte)
    const free = [requests.freeBytes / mebibyte, answers.freeBytes / mebibyte]
    budget.release(mebibytes * mebibyte)
    return free
  }
  expect([60, 300, 20].map(freeWith)).toEqual([
    [76, 76],
    [32, 32],
    [96, 96]
  ])
})
