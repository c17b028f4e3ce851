import type { Clock, Gauge, Metrics } from '@gregor/base'
import { noNode, type RaftStatus } from 'raft-ts'
import { controllerMetrics } from '../metrics.ts'
import type { RaftStorage } from '../raft/raft-storage.ts'
import { RecentRate } from './recent.ts'

/** Kafka's names for the member roles that exist in raft-ts. */
const states = ['leader', 'candidate', 'prospective', 'follower', 'observer'] as const
type State = (typeof states)[number]

/** Updates the quorum metrics on each scrape. `status` returns undefined until this node is a member. */
export function keepRaftMetrics(metrics: Metrics, clock: Clock, status: () => RaftStatus | undefined): void {
  const gauge = (name: keyof typeof controllerMetrics): Gauge => metrics.gauge(controllerMetrics[name])
  const epoch = gauge('raftEpoch')
  const leader = gauge('raftLeader')
  const vote = gauge('raftVote')
  const highWatermark = gauge('raftHighWatermark')
  const logEnd = gauge('raftLogEnd')
  const committed = gauge('committedIndex')
  const voters = gauge('raftVoters')
  const observers = gauge('raftObservers')
  const appendRate = gauge('appendRate')
  const fetchRate = gauge('fetchRate')
  const stateGauges = states.map((state) => [state, metrics.gauge(controllerMetrics.raftState, { state })] as const)
  const rate = new RecentRate(clock)
  const showMembers = memberGauges(metrics)
  metrics.onScrape(() => {
    const now = status()
    if (now === undefined) return
    const state = stateOf(now)
    epoch.set(now.term)
    leader.set(now.leaderId === noNode ? -1 : now.leaderId)
    vote.set(now.vote === noNode ? -1 : now.vote)
    highWatermark.set(now.commitIndex + 1)
    logEnd.set(now.lastIndex + 1)
    committed.set(now.commitIndex)
    voters.set(now.confState.voters.length)
    observers.set(now.confState.learners.length)
    for (const [name, one] of stateGauges) one.set(name === state ? 1 : 0)
    const perSecond = rate.look(now.lastIndex)
    appendRate.set(state === 'leader' ? perSecond : 0)
    fetchRate.set(state === 'leader' ? 0 : perSecond)
    showMembers(now)
  })
}

/** Updates how far each member lags behind the leader. The lag of a removed member is set to 0. */
function memberGauges(metrics: Metrics): (status: RaftStatus) => void {
  const seen = new Set<number>()
  return ({ members, lastIndex, id: self }) => {
    const lags = new Map(members.map(({ id, matchIndex }) => [id, Math.max(0, lastIndex - matchIndex)]))
    for (const id of lags.keys()) if (id !== self) seen.add(id)
    for (const id of seen) {
      metrics.gauge(controllerMetrics.raftMemberLag, { member: String(id) }).set(lags.get(id) ?? 0)
    }
  }
}

function stateOf({ role, id, confState }: RaftStatus): State {
  if (role === 'preCandidate') return 'prospective'
  return role === 'follower' && !confState.voters.includes(id) ? 'observer' : role
}

/** Wraps a RaftStorage to measure the duration of its writes. */
export function measuredStorage(storage: RaftStorage, metrics: Metrics, clock: Clock): RaftStorage {
  const seconds = metrics.histogram(controllerMetrics.raftWriteSeconds)
  return {
    load: () => storage.load(),
    async write(write) {
      const beganMs = clock.monotonicMs()
      await storage.write(write)
      seconds.observe((clock.monotonicMs() - beganMs) / 1000)
    },
    compact: (snapshot, firstIndex) => storage.compact(snapshot, firstIndex),
    close: () => storage.close()
  }
}
