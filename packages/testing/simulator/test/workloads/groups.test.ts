import { describe, expect, test } from '@jest/globals'
import { assign, decodeAssignment } from '../../src/workloads/groups/assignment.ts'
import { GroupHistory } from '../../src/workloads/groups/group-history.ts'

const topics = [{ name: 'orders', partitions: 3, replicationFactor: 3, minInsyncReplicas: 2 }]
const newHistory = (): GroupHistory => new GroupHistory('g', { topics })
const NODE = 1
const OTHER_NODE = 2

test('an assignment survives encoding and decoding, and contains every partition once', () => {
  const { partitions } = newHistory()
  const owned = assign(['a', 'b'], partitions).map(({ assignment }) => decodeAssignment(assignment))
  expect(owned).toEqual([['orders-0', 'orders-2'], ['orders-1']])
})

describe('the generation check', () => {
  test('rejects a generation that is not higher than a previously stored generation (C1)', () => {
    const history = newHistory()
    history.stored(4, { leader: 'a', before: -1 })
    expect(() => history.stored(3, { leader: 'b', before: history.highestGeneration })).toThrow(/C1/)
  })

  test('rejects two leaders in one generation (C1)', () => {
    const history = newHistory()
    history.stored(4, { leader: 'a', before: -1 })
    expect(() => history.stored(4, { leader: 'b', before: -1 })).toThrow(/C1/)
  })

  test('rejects a partition with two owners in one generation (C2)', () => {
    const history = newHistory()
    history.assigned(4, 'a', ['orders-0', 'orders-1'])
    expect(() => history.assigned(4, 'b', ['orders-1'])).toThrow(/C2/)
  })

  test('allows a partition to have different owners in different generations', () => {
    const history = newHistory()
    history.assigned(4, 'a', ['orders-0'])
    expect(() => history.assigned(5, 'b', ['orders-0'])).not.toThrow()
  })
})

describe('the commit check (C3)', () => {
  const commit = (history: GroupHistory, generation: number, node = NODE) => {
    const attempt = history.commits('orders-0').attempt(generation, node)
    return { attempt, acked: () => history.committed('orders-0', attempt, history.highestGeneration) }
  }

  test('rejects an acknowledged commit from a superseded generation', () => {
    const history = newHistory()
    history.stored(5, { leader: 'a', before: -1 })
    expect(() => commit(history, 4).acked()).toThrow(/C3/)
  })

  test('rejects a committed offset that goes backwards', () => {
    const history = newHistory()
    const commits = history.commits('orders-0')
    commit(history, 1).acked()
    commit(history, 1).acked()
    expect(() => commits.read(commits.ask(NODE), 1)).toThrow(/C3/)
    expect(() => commits.readFinally(1)).toThrow(/C3/)
    expect(() => commits.readFinally(-1)).toThrow(/C3/)
    expect(() => commits.readFinally(2)).not.toThrow()
  })

  test('rejects an offset that was never committed', () => {
    expect(() => newHistory().commits('orders-0').readFinally(1)).toThrow(/C3/)
  })

  test('a commit that gets no response may take effect, but a rejected commit must not', () => {
    const history = newHistory()
    const commits = history.commits('orders-0')
    commit(history, 1).acked()
    const { attempt } = commit(history, 1)
    expect(() => commits.readFinally(2)).not.toThrow()
    attempt.fate = 'refused'
    expect(() => commits.readFinally(2)).toThrow(/C3/)
  })

  test('treats a commit as durable once it has been read, even if it was never acknowledged', () => {
    const history = newHistory()
    const commits = history.commits('orders-0')
    commit(history, 1).acked()
    commit(history, 1)
    expect(commits.read(commits.ask(OTHER_NODE), 2)).toBe('current')
    expect(() => commits.readFinally(1)).toThrow(/C3/)
  })

  test('a commit without a response may take effect late, but only within its generation', () => {
    const history = newHistory()
    const commits = history.commits('orders-0')
    commit(history, 1)
    commit(history, 1).acked()
    expect(commits.read(commits.ask(NODE), 1)).toBe('current')
    expect(() => commits.readFinally(1)).not.toThrow()
    commit(history, 2).acked()
    expect(() => commits.readFinally(1)).toThrow(/C3/)
  })

  test('a deposed coordinator may return a stale offset, unless that coordinator has acknowledged a newer one', () => {
    const history = newHistory()
    const commits = history.commits('orders-0')
    commit(history, 1, NODE).acked()
    commit(history, 2, OTHER_NODE).acked()
    expect(commits.read(commits.ask(NODE), 1)).toBe('stale')
    expect(commits.read(commits.ask(OTHER_NODE), 2)).toBe('current')
    expect(() => commits.read(commits.ask(OTHER_NODE), 1)).toThrow(/C3/)
  })
})
