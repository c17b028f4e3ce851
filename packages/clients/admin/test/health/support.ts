import type { BrokerFacts, BrokerProbe, BrokerVitals, Facts, PartitionFacts } from '../../src/health/facts.ts'
import type { History, SeriesName } from '../../src/health/history.ts'
import type { QuorumState } from '../../src/brokers/quorum-state.ts'

export const nowMs = 1_700_000_000_000
export const GIB = 2 ** 30

export const dir = { path: '/data', offline: false, usableBytes: 50 * GIB, totalBytes: 99 * GIB }

export const probe = (change: Partial<BrokerProbe> = {}): Pick<BrokerFacts, 'probe'> => ({
  probe: {
    value: {
      clusterId: 'c',
      liveBrokers: [1, 2, 3],
      apis: 'v1',
      dirs: [dir],
      hasOpenNodePort: false,
      isTiered: false,
      settings: { adminPort: 9644, mayVote: true, voters: [], bucket: null },
      ...change
    }
  }
})

export const broker = (id: number, change: Partial<BrokerFacts> = {}): BrokerFacts => ({
  id,
  host: 'h',
  port: 9000 + id,
  rack: null,
  fenced: false,
  ...probe(),
  ...change
})

export const vitals = (id: number, change: Partial<BrokerVitals> = {}): BrokerVitals => ({
  id,
  version: '0.4.0',
  clockMs: nowMs,
  clock: { aheadMs: 0, uncertainMs: 0 },
  isController: id === 1,
  shortages: [],
  dirs: [{ path: dir.path, failure: null, isShort: false, usedBytes: null }],
  memory: { residentBytes: GIB, limitBytes: 2 * GIB },
  failedLogs: 0,
  logsWithMissingRecords: 0,
  commitMs: 3,
  certificateDays: [],
  followerLags: [],
  silentPeers: [],
  silentForMs: 0,
  hasTieredTopics: false,
  roundTrips: [],
  brokersWithoutBucket: [],
  history: { timesMs: [], series: {} },
  ...change
})

type Member = QuorumState['members'][number]

export const member = (id: number, change: Partial<Member> = {}): Member => ({
  id,
  directoryId: null,
  host: null,
  adminPort: null,
  role: id === 1 ? 'leader' : 'follower',
  logEndOffset: 5000,
  lag: 0,
  lastFetchMs: nowMs,
  lastCaughtUpMs: null,
  ...change
})

export const withQuorum = (...members: Member[]): Pick<Facts, 'quorum'> => ({
  quorum: { value: { leader: 1, epoch: 1, highWatermark: 5000, members } }
})

export const withPartition = (change: Partial<PartitionFacts> = {}): Pick<Facts, 'partitions'> => ({
  partitions: {
    value: [
      { topic: 't', partition: 0, leader: 1, replicas: [1, 2, 3], isr: [1, 2, 3], required: 3, minIsr: 2, ...change }
    ]
  }
})

/** Changes broker 1. */
export const withBroker = (change: Partial<BrokerFacts>): Pick<Facts, 'brokers'> => ({
  brokers: [broker(1, change), broker(2), broker(3)]
})

/** Changes the health data that broker 1 reports. */
export const withVitals = (change: Partial<BrokerVitals>): Pick<Facts, 'vitals'> => ({
  vitals: { value: [vitals(1, change), vitals(2), vitals(3)] }
})

/** A healthy cluster of three brokers, with the given changes. */
export const facts = (change: Partial<Facts> = {}): Facts => ({
  nowMs,
  ...withBroker({}),
  ...withVitals({}),
  ...withQuorum(member(1), member(2), member(3)),
  ...withPartition(),
  failedLogs: { value: new Set() },
  moves: { value: { moves: [], drains: [] } },
  queues: { value: { items: [], missing: [] } },
  tier: undefined,
  groups: { value: { items: [], missing: [] } },
  transactions: { value: { items: [], missing: [] } },
  ...change
})

/** Builds a history. Each series is a function of the sample's age in minutes. */
export function past(series: Partial<Record<SeriesName, (ago: number) => number>>, minutes = 60): { history: History } {
  const timesMs = Array.from({ length: minutes * 6 }, (_, index) => nowMs - index * 10_000).toReversed()
  const entries = Object.entries(series).map(([name, valueAt]) => [
    name,
    timesMs.map((ms) => valueAt!((nowMs - ms) / 60_000))
  ])
  return { history: { timesMs, series: Object.fromEntries(entries) } }
}

/** A series with `count` events in a single sample. */
export const burst = (count: number, minutesAgo: number) => (ago: number) => (ago === minutesAgo ? count / 10 : 0)
