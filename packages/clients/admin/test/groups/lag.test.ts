import { describe, expect, test } from '@jest/globals'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import { groupLags } from '../../src/groups/group-lags.ts'
import { lagAt, lagSummary, type PartitionLag, shareLags } from '../../src/groups/lag.ts'
import { positionsToRead, positionText, withLagSeconds } from '../../src/groups/lag-seconds.ts'
import { listGroups } from '../../src/groups/list.ts'
import { type ConsumerGroup, consumerLags } from '../../src/groups/positions.ts'
import type { Session } from '../../src/session.ts'

function behind(topic: string, lag: number | null, lagSeconds: number | null = null): PartitionLag {
  return { topic, partition: 0, committedOffset: 100 - (lag ?? 0), endOffset: 100, stableOffset: 100, lag, lagSeconds }
}

test('the total lag is the sum over all partitions, and the worst partition is the one with the oldest unread record', () => {
  expect(lagSummary([behind('a', 90, 2), behind('b', 1, 60), behind('c', 0, 0)])).toMatchObject({
    lag: 91,
    lagSeconds: 60,
    worst: { topic: 'b' }
  })
})

test('positions are read round-robin across groups, and a shared position is read only once', () => {
  const wide = [behind('b', 90), behind('c', 80), behind('a', 70)]
  expect(positionsToRead([wide, [behind('d', 1)], [behind('b', 90)]], 3).map(positionText)).toEqual([
    'b-0@10',
    'd-0@99',
    'c-0@20'
  ])
})

/**
 * A broker with the topic `orders`. Partition 0 ends at offset 100 and has an open transaction that starts at offset
 * 90. Partition 1 has no leader. `offsets` maps each group either to its committed offsets, indexed by partition, or to
 * an error code.
 */
function broker(offsets: Record<string, readonly number[] | number>) {
  const fetchSizes: number[] = []
  const offsetsOf = (groupId: string, found = offsets[groupId]!) =>
    typeof found === 'number'
      ? { groupId, errorCode: found, topics: [] }
      : {
          groupId,
          errorCode: 0,
          topics: [
            {
              name: 'orders',
              partitions: found.map((committedOffset, partitionIndex) => ({ partitionIndex, committedOffset }))
            }
          ]
        }
  async function request(
    { key }: { key: number },
    body: { groups: { groupId: string }[]; isolationLevel: number; topics: { partitions: { timestamp: number }[] }[] }
  ) {
    if (key === ApiKey.ListGroups) return { errorCode: 0, groups: Object.keys(offsets).map((groupId) => ({ groupId })) }
    if (key === ApiKey.ListOffsets) {
      const offset = body.topics[0]!.partitions[0]!.timestamp === -2 ? 0 : body.isolationLevel === 1 ? 90 : 100
      return { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0, offset }] }] }
    }
    if (key === ApiKey.Fetch) return { responses: [] }
    fetchSizes.push(body.groups.length)
    return { groups: body.groups.map(({ groupId }) => offsetsOf(groupId)) }
  }
  const partitions = [1, -1].map((leaderId, partitionIndex) => ({ partitionIndex, leaderId }))
  const cluster = {
    brokers: async () => new Map([[1, {}]]),
    broker: async () => ({ request }),
    metadata: async () => ({ topics: [{ name: 'orders', errorCode: 0, partitions }] })
  }
  const session = {
    cluster,
    clock: { monotonicMs: () => 0, wallMs: () => 0 },
    pause: async () => {}
  } as unknown as Session
  return { session, fetchSizes }
}

describe('consumerLags', () => {
  const { session } = broker({})
  const at = (partition: number, offset: number) => ({ topic: 'orders', partition, offset })
  const manual = { id: 'g', subscribes: false, topics: undefined }
  const lagsOf = async (...groups: Partial<ConsumerGroup>[]) =>
    (
      await consumerLags(
        session,
        groups.map((group) => ({ ...manual, committed: [], ...group }))
      )
    ).lags.flat()

  test('measures up to the last stable offset, and never returns a negative lag', async () => {
    expect(await lagsOf({ committed: [at(0, 80)] }, { committed: [at(0, 95)] })).toMatchObject([
      { endOffset: 100, stableOffset: 90, lag: 10, lagSeconds: null },
      { lag: 0, lagSeconds: 0 }
    ])
  })

  test('returns null for a leaderless partition', async () => {
    expect(await lagsOf({ committed: [at(1, 5)] })).toMatchObject([{ lag: null }])
  })

  test('includes partitions for which a stopped group has never committed an offset', async () => {
    expect(await lagsOf({ subscribes: true, committed: [at(1, 5)] })).toMatchObject([
      { partition: 0, committedOffset: null, lag: 90, isUpperBound: true },
      { partition: 1 }
    ])
  })

  test('does not count a topic that the members no longer subscribe to', async () => {
    expect(await lagsOf({ subscribes: true, topics: new Set(['other']), committed: [at(0, 5)] })).toMatchObject([
      { committedOffset: 5, lag: null, isUnsubscribed: true }
    ])
  })
})

describe('in a log with the offsets 20 to 100', () => {
  const place = { topic: 't', partition: 0 }
  const offsets = { stableOffset: 100, endOffset: 100 }
  const ends = new Map([['t-0', { ...offsets, logStartOffset: 20, errorCode: 0 }]])

  test.each([
    ['a committed offset', 70, undefined, { lag: 30 }],
    ['an offset before the log start', 5, undefined, { lag: 95, expired: 15 }],
    ['an offset beyond the end', 101, undefined, { lag: 80, countedFrom: 20, isUpperBound: true }],
    ['no offset', null, undefined, { lag: 80, countedFrom: 20, isUpperBound: true }],
    ['a member that started at the earliest offset', null, 20, { lag: 80, countedFrom: 20 }],
    ['a member that started at the latest offset', null, 100, { lag: 0, lagSeconds: 0, countedFrom: 100 }]
  ])('the lag is correct for %s', (_, committedOffset, startedAt, expected) => {
    const position = { ...place, committedOffset }
    expect(lagAt({ ...position, startedAt }, ends)).toEqual({ ...position, ...offsets, lagSeconds: null, ...expected })
  })

  test('the lag of a share group is an upper bound if it has no start offset, and is unknown if its state is unreadable', () => {
    const unstarted = { ...place, startOffset: null, lag: null }
    const states = [ErrorCode.NONE, ErrorCode.COORDINATOR_NOT_AVAILABLE].map((errorCode) => ({
      ...unstarted,
      errorCode
    }))
    expect(shareLags(states, ends)).toMatchObject([{ lag: 80, isUpperBound: true }, { lag: null }])
  })
})

test('if no record remains to be read, only the offsets that were deleted unread count as lag', async () => {
  const cache = {
    get: ({ topic }: PartitionLag) => (topic === 'unread' ? -5000 : Infinity),
    isStale: () => false,
    set() {}
  }
  const { session } = broker({})
  const lags = [behind('markers', 3), { ...behind('missed', 9), expired: 7 }, behind('unread', 2)]
  expect((await withLagSeconds(session, [lags], { cache })).flat()).toMatchObject([
    { lag: 0, lagSeconds: 0 },
    { lag: 7, lagSeconds: 0 },
    { lag: 2, lagSeconds: 5 }
  ])
})

describe('groupLags', () => {
  test('requests the offsets of at most 50 groups at a time', async () => {
    const { session, fetchSizes } = broker(Object.fromEntries(Array.from({ length: 120 }, (_, id) => [id, [1]])))
    expect((await groupLags(session)).groups).toHaveLength(120)
    expect(fetchSizes).toEqual([50, 50, 20])
  })

  test("reports a failed offset fetch, and omits a group's lag if any of its partitions is unknown", async () => {
    const { session } = broker({ complete: [80], failed: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, partial: [80, 5] })
    expect((await groupLags(session)).missing).toEqual([expect.stringContaining('COORDINATOR_LOAD_IN_PROGRESS')])
    expect(await listGroups.run(session, {})).toMatchObject({
      groups: [{ lag: 10 }, { lag: null, isLagUnknown: true }, { lag: null, isLagUnknown: true }],
      missing: []
    })
  })
})
