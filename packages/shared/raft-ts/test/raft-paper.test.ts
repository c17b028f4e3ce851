import { describe, expect, test } from '@jest/globals'
import { type AppendMessage, type RaftMessage, votersOnly } from '../src/index.ts'
import { appendFrom2, entriesOf, LoneMember } from './support/lone-member.ts'

const ofType = <Type extends RaftMessage['type']>(
  messages: readonly RaftMessage[],
  type: Type
): readonly Extract<RaftMessage, { type: Type }>[] =>
  messages.filter((message): message is Extract<RaftMessage, { type: Type }> => message.type === type)

const encode = (text: string): Uint8Array => new TextEncoder().encode(text)
const heartbeat = (term: number): RaftMessage => ({ type: 'heartbeat', from: 2, to: 1, term, commit: 1, context: 0 })

describe('§5.1 terms', () => {
  test.each(['follower', 'candidate', 'leader'])(
    'a %s that sees a newer term becomes a follower in that term',
    (role) => {
      const member = new LoneMember({ config: { preVote: false } })
      if (role === 'candidate') member.node.campaign()
      if (role === 'leader') member.lead()
      member.sync()
      expect(member.node.status().role).toBe(role)
      member.node.step(appendFrom2({ term: 7 }))
      expect(member.node.status()).toMatchObject({ role: 'follower', term: 7, leaderId: 2, vote: -1 })
    }
  )

  test('a member ignores a message from an older term but tells the sender the newer term', () => {
    const member = new LoneMember({ term: 5, terms: [2] })
    const before = member.node.status()
    member.node.step(appendFrom2({ term: 4, entries: entriesOf([4]) }))
    expect(member.sync()).toEqual([
      { type: 'appendResponse', from: 1, to: 2, term: 5, index: 0, reject: true, hintIndex: 0, hintTerm: 0 }
    ])
    expect(member.node.status()).toEqual(before)
    member.node.step({ type: 'vote', from: 2, to: 1, term: 4, lastIndex: 9, lastTerm: 4, transfer: false })
    expect(member.sync()).toEqual([])
  })
})

describe('§5.2 leader election', () => {
  test('members start as followers', () => {
    expect(new LoneMember().node.status()).toMatchObject({ role: 'follower', leaderId: -1 })
  })

  test('a follower without a leader campaigns after a random timeout of one to two times electionTicks', () => {
    for (let jitter = 0; jitter < 10; jitter += 1) {
      const member = new LoneMember({ config: { preVote: false, electionTicks: 10, random: () => jitter } })
      member.tick(10 + jitter - 1)
      expect(member.node.status()).toMatchObject({ role: 'follower', term: 1 })
      member.tick(1)
      expect(member.node.status()).toMatchObject({ role: 'candidate', term: 2, vote: 1 })
    }
  })

  test('a follower that hears from its leader stays a follower', () => {
    const member = new LoneMember()
    for (let beats = 0; beats < 10; beats += 1) {
      member.tick(9)
      member.node.step(heartbeat(2))
    }
    expect(member.node.status()).toMatchObject({ role: 'follower', term: 2, leaderId: 2 })
  })

  test('a candidate requests votes from all other members and retries in a new term if it times out', () => {
    const member = new LoneMember({ term: 2, terms: [2], config: { preVote: false } })
    member.node.campaign()
    const vote = { type: 'vote', from: 1, term: 3, lastIndex: 2, lastTerm: 2, transfer: false }
    expect(member.sync()).toEqual([
      { ...vote, to: 2 },
      { ...vote, to: 3 }
    ])
    member.tick(10)
    expect(ofType(member.sync(), 'vote').map(({ term }) => term)).toEqual([4, 4])
  })

  test.each([
    { voters: [1, 2, 3], votes: { 2: true }, role: 'leader' },
    { voters: [1, 2, 3], votes: { 2: false }, role: 'candidate' },
    { voters: [1, 2, 3], votes: { 2: false, 3: false }, role: 'follower' },
    { voters: [1, 2, 3, 4, 5], votes: { 2: true }, role: 'candidate' },
    { voters: [1, 2, 3, 4, 5], votes: { 2: true, 5: true }, role: 'leader' },
    { voters: [1, 2, 3, 4, 5], votes: { 2: true, 3: false, 4: false }, role: 'candidate' },
    { voters: [1, 2, 3, 4, 5], votes: { 2: false, 3: false, 4: false }, role: 'follower' },
    { voters: [1, 2, 3], votes: { 4: true, 5: true }, role: 'candidate' }
  ])(
    'with voters $voters, a candidate that votes for itself and receives the responses $votes becomes $role',
    ({ voters, votes, role }) => {
      const member = new LoneMember({ voters, config: { preVote: false } })
      member.node.campaign()
      member.sync()
      for (const [from, granted] of Object.entries(votes)) {
        member.node.step({ type: 'voteResponse', from: Number(from), to: 1, term: 2, granted })
      }
      expect(member.node.status().role).toBe(role)
    }
  )

  test('B3 a candidate does not become leader until its own vote is durable, even if all other members voted for it', () => {
    const member = new LoneMember({ config: { preVote: false } })
    member.node.campaign()
    member.take()
    for (const from of [2, 3]) member.node.step({ type: 'voteResponse', from, to: 1, term: 2, granted: true })
    expect(member.node.status().role).toBe('candidate')
    member.persist()
    expect(member.node.status().role).toBe('leader')
  })

  test('a member votes only for the first candidate in a term, and it repeats the vote if that candidate asks again', () => {
    const member = new LoneMember()
    const ask = (from: number): readonly RaftMessage[] => {
      member.node.step({ type: 'vote', from, to: 1, term: 2, lastIndex: 1, lastTerm: 1, transfer: false })
      return member.sync()
    }
    expect(ask(2)).toMatchObject([{ type: 'voteResponse', to: 2, term: 2, granted: true }])
    expect(ask(3)).toMatchObject([{ type: 'voteResponse', to: 3, term: 2, granted: false }])
    expect(ask(2)).toMatchObject([{ type: 'voteResponse', to: 2, term: 2, granted: true }])
  })

  test.each([2, 3])('a candidate in term 2 follows a leader of term %d', (term) => {
    const member = new LoneMember({ config: { preVote: false } })
    member.node.campaign()
    member.sync()
    member.node.step(appendFrom2({ term }))
    expect(member.node.status()).toMatchObject({ role: 'follower', term, leaderId: 2 })
  })

  test('a leader sends heartbeats at the configured interval', () => {
    const member = new LoneMember({ config: { heartbeatTicks: 3, checkQuorum: false } })
    member.lead()
    member.tick(2)
    expect(member.sync()).toEqual([])
    member.tick(1)
    expect(member.sync()).toMatchObject([
      { type: 'heartbeat', to: 2 },
      { type: 'heartbeat', to: 3 }
    ])
  })
})

describe('§5.3 log replication', () => {
  test('a leader appends a proposal to its log and sends it to all followers', () => {
    const member = new LoneMember()
    member.lead()
    for (const id of [2, 3]) member.accept(id, 2)
    member.sync()
    expect(member.node.propose([encode('a')])).toEqual({ ok: true, firstIndex: 3, lastIndex: 3, term: 2 })
    const entry = { index: 3, term: 2, kind: 'normal', data: encode('a') }
    const append = { type: 'append', from: 1, term: 2, prevIndex: 2, prevTerm: 2, entries: [entry], commit: 2 }
    expect(member.sync()).toEqual([
      { ...append, to: 2 },
      { ...append, to: 3 }
    ])
  })

  test.each([
    { voters: [1], from: [], commits: true },
    { voters: [1, 2, 3], from: [], commits: false },
    { voters: [1, 2, 3], from: [2], commits: true },
    { voters: [1, 2, 3, 4, 5], from: [2], commits: false },
    { voters: [1, 2, 3, 4, 5], from: [2, 4], commits: true }
  ])(
    'with voters $voters, an entry is stored on the leader and on $from (committed: $commits)',
    ({ voters, from, commits }) => {
      const member = new LoneMember({ voters })
      member.lead(voters.filter((id) => id !== 1))
      member.node.propose([encode('a')])
      member.sync()
      for (const id of from) member.accept(id, 3)
      expect(member.node.status().commitIndex).toBe(commits ? 3 : 1)
      member.sync()
      expect(member.appliedEntries.length).toBe(commits ? 2 : 0)
    }
  )

  test('a leader commits all earlier entries when it commits an entry of its own term', () => {
    const member = new LoneMember({ term: 3, terms: [2, 3] })
    member.lead()
    member.accept(2, 4)
    member.sync()
    expect(member.appliedEntries.map(({ index, term }) => [index, term])).toEqual([
      [2, 2],
      [3, 3],
      [4, 4]
    ])
  })

  test.each([
    { commit: 1, expected: 1 },
    { commit: 3, expected: 3 },
    { commit: 9, expected: 3 }
  ])(
    'a follower that receives commit index $commit commits only the matching prefix, which ends at $expected',
    ({ commit, expected }) => {
      const member = new LoneMember({ term: 2, terms: [2, 2, 2, 2] })
      member.node.step(appendFrom2({ term: 3, prevIndex: 2, prevTerm: 2, entries: entriesOf([2], 2), commit }))
      expect(member.node.status().commitIndex).toBe(expected)
    }
  )

  test.each([
    { terms: [2, 2], prevIndex: 4, prevTerm: 2, hintIndex: 3, hintTerm: 2, why: 'its log is too short' },
    { terms: [2, 4], prevIndex: 3, prevTerm: 3, hintIndex: 2, hintTerm: 2, why: 'terms differ' },
    { terms: [2, 4, 4, 4], prevIndex: 5, prevTerm: 3, hintIndex: 2, hintTerm: 2, why: 'a whole term differs' }
  ])(
    'if $why, a follower rejects the append with a hint about where the logs may match',
    ({ terms, prevIndex, prevTerm, hintIndex, hintTerm }) => {
      const member = new LoneMember({ term: 4, terms })
      member.node.step(appendFrom2({ term: 5, prevIndex, prevTerm }))
      expect(member.sync()).toMatchObject([
        { type: 'appendResponse', reject: true, index: prevIndex, hintIndex, hintTerm }
      ])
      expect(member.terms()).toEqual(terms)
    }
  )

  test.each([
    { prevIndex: 3, prevTerm: 2, entries: [3], expected: [2, 2, 3], why: 'extends its log' },
    { prevIndex: 2, prevTerm: 2, entries: [3, 4], expected: [2, 3, 4], why: 'replaces conflicting entries' },
    { prevIndex: 1, prevTerm: 1, entries: [2], expected: [2, 2], why: 'it already has, and keeps later entries' },
    { prevIndex: 1, prevTerm: 1, entries: [3], expected: [3], why: 'replaces all entries' }
  ])('a follower accepts an append that $why', ({ prevIndex, prevTerm, entries, expected }) => {
    const member = new LoneMember({ term: 2, terms: [2, 2] })
    member.node.step(appendFrom2({ term: 4, prevIndex, prevTerm, entries: entriesOf(entries, prevIndex) }))
    expect(member.sync()).toMatchObject([{ type: 'appendResponse', reject: false, index: prevIndex + entries.length }])
    expect(member.terms()).toEqual(expected)
  })

  // Figure 7: the leader of term 8 and six followers, each with a different log.
  const leaderTerms = [1, 1, 4, 4, 5, 5, 6, 6, 6]
  test.each([
    { name: 'a', terms: [1, 1, 4, 4, 5, 5, 6, 6] },
    { name: 'b', terms: [1, 1, 4] },
    { name: 'c', terms: [1, 1, 4, 4, 5, 5, 6, 6, 6, 6] },
    { name: 'd', terms: [1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7] },
    { name: 'e', terms: [1, 1, 4, 4, 4, 4] },
    { name: 'f', terms: [1, 1, 2, 2, 2, 3, 3, 3, 3, 3] }
  ])('the leader in figure 7 brings the log of follower $name in line with its own', ({ terms }) => {
    const leader = new LoneMember({ voters: [1, 2, 3], term: 7, terms: leaderTerms })
    const follower = new LoneMember({ voters: [1, 2, 3], term: 7, terms })
    let toFollower = ofType(leader.lead([3]), 'append').filter(({ to }) => to === 2)
    for (let rounds = 0; rounds < 10 && toFollower.length > 0; rounds += 1) {
      // The follower sees itself as member 1 and the leader as member 2. Only the ids differ.
      for (const message of toFollower) follower.node.step({ ...message, from: 2, to: 1 })
      for (const answer of ofType(follower.sync(), 'appendResponse')) leader.node.step({ ...answer, from: 2, to: 1 })
      toFollower = ofType(leader.sync(), 'append').filter(({ to }) => to === 2)
    }
    expect(follower.terms()).toEqual([...leaderTerms, 8])
    expect(leader.node.status().commitIndex).toBe(11)
  })
})

describe('§5.4 safety', () => {
  test.each([
    { terms: [2], lastIndex: 2, lastTerm: 2, granted: true },
    { terms: [2], lastIndex: 3, lastTerm: 2, granted: true },
    { terms: [2], lastIndex: 2, lastTerm: 3, granted: true },
    { terms: [2, 2], lastIndex: 2, lastTerm: 3, granted: true },
    { terms: [2, 2], lastIndex: 2, lastTerm: 2, granted: false },
    { terms: [3], lastIndex: 9, lastTerm: 2, granted: false }
  ])(
    '§5.4.1 a member with log $terms receives a vote request from a candidate whose log ends at $lastIndex/$lastTerm (granted: $granted)',
    (row) => {
      const member = new LoneMember({ term: 3, terms: row.terms })
      const { lastIndex, lastTerm } = row
      member.node.step({ type: 'vote', from: 2, to: 1, term: 4, lastIndex, lastTerm, transfer: false })
      expect(member.sync()).toMatchObject([{ type: 'voteResponse', term: 4, granted: row.granted }])
    }
  )

  test('B2, §5.4.2 an entry of an earlier term is committed only along with an entry of the current term, never by counting replicas', () => {
    const member = new LoneMember({ term: 3, terms: [2, 3] })
    member.lead()
    member.accept(2, 2)
    expect(member.node.status().commitIndex).toBe(1)
    member.accept(2, 3)
    expect(member.node.status().commitIndex).toBe(1)
    member.accept(2, 4)
    expect(member.node.status().commitIndex).toBe(4)
  })
})

describe('§6 membership', () => {
  const add = (id: number) => ({ steps: [{ type: 'addLearner' as const, id }], transition: 'auto' as const })

  test('R9 a membership change waits until the previous one is applied', () => {
    const member = new LoneMember()
    member.lead()
    member.accept(2, 2)
    member.sync()
    expect(member.node.proposeConfChange(add(4))).toMatchObject({ ok: true, firstIndex: 3 })
    expect(member.node.proposeConfChange(add(5))).toMatchObject({ ok: false, reason: 'confChangePending' })
    member.accept(2, 3)
    expect(member.node.proposeConfChange(add(5))).toMatchObject({ ok: false, reason: 'confChangePending' })
    member.sync()
    expect(member.node.proposeConfChange(add(5))).toMatchObject({ ok: true, firstIndex: 4 })
  })

  test('R9 a new leader rejects membership changes until the first entry of its term is applied', () => {
    const member = new LoneMember()
    member.lead()
    expect(member.node.proposeConfChange(add(4))).toMatchObject({ ok: false, reason: 'confChangePending' })
    member.accept(2, 2)
    member.sync()
    expect(member.node.proposeConfChange(add(4))).toMatchObject({ ok: true })
  })

  test('in a joint configuration, elections and commits need a majority of each half', () => {
    const confState = { ...votersOnly([1, 2, 3]), votersOutgoing: [1, 4, 5] }
    const member = new LoneMember({ confState, config: { preVote: false } })
    member.lead([2, 3])
    expect(member.node.status().role).toBe('candidate')
    member.node.step({ type: 'voteResponse', from: 4, to: 1, term: 2, granted: true })
    member.sync()
    expect(member.node.status().role).toBe('leader')
    member.accept(2, 2)
    expect(member.node.status().commitIndex).toBe(1)
    member.accept(5, 2)
    expect(member.node.status().commitIndex).toBe(2)
  })
})

describe('§7 snapshots', () => {
  const snapshot = { index: 9, term: 3, confState: votersOnly([1, 2, 4]), data: encode('state') }

  test('a follower replaces its log with a snapshot if the snapshot is ahead of the log', () => {
    const member = new LoneMember({ term: 3, terms: [2, 3] })
    member.node.step({ type: 'snapshot', from: 2, to: 1, term: 4, snapshot })
    const ready = member.take()
    expect(ready).toMatchObject({ snapshot, mustSync: true, hardState: { commit: 9 }, committedEntries: [] })
    expect(member.node.confState().voters).toEqual([1, 2, 3])
    expect(member.persist()).toMatchObject([{ type: 'appendResponse', index: 9, reject: false }])
    expect(member.node.status()).toMatchObject({ firstIndex: 10, lastIndex: 9, appliedIndex: 9, commitIndex: 9 })
    expect(member.node.confState().voters).toEqual([1, 2, 4])
  })

  test('a follower accepts the entries after a snapshot immediately, but does not apply them until the snapshot is durable', () => {
    const member = new LoneMember()
    member.node.step({ type: 'snapshot', from: 2, to: 1, term: 4, snapshot })
    member.take()
    member.node.step(appendFrom2({ term: 4, prevIndex: 9, prevTerm: 3, entries: entriesOf([4], 9), commit: 10 }))
    expect(member.take()).toMatchObject({ committedEntries: [], snapshot: undefined })
    member.persist()
    expect(member.node.hasReady()).toBe(false)
    member.persist()
    expect(member.take().committedEntries).toMatchObject([{ index: 10, term: 4 }])
  })

  test('a follower ignores a snapshot that its log already covers', () => {
    const member = new LoneMember({ term: 3, terms: [2, 3, 3] })
    member.node.step({ type: 'snapshot', from: 2, to: 1, term: 4, snapshot: { ...snapshot, index: 3 } })
    expect(member.sync()).toMatchObject([{ type: 'appendResponse', index: 3, reject: false }])
    expect(member.terms()).toEqual([2, 3, 3])
    expect(member.node.status().commitIndex).toBe(3)
  })
})

describe('thesis §9.6 and §4.2.3, non-disruptive elections', () => {
  test('granting a pre-vote to an up-to-date candidate changes neither the term nor the vote', () => {
    const member = new LoneMember()
    member.node.step({ type: 'preVote', from: 2, to: 1, term: 2, lastIndex: 1, lastTerm: 1 })
    expect(member.sync()).toMatchObject([{ type: 'preVoteResponse', term: 2, granted: true }])
    expect(member.node.status()).toMatchObject({ term: 1, vote: -1 })
  })

  test.each(['preVote', 'vote'] as const)('a member with an active leader ignores a %s', (type) => {
    const member = new LoneMember()
    member.node.step(heartbeat(2))
    member.sync()
    const last = { lastIndex: 9, lastTerm: 2 }
    member.node.step(
      type === 'vote'
        ? { type, from: 3, to: 1, term: 3, ...last, transfer: false }
        : { type, from: 3, to: 1, term: 3, ...last }
    )
    expect(member.sync()).toEqual([])
    expect(member.node.status()).toMatchObject({ term: 2, leaderId: 2 })
  })

  test('during a leadership transfer, a member grants its vote even though it has an active leader', () => {
    const member = new LoneMember()
    member.node.step(heartbeat(2))
    member.sync()
    member.node.step({ type: 'vote', from: 3, to: 1, term: 3, lastIndex: 9, lastTerm: 2, transfer: true })
    expect(member.sync()).toMatchObject([{ type: 'voteResponse', to: 3, granted: true }])
  })

  test('votes from an earlier pre-vote round do not count', () => {
    const member = new LoneMember({ term: 4 })
    member.node.campaign()
    member.sync()
    member.node.step({ type: 'preVoteResponse', from: 2, to: 1, term: 4, granted: true })
    expect(member.node.status().role).toBe('preCandidate')
    member.node.step({ type: 'preVoteResponse', from: 2, to: 1, term: 5, granted: true })
    expect(member.node.status().role).toBe('candidate')
  })
})

describe('irrelevant messages', () => {
  test.each<RaftMessage>([
    { type: 'appendResponse', from: 9, to: 1, term: 2, index: 2, reject: false, hintIndex: 0, hintTerm: 0 },
    { type: 'appendResponse', from: 2, to: 1, term: 2, index: 99, reject: false, hintIndex: 0, hintTerm: 0 },
    { type: 'heartbeatResponse', from: 9, to: 1, term: 2, context: 0 },
    {
      type: 'append',
      from: 2,
      to: 1,
      term: 2,
      prevIndex: 1,
      prevTerm: 1,
      entries: [],
      commit: 2
    } satisfies AppendMessage,
    { type: 'timeoutNow', from: 2, to: 1, term: 2 },
    { type: 'readIndexResponse', from: 2, to: 1, term: 2, context: 1, index: 1 },
    { type: 'voteResponse', from: 2, to: 1, term: 2, granted: true },
    { type: 'heartbeat', from: 2, to: 3, term: 9, commit: 1, context: 0 }
  ])('a leader ignores %j', (message) => {
    const member = new LoneMember()
    member.lead()
    const before = member.node.status()
    member.node.step(message)
    expect(member.sync()).toEqual([])
    expect(member.node.status()).toEqual({ ...before, members: expect.anything() })
  })
})
