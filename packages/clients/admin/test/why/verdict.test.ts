import { describe, expect, test } from '@jest/globals'
import type { PartitionFacts, ReplicaFacts } from '../../src/why/partition-facts.ts'
import { judgePartition } from '../../src/why/verdict.ts'

interface Situation {
  readonly leader?: number
  readonly isr: readonly number[]
  readonly elr?: readonly number[]
  readonly lastKnownElr?: readonly number[]
  readonly fenced?: readonly number[]
  readonly replicas?: Readonly<Record<number, ReplicaFacts>>
}

/** A partition with replicas on brokers 1, 2 and 3, and min.insync.replicas=2. */
function facts({
  leader = 1,
  isr,
  elr = [],
  lastKnownElr = [],
  fenced = [],
  replicas = {}
}: Situation): PartitionFacts {
  const brokers = [1, 2, 3].map((id) => ({ id, host: 'h', port: id, rack: null, fenced: fenced.includes(id) }))
  const known = brokers.map(({ id }): [number, ReplicaFacts] => [
    id,
    replicas[id] ??
      (fenced.includes(id) ? { unreachable: 'nothing listens', offlineDirs: [] } : { logBytes: 100, offlineDirs: [] })
  ])
  const state = { partition: 0, leader, leaderEpoch: 4, replicas: [1, 2, 3], isr, elr, lastKnownElr, offline: fenced }
  return { topic: 'orders', state, brokers, replicas: new Map(known), minInsyncReplicas: 2 }
}
const judge = (situation: Situation) => judgePartition(facts(situation))

describe('the diagnosis of a partition', () => {
  test('applies min.insync.racks', () => {
    const sites = { needed: 2, siteOf: (id: number) => (id === 3 ? 'b' : 'a') }
    expect(judgePartition({ ...facts({ isr: [1, 2] }), sites })).toMatchObject({
      status: 'below min.insync.replicas',
      acksAll: { accepted: false, text: expect.stringContaining('until a replica outside a has caught up') }
    })
    expect(judgePartition({ ...facts({ isr: [1, 2, 3] }), sites }).acksAll.text).toContain(
      'would be rejected after the loss of one more replica (3 replicas in sync, min.insync.replicas is 2; 2 sites in sync'
    )
  })

  test('is healthy, with no suggested action, if all replicas are in sync', () => {
    const verdict = judge({ isr: [1, 2, 3] })
    expect(verdict.status).toBe('healthy')
    expect(verdict.todo).toEqual([])
    expect(verdict.acksAll).toEqual({
      accepted: true,
      text: 'acks=all is accepted, even after the loss of 1 more replica (3 replicas in sync, min.insync.replicas is 2)'
    })
  })

  test.each([[[1, 2, 3]], [[1]]])('is "offline" if the listed leader cannot use its log (ISR %j)', (isr) => {
    const verdict = judgePartition({ ...facts({ isr }), leaderLogFailed: true })
    expect(verdict).toMatchObject({ status: 'offline', acksAll: { accepted: false } })
    expect(verdict.replicas[0]!.note).toBe('its log is damaged, or its files are missing')
    expect(verdict.todo).toEqual([expect.stringContaining('docs/runbooks/log-failed.md')])
  })

  const short = { logBytes: 100, offlineDirs: [], shortDir: '/data' }

  test("reports that writes are rejected if the leader's disk is nearly full", () => {
    const rejection = "writes are rejected with KAFKA_STORAGE_ERROR, because the leader's disk is nearly full"
    const verdict = judge({ isr: [1, 2, 3], replicas: { 1: short, 2: short, 3: short } })
    expect(verdict).toMatchObject({ troubles: ['low on disk space'], acksAll: { accepted: false, text: rejection } })
    expect(verdict.todo).toEqual([1, 2, 3].map((id) => expect.stringContaining(`free space in /data on broker ${id}`)))
    expect(judge({ isr: [1, 2, 3], replicas: { 1: short } }).acksAll.text).toContain('tries to transfer leadership')
  })

  test('suggests freeing space instead of waiting for a follower whose disk is nearly full', () => {
    const verdict = judge({ isr: [1, 2], replicas: { 3: { ...short, logBytes: 40 } } })
    expect(verdict.acksAll.accepted).toBe(true)
    expect(verdict.replicas[2]!.note).toMatch(/; the disk of \/data is nearly full$/)
    expect(verdict.todo).toEqual([expect.stringContaining('free space in /data on broker 3')])
  })

  test('explains why a move between log directories is paused', () => {
    const move = { to: '/b', copiedBytes: 40, isShort: true }
    const verdict = judge({ isr: [1, 2, 3], replicas: { 1: { logBytes: 100, offlineDirs: [], move } } })
    expect(verdict).toMatchObject({ troubles: ['a move is waiting for disk space'], acksAll: { accepted: true } })
    expect(verdict.replicas[0]!.note).toBe(
      'it is moving to the log directory /b: 40 B of 100 B copied; the move is paused, because the disk of /b is nearly full'
    )
    expect(verdict.todo).toEqual([expect.stringContaining('free space in /b on broker 1, or cancel the move')])
  })

  test('reports missing records in a replica that is in sync', () => {
    const verdict = judge({
      isr: [1, 2, 3],
      replicas: { 2: { logBytes: 60, offlineDirs: [], hasMissingRecords: true } }
    })
    expect(verdict.troubles).toEqual(['records are missing'])
    expect(verdict.replicas.map(({ note }) => note)).toEqual([
      null,
      'some of its records are missing or unreadable',
      null
    ])
    expect(verdict.todo).toEqual([expect.stringContaining('docs/runbooks/records-missing.md')])
  })

  const unreachable = { unreachable: 'nothing listens', offlineDirs: [] }

  test.each([
    [
      [1],
      false,
      'it is unknown whether acks=all is accepted, because the leader cannot be queried',
      '1 in-sync replica'
    ],
    [[2], true, 'acks=all is accepted, but would be rejected after the loss of one more replica', '1 in-sync replica'],
    [
      [2, 3],
      false,
      'it is unknown whether acks=all is accepted, because too few replicas can be queried',
      '2 in-sync replicas'
    ]
  ])('does not count the brokers %j toward acks=all if they cannot be queried', (brokers, accepted, text, silent) => {
    const replicas = Object.fromEntries(brokers.map((broker) => [broker, unreachable]))
    expect(judge({ isr: [1, 2, 3], replicas }).acksAll).toEqual({
      accepted,
      text: `${text} (3 replicas in sync, min.insync.replicas is 2; ${silent} did not respond)`
    })
  })

  test.each([
    ['the leader', 1, [1, 2, 3]],
    ['an in-sync follower', 2, [1, 2, 3]],
    ['a lagging follower', 3, [1, 2]]
  ])('reports a problem if %s cannot be queried and is not fenced', (_, broker, isr) => {
    const verdict = judge({ isr, replicas: { [broker]: unreachable } })
    expect(verdict.troubles).toEqual(['a replica could not be checked'])
    expect(verdict.replicas[broker - 1]!.note).toBe(`broker ${broker} cannot be queried: nothing listens`)
    expect(verdict.todo).toEqual([
      `check that broker ${broker} is running and that its advertised address, h:${broker}, is reachable`
    ])
  })

  test('if no replica is complete, suggests mounting the volume first, before resorting to an unclean election', () => {
    const { replicas, todo } = judge({ leader: -1, isr: [] })
    expect(replicas.map(({ note }) => note)).toEqual(Array.from({ length: 3 }, () => 'it is waiting for a leader'))
    expect(todo).toEqual([expect.stringContaining('mount the volume'), expect.stringContaining('unclean election')])
  })

  test('warns if replicas share a host while other hosts are available', () => {
    const on = (hosts: readonly string[], racks: readonly string[] = []): readonly string[] => {
      const brokers = hosts.map((host, index) => ({
        id: index + 1,
        host,
        port: 1,
        rack: racks[index] ?? null,
        fenced: false
      }))
      return judgePartition({ ...facts({ isr: [1, 2, 3] }), brokers }).todo
    }
    expect(on(['a', 'b', 'b', 'c'])).toEqual([
      'brokers 2 and 3 run on one host, b, so a single failure can take both replicas down: `gregor balance` shows when one of the replicas will be moved'
    ])
    expect(on(['a', 'b', 'b', 'a'])).toEqual([])
    expect(on(['a', 'b', 'b', 'c'], ['x', 'y', 'y', 'x'])).toEqual([])
  })

  test('shows the progress of a replica that is moving to another log directory', () => {
    const move = { to: '/b', copiedBytes: 25 }
    const verdict = judge({ isr: [1, 2, 3], replicas: { 2: { logBytes: 100, offlineDirs: [], move } } })
    expect(verdict.status).toBe('healthy')
    expect(verdict.replicas.map(({ note }) => note)).toEqual([
      null,
      'it is moving to the log directory /b: 25 B of 100 B copied',
      null
    ])
  })

  test('suggests starting the broker if a replica is fenced', () => {
    const verdict = judge({ isr: [1, 2], fenced: [3] })
    expect(verdict.status).toBe('under-replicated')
    expect(verdict.replicas[2]).toEqual({
      broker: 3,
      role: 'not in sync',
      note: 'broker 3 is fenced: the controller receives no heartbeats from it (nothing listens)'
    })
    expect(verdict.acksAll.text).toContain('would be rejected after the loss of one more replica')
    expect(verdict.todo).toEqual(['start broker 3; it will catch up automatically'])
  })

  test('shows how far behind a replica is and suggests waiting', () => {
    const verdict = judge({ isr: [1, 2], replicas: { 3: { logBytes: 40, offlineDirs: [] } } })
    expect(verdict.replicas[2]!.note).toBe("it is catching up: it has 40 B of the leader's 100 B")
    expect(verdict.todo).toEqual(['wait for broker 3 to catch up; if it makes no progress, see its log'])
  })

  test('estimates when a replica will finish catching up', () => {
    const growth = { copied: 3 << 20, written: 1 << 20 }
    const copying = { 1: { logBytes: 100 << 20, offlineDirs: [] }, 3: { logBytes: 80 << 20, offlineDirs: [], growth } }
    const verdict = judge({ isr: [1, 2], replicas: copying })
    expect(verdict.replicas[2]!.note).toBe(
      "it is catching up: it has 80.0 MiB of the leader's 100.0 MiB; it copies 3.0 MiB/s, and producers write 1.0 MiB/s: about 10.0 s left"
    )
  })

  test.each([
    [0, 'it copied nothing during a short sample, so the remaining time is unknown'],
    [1 << 20, 'it copies 100.0 KiB/s, and producers write 0 B/s: about 51.2 s left']
  ])('names the throttle, and does not extrapolate from a sample of %d bytes', (copied, text) => {
    const limits = [{ key: 'replica.catchup.max.bytes.per.second', broker: 1, bytesPerSecond: 100 << 10 }]
    const own = { logBytes: 1 << 20, offlineDirs: [], growth: { copied, written: 0 }, limits }
    const verdict = judge({ isr: [1, 2], replicas: { 1: { logBytes: 6 << 20, offlineDirs: [] }, 3: own } })
    expect(verdict.replicas[2]!.note).toBe(
      `it is catching up: it has 1.0 MiB of the leader's 6.0 MiB; ${text}; it is throttled to 100.0 KiB/s by replica.catchup.max.bytes.per.second on broker 1`
    )
  })

  const leaderRate = { key: 'leader.replication.throttled.rate', broker: 1, bytesPerSecond: 20 }
  const followerRate = { key: 'follower.replication.throttled.rate', broker: 3, bytesPerSecond: 21 }
  const catchUpRate = { key: 'replica.catchup.max.bytes.per.second', broker: 1, bytesPerSecond: 1 }

  test.each([0, 10, 500])(
    'names the throttle that is not above the write rate, after a sample of %d bytes',
    (copied) => {
      const own = { logBytes: 40, offlineDirs: [], growth: { copied, written: 20 }, limits: [leaderRate, followerRate] }
      const verdict = judge({ isr: [1, 2], replicas: { 3: own } })
      expect(verdict.replicas[2]!.note).toContain(
        'producers write 20 B/s, and its throttle is not above that rate, so it cannot catch up'
      )
      expect(verdict.todo).toEqual(['raise leader.replication.throttled.rate of broker 1, or remove it'])
    }
  )

  test.each([
    [0, 0, 'it copied nothing during a short sample'],
    [10, 20, 'it copies 10 B/s, and producers write 20 B/s: it did not gain on the leader during a short sample']
  ])('suggests waiting if the throttles allow catching up: %d bytes copied, %d written', (copied, written, text) => {
    const own = { logBytes: 40, offlineDirs: [], growth: { copied, written }, limits: [catchUpRate, followerRate] }
    const verdict = judge({ isr: [1, 2], replicas: { 3: own } })
    expect(verdict.replicas[2]!.note).toContain(text)
    expect(verdict.todo).toEqual(['wait for broker 3 to catch up; if it makes no progress, see its log'])
  })

  test("suggests checking the disk if a replica's log directory is offline", () => {
    const verdict = judge({ isr: [1, 2], replicas: { 3: { offlineDirs: ['/d1'] } } })
    expect(verdict.replicas[2]!.note).toContain('/d1 is offline')
    expect(verdict.todo).toEqual(['check the disk of /d1 on broker 3, then restart that broker'])
  })

  test('reports that acks=all writes are rejected if too few replicas are in sync', () => {
    const verdict = judge({ isr: [1], elr: [2], fenced: [2, 3] })
    expect(verdict.status).toBe('below min.insync.replicas')
    expect(verdict.acksAll.accepted).toBe(false)
    expect(verdict.acksAll.text).toContain('until 1 more replica has caught up')
    expect(verdict.replicas.map(({ role }) => role)).toEqual(['leader', 'eligible leader', 'not in sync'])
  })

  test('says which broker a leaderless partition is waiting for and what an unclean election would cost', () => {
    const verdict = judge({ leader: -1, isr: [], elr: [2], fenced: [1, 2, 3] })
    expect(verdict.status).toBe('offline')
    expect(verdict.todo[0]).toBe(
      'bring back broker 2: it has all acknowledged records and will become the leader immediately'
    )
    expect(verdict.todo[1]).toContain('any records that the new leader does not have will be lost')
    expect(verdict.acksAll.accepted).toBe(false)
  })

  describe('during a move from broker 1 to 4', () => {
    const moving = (isr: readonly number[]) => {
      const { state, brokers, ...others } = facts({ isr })
      const move = { topic: 'orders', partition: 0, replicas: [4, 2, 3, 1], adding: [4], removing: [1] }
      return judgePartition({
        ...others,
        brokers: [...brokers, { ...brokers[0]!, id: 4 }],
        state: { ...state, replicas: [4, 2, 3, 1] },
        move
      })
    }

    test('is healthy while the new replica is copying', () => {
      const verdict = moving([1, 2, 3])
      expect(verdict.status).toBe('healthy')
      expect(verdict.replicas[0]).toMatchObject({ broker: 4, role: 'copying' })
      expect(verdict.todo).toEqual([])
    })

    test('is under-replicated if one of the existing replicas is behind', () => {
      expect(moving([1, 2])).toMatchObject({ status: 'under-replicated', todo: [expect.stringContaining('broker 3')] })
    })
  })

  test('is healthy if all replicas are in sync, even if min.insync.replicas exceeds the replica count', () => {
    const one = facts({ isr: [1] })
    const verdict = judgePartition({ ...one, state: { ...one.state, replicas: [1] } })
    expect(verdict.status).toBe('healthy')
    expect(verdict.acksAll.accepted).toBe(true)
  })
})
