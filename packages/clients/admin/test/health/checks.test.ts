import { describe, expect, test } from '@jest/globals'
import type { DrainStatus } from '../../src/brokers/drain-status.ts'
import { believesEveryNode } from '../../src/health/believes-every-node.ts'
import type { BrokerFacts } from '../../src/health/broker-facts.ts'
import { checkAgreement, checkClocks, checkDisks, checkReach, checkReadiness } from '../../src/health/check-brokers.ts'
import { checkCertificates } from '../../src/health/check-certificates.ts'
import { checkMoves } from '../../src/health/check-moves.ts'
import { checkPartitions, type ExaminedPartition } from '../../src/health/check-partitions.ts'
import { checkQuorum } from '../../src/health/check-quorum.ts'
import { checkSecurity } from '../../src/health/check-security.ts'
import type { Check } from '../../src/health/finding.ts'
import type { Copy, MoveProgress } from '../../src/moves/copies.ts'

const broker = (id: number, facts: Partial<BrokerFacts> & { fenced?: boolean } = {}): BrokerFacts => ({
  clusterId: 'c',
  sees: [1, 2],
  apis: 'v1',
  clock: { aheadMs: 0, uncertainMs: 500 },
  ...facts,
  broker: { id, host: 'h', port: 9000 + id, rack: null, fenced: facts.fenced === true }
})
const told = ({ findings }: Check): string[] => findings.map(({ level, what }) => `${level}: ${what}`)

describe('brokers', () => {
  test('who is down is told from who is cut off and from who has a wrong address', () => {
    const failure = 'nothing listens'
    const facts = [broker(1, { fenced: true, failure }), broker(2, { fenced: true }), broker(3, { failure }), broker(4)]
    expect(told(checkReach(facts))).toEqual([
      'problem: broker 1 at h:9001 is down: nothing listens',
      'problem: broker 2 at h:9002 is fenced although it answers: the controller does not hear from it',
      'problem: broker 3 at h:9003 cannot be reached from here, although the cluster considers it alive: nothing listens'
    ])
  })

  test('two brokers that advertise one address', () => {
    const twin = broker(1)
    const facts = [twin, { ...twin, broker: { ...twin.broker, id: 2 } }, broker(3)]
    expect(told(checkReach(facts))).toEqual(['problem: brokers 1,2 all advertise h:9001'])
  })

  test('cluster ids, views and versions that differ', () => {
    expect(told(checkAgreement([broker(1), broker(2)]))).toEqual([])
    const findings = told(checkAgreement([broker(1), broker(2, { clusterId: 'd', sees: [2], apis: 'v2' })]))
    expect(findings).toEqual([
      'problem: there are several clusters behind these addresses: c (broker 1), d (broker 2)',
      'problem: brokers disagree about who is alive: broker 1 sees 1,2; broker 2 sees 2',
      'remark: brokers support different versions of the protocol: broker 1 against broker 2'
    ])
  })

  test('clocks are apart only when whole seconds cannot explain it; one that is not told is a remark', () => {
    const ahead = (aheadMs: number) => broker(2, { clock: { aheadMs, uncertainMs: 500 } })
    expect(told(checkClocks([broker(1), ahead(2900)]))).toEqual([])
    expect(told(checkClocks([broker(1), ahead(4000)]))).toEqual([
      'problem: the clock of broker 2 is 4.0 s ahead of that of broker 1'
    ])
    const { clock: _, ...silent } = broker(3)
    expect(told(checkClocks([broker(1), silent]))).toEqual(['remark: broker 3 did not report its time'])
  })

  test('disks that are offline or nearly full', () => {
    const dir = {
      path: '/d',
      offline: false,
      usableBytes: 50 * 2 ** 30,
      totalBytes: null,
      logs: new Map<string, number>(),
      futures: new Map<string, number>()
    }
    expect(told(checkDisks([broker(1, { dirs: [dir] })]))).toEqual([])
    const dirs = [
      { ...dir, path: '/a', offline: true, usableBytes: null },
      { ...dir, path: '/b', usableBytes: 100 * 2 ** 20 },
      { ...dir, path: '/c', totalBytes: 2000 * 2 ** 30 }
    ]
    expect(told(checkDisks([broker(1, { dirs })]))).toEqual([
      'problem: /a of broker 1 is offline',
      'problem: /b of broker 1 has 100.0 MiB left',
      'problem: /c of broker 1 has 50.0 GiB left of 2.0 TiB'
    ])
  })
})

describe('readiness', () => {
  test('is what brokers say of themselves, with what to do', () => {
    const unready = 'records wait for /data: make room\nnew client connections are refused: raise the limit'
    const check = checkReadiness([broker(1), broker(2, { unready }), broker(3, { fenced: true, unready: 'fenced' })])
    expect(check.findings).toEqual([
      {
        level: 'problem',
        what: 'broker 2 is not ready for all clients: records wait for /data',
        todo: 'make room'
      },
      {
        level: 'problem',
        what: 'broker 2 is not ready for all clients: new client connections are refused',
        todo: 'raise the limit'
      }
    ])
  })
})

describe('partitions', () => {
  const partition = (change: Partial<ExaminedPartition>): ExaminedPartition => ({
    topic: 't',
    partition: 0,
    leader: 1,
    replicas: 3,
    inSync: 3,
    minInsyncReplicas: 2,
    ...change
  })

  test.each<[string, Partial<ExaminedPartition>, string[]]>([
    ['all in sync', {}, []],
    ['no leader', { leader: -1, inSync: 0 }, ['problem: 1 partition without a leader: t-0']],
    ['below', { inSync: 1 }, ['problem: 1 partition below min.insync.replicas, so that acks=all is refused: t-0']],
    [
      'at the least',
      { inSync: 2 },
      [
        'problem: 1 partition with replicas that are not in sync: t-0',
        'problem: 1 partition that would refuse acks=all after the next failure: t-0'
      ]
    ],
    [
      'nothing to spare',
      { replicas: 2, inSync: 2 },
      ['remark: 1 partition without a spare replica (min.insync.replicas equals the number of replicas): t-0']
    ],
    [
      'reports a leader that cannot use its log as a problem',
      { replicas: 1, inSync: 1, minInsyncReplicas: 1, logFailed: true },
      ['problem: 1 partition offline, because the log of the leader is damaged or its disk is missing: t-0']
    ],
    ['alone', { replicas: 1, inSync: 1, minInsyncReplicas: 1 }, ['remark: 1 partition with a single replica: t-0']]
  ])('%s', (_, change, findings) => {
    expect(told(checkPartitions([partition(change)]))).toEqual(findings)
  })
})

describe('moves', () => {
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

  test('that go on, and a drain that does, are in order', () => {
    expect(checkMoves([move(0), move(1, { bytesPerSecond: null })], [drain])).toEqual({
      name: 'moves',
      summary: '2 partitions on the way',
      findings: []
    })
  })

  test('to a broker that is down, or copies nothing', () => {
    expect(told(checkMoves([move(0, { state: 'down' }), move(1, { state: 'down' })], []))).toEqual([
      'problem: 2 partitions cannot move to broker 4, which is down: t-0, t-1'
    ])
    expect(told(checkMoves([move(0, { bytesPerSecond: null })], []))).toEqual([
      'remark: broker 4 has copied nothing just now of t-0'
    ])
  })

  test('a drain that is stuck, and one that was forgotten', () => {
    const stuck = [{ topic: 't', partition: 0, reason: 't-0 fits nowhere' }]
    expect(told(checkMoves([], [{ ...drain, stuck }]))).toEqual([
      'problem: broker 3 cannot give away 1 replica: t-0 fits nowhere'
    ])
    expect(told(checkMoves([], [{ ...drain, state: 'drained', replicas: 0 }]))).toEqual(['remark: broker 3 is drained'])
  })
})

describe('the quorum', () => {
  const member = (id: number, role: 'leader' | 'follower', change: object = {}) => ({
    id,
    directoryId: null,
    host: null,
    adminPort: null,
    role,
    logEndOffset: 1000,
    lag: 0,
    lastFetchMs: 100_000,
    lastCaughtUpMs: null,
    ...change
  })
  const quorum = (...members: ReturnType<typeof member>[]) => ({ leader: 1, epoch: 1, highWatermark: 1000, members })

  test('all follow', () => {
    expect(told(checkQuorum(quorum(member(1, 'leader'), member(2, 'follower'), member(3, 'follower'))))).toEqual([])
  })

  test('a voter that is silent, one that is behind', () => {
    const members = [
      member(1, 'leader'),
      member(2, 'follower', { lastFetchMs: 80_000 }),
      member(3, 'follower', { lag: 500 }),
      member(4, 'follower', { lag: 2 ** 40, logEndOffset: 1 }),
      member(5, 'follower')
    ]
    expect(told(checkQuorum(quorum(...members)))).toEqual([
      'problem: voter 2 has been silent for 20.0 s',
      'problem: voter 3 is 500 records of metadata behind',
      'problem: voter 4 has not confirmed any metadata to this leader'
    ])
  })

  test('an even number of voters is a remark; no leader is a problem', () => {
    expect(told(checkQuorum(quorum(member(1, 'leader'), member(2, 'follower'))))).toEqual([
      'remark: the quorum has 2 voters'
    ])
    expect(told(checkQuorum(undefined, 'timed out'))).toEqual([
      'problem: the metadata quorum has no reachable leader: timed out'
    ])
  })
})

describe('certificates', () => {
  const withDays = (id: number, ...days: number[]): BrokerFacts =>
    broker(id, { certificates: days.map((daysLeft) => ({ listener: 'SSL', daysLeft })) })

  test('those that expire within two weeks, or have expired', () => {
    const [certificates] = checkCertificates([withDays(1, 300), withDays(2, 13), withDays(3, -1)])
    expect(told(certificates!)).toEqual([
      'problem: the certificate of listener SSL of broker 2 expires in 13 days',
      'problem: the certificate of listener SSL of broker 3 has expired'
    ])
    expect(checkCertificates([withDays(1, 300), withDays(2, 14)])[0]).toMatchObject({
      summary: '2 certificates, valid for 14 days at least',
      findings: []
    })
  })

  test('a cluster without TLS is not examined', () => {
    expect(checkCertificates([withDays(1), broker(2)])).toEqual([])
  })
})

describe('security', () => {
  test.each([
    ['PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT', '', false],
    ['PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT', '', true],
    ['PLAINTEXT:PLAINTEXT', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', true],
    ['PLAINTEXT:SSL,CONTROLLER:SSL', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', false]
  ])(
    'with %s and the authorizer "%s", nodes believe each other although clients are limited: %s',
    (map, name, open) => {
      const values = new Map([
        ['authorizer.class.name', name],
        ['controller.listener.names', 'CONTROLLER'],
        ['listener.security.protocol.map', map],
        ['listeners', 'PLAINTEXT://h:1,CONTROLLER://h:2']
      ] as const)
      expect(believesEveryNode(values)).toBe(open)
    }
  )

  test('brokers that believe every node are named', () => {
    expect(checkSecurity([broker(1, { believesEveryNode: false })])).toEqual([])
    const [check] = checkSecurity([1, 2].map((id) => broker(id, { believesEveryNode: true })))
    expect(told(check!)).toEqual([
      expect.stringMatching(/^remark: clients are secured, .* in the clear with broker 1,2:/)
    ])
  })
})
