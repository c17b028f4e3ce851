import { expect, test } from '@jest/globals'
import { noMetrics, silentLogger, type Gauge, type Metrics } from '@gregor/base'
import { LagMeter } from '../../src/lag/lag-meter.ts'
import type { LagPorts } from '../../src/lag/ports.ts'
import type { GroupPositions } from '../../src/lag/positions.ts'

/** Stores gauge values by name and labels. */
class Shown {
  readonly values = new Map<string, number>()
  readonly metrics: Metrics = {
    ...noMetrics,
    gauge: ({ name }, labels): Gauge => ({
      ...noMetrics.gauge({ name, type: 'gauge', help: '' }),
      set: (value: number) => void this.values.set([name, ...Object.values(labels ?? {})].join(' '), value)
    }),
    remove: ({ name }, labels) => void this.values.delete([name, ...Object.values(labels)].join(' '))
  }
}

const nowMs = 1_000_000
const group = (name: string, ...offsets: readonly (number | undefined)[]): GroupPositions => ({
  group: name,
  read: () => offsets.map((offset, partition) => ({ topic: 't', partition, offset }))
})

/** Partitions 0 and 1 are led by brokers 1 and 2, and both end at offset 10. One record was written each second. */
function ports(requested: string[] = []): LagPorts {
  return {
    leaderOf: (_topic, partition) => (partition < 2 ? partition + 1 : undefined),
    leaderEpochOf: () => 0,
    keptEnds: () => Promise.resolve([]),
    stableEnds: (broker, partitions) => {
      requested.push(`ends at ${broker}`)
      return Promise.resolve(partitions.map(() => 10))
    },
    ends: () => Promise.reject(new Error('The metrics end at the last stable offsets')),
    starts: (_broker, partitions) => Promise.resolve(partitions.map(({ topic }) => (topic === 'empty' ? 10 : 0))),
    lookupsOf: () => Promise.resolve([]),
    retentionMs: (topic) => (topic === 'kept' ? Infinity : 20_000),
    timestampAt: (broker, { offset }) => {
      requested.push(`time of ${offset} at ${broker}`)
      return Promise.resolve(nowMs - (10 - offset) * 1000)
    }
  }
}

function meter(
  groups: readonly GroupPositions[],
  options: { readonly ports?: LagPorts; readonly groupsMax?: number } = {}
) {
  const shown = new Shown()
  const current = { groups }
  const clock = { wallMs: () => nowMs, monotonicMs: () => 0 }
  const { metrics } = shown
  const lag = new LagMeter({
    ports: ports(),
    groupsMax: 10,
    ...options,
    groups: () => current.groups,
    clock,
    metrics,
    logger: silentLogger
  })
  return { lag, shown, current }
}

test('record lag is the sum over all partitions, and time lag is the maximum', async () => {
  const requested: string[] = []
  const { lag, shown } = meter([group('a', 7, 4, 1), group('b', 10)], { ports: ports(requested) })
  await lag.refresh()
  expect(Object.fromEntries(shown.values)).toEqual({
    'gregor_group_lag_records a': 9,
    'gregor_group_lag_seconds a': 6,
    'gregor_group_topic_lag_records a t': 9,
    'gregor_group_topic_lag_seconds a t': 6,
    'gregor_group_lag_unknown_partitions a': 1,
    'gregor_group_topic_lag_records b t': 0,
    'gregor_group_topic_lag_seconds b t': 0,
    'gregor_group_lag_unknown_partitions b': 0,
    'gregor_group_lag_records b': 0,
    'gregor_group_lag_seconds b': 0,
    gregor_group_lag_groups_left_out: 0
  })
  // Each leader is queried once for its end offsets. Timestamps are requested only for partitions that have lag.
  expect(requested.sort()).toEqual(['ends at 1', 'ends at 2', 'time of 4 at 2', 'time of 7 at 1'])
})

test('group.lag.metrics.groups.max: groups beyond the limit are counted, but their lag is not measured', async () => {
  const { lag, shown, current } = meter([group('a', 7), group('b', 8), group('c', 9)], { groupsMax: 2 })
  await lag.refresh()
  expect(shown.values.get('gregor_group_lag_groups_left_out')).toBe(1)
  expect(shown.values.has('gregor_group_lag_records c')).toBe(false)
  current.groups = [group('b', 9)]
  await lag.refresh()
  expect(Object.fromEntries(shown.values)).toEqual({
    'gregor_group_topic_lag_records b t': 1,
    'gregor_group_topic_lag_seconds b t': 1,
    'gregor_group_lag_unknown_partitions b': 0,
    'gregor_group_lag_records b': 1,
    'gregor_group_lag_seconds b': 1,
    gregor_group_lag_groups_left_out: 0
  })
})

test('an unresponsive leader affects only the lag of its own partitions', async () => {
  const requested: string[] = []
  let response: (ends: readonly number[]) => void = () => {}
  const slow: LagPorts = {
    ...ports(requested),
    stableEnds: (broker) => {
      requested.push(`ends at ${broker}`)
      if (broker === 1) return Promise.reject(new Error('away'))
      return new Promise((resolve) => {
        response = resolve
      })
    }
  }
  const { lag, shown } = meter([group('a', 7, 4)], { ports: slow })
  const first = lag.refresh()
  await new Promise(setImmediate)
  await lag.refresh()
  expect(requested.sort()).toEqual(['ends at 1', 'ends at 2'])
  response([10])
  await first
  expect(shown.values.get('gregor_group_lag_records a')).toBe(6)
})

test('share groups report how close their oldest record is to deletion', async () => {
  const shared = (name: string, ...starts: readonly [topic: string, offset: number][]): GroupPositions => ({
    group: name,
    read: () => starts.map(([topic, offset], partition) => ({ topic, partition, offset, doneCount: 0 }))
  })
  const { lag, shown, current } = meter([shared('a', ['t', 5], ['kept', 0]), shared('b', ['t', 10]), group('c', 0)])
  const ratios = () => [...shown.values].filter(([name]) => name.includes('retention'))
  await lag.refresh()
  expect(ratios()).toEqual([
    ['gregor_share_retention_used_ratio a', 0.25],
    ['gregor_share_retention_used_ratio b', 0]
  ])
  current.groups = [group('a', 0)]
  await lag.refresh()
  expect(ratios()).toEqual([])
})

test.each<[string, GroupPositions]>([
  ['has no leader', group('a', 10, 10, 10)],
  ['has no offset', group('a', 10, undefined)],
  ['has an offset beyond its end', group('a', 10, 11)]
])('a lag of 0 is not reported if a partition %s', async (_, positions) => {
  const ends: LagPorts['ends'] = (_broker, partitions) => Promise.resolve(partitions.map(() => 10))
  const { lag, shown } = meter([positions], { ports: { ...ports(), ends } })
  await lag.refresh()
  expect(Object.fromEntries(shown.values)).toEqual({
    'gregor_group_lag_unknown_partitions a': 1,
    gregor_group_lag_groups_left_out: 0
  })
})

test('only the 20 topics with the largest lag have their own series', async () => {
  const read = () =>
    Array.from({ length: 300 }, (_, n) => ({ topic: `t${n}`, partition: 0, offset: n === 299 ? 0 : 9 }))
  const { lag, shown } = meter([{ group: 'a', read }])
  await lag.refresh()
  expect([...shown.values.keys()].filter((name) => name.includes('topic_lag_records'))).toHaveLength(20)
  expect(shown.values.get('gregor_group_topic_lag_records a t299')).toBe(10)
  expect(shown.values.get('gregor_group_lag_records a')).toBe(309)
})

test.each([
  ['a consumer group', { offset: 7 }, 0],
  ['a consumer group that missed deleted records', { offset: 2 }, 3],
  ['a share group, which may receive the aborted records', { offset: 7, doneCount: 0 }, 3],
  ['a share group that is past the aborted records', { offset: 9, doneCount: 0 }, 0]
])('if only aborted records and a marker remain, the lag of %s is right', async (_, position, records) => {
  const starts: LagPorts['starts'] = () => Promise.resolve([5])
  const timestampAt: LagPorts['timestampAt'] = (_broker, { offset }, options) =>
    Promise.resolve(options?.withAborted === true && offset < 9 ? nowMs : Infinity)
  const read = () => [{ topic: 't', partition: 0, ...position }]
  const { lag, shown } = meter([{ group: 'a', read }], { ports: { ...ports(), starts, timestampAt } })
  await lag.refresh()
  expect(shown.values.get('gregor_group_lag_records a')).toBe(records)
})
