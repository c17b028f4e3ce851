import { describe, expect, test } from '@jest/globals'
import { BrokerId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  FetchSessionCache,
  type FetchContext,
  type FetchPartition,
  type PartitionOutcome,
  type SessionRequest
} from '../../src/fetch/fetch-sessions.ts'

const requested = (partition: number, fetchOffset = 0): FetchPartition => ({
  topic: 'flights',
  partition,
  fetchOffset,
  maxBytes: 1000,
  currentLeaderEpoch: -1,
  lastFetchedEpoch: -1
})

const nothingNew: PartitionOutcome = {
  errorCode: 0,
  highWatermark: 10,
  logStartOffset: 0,
  records: Buffer.alloc(0),
  divergingEpoch: undefined
} as unknown as PartitionOutcome
const someRecords: PartitionOutcome = { ...nothingNew, records: Buffer.from('batch') }

/** One client and one session cache, with shorthand for requests and responses. */
class Client {
  readonly cache: FetchSessionCache
  nowMs = 0
  private nextId = 100

  constructor(slots = 10, partitionsMax?: number) {
    this.cache = new FetchSessionCache(slots, partitionsMax)
  }

  get now() {
    return { nowMs: this.nowMs, newId: () => this.nextId++ }
  }

  begin(request: Partial<SessionRequest>) {
    const all = {
      sessionId: 0,
      sessionEpoch: 0,
      usesTopicIds: true,
      principal: 'User:a',
      partitions: [],
      forgotten: []
    }
    return this.cache.begin({ ...all, ...request }, this.now)
  }

  /** Returns the response's partitions and session id, or its error. */
  fetch(
    request: Partial<SessionRequest>,
    outcomes: Readonly<Record<number, PartitionOutcome>> = {}
  ): { id: number; included: number[] } | { error: number } {
    const begun = this.begin(request)
    if (!begun.ok) return { error: begun.error }
    return this.finish(begun.value, outcomes)
  }

  finish(context: FetchContext, outcomes: Readonly<Record<number, PartitionOutcome>> = {}) {
    const response = context.finish(
      context.partitions.map(({ partition }) => outcomes[partition] ?? nothingNew),
      this.now
    )
    if (!response.ok) return { error: response.error }
    const included = response.value.included.map((index) => context.partitions[index]!.partition)
    return { id: response.value.sessionId, included }
  }
}

describe('a fetch session', () => {
  test('returns all partitions in the first response, and only changed partitions afterward', () => {
    const client = new Client()
    expect(client.fetch({ partitions: [requested(0), requested(1), requested(2)] })).toEqual({
      id: 100,
      included: [0, 1, 2]
    })
    expect(client.fetch({ sessionId: 100, sessionEpoch: 1 })).toEqual({ id: 100, included: [] })
    expect(client.fetch({ sessionId: 100, sessionEpoch: 2 }, { 1: someRecords })).toEqual({ id: 100, included: [1] })
    const higher = { ...nothingNew, highWatermark: 11 } as PartitionOutcome
    expect(client.fetch({ sessionId: 100, sessionEpoch: 3 }, { 2: higher })).toEqual({ id: 100, included: [2] })
    const elsewhere = { ...nothingNew, preferredReplica: BrokerId(3) }
    expect(client.fetch({ sessionId: 100, sessionEpoch: 4 }, { 0: elsewhere, 2: higher })).toEqual({
      id: 100,
      included: [0]
    })
  })

  test('reads from the most recently requested offsets', () => {
    const client = new Client()
    client.fetch({ partitions: [requested(0), requested(1)] })
    const begun = client.begin({ sessionId: 100, sessionEpoch: 1, partitions: [requested(1, 50)] })
    expect(begun.ok && begun.value.partitions.map(({ partition, fetchOffset }) => [partition, fetchOffset])).toEqual([
      [0, 0],
      [1, 50]
    ])
  })

  test('adds and removes partitions', () => {
    const client = new Client()
    client.fetch({ partitions: [requested(0)] })
    const changed = {
      sessionId: 100,
      sessionEpoch: 1,
      partitions: [requested(7)],
      forgotten: [{ topic: 'flights', partition: 0 }]
    }
    expect(client.fetch(changed)).toEqual({ id: 100, included: [7] })
    expect(client.cache.partitionCount).toBe(1)
  })

  test('moves a partition to the end of the read order after it returns data', () => {
    const client = new Client()
    client.fetch({ partitions: [requested(0), requested(1), requested(2)] })
    client.fetch({ sessionId: 100, sessionEpoch: 1 }, { 0: someRecords })
    const begun = client.begin({ sessionId: 100, sessionEpoch: 2 })
    expect(begun.ok && begun.value.partitions.map(({ partition }) => partition)).toEqual([1, 2, 0])
  })

  test('includes a partition again when its error clears', () => {
    const client = new Client()
    client.fetch({ partitions: [requested(0)] })
    const failed = { ...nothingNew, errorCode: 6 } as PartitionOutcome
    expect(client.fetch({ sessionId: 100, sessionEpoch: 1 }, { 0: failed })).toEqual({ id: 100, included: [0] })
    expect(client.fetch({ sessionId: 100, sessionEpoch: 2 }, { 0: failed })).toEqual({ id: 100, included: [0] })
    expect(client.fetch({ sessionId: 100, sessionEpoch: 3 })).toEqual({ id: 100, included: [0] })
    expect(client.fetch({ sessionId: 100, sessionEpoch: 4 })).toEqual({ id: 100, included: [] })
  })

  test('ends when the client closes it, opens a new one, or removes all partitions', () => {
    const client = new Client()
    client.fetch({ partitions: [requested(0)] })
    expect(client.fetch({ sessionId: 100, sessionEpoch: -1, partitions: [requested(0)] })).toEqual({
      id: 0,
      included: [0]
    })
    expect(client.cache.sessionCount).toBe(0)
    client.fetch({ partitions: [requested(0)] })
    expect(client.fetch({ sessionId: 101, sessionEpoch: 0, partitions: [requested(0)] })).toEqual({
      id: 102,
      included: [0]
    })
    expect(client.cache.sessionCount).toBe(1)
    const forgets = { sessionId: 102, sessionEpoch: 1, forgotten: [{ topic: 'flights', partition: 0 }] }
    expect(client.fetch(forgets)).toEqual({ id: 0, included: [] })
    expect(client.cache.sessionCount).toBe(0)
  })
})

describe('a request that does not match its session', () => {
  const started = (): Client => {
    const client = new Client()
    client.fetch({ partitions: [requested(0)] })
    return client
  }

  test.each<[string, Partial<SessionRequest>, number]>([
    ['if the session id is unknown', { sessionId: 999, sessionEpoch: 1 }, ErrorCode.FETCH_SESSION_ID_NOT_FOUND],
    [
      'if the session belongs to another user',
      { sessionId: 100, sessionEpoch: 1, principal: 'User:b' },
      ErrorCode.FETCH_SESSION_ID_NOT_FOUND
    ],
    ['if its epoch is too high', { sessionId: 100, sessionEpoch: 2 }, ErrorCode.INVALID_FETCH_SESSION_EPOCH],
    [
      'if it uses topic names in a session that uses topic ids',
      { sessionId: 100, sessionEpoch: 1, usesTopicIds: false },
      ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR
    ]
  ])('is rejected %s', (_name, request, error) => {
    expect(started().fetch(request)).toEqual({ error })
  })

  test('is rejected if its epoch was already used', () => {
    const client = started()
    client.fetch({ sessionId: 100, sessionEpoch: 1 })
    expect(client.fetch({ sessionId: 100, sessionEpoch: 1 })).toEqual({ error: ErrorCode.INVALID_FETCH_SESSION_EPOCH })
  })

  test('is rejected if a later request in the session was processed first', () => {
    const client = started()
    const slow = client.begin({ sessionId: 100, sessionEpoch: 1 })
    client.fetch({ sessionId: 100, sessionEpoch: 2 })
    expect(slow.ok && client.finish(slow.value)).toEqual({ error: ErrorCode.INVALID_FETCH_SESSION_EPOCH })
  })

  test("a user cannot close another user's session", () => {
    const client = started()
    client.fetch({ sessionId: 100, sessionEpoch: -1, principal: 'User:b' })
    expect(client.cache.sessionCount).toBe(1)
  })
})

describe('the session cache', () => {
  test('creates no session if all slots are in use', () => {
    const client = new Client(1)
    expect(client.fetch({ partitions: [requested(0)] })).toEqual({ id: 100, included: [0] })
    expect(client.fetch({ partitions: [requested(1)] })).toEqual({ id: 0, included: [1] })
  })

  test('evicts the least recently used session after two idle minutes', () => {
    const client = new Client(2)
    client.fetch({ partitions: [requested(0)] })
    client.fetch({ partitions: [requested(1)] })
    client.nowMs = 60_000
    client.fetch({ sessionId: 100, sessionEpoch: 1 })
    client.nowMs = 130_000
    expect(client.fetch({ partitions: [requested(2)] })).toEqual({ id: 102, included: [2] })
    expect(client.fetch({ sessionId: 101, sessionEpoch: 1 })).toEqual({ error: ErrorCode.FETCH_SESSION_ID_NOT_FOUND })
    expect(client.fetch({ sessionId: 100, sessionEpoch: 2 })).toEqual({ id: 100, included: [] })
  })

  test('max.incremental.fetch.session.cache.slots: 0 disables sessions', () => {
    expect(new Client(0).fetch({ partitions: [requested(0)] })).toEqual({ id: 0, included: [0] })
  })
})

test('all sessions together hold a limited number of partitions, and no impossible names', () => {
  const client = new Client(10, 3)
  const partitions = [requested(0), requested(1)]
  expect(client.fetch({ partitions: [{ ...requested(0), topic: 'x'.repeat(250) }] })).toEqual({ id: 0, included: [0] })
  expect(client.fetch({ partitions })).toEqual({ id: 100, included: [0, 1] })
  expect(client.fetch({ partitions })).toEqual({ id: 0, included: [0, 1] })
  const growing = { sessionId: 100, sessionEpoch: 1, partitions: [requested(2), requested(3)] }
  expect(client.fetch(growing)).toEqual({ error: ErrorCode.FETCH_SESSION_ID_NOT_FOUND })
  expect(client.cache.partitionCount).toBe(0)
})
