import { describe, expect, test } from '@jest/globals'
import {
  encodeConfChange,
  type Entry,
  MemoryLog,
  noNode,
  type RaftMessage,
  RaftNode,
  votersOnly
} from '../src/index.ts'
import { appendFrom2, entriesOf, entry, LoneMember } from './support/lone-member.ts'

describe('bugs found in other implementations', () => {
  test('B4 if entries are overwritten and then restored, an acknowledgement of the original write does not make the restored entries durable', () => {
    const member = new LoneMember()
    member.node.step(appendFrom2({ from: 2, term: 2, entries: entriesOf([2]) }))
    member.take()
    // A second leader overwrites entry 2/2, and a third leader restores it. All three writes are still in progress.
    member.node.step(appendFrom2({ from: 3, term: 3, entries: entriesOf([3]) }))
    member.take()
    member.node.step(appendFrom2({ from: 2, term: 4, entries: entriesOf([2]), commit: 2 }))
    member.take()
    member.persist()
    expect(member.node.status()).toMatchObject({ commitIndex: 2, durableIndex: 1 })
    member.persist()
    expect(member.node.status().durableIndex).toBe(1)
    member.persist()
    expect(member.node.status().durableIndex).toBe(2)
    expect(member.take().committedEntries).toEqual(entriesOf([2]))
  })

  test('B4 if an entry is written twice, the append response is not sent until the second write completes', () => {
    const member = new LoneMember()
    member.node.step(appendFrom2({ from: 2, term: 2, entries: entriesOf([2]) }))
    member.take()
    member.node.step(appendFrom2({ from: 3, term: 3, entries: entriesOf([3]) }))
    member.take()
    member.persist()
    member.node.step(appendFrom2({ from: 2, term: 4, entries: entriesOf([2]) }))
    const ready = member.take()
    expect(ready.messages).toEqual([])
    expect(ready.messagesAfterPersist).toMatchObject([{ type: 'appendResponse', term: 4, index: 2 }])
  })

  test('B4 acknowledging a pending write whose entries were replaced by a snapshot does not mark later entries as durable', () => {
    const member = new LoneMember()
    member.node.step(appendFrom2({ term: 2, entries: entriesOf([2, 2, 2, 2]) }))
    member.take()
    const snapshot = { index: 3, term: 3, confState: votersOnly([1, 2, 3]), data: new Uint8Array(0) }
    member.node.step({ type: 'snapshot', from: 3, to: 1, term: 3, snapshot })
    member.node.step(
      appendFrom2({ from: 3, term: 3, prevIndex: 3, prevTerm: 3, entries: entriesOf([3], 3), commit: 4 })
    )
    const ready = member.take()
    expect(ready.messagesAfterPersist).toMatchObject([{ index: 3 }, { index: 4 }])
    member.persist()
    expect(member.node.status()).toMatchObject({ durableIndex: 1, appliedIndex: 1 })
    expect(member.node.hasReady()).toBe(false)
    member.persist()
    expect(member.node.status()).toMatchObject({ durableIndex: 4, appliedIndex: 3 })
  })

  test('B5 a single-member group commits only durable entries, so they survive a crash', () => {
    const member = new LoneMember({ voters: [1] })
    member.lead([])
    member.node.propose([new Uint8Array(1)])
    expect(member.take().committedEntries).toEqual([])
    expect(member.node.status().commitIndex).toBe(2)
    member.persist()
    expect(member.node.status().commitIndex).toBe(3)
    expect(member.log.lastIndex()).toBe(3)
  })

  test('B6 a member that lost its disk does not vote, pre-vote or campaign until voting is enabled', () => {
    const member = new LoneMember({ config: { voting: false } })
    const ask = (type: 'vote' | 'preVote', term: number): readonly RaftMessage[] => {
      member.node.step({ type, from: 2, to: 1, term, lastIndex: 9, lastTerm: 2, transfer: true })
      return member.sync()
    }
    expect(ask('preVote', 2)).toMatchObject([{ type: 'preVoteResponse', term: 1, granted: false }])
    expect(ask('vote', 2)).toMatchObject([{ type: 'voteResponse', term: 2, granted: false }])
    member.node.campaign()
    member.tick(100)
    member.node.step(appendFrom2({ term: 2, entries: entriesOf([2]), commit: 2 }))
    member.node.step({ type: 'timeoutNow', from: 2, to: 1, term: 2 })
    expect(member.sync()).toMatchObject([{ type: 'appendResponse', index: 2, reject: false }])
    expect(member.node.status()).toMatchObject({ role: 'follower', term: 2, vote: -1, commitIndex: 2, voting: false })
    member.node.setVoting(true)
    expect(member.sync()).toEqual([])
    expect(ask('vote', 3)).toMatchObject([{ type: 'voteResponse', term: 3, granted: true }])
  })

  test('B6 a member can start with nothing but a term and be added to the group later', () => {
    const log = new MemoryLog({ hardState: { term: 7, vote: noNode, commit: 0 } })
    const node = new RaftNode({ id: 1, log, random: () => 0, voting: false })
    expect(node.status()).toMatchObject({ term: 7, commitIndex: 0, lastIndex: 0, voting: false })
    node.tick()
    node.step(appendFrom2({ term: 6, prevIndex: 0, prevTerm: 0, entries: [entry(1, 6)] }))
    expect(node.takeReady().messages).toMatchObject([{ type: 'appendResponse', term: 7, reject: true }])
    node.step(appendFrom2({ term: 7, prevIndex: 0, prevTerm: 0, entries: [entry(1, 6), entry(2, 7)], commit: 2 }))
    expect(node.takeReady().entries.map(({ term }) => term)).toEqual([6, 7])
  })

  test.each([true, false])(
    'B6 a leader resets the progress of a member that rejects previously acknowledged entries (paused: %s)',
    (paused) => {
      const leader = new LoneMember({ terms: [1, 1, 1], commit: 4, config: { inflightMessagesMax: 1 } })
      leader.lead()
      leader.accept(2, 5)
      leader.accept(3, 5)
      if (paused) leader.node.propose([new Uint8Array(1)])
      leader.sync()
      const reject = (index: number): readonly RaftMessage[] => {
        const answer = { from: 3, to: 1, term: 2 } as const
        leader.node.step({ type: 'appendResponse', ...answer, index, reject: true, hintIndex: 1, hintTerm: 1 })
        return leader.sync()
      }
      expect(reject(5)).toMatchObject([{ type: 'append', to: 3, prevIndex: 1, prevTerm: 1 }])
      expect(leader.node.status()).toMatchObject({ commitIndex: 5 })
      expect(leader.node.status().members[2]).toMatchObject({ id: 3, matchIndex: 0, nextIndex: 2, state: 'probe' })
      leader.accept(3, 4)
      expect(leader.node.status().members[2]).toMatchObject({ matchIndex: 4, state: 'replicate' })
    }
  )

  test('B7 truncating a membership change leaves the previous membership in effect', () => {
    const change = (index: number, term: number, id: number): Entry => ({
      index,
      term,
      kind: 'config',
      data: encodeConfChange({ steps: [{ type: 'addLearner', id }], transition: 'auto' })
    })
    const member = new LoneMember()
    member.node.step(appendFrom2({ term: 2, entries: [change(2, 2, 4), change(3, 2, 5)], commit: 2 }))
    member.sync()
    expect(member.node.confState().learners).toEqual([4])
    member.node.step(appendFrom2({ from: 3, term: 3, prevIndex: 2, prevTerm: 2, entries: [entry(3, 3)], commit: 3 }))
    member.sync()
    expect(member.node.confState().learners).toEqual([4])
    expect(new RaftNode({ id: 1, log: member.log, random: () => 0, applied: 3 }).confState().learners).toEqual([4])
  })
})

describe('a member that restarts', () => {
  const config = (id: number, term: number, learner: number): Entry => ({
    index: id,
    term,
    kind: 'config',
    data: encodeConfChange({ steps: [{ type: 'addLearner', id: learner }], transition: 'auto' })
  })

  test('delivers the unapplied entries again in a Ready', () => {
    const log = new MemoryLog({
      confState: votersOnly([1]),
      hardState: { term: 2, vote: 1, commit: 4 },
      entries: entriesOf([2, 2, 2, 2])
    })
    const node = new RaftNode({ id: 1, log, random: () => 0, applied: 2 })
    expect(node.takeReady().committedEntries).toEqual(entriesOf([2, 2], 2))
  })

  test('starts with the applied membership and picks up later changes as they are reapplied', () => {
    const log = new MemoryLog({
      confState: votersOnly([1, 2]),
      hardState: { term: 2, vote: -1, commit: 3 },
      entries: [config(2, 2, 5), config(3, 2, 6)]
    })
    const node = new RaftNode({ id: 1, log, random: () => 0, applied: 2 })
    expect(node.confState().learners).toEqual([5])
    node.takeReady()
    node.applied(3)
    expect(node.confState().learners).toEqual([5, 6])
  })

  test('uses the last membership that it has applied, not one that has only been delivered in a Ready', () => {
    const log = new MemoryLog({
      confState: votersOnly([1, 2]),
      hardState: { term: 2, vote: -1, commit: 4 },
      entries: [config(2, 2, 5), entry(3, 2), config(4, 2, 6)]
    })
    const node = new RaftNode({ id: 1, log, random: () => 0 })
    expect(node.takeReady().committedEntries.length).toBe(3)
    const learners = [1, 2, 3, 4].map((index) => {
      node.applied(index)
      return node.confState().learners
    })
    expect(learners).toEqual([[], [5], [5], [5, 6]])
  })

  test('treats a change as committed if another change follows it, even if the commit index was lost', () => {
    const log = new MemoryLog({
      confState: votersOnly([1, 2]),
      hardState: { term: 2, vote: -1, commit: 1 },
      entries: [config(2, 2, 5), entry(3, 2), config(4, 2, 6)]
    })
    const node = new RaftNode({ id: 1, log, random: () => 0 })
    expect(node.status().commitIndex).toBe(2)
    node.campaign()
    expect(node.status().role).toBe('follower')
    node.takeReady()
    node.applied(2)
    node.campaign()
    expect(node.status().role).toBe('preCandidate')
  })

  test('rejects a log that is newer than its hard state or has lost committed entries', () => {
    const lost = new MemoryLog({
      confState: votersOnly([1]),
      hardState: { term: 2, vote: 1, commit: 5 },
      entries: entriesOf([2])
    })
    expect(() => new RaftNode({ id: 1, log: lost, random: () => 0 })).toThrow('lost committed entries')
    const old = new MemoryLog({
      confState: votersOnly([1]),
      hardState: { term: 1, vote: 1, commit: 1 },
      entries: entriesOf([2])
    })
    expect(() => new RaftNode({ id: 1, log: old, random: () => 0 })).toThrow('has a later term')
  })
})

describe('limits', () => {
  test('both leaders and followers limit the number of pending reads', () => {
    const leader = new LoneMember({ config: { pendingReadsMax: 2 } })
    leader.lead()
    const follower = new LoneMember({ config: { pendingReadsMax: 2 } })
    follower.node.step({ type: 'heartbeat', from: 2, to: 1, term: 2, commit: 1, context: 0 })
    for (const { node } of [leader, follower]) {
      expect([1, 2, 3].map((context) => node.readIndex(context).ok)).toEqual([true, true, false])
      expect(node.readIndex(4)).toMatchObject({ ok: false, reason: 'readsFull' })
    }
  })

  test('committed entries are delivered no faster than they are applied', () => {
    const log = new MemoryLog({
      confState: votersOnly([1]),
      hardState: { term: 2, vote: 1, commit: 5 },
      entries: entriesOf([2, 2, 2, 2])
    })
    const node = new RaftNode({ id: 1, log, random: () => 0, applyingBytesMax: 38 })
    expect(node.takeReady().committedEntries.map(({ index }) => index)).toEqual([2, 3])
    expect(node.hasReady()).toBe(false)
    node.applied(3)
    expect(node.takeReady().committedEntries.map(({ index }) => index)).toEqual([4, 5])
  })

  test.each([
    [{ electionTicks: 0 }, 'electionTicks is 0'],
    [{ electionTicks: 3, heartbeatTicks: 3 }, 'must be above heartbeatTicks'],
    [{ appendBytesMax: 1.5 }, 'appendBytesMax is 1.5'],
    [{ id: -1 }, 'id is -1']
  ])('a configuration of %j is rejected', (config, message) => {
    expect(() => new LoneMember({ config })).toThrow(message)
  })
})

test.each([
  { candidate: 'a shorter log', lastIndex: 1, ticks: 5 },
  { candidate: 'the same log', lastIndex: 2, ticks: 9 }
])('without pre-vote, a member campaigns after $ticks ticks if a candidate has $candidate', ({ lastIndex, ticks }) => {
  const { node } = new LoneMember({ terms: [1], config: { preVote: false, electionTicks: 5 } })
  let elapsed = 0
  while (node.status().role === 'follower' && elapsed < 20) {
    if (elapsed === 4) node.step({ type: 'vote', from: 2, to: 1, term: 2, lastIndex, lastTerm: 1, transfer: false })
    node.tick()
    elapsed += 1
  }
  expect(elapsed).toBe(ticks)
})
