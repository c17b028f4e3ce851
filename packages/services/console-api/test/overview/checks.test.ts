import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { repository } from '../../../../../test/support/sources.ts'
import { checkBrokers } from '../../src/overview/check-brokers.ts'
import { checkDisks } from '../../src/overview/check-disks.ts'
import { checkGroups, LagTrend } from '../../src/overview/check-groups.ts'
import { checkQueues } from '../../src/overview/check-queues.ts'
import { checkTransactions } from '../../src/overview/check-transactions.ts'
import { checkVitals } from '../../src/overview/check-vitals.ts'
import { conditions, type Finding, type Verdict } from '../../src/overview/conditions.ts'
import { ProblemList } from '../../src/overview/problem-list.ts'
import { combined, sum, timesOf, valuesAt } from '../../src/vitals/history.ts'
import type { HeardVitals } from '../../src/vitals/index.ts'
import type { History, SeriesName } from '../../src/vitals/vitals.ts'

const nowMs = 1_700_000_000_000
const gib = 2 ** 30
const share = { usedBytes: 0, bytesMax: gib }
const dir = {
  path: '/data',
  failure: null,
  freeBytes: 50 * gib,
  totalBytes: 99 * gib,
  logs: 1,
  logBytes: 1,
  isShort: false,
  isCordoned: false
}
const well: HeardVitals = {
  id: 1,
  version: '1',
  startedMs: 0,
  clockMs: nowMs,
  clock: { aheadMs: 0, uncertainMs: 0 },
  isController: true,
  shortages: [],
  dirs: [dir],
  memory: { residentBytes: gib, budgetBytes: gib, limitBytes: 2 * gib, requests: share, answers: share },
  failedLogs: 0,
  commitMs: 3,
  certificateDays: [['SSL', 14]],
  followerLags: [['2', 100_000]],
  history: { timesMs: [], series: {} }
}

/** Each series is a function of how many minutes ago its sample was taken. */
function past(series: Partial<Record<SeriesName, (ago: number) => number>>, minutes = 60): { history: History } {
  const timesMs = Array.from({ length: minutes * 6 }, (_, index) => nowMs - index * 10_000).toReversed()
  const entries = Object.entries(series).map(([name, valueAt]) => [
    name,
    timesMs.map((ms) => valueAt!((nowMs - ms) / 60_000))
  ])
  return { history: { timesMs, series: Object.fromEntries(entries) } }
}
const burst = (count: number, minutesAgo: number) => (ago: number) => (ago === minutesAgo ? count / 10 : 0)
const titles = ({ findings }: Verdict): string[] => findings.map(({ title }) => title)

function shownFor(change: Partial<HeardVitals>): string[] {
  const findings = [checkVitals, checkDisks].flatMap((check) => check([{ ...well, ...change }]).findings)
  return new ProblemList().of(findings, nowMs).map(({ title }) => title)
}

test('each alert is a condition of the same severity, and each runbook that is named exists', () => {
  const folder = join(repository, 'docs/runbooks')
  const severities = Object.fromEntries(
    readdirSync(folder).map((file) => [
      file.replace('.md', ''),
      { severity: readFileSync(join(folder, file), 'utf8').includes('Severity: critical') ? 'critical' : 'warning' }
    ])
  )
  expect(conditions).toMatchObject(severities)
  const named = Object.entries(conditions).flatMap(([name, { runbook = name }]) => runbook ?? [])
  expect(Object.keys(severities)).toEqual(expect.arrayContaining(named))
})

describe('a broker', () => {
  test.each<[string, Partial<HeardVitals>]>([
    ['A log dir of broker 1 is offline', { dirs: [{ ...dir, failure: 'EIO' }] }],
    [
      'Broker 1 refuses records because a log dir is nearly full',
      { dirs: [{ ...dir, isShort: true }], shortages: ['full'] }
    ],
    ['A log dir of broker 1 will be full in 50 min', past({ 'free:/data': (ago) => (50 + ago) * gib })],
    ['Clients of broker 1 wait or are refused', { shortages: ['too many open files'] }],
    ['Broker 1 cannot use 2 of its logs', { failedLogs: 2 }],
    ['Broker 1 found damage on its disks', past({ damages: burst(1, 50) })],
    ['Broker 1 refuses 1,200 batches a minute', past({ failedProduces: () => 20 })],
    ['Broker 1 cannot read a log that consumers request', past({ failedFetches: () => 1 })],
    ['Flushes of broker 1 take more than 500 ms', past({ flushes: () => 50, slowFlushes: () => 1 })],
    ['The event loop of broker 1 is delayed by more than 250 ms', past({ turns: () => 5, lateTurns: () => 1 })],
    ['The event loop of broker 1 is 95 % busy', past({ busy: () => 0.95 })],
    ['Broker 1 uses 100 % of its memory limit', { memory: { ...well.memory, limitBytes: gib } }],
    ['The certificate of SSL of broker 1 expires in 13 days', { certificateDays: [['SSL', 13]] }],
    ['Replicas keep leaving the ISRs of partitions that broker 1 leads', past({ isrShrinks: () => 0.1 })],
    ['A replica that was not in sync became leader of a partition', past({ uncleanElections: burst(1, 14) })],
    ['The quorum changed its leader 6 times in 15 minutes', past({ elections: burst(6, 3) })]
  ])('%s', (title, change) => expect(shownFor(change)).toEqual([title]))

  test.each<[string, Partial<HeardVitals>]>([
    ['values at their limits', {}],
    ['a disk that has filled for only five minutes', past({ 'free:/data': (ago) => (50 + ago) * gib }, 5)],
    ['a disk that stays as it is', past({ 'free:/data': () => gib })],
    ['refusals that have just begun', past({ failedProduces: burst(500, 0) })],
    ['refusals that have ended', past({ failedProduces: (ago) => Number(ago > 2) })],
    ['the restart of a follower', past({ isrShrinks: burst(300, 7) })],
    ['one slow flush in a thousand', past({ flushes: () => 1000, slowFlushes: () => 1 })]
  ])('raises no alarm for %s', (_, change) => expect(shownFor(change)).toEqual([]))

  test('tells for how long its disk has room', () => {
    const filling = past({ 'free:/data': (ago) => 50 * gib * (1 + ago / (11 * 1440)) })
    expect(checkDisks([{ ...well, ...filling }]).check?.text).toBe('50.0 GiB free, room for 11 days')
  })
})

describe('two brokers', () => {
  const brokers = [1, 2].map((id) => ({ id, state: 'up' as const, fencedMs: null }))
  const withClock = (uncertainMs: number) =>
    checkBrokers(brokers, [well, { ...well, id: 2, clock: { aheadMs: -3000, uncertainMs } }])

  test('have clocks apart only if a slow answer does not explain it', () => {
    expect(titles(withClock(5))).toEqual(['The clock of broker 1 is 3 s ahead of that of broker 2'])
    expect(withClock(2000).check?.state).toBe('passed')
  })

  test('are neither well nor ill while one tells nothing', () => {
    expect(checkBrokers(brokers, [well])).toMatchObject({ findings: [], check: { state: 'unknown' } })
  })

  test('add up their traffic, also if one started later', () => {
    const histories = [past({ bytesIn: () => 5 }, 1).history, past({ bytesIn: () => 2 }, 0.5).history]
    const timesMs = timesOf(histories, nowMs + 5000)
    expect(
      combined(
        histories.map((history) => valuesAt(timesMs, history, 'bytesIn')),
        sum
      )
    ).toEqual([5, 5, 5, 7, 7, 7])
    expect(timesOf([], nowMs)).toEqual([])
  })
})

describe('a group', () => {
  const billing = { id: 'billing', state: 'Stable', lag: 1000, lagSeconds: 240, worst: null }

  test.each<[string, Partial<typeof billing>, string[]]>([
    ['falls back', { lag: 1500 }, ['Group billing is 4 min behind and falling']],
    ['stands still', {}, ['Group billing is 4 min behind']],
    ['catches up', { lag: 900 }, []],
    ['is seconds behind', { lag: 1500, lagSeconds: 8 }, []],
    ['was given up days ago', { lag: 1500, lagSeconds: 300_000, state: 'Empty' }, []]
  ])('that %s', (_, change, expected) => {
    const trend = new LagTrend()
    trend.add([billing], nowMs - 30_000)
    expect(titles(checkGroups(trend.add([{ ...billing, ...change }], nowMs), [], nowMs))).toEqual(expected)
  })

  test('whose records cannot be read does not count as well', () => {
    expect(checkGroups([{ ...billing, lagSeconds: null, growth: 0 }], [], nowMs).check?.state).toBe('unknown')
  })

  test('among many has a line only if it is one of the worst', () => {
    const groups = [1, 2, 3, 4, 5].map((n) => ({ ...billing, id: `g${n}`, lagSeconds: n * 60, growth: 0 }))
    expect(titles(checkGroups(groups, [], nowMs))).toEqual([
      ...[5, 4, 3].map((n) => `Group g${n} is ${n} min behind`),
      '2 more groups are behind'
    ])
  })
})

test('a transaction is a problem only when it hangs', () => {
  const holds = [{ topic: 'orders', partition: 1, offset: '812', waiting: '5' }]
  const open = {
    id: 'a',
    producerId: '1',
    producerEpoch: 0,
    state: 'Ongoing',
    startMs: 0,
    ageMs: 4000,
    timeoutMs: 1,
    hanging: false,
    holds
  }
  expect(checkTransactions([open], []).check?.text).toBe('1 open, the oldest for 4 s')
  expect(titles(checkTransactions([{ ...open, hanging: true }], []))).toEqual([
    'An open transaction holds back orders-1'
  ])
})

test('a problem without a known beginning counts from its first sight, and anew after it ended', () => {
  const list = new ProblemList()
  const lag: Finding = { condition: 'replica-lag', title: '', detail: '', subjects: [] }
  const seen = [0, 30, 60, 200].map((seconds) => list.of([lag], nowMs + seconds * 1000))
  expect(seen).toMatchObject([[], [], [{ sinceMs: nowMs, isSinceKnown: false }], []])
})

test('queues: expiry, stalls and dropped letters are told, but not busy workers or groups that the caller may not see', () => {
  const stall = (group: string, reason: string) => ({ group, topic: 'jobs', reason, partitions: 2 })
  const first = {
    ...well,
    stalls: [stall('mail', 'waiting-records'), stall('busy', 'locks'), stall('secret', 'memory')]
  }
  const second: HeardVitals = {
    ...well,
    ...past({ droppedLetters: burst(3, 2) }),
    id: 2,
    stalls: [stall('mail', 'coordinator')],
    retentionUsed: [
      ['mail', 0.8],
      ['idle', 0.93],
      ['secret', 1]
    ]
  }
  expect(titles(checkQueues([well, first, second], (group) => group !== 'secret'))).toEqual([
    'A record of queue idle has waited for 93 % of retention.ms',
    'Queue mail gets no new records from 4 partitions',
    'Broker 2 has dropped 3 dead letters'
  ])
})
