import { ApiKey } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import { createBrokerMemory } from '../../src/memory/broker-memory.ts'
import { ConnectionMemory } from '../../src/memory/connection-memory.ts'
import { REQUEST_OVERHEAD_BYTES, RequestAdmission } from '../../src/memory/request-admission.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

const kibibyte = 1024
/** A request that costs this many KiB, including its overhead. */
const produce = (size: number) => ({ nextBytes: size * kibibyte - REQUEST_OVERHEAD_BYTES, nextApiKey: ApiKey.Produce })
const heartbeat = { nextBytes: 100, nextApiKey: ApiKey.Heartbeat }

function twoConnections(requests = 1000 * kibibyte) {
  const time = new ManualTime()
  const shares = createBrokerMemory({ requests, answers: 1000, lists: 256 * kibibyte })
  const admitted: string[] = []
  const one = new RequestAdmission(new ConnectionMemory(shares), time, () => admitted.push('one'))
  const memory = new ConnectionMemory(shares)
  const other = new RequestAdmission(memory, time, () => admitted.push('other'))
  return { time, shares, one, other, memory, admitted }
}

describe('a request with records', () => {
  test('is not read until memory has been reserved for the entire request', () => {
    const { shares, one, other, memory, admitted } = twoConnections()
    expect(other.admits(produce(800), true)).toBe(true)
    expect(one.admits(produce(300), true)).toBe(false)
    expect(one.waiting).toBe(true)
    memory.releaseRequest(other.taken())
    expect(admitted).toEqual(['one'])
    expect([one.waiting, one.admits(produce(300), true), shares.requests.usedBytes]).toEqual([
      false,
      true,
      300 * kibibyte
    ])
    expect([one.taken(), one.taken()]).toEqual([300 * kibibyte, 0])
  })

  test('reserves memory only once, even if it arrives in many chunks', () => {
    const { shares, one } = twoConnections()
    for (let round = 0; round < 3; round++) expect(one.admits(produce(400), true)).toBe(true)
    expect(shares.requests.usedBytes).toBe(400 * kibibyte)
  })

  test('may be larger than the pool if the pool is otherwise unused', () => {
    const { one } = twoConnections()
    expect(one.admits(produce(5000), true)).toBe(true)
  })

  test('reports how long it has held memory while it is still being received', () => {
    const { time, one } = twoConnections()
    one.admits(produce(400), true)
    time.advance(1500)
    expect(one.admittedForMs(time.monotonicMs())).toBe(1500)
    one.taken()
    expect(one.admittedForMs(time.monotonicMs())).toBe(0)
  })
})

describe('a small request without records', () => {
  test('is admitted without reserving memory if nothing is in flight on its connection', () => {
    const { one, other, shares } = twoConnections()
    other.admits(produce(1000), true)
    expect(one.admits(heartbeat, true)).toBe(true)
    expect([one.taken(), shares.requests.usedBytes]).toEqual([0, 1000 * kibibyte])
  })

  test('uses the pool for small requests unless it is tiny, and queues with the others once that pool is full', () => {
    const { one, other, shares, time } = twoConnections()
    const metadata = { nextBytes: 40 * kibibyte, nextApiKey: ApiKey.Metadata }
    const third = new RequestAdmission(new ConnectionMemory(shares), time, () => {})
    other.admits(produce(1000), true)
    expect([one.admits(metadata, true), third.admits(metadata, true)]).toEqual([true, false])
    expect([shares.small.usedBytes, shares.requests.waiting]).toEqual([40 * kibibyte, 1])
  })

  test('waits for earlier requests on its connection, and is admitted when they complete', () => {
    const { one, other, shares } = twoConnections()
    other.admits(produce(1000), true)
    expect(one.admits(heartbeat, false)).toBe(false)
    expect(one.admits(heartbeat, true)).toBe(true)
    expect([one.waiting, shares.requests.waiting]).toEqual([false, 0])
  })
})

test('a request whose size is unknown or invalid is passed to the frame reader without reserving memory', () => {
  const { one, shares } = twoConnections()
  expect(one.admits({ nextBytes: undefined, nextApiKey: 0 }, true)).toBe(true)
  expect(shares.requests.usedBytes).toBe(0)
})
