import { describe, expect, test } from '@jest/globals'
import type { DrainStatus } from '../../src/brokers/drain-status.ts'
import { needsAttention } from '../../src/health/causes.ts'
import { evaluate } from '../../src/health/evaluate.ts'
import type { BrokerVitals, Facts, GroupFacts, PartitionFacts } from '../../src/health/facts.ts'
import type { Copy, MoveProgress } from '../../src/moves/copies.ts'
import {
  broker,
  burst,
  dir,
  facts,
  GIB,
  member,
  nowMs,
  past,
  probe,
  withBroker,
  withPartition,
  withQuorum,
  withVitals
} from './support.ts'

const findings = (change: Partial<Facts>) => evaluate(facts(change)).flatMap((check) => check.findings)
const reported = (change: Partial<Facts>): string[] => findings(change).map(({ level, what }) => `${level}: ${what}`)
const titles = (change: Partial<Facts>): string[] =>
  findings(change)
    .filter(needsAttention)
    .map(({ title }) => title)
const check = (name: string, change: Partial<Facts>) => evaluate(facts(change)).find((each) => each.name === name)
const incomplete = (change: Partial<Facts>): string[] =>
  findings(change).flatMap(({ condition, id, level }) => (condition === 'not-checked' ? `${level}: ${id}` : []))

test('a healthy cluster has no findings, and the checks for unused features are skipped', () => {
  expect(reported({})).toEqual([])
  expect(
    evaluate(facts())
      .map(({ name }) => name)
      .join(' ')
  ).toBe('brokers agreement clocks quorum partitions moves disks readiness metrics groups transactions')
})

describe('missing facts', () => {
  const failed = { failure: 'timed out' }

  test('are reported as "not checked" if only the Kafka port is reachable, and the cluster is not considered unhealthy because of them', () => {
    const change = { vitals: failed, groups: failed, transactions: failed }
    const names = ['clocks', 'readiness', 'certificates', 'metrics', 'groups', 'transactions']
    expect(incomplete(change)).toEqual(names.map((name) => `remark: not-checked ${name}`))
    expect(check('clocks', change)?.summary).toBeNull()
  })

  test('the health check reports a problem if it cannot determine the state of the partitions', () => {
    expect(incomplete({ partitions: failed })).toEqual(['problem: not-checked partitions'])
  })

  test('brokers and the quorum are not reported as down if the user only lacks permission to check them', () => {
    const denied = { failure: 'not authorized', isUnknown: true }
    const change = { brokers: [broker(1, { probe: denied })], quorum: denied }
    expect(titles(change)).toEqual([])
    expect(incomplete(change)).toEqual(
      expect.arrayContaining([
        'problem: not-checked brokers',
        'problem: not-checked quorum',
        'remark: not-checked disks'
      ])
    )
  })

  test('are reported if a running broker sends no health data', () => {
    const status = { clock: { aheadMs: 0, uncertainMs: 500 }, shortages: [], certificateDays: [] }
    const brokers = [1, 2, 3, 4].map((id) => broker(id, { status }))
    expect(reported({ brokers })).toEqual(['remark: not checked: no metrics from broker 4 (overloaded or unreachable)'])
  })
})

describe('the broker check', () => {
  const closed = { probe: { failure: 'nothing listens' } }

  test('distinguishes between a dead broker, a fenced broker and a wrong advertised address', () => {
    const brokers = [broker(1, { fenced: true, ...closed }), broker(2, { fenced: true }), broker(3, closed), broker(4)]
    expect(check('brokers', { brokers })?.findings).toMatchObject([
      { level: 'problem', what: 'broker 1 at h:9001 is down: nothing listens' },
      { level: 'problem', title: 'broker 2 is fenced' },
      {
        level: 'problem',
        what: 'broker 3 at h:9003 cannot be reached from here, although the controller considers it alive: nothing listens'
      }
    ])
  })

  test('does not blame advertised.listeners when a dead broker is still unfenced because there is no controller', () => {
    expect(check('brokers', { ...withBroker(closed), quorum: { failure: 'timed out' } })?.findings).toMatchObject([
      { condition: 'broker-down', todo: 'start broker 1' }
    ])
  })

  test('reports two brokers that advertise the same address', () => {
    expect(reported(withBroker({ port: 9002 }))).toEqual(['problem: brokers 1, 2 all advertise h:9002'])
  })

  test('reports brokers that disagree on the cluster id, the live brokers or the API versions', () => {
    expect(reported(withBroker(probe({ clusterId: 'd', liveBrokers: [1], apis: 'v2' })))).toEqual([
      'problem: brokers report different cluster ids: d (broker 1) versus c (brokers 2, 3)',
      'problem: brokers report different sets of live brokers: 1 (broker 1) versus 1,2,3 (brokers 2, 3)',
      'remark: brokers report different API versions: broker 1 versus brokers 2, 3'
    ])
  })

  test('reports clock skew only if it exceeds the measurement error', () => {
    const clock = (aheadMs: number, uncertainMs: number) => withVitals({ clock: { aheadMs, uncertainMs } })
    expect(reported(clock(2900, 1000))).toEqual([])
    expect(reported(clock(4000, 1000))).toEqual([
      expect.stringMatching(/^problem: the clock of broker 1 is 4.0 s ahead of the clock of broker 2/)
    ])
  })

  test('falls back to the Date header if a broker does not report its clock, and lists any brokers that did not send that header', () => {
    const dated = (id: number, aheadMs: number) => broker(id, { status: { clock: { aheadMs, uncertainMs: 500 } } })
    const change = { brokers: [dated(1, 0), dated(2, 4000), broker(3)], vitals: { failure: 'no admin port' } }
    expect(check('clocks', change)?.findings).toMatchObject([
      { title: 'the clock of broker 2 is 4.0 s ahead of the clock of broker 1' },
      { level: 'remark', what: expect.stringMatching(/^not checked: no status from broker 3/) }
    ])
  })

  test('reports the cause of each resource shortage and suggests a fix, unless the broker is fenced', () => {
    const shortages = ['records wait for /data: free some space', 'new connections are rejected: raise the limit']
    const brokers = [
      broker(1),
      broker(2, { status: { shortages } }),
      broker(3, { fenced: true, status: { shortages } })
    ]
    expect(check('readiness', { brokers })?.findings).toMatchObject([
      {
        level: 'problem',
        what: 'broker 2 is not ready to serve some clients: records wait for /data',
        todo: 'free some space'
      },
      {
        level: 'problem',
        what: 'broker 2 is not ready to serve some clients: new connections are rejected',
        todo: 'raise the limit'
      }
    ])
  })

  test('reports certificates that have expired or expire within two weeks', () => {
    expect(
      reported(
        withVitals({
          certificateDays: [
            ['A', 300],
            ['B', 13],
            ['C', -1]
          ]
        })
      )
    ).toEqual([
      'problem: the certificate of listener B on broker 1 expires in 13 days',
      'problem: the certificate of listener C on broker 1 has expired'
    ])
    expect(
      check(
        'certificates',
        withVitals({
          certificateDays: [
            ['A', 300],
            ['B', 14]
          ]
        })
      )
    ).toMatchObject({
      summary: '2 certificates, valid for at least 14 days',
      findings: []
    })
  })

  test('names the brokers whose inter-node listener is not secured', () => {
    expect(reported(withBroker(probe({ hasOpenNodePort: true })))).toEqual([
      expect.stringMatching(/^remark: client listeners are secured, .* broker 1 in plaintext:/)
    ])
  })
})

describe('the disk check', () => {
  test('reports log directories that are offline, low on space or nearly full', () => {
    const dirs = [
      { ...dir, path: '/a', offline: true, usableBytes: null },
      { ...dir, path: '/b', usableBytes: 100 * 2 ** 20, totalBytes: null },
      { ...dir, path: '/c', totalBytes: 2000 * GIB }
    ]
    expect(reported(withBroker(probe({ dirs })))).toEqual([
      'problem: a log directory of broker 1 is offline: /a failed',
      'problem: a log directory of broker 1 is low on space: /b has 100.0 MiB free',
      'problem: a log directory of broker 1 is nearly full: /c has 50.0 GiB free of 2.0 TiB'
    ])
  })

  test.each([
    [950, []],
    [951, ['a log directory of broker 1 is nearly full']]
  ])('ignores reserved blocks, as df does: %i GiB used and 50 GiB free of 2000 GiB', (usedGib, expected) => {
    const { brokers } = withBroker(probe({ dirs: [{ ...dir, totalBytes: 2000 * GIB }] }))
    const dirs = [{ path: dir.path, failure: null, isShort: false, usedBytes: usedGib * GIB }]
    expect(titles({ ...withVitals({ dirs }), brokers })).toEqual(expected)
  })

  test('reports a directory only once if it is rejecting records, but still reports other shortages', () => {
    const shortages = ['records wait for /data: free some space', 'too many open files']
    expect(
      titles(withVitals({ dirs: [{ path: '/data', failure: null, isShort: true, usedBytes: null }], shortages }))
    ).toEqual(['a log directory of broker 1 rejects records', 'broker 1 is not ready to serve some clients'])
  })

  test('does not claim that the brokers have enough resources while a directory rejects records', () => {
    const shortages = ['records wait for /data: free some space']
    const full = withVitals({ dirs: [{ path: '/data', failure: null, isShort: true, usedBytes: null }], shortages })
    expect(check('readiness', full)).toMatchObject({ summary: 'no shortages other than disk space', findings: [] })
    expect(check('readiness', {})?.summary).toBe('no broker is low on resources')
  })

  test('says what a directory that rejects records needs before writes resume', () => {
    expect(reported(withVitals({ dirs: [{ path: '/data', failure: null, isShort: true, usedBytes: null }] }))).toEqual([
      expect.stringMatching(
        /to resume, writes need 10% more than `log.dir.reserved.bytes`, free inodes and enough quota$/
      )
    ])
  })

  test('predicts how long the free space will last', () => {
    const filling = past({ 'free:/data': (ago) => 50 * GIB * (1 + ago / (11 * 1440)) })
    expect(check('disks', withVitals(filling))?.summary).toBe('at least 50.0 GiB free, enough for 11 days')
  })
})

describe('the partition check', () => {
  test.each<[string, Partial<PartitionFacts>, RegExp]>([
    ['no leader', { leader: -1, isr: [] }, /^problem: 1 partition has no leader \(t-0\)/],
    [
      'too few in-sync replicas',
      { isr: [1] },
      /^problem: 1 partition rejects writes with acks=all \(t-0\): brokers 2, 3 are out of sync; .* which is 2$/
    ],
    [
      'just enough in-sync replicas',
      { isr: [1, 2] },
      /^problem: 1 partition is under-replicated \(t-0\): .*1 partition would reject acks=all writes after the next failure$/
    ],
    ['no spare replica', { minIsr: 3 }, /^remark: 1 partition has no replica beyond min.insync.replicas \(t-0\)$/],
    [
      'one replica',
      { replicas: [1], isr: [1], required: 1, minIsr: 1 },
      /^remark: 1 partition has a single replica \(t-0\)$/
    ],
    ['a leader other than the preferred one', { leader: 2 }, /^remark: 1 partition is not led by the preferred replica/]
  ])('reports a partition with %s', (_, change, expected) => {
    expect(reported(withPartition(change))).toEqual([expect.stringMatching(expected)])
  })

  test('reports a partition whose leader cannot use its log', () => {
    expect(reported({ failedLogs: { value: new Set(['t-0']) } })).toEqual([
      "problem: 1 partition is offline (t-0): the leader's log is corrupt or its files are missing"
    ])
  })

  test('ignores a replica that a reassignment is still adding', () => {
    expect(reported(withPartition({ replicas: [1, 2, 3, 4] }))).toEqual([])
  })
})

describe('the reassignment check', () => {
  const copy: Copy = { broker: 4, state: 'copying', bytes: 40, totalBytes: 100, bytesPerSecond: 10, secondsLeft: 6 }
  const move = (partition: number, change: Partial<Copy> = {}): MoveProgress => ({
    topic: 't',
    partition,
    replicas: [4, 2, 1],
    adding: [4],
    removing: [1],
    leader: 1,
    isr: [1, 2],
    copies: [{ ...copy, ...change }],
    secondsLeft: null
  })
  const drain: DrainStatus = { broker: 3, state: 'draining', up: true, replicas: 2, bytes: 9, moving: 1, stuck: [] }
  const of = (moves: MoveProgress[], ...drains: DrainStatus[]) => ({ moves: { value: { moves, drains } } })

  test('reports nothing as long as reassignments and drains are making progress', () => {
    expect(check('moves', of([move(0), move(1, { bytesPerSecond: null })], drain))).toEqual({
      name: 'moves',
      summary: '2 reassignments in progress',
      findings: []
    })
  })

  test('reports a target broker that is down or is not copying anything', () => {
    expect(reported(of([move(0, { state: 'down' }), move(1, { state: 'down' })]))).toEqual([
      'problem: broker 4 is down, which blocks the reassignment of 2 partitions (t-0, t-1)'
    ])
    expect(reported(of([move(0, { bytesPerSecond: null })]))).toEqual([
      'remark: broker 4 made no progress copying 1 partition (t-0)'
    ])
  })

  test('reports a stuck drain as well as a drained broker that was never removed', () => {
    const stuck = [{ topic: 't', partition: 0, reason: 't-0 fits nowhere' }]
    expect(reported(of([], { ...drain, stuck }))).toEqual([
      'problem: 1 replica cannot be moved off broker 3: t-0 fits nowhere'
    ])
    expect(reported(of([], { ...drain, state: 'drained', replicas: 0 }))).toEqual(['remark: broker 3 is drained'])
  })
})

describe('the quorum check', () => {
  const silent = { lastFetchMs: nowMs - 5001 }

  test('reports voters that are unresponsive or lagging', () => {
    const members = [
      member(1),
      member(2, silent),
      member(3, { lag: 1500 }),
      member(4, { lag: 2 ** 40, logEndOffset: 1 })
    ]
    expect(reported(withQuorum(...members, member(5, { lag: 1000, lastFetchMs: nowMs - 5000 })))).toEqual([
      'problem: voter 2 is silent',
      'problem: node 3 is 1,500 metadata entries behind',
      'problem: node 4 has not acknowledged any metadata to this leader'
    ])
  })

  test('treats an unresponsive voter as critical if the quorum cannot tolerate another failure', () => {
    expect(findings(withQuorum(member(1), member(2), member(3, silent)))).toMatchObject([
      {
        severity: 'critical',
        what: 'one more failure will stop the quorum: voter 3 is silent',
        sinceMs: silent.lastFetchMs
      }
    ])
  })

  test('adds a remark if there is an even number of voters', () => {
    expect(reported(withQuorum(member(1), member(2)))).toEqual([
      expect.stringMatching(/^remark: the quorum has 2 voters/)
    ])
  })

  test('treats the partition state as unreliable and reports a problem if the quorum has no leader', () => {
    expect(reported({ quorum: { failure: 'timed out' } })).toEqual([
      expect.stringMatching(/^problem: the metadata quorum has no reachable leader: .*timed out/),
      expect.stringMatching(/^problem: not checked: .* may be stale/),
      expect.stringMatching(/^remark: not checked: .* may be stale/)
    ])
  })
})

describe('the broker metrics check', () => {
  test.each<[string, Partial<BrokerVitals>]>([
    ['a log directory of broker 1 will be full in 50 min', past({ 'free:/data': (ago) => (50 + ago) * GIB })],
    ['broker 1 cannot use 2 of its logs', { failedLogs: 2 }],
    ['broker 1 has missing or unreadable records in 2 of its logs', { logsWithMissingRecords: 2 }],
    [
      'broker 1 has invalid records in 2 of its logs, so consumers may stop or skip records',
      { logsWithInvalidBatches: 2 }
    ],
    ['broker 1 cannot check some batches in 2 of its logs', { logsWithUnverifiableBatches: 2 }],
    ['broker 1 found corrupt data on its disks', past({ damages: burst(1, 50) })],
    ['broker 1 rejects 1,200 batches a minute', past({ failedProduces: () => 20 })],
    ['broker 1 cannot read a log that consumers are fetching', past({ failedFetches: () => 1 })],
    ['flushes on broker 1 take more than 0.5 s', past({ flushes: () => 50, slowFlushes: () => 1 })],
    ['the event loop of broker 1 is delayed by more than 0.25 s', past({ turns: () => 5, lateTurns: () => 1 })],
    ['the event loop of broker 1 is 95 % busy', past({ busy: () => 0.95 })],
    ['broker 1 uses 100 % of its memory limit', { memory: { residentBytes: GIB, limitBytes: GIB } }],
    ['the ISRs of partitions led by broker 1 shrank 60 times in 10 minutes', past({ isrShrinks: () => 0.1 })],
    ['an out-of-sync replica became the leader of a partition', past({ uncleanElections: burst(1, 14) })],
    ['the controller changed 6 times in 15 minutes', past({ elections: burst(6, 3) })],
    ['broker 1 has dropped 3 dead letters', past({ droppedLetters: burst(3, 2) })]
  ])('reports "%s" without marking the cluster unhealthy', (title, change) => {
    expect(findings(withVitals(change))).toMatchObject([{ title, level: 'remark', isPending: false }])
  })

  test.each<[string, Partial<BrokerVitals>]>([
    ['values that are exactly at their thresholds', { certificateDays: [['SSL', 14]], followerLags: [['2', 100_000]] }],
    ['a disk that has been filling for only five minutes', past({ 'free:/data': (ago) => (50 + ago) * GIB }, 5)],
    ['a disk with constant usage', past({ 'free:/data': () => GIB })],
    ['produce errors that have just started', past({ failedProduces: burst(500, 0) })],
    ['produce errors that have stopped', past({ failedProduces: (ago) => Number(ago > 2) })],
    ['the restart of a follower', past({ isrShrinks: burst(300, 7) })],
    ['one slow flush in a thousand', past({ flushes: () => 1000, slowFlushes: () => 1 })]
  ])('raises no alarm for %s', (_, change) => expect(titles(withVitals(change))).toEqual([]))
})

describe('the group check', () => {
  const billing: GroupFacts = { id: 'billing', state: 'Stable', lag: 1000, lagSeconds: 240, worst: null, growth: 0 }
  const of = (...items: GroupFacts[]) => ({ groups: { value: { items, missing: [] } } })

  test.each<[string, Partial<GroupFacts>, string[]]>([
    ['reports a group whose lag grows', { growth: 500 }, ['group billing is 4 min behind, and its lag is growing']],
    ['reports a group that makes no progress', {}, ['group billing is 4 min behind']],
    ['ignores a group that is catching up', { growth: -100 }, []],
    ['ignores a group that is only seconds behind', { growth: 500, lagSeconds: 8 }, []],
    ['ignores a group that was abandoned days ago', { growth: 500, lagSeconds: 300_000, state: 'Empty' }, []]
  ])('%s', (_, change, expected) => expect(titles(of({ ...billing, ...change }))).toEqual(expected))

  test('does not report a group as healthy if the age of its unread records is unknown', () => {
    expect(incomplete(of({ ...billing, lagSeconds: null }))).toEqual(['remark: not-checked groups'])
  })

  test('names only the three worst groups', () => {
    expect(titles(of(...[1, 2, 3, 4, 5].map((n) => ({ ...billing, id: `g${n}`, lagSeconds: n * 60 }))))).toEqual([
      ...[5, 4, 3].map((n) => `group g${n} is ${n} min behind`),
      '2 more groups are up to 2 min behind'
    ])
  })
})

test('an open transaction is reported only if it is hanging', () => {
  const holds = [{ topic: 'orders', partition: 1 }]
  const of = (hanging: boolean) => ({
    transactions: { value: { items: [{ startMs: nowMs - 4000, hanging, holds }], missing: [] } }
  })
  expect(check('transactions', of(false))).toMatchObject({ summary: '1 open, the oldest for 4 s', findings: [] })
  expect(reported(of(true))).toEqual([
    expect.stringMatching(/^remark: 1 open transaction blocks 1 partition \(orders-1\)/)
  ])
})
