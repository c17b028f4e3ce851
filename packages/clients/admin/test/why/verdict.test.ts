import { describe, expect, test } from '@jest/globals'
import { judgePartition, type PartitionFacts, type ReplicaFacts } from '../../src/why/verdict.ts'

interface Situation {
  readonly leader?: number
  readonly isr: readonly number[]
  readonly elr?: readonly number[]
  readonly lastKnownElr?: readonly number[]
  readonly fenced?: readonly number[]
  readonly replicas?: Readonly<Record<number, ReplicaFacts>>
}

/** A partition of brokers 1, 2 and 3, with min.insync.replicas 2. */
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

describe('a partition', () => {
  test('with all in sync is healthy, and there is nothing to do', () => {
    const verdict = judge({ isr: [1, 2, 3] })
    expect(verdict.status).toBe('healthy')
    expect(verdict.todo).toEqual([])
    expect(verdict.acksAll).toEqual({
      accepted: true,
      text: 'acks=all is accepted, also after the loss of 1 more (3 replicas in sync, min.insync.replicas is 2)'
    })
  })

  test('is offline if its leader cannot use its log, although the metadata names a leader', () => {
    const verdict = judgePartition({ ...facts({ isr: [1, 2, 3] }), leaderLogFailed: true })
    expect(verdict).toMatchObject({ status: 'offline', acksAll: { accepted: false } })
    expect(verdict.replicas[0]!.note).toBe('its log is damaged, or its disk is missing')
    expect(verdict.todo).toEqual([expect.stringContaining('docs/runbooks/log-failed.md')])
  })

  test('without a complete replica suggests mounting the volume before an unclean election', () => {
    const { replicas, todo } = judge({ leader: -1, isr: [] })
    expect(replicas.map(({ note }) => note)).toEqual(Array.from({ length: 3 }, () => 'it waits for a leader'))
    expect(todo).toEqual([expect.stringContaining('mount the volume'), expect.stringContaining('unclean election')])
  })

  test('whose replicas share a host, though there are others', () => {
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
      'brokers 2 and 3 run on one host, b, which can take both replicas down: gregor balance says when one moves'
    ])
    expect(on(['a', 'b', 'b', 'a'])).toEqual([])
    expect(on(['a', 'b', 'b', 'c'], ['x', 'y', 'y', 'x'])).toEqual([])
  })

  test('whose replica moves to another log dir: how much is copied', () => {
    const move = { to: '/b', copiedBytes: 25 }
    const verdict = judge({ isr: [1, 2, 3], replicas: { 2: { logBytes: 100, offlineDirs: [], move } } })
    expect(verdict.status).toBe('healthy')
    expect(verdict.replicas.map(({ note }) => note)).toEqual([
      null,
      'it moves to the log dir /b: 25 B of 100 B are copied',
      null
    ])
  })

  test('whose replica is fenced: start that broker', () => {
    const verdict = judge({ isr: [1, 2], fenced: [3] })
    expect(verdict.status).toBe('under-replicated')
    expect(verdict.replicas[2]).toEqual({
      broker: 3,
      role: 'not in sync',
      note: 'broker 3 is fenced: the controller does not hear from it (nothing listens)'
    })
    expect(verdict.acksAll.text).toContain('would be refused after the loss of one more replica')
    expect(verdict.todo).toEqual(['start broker 3; it catches up on its own'])
  })

  test('whose replica is behind: how far, and wait', () => {
    const verdict = judge({ isr: [1, 2], replicas: { 3: { logBytes: 40, offlineDirs: [] } } })
    expect(verdict.replicas[2]!.note).toBe("it is catching up: its log has 40 B, the leader's 100 B")
    expect(verdict.todo).toEqual(['wait for broker 3 to catch up; if it makes no progress, see its log'])
  })

  test('whose replica copies: how long that takes', () => {
    const growth = { copied: 3 << 20, written: 1 << 20 }
    const copying = { 1: { logBytes: 100 << 20, offlineDirs: [] }, 3: { logBytes: 80 << 20, offlineDirs: [], growth } }
    const verdict = judge({ isr: [1, 2], replicas: copying })
    expect(verdict.replicas[2]!.note).toBe(
      "it is catching up: its log has 80.0 MiB, the leader's 100.0 MiB; it copies 3.0 MiB/s, and producers write 1.0 MiB/s: about 10.0 s left"
    )
  })

  test('whose replica copies more slowly than producers write: raise the limit, if there is one', () => {
    const growth = { copied: 10, written: 20 }
    const known = facts({ isr: [1, 2], replicas: { 3: { logBytes: 40, offlineDirs: [], growth } } })
    const verdict = judgePartition({ ...known, throttled: true })
    expect(verdict.replicas[2]!.note).toContain('it copies 10 B/s, and producers write 20 B/s: so it comes no nearer')
    expect(verdict.todo[0]).toContain('raise leader.replication.throttled.rate of broker 1')
    expect(judgePartition(known).todo[0]).toContain('wait for broker 3')
  })

  test('whose replica lay in a log dir that is offline: look at the disk', () => {
    const verdict = judge({ isr: [1, 2], replicas: { 3: { offlineDirs: ['/d1'] } } })
    expect(verdict.replicas[2]!.note).toContain('/d1 is offline')
    expect(verdict.todo).toEqual(['check the disk of /d1 on broker 3, then restart that broker'])
  })

  test('with too few in sync refuses acks=all; an eligible leader is told from one that lacks records', () => {
    const verdict = judge({ isr: [1], elr: [2], fenced: [2, 3] })
    expect(verdict.status).toBe('below min.insync.replicas')
    expect(verdict.acksAll.accepted).toBe(false)
    expect(verdict.acksAll.text).toContain('until 1 more replica caught up')
    expect(verdict.replicas.map(({ role }) => role)).toEqual(['leader', 'eligible leader', 'not in sync'])
  })

  test('without a leader: who must come back, and what an unclean election costs', () => {
    const verdict = judge({ leader: -1, isr: [], elr: [2], fenced: [1, 2, 3] })
    expect(verdict.status).toBe('offline')
    expect(verdict.todo[0]).toBe('bring back broker 2: it has all acknowledged records and leads at once')
    expect(verdict.todo[1]).toContain('loses the records that it does not have')
    expect(verdict.acksAll.accepted).toBe(false)
  })

  describe('that moves from broker 1 to 4', () => {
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

    test('lacks nothing while the new replica copies', () => {
      const verdict = moving([1, 2, 3])
      expect(verdict.status).toBe('healthy')
      expect(verdict.replicas[0]).toMatchObject({ broker: 4, role: 'copying' })
      expect(verdict.todo).toEqual([])
    })

    test('is under-replicated when one of the others is behind', () => {
      expect(moving([1, 2])).toMatchObject({ status: 'under-replicated', todo: [expect.stringContaining('broker 3')] })
    })
  })

  test('with as many replicas as it can have in sync is healthy, although more are asked for', () => {
    const one = facts({ isr: [1] })
    const verdict = judgePartition({ ...one, state: { ...one.state, replicas: [1] } })
    expect(verdict.status).toBe('healthy')
    expect(verdict.acksAll.accepted).toBe(true)
  })
})
