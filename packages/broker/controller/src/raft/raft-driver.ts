import {
  type Clock,
  detachedCopy,
  err,
  groupBy,
  invariant,
  type Logger,
  ok,
  type Random,
  type Result,
  type Scheduler,
  type Timer,
  untilNextTick,
  yieldToEventLoop
} from '@gregor/base'
import { finish } from '@gregor/metadata'
import {
  MemoryLog,
  noNode,
  RaftNode,
  votersOnly,
  type ConfChangeStep,
  type ConfState,
  type Entry,
  type NodeId,
  type RaftMessage,
  type RaftStatus,
  type Ready,
  type Snapshot,
  type SoftState
} from 'raft-ts'
import type { FailureDetector } from '@gregor/rpc'
import { predatesRecovery } from '../core/quorum/lost-quorum.ts'
import { FastCampaigns } from './fast-campaigns.ts'
import { Proposals, type ProposalOutcome } from './proposals.ts'
import { originOf, QuorumLiveness } from './quorum-liveness.ts'
import { RaftWriter } from './raft-writer.ts'
import type { QuorumOrigin, RaftStorage, StoredRaft } from './raft-storage.ts'
import type { RaftTransport } from './raft-transport.ts'
import { SnapshotTaker } from './snapshot-taker.ts'
import type { StateMachine } from './state-machine.ts'

interface RaftDriverListener {
  /** Called once this node is the leader and has applied all entries that may have been committed in earlier terms. */
  readonly onActive: () => void
  readonly onInactive: () => void
  readonly onLeader: (leader: NodeId, term: number) => void
  /** Called after entries or a snapshot were applied and the membership was updated to match. */
  readonly onApplied: () => void
  /** Called when a connection to the member breaks. */
  readonly onPeerLost: (peer: NodeId) => void
  /** Called when the leader is probably dead and will be replaced. */
  readonly onLeaderLost: (leader: NodeId) => void
  /** Called when the disk has failed. This node must then stop acting as a quorum member. */
  readonly onFailure: (error: Error) => void
}

export interface RaftTiming {
  readonly tickMs: number
  readonly electionTicks: number
  readonly heartbeatTicks: number
}

export interface RaftDriverOptions {
  readonly id: NodeId
  readonly storage: RaftStorage
  readonly transport: RaftTransport
  readonly stateMachine: StateMachine
  readonly listener: RaftDriverListener
  readonly timing: RaftTiming
  /** The maximum number of bytes of log entries between two snapshots. */
  readonly snapshotIntervalBytes: number
  /** Whether the leader should ask the other voters to relay entries to the given number of learners. */
  readonly shouldRelay: (learners: number) => boolean
  readonly siteOf: (member: NodeId) => string | undefined
  /** Whether a member's current directory differs from the one that the applied metadata lists for that member. */
  readonly hasOtherDirectory: (member: NodeId) => boolean
  readonly detector: FailureDetector
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
}

/**
 * The number of committed bytes to apply per event-loop iteration (a few hundred records). At least one entry is always
 * applied. The limit keeps a member responsive while it applies a backlog of thousands of topics.
 */
const APPLYING_BYTES_MAX = 2 * 1024
/** A leader that has missed this many heartbeats is considered unresponsive rather than slow. */
const HEARTBEATS_MISSED_MIN = 3

/** 'pending' means that another membership change is in progress, so the caller should retry. */
export type ChangeRefusal = 'notLeader' | 'pending' | 'invalid'

export type ProposeRefusal = 'notLeader' | 'tooLarge' | 'overloaded'

export interface AcceptedProposal {
  readonly firstIndex: number
  readonly lastIndex: number
  readonly outcome: Promise<ProposalOutcome>
}

/** Runs one member of the quorum by connecting raft-ts to the clock, the disk, the network and the state machine. */
export class RaftDriver {
  readonly #options: RaftDriverOptions
  readonly #proposals = new Proposals()
  /** The pending calls of `readIndex`, by their context. */
  readonly #reads = new Map<number, (index: number | undefined) => void>()
  #nextRead = 0
  readonly #liveness: QuorumLiveness
  readonly #campaigns: FastCampaigns
  readonly #snapshots: SnapshotTaker
  #log!: MemoryLog
  #node!: RaftNode
  #writer!: RaftWriter
  #origin: QuorumOrigin | undefined
  #soft: SoftState = { leaderId: noNode, role: 'follower', term: 0 }
  #active = false
  /** On a joining member, this is false until the member has caught up and has stored that fact durably. */
  #hasJoined = false
  #suspended = false
  #voting = false
  #pumping = false
  #resumes = false
  #started = false
  #stopped = false
  #ticker: Timer | undefined
  #ticksWithoutLeader = 0
  #appliedIndex = 0
  #appliedTerm = 0

  constructor(options: RaftDriverOptions) {
    this.#options = options
    this.#liveness = new QuorumLiveness(options.clock, options.detector)
    this.#snapshots = new SnapshotTaker({
      ...options,
      onTaken: (snapshot, keepEntries) => {
        if (!this.#stopped) this.#writer.compact(snapshot, keepEntries)
      }
    })
    this.#campaigns = new FastCampaigns({
      ...options,
      voters: () => this.#node.confState().voters,
      hasLeader: () => this.#soft.leaderId !== noNode,
      campaign: () => {
        this.#node.campaign()
        this.#pump()
      }
    })
  }

  /**
   * Loads the log and starts participating as the member described by `origin`. The member campaigns immediately,
   * because there is no leader if all voters were down. If a leader is alive, its followers ignore the pre-vote.
   */
  start(origin: QuorumOrigin, { snapshot, hardState, entries }: Omit<StoredRaft, 'origin'>): void {
    const { storage, transport, stateMachine, id, random, timing } = this.#options
    const { firstVoters, joining } = origin
    this.#origin = origin
    this.#hasJoined = !joining
    this.#log = new MemoryLog({
      ...(firstVoters.length === 0 ? {} : { confState: votersOnly(firstVoters.map(({ nodeId }) => nodeId)) }),
      ...(hardState === undefined ? {} : { hardState }),
      ...(snapshot === undefined ? {} : { snapshot }),
      entries
    })
    // No other node is waiting for this process yet, so the snapshot is loaded in one step.
    if (snapshot !== undefined) finish(stateMachine.load(snapshot.index, snapshot.data))()
    this.#appliedIndex = this.#log.snapshot().index
    this.#appliedTerm = this.#log.snapshot().term
    this.#node = new RaftNode({
      id,
      log: this.#log,
      random: (below) => random.int(below),
      electionTicks: timing.electionTicks,
      heartbeatTicks: timing.heartbeatTicks,
      voting: !joining,
      applyingBytesMax: APPLYING_BYTES_MAX
    })
    this.#soft = { leaderId: noNode, role: 'follower', term: this.#node.position().term }
    this.#voting = !joining
    this.#writer = new RaftWriter({
      storage,
      log: this.#log,
      load: (installed) => this.#load(installed),
      onWritten: (readies) => this.#written(readies),
      onFailure: (error) => this.#fail(error)
    })
    transport.start({
      onMessages: (messages) => this.#step(messages),
      onPeerLost: (peer) => this.#peerLost(peer),
      onSnapshotEnd: (peer, delivered) => this.#snapshotEnded(peer, delivered)
    })
    this.#updateVoting()
    this.#scheduleTick()
    // A single voter does not need to wait for anyone.
    const { voters } = this.#node.confState()
    if (voters.length === 1 && voters[0] === id) this.#node.campaign()
    else this.#campaigns.replace(noNode)
    this.#pump()
    this.#started = true
  }

  /** The member's origin, or undefined until the member has started. */
  get origin(): QuorumOrigin | undefined {
    return this.#origin
  }

  /** The membership at the applied index. Undefined until the member has started. */
  get confState(): ConfState | undefined {
    return (this.#node as RaftNode | undefined)?.confState()
  }

  /**
   * Allows the member to take part in elections from now on, including after a restart. Call this once the member's log
   * again contains every entry that the member may have acknowledged in the past.
   */
  becomeVoting(): void {
    if (this.#stopped || this.#origin?.joining !== true) return
    const origin = { ...this.#origin, joining: false }
    this.#origin = origin
    const done = (): void => {
      this.#hasJoined = true
      this.#updateVoting()
    }
    this.#writer.changeOrigin({ origin, done })
  }

  /** While voting is suspended, this member does not take part in elections and cannot be the leader. */
  suspendVoting(suspended: boolean): void {
    if (this.#stopped || suspended === this.#suspended) return
    this.#suspended = suspended
    if (this.#origin === undefined) return
    this.#updateVoting()
    this.#pumpLater()
  }

  #updateVoting(): void {
    const isOutdated = this.#suspended || predatesRecovery(this.#node.position().term, this.#appliedTerm)
    const voting = this.#hasJoined && !isOutdated
    if (voting === this.#voting) return
    this.#voting = voting
    this.#node.setVoting(voting)
  }

  /** Changes the membership. Resolves when the change has taken effect or when this node loses leadership. */
  changeMembership(steps: readonly ConfChangeStep[]): Result<Promise<ProposalOutcome>, ChangeRefusal> {
    if (this.#stopped) return err('notLeader')
    const proposed = this.#node.proposeConfChange({ steps, transition: 'auto' })
    if (!proposed.ok) {
      const { reason } = proposed
      if (reason === 'confChangeInvalid') return err('invalid')
      return err(reason === 'confChangePending' || reason === 'transferring' ? 'pending' : 'notLeader')
    }
    const outcome = this.#proposals.wait(proposed.lastIndex, proposed.term)
    this.#pump()
    return ok(outcome)
  }

  get isActive(): boolean {
    return this.#active
  }

  /** Undefined until `start` has loaded the log. */
  get status(): RaftStatus | undefined {
    return (this.#node as RaftNode | undefined)?.status()
  }

  /** `noNode` if the leader is unknown. */
  get leaderId(): NodeId {
    return this.#soft.leaderId
  }

  get term(): number {
    return this.#soft.term
  }

  get appliedIndex(): number {
    return this.#appliedIndex
  }

  get appliedTerm(): number {
    return this.#appliedTerm
  }

  /** The index that the leader's next proposal will get. */
  get nextIndex(): number {
    return this.#node.position().lastIndex + 1
  }

  /** Atomically appends one entry for each element. Only the leader can propose. */
  propose(data: readonly Uint8Array[]): Result<AcceptedProposal, ProposeRefusal> {
    if (this.#stopped) return err('notLeader')
    // The entries stay in memory until the next snapshot, which can be months away.
    const proposed = this.#node.propose(data.map(detachedCopy))
    if (!proposed.ok) {
      if (proposed.reason === 'entryTooLarge') return err('tooLarge')
      return err(proposed.reason === 'uncommittedFull' ? 'overloaded' : 'notLeader')
    }
    const { firstIndex, lastIndex, term } = proposed
    const outcome = this.#proposals.wait(lastIndex, term)
    this.#pump()
    return ok({ firstIndex, lastIndex, outcome })
  }

  /** Resolves when everything proposed so far has been applied. Decisions based on those proposals are then valid. */
  settled(): Promise<ProposalOutcome> {
    const { lastIndex, term } = this.#node.position()
    if (this.#appliedIndex >= lastIndex) return Promise.resolve('committed')
    return this.#proposals.wait(lastIndex, term)
  }

  /**
   * Resolves with the leader's commit index, once a majority has confirmed that it is still the leader. Resolves with
   * undefined if there is no such confirmation.
   */
  readIndex(): Promise<number | undefined> {
    const context = this.#nextRead++
    if (!this.#started || this.#stopped || !this.#node.readIndex(context).ok) return Promise.resolve(undefined)
    return new Promise((resolve) => {
      this.#reads.set(context, resolve)
      this.#pump()
    })
  }

  /** Makes the leader contact a member that it normally hears from only through a relay. */
  contactDirectly(member: NodeId): void {
    if (this.#stopped || this.#soft.role !== 'leader') return
    this.#node.contactDirectly(member)
    this.#pump()
  }

  /**
   * Transfers leadership to the most up-to-date reachable voter. `rank` decides between voters that are equally up to
   * date, and excludes those for which it returns Infinity. Returns the chosen voter before it has become the leader.
   */
  handOver(rank: (voter: NodeId) => number = () => 0): NodeId | undefined {
    const { members, role, id } = this.#node.status()
    if (role !== 'leader') return undefined
    const others = members.filter(
      (member) => member.id !== id && !member.learner && !this.#liveness.isLost(member.id) && rank(member.id) < Infinity
    )
    const best = others.toSorted(
      (left, right) => right.matchIndex - left.matchIndex || rank(left.id) - rank(right.id)
    )[0]
    if (best === undefined) return undefined
    this.#node.transferLeadership(best.id)
    this.#pump()
    return best.id
  }

  async stop(): Promise<void> {
    this.#halt()
    await this.#writer?.idle()
    await this.#options.storage.close()
  }

  #halt(): void {
    this.#stopped = true
    this.#ticker?.cancel()
    this.#campaigns.cancel()
    this.#snapshots.reset()
    this.#options.transport.stop()
    this.#deactivate()
  }

  #scheduleTick(): void {
    const { clock, scheduler, timing, detector } = this.#options
    const waitMs = untilNextTick(clock, timing.tickMs)
    const dueMs = clock.monotonicMs() + waitMs
    this.#ticker = scheduler.after(waitMs, () => {
      this.#scheduleTick()
      detector.delayed(Math.max(0, clock.monotonicMs() - dueMs))
      this.#ticksWithoutLeader++
      this.#node.setPatience(this.#liveness.timeoutFactor(timing.electionTicks * timing.tickMs))
      this.#node.setRelaying(this.#options.shouldRelay(this.#node.confState().learners.length), this.#options.siteOf)
      this.#node.tick()
      this.#pump()
    })
  }

  #step(messages: readonly RaftMessage[]): void {
    if (this.#stopped) return
    for (const message of messages) {
      if (this.#isOutdatedVote(message)) continue
      if (originOf(message) === this.#soft.leaderId) this.#ticksWithoutLeader = 0
      this.#liveness.heard(message)
      this.#node.step(message)
      this.#updateVoting()
    }
    this.#pump()
  }

  /**
   * A vote from a replaced directory must not count. However, an unknown directory may simply be newer than this node's
   * metadata. In that case the voter has a higher commit index than this node, because a node votes only after it has
   * applied its own member record.
   */
  #isOutdatedVote(message: RaftMessage): boolean {
    if ((message.type !== 'voteResponse' && message.type !== 'preVoteResponse') || !message.granted) return false
    return (message.commit ?? 0) < this.#appliedIndex && this.#options.hasOtherDirectory(message.from)
  }

  /** The leader is probably dead, so skip the election timeout. A false alarm is harmless because of pre-vote. */
  #peerLost(peer: NodeId): void {
    if (this.#stopped) return
    this.#node.reportUnreachable(peer)
    this.#liveness.lost(peer)
    this.#options.listener.onPeerLost(peer)
    if (peer === this.#soft.leaderId) this.#replaceLeader()
    this.#pump()
  }

  /**
   * Called when another component of this node has lost contact with the leader's process. If the leader's heartbeats
   * have also stopped, the leader may be frozen, so this member does not wait for the election timeout.
   */
  suspectLeader(): void {
    const { timing, id } = this.#options
    const { leaderId } = this.#soft
    if (this.#stopped || leaderId === noNode || leaderId === id) return
    const ticks = HEARTBEATS_MISSED_MIN * timing.heartbeatTicks
    if (this.#ticksWithoutLeader < ticks * this.#liveness.timeoutFactor(ticks * timing.tickMs)) return
    this.#replaceLeader()
    this.#pump()
  }

  #replaceLeader(): void {
    const { leaderId } = this.#soft
    this.#options.listener.onLeaderLost(leaderId)
    this.#node.forgetLeader()
    this.#campaigns.replace(leaderId)
  }

  /** Processes the Raft core's Readies until none are left. */
  #pump(): void {
    if (this.#pumping || this.#stopped) return
    this.#pumping = true
    try {
      for (let applied = false; !this.#stopped && this.#node.hasReady();) {
        if (applied) return this.#pumpLater()
        const ready = this.#node.takeReady()
        this.#take(ready)
        // This node applies the entire on-disk log before it responds to other nodes.
        applied = this.#started && ready.committedEntries.length > 0
      }
    } finally {
      this.#pumping = false
    }
  }

  #pumpLater(): void {
    if (this.#resumes) return
    this.#resumes = true
    this.#options.scheduler.defer(() => {
      this.#resumes = false
      this.#pump()
    })
  }

  #take(ready: Ready): void {
    if (ready.softState !== undefined) this.#changeRole(ready.softState)
    const { vote } = ready.hardState ?? { vote: noNode }
    if (vote !== noNode && vote !== this.#options.id) this.#campaigns.deferToCandidate()
    this.#send(ready.messages)
    // If this member rejects a returning voter's pre-vote, that voter has a shorter log and cannot be elected, so
    // campaign early.
    const { leaderId, role } = this.#soft
    if (leaderId === noNode && role !== 'candidate' && ready.messages.some(rejectsPreVote)) this.#campaigns.hurry()
    this.#writer.add(ready)
    this.#apply(ready.committedEntries)
    this.#maybeActivate()
    for (const { context, index } of ready.readStates) this.#endRead(context, index)
    for (const context of ready.readsDropped) this.#endRead(context, undefined)
  }

  #endRead(context: number, index: number | undefined): void {
    this.#reads.get(context)?.(index)
    this.#reads.delete(context)
  }

  #changeRole(soft: SoftState): void {
    const before = this.#soft
    this.#soft = soft
    this.#liveness.roleChanged(soft)
    if (soft.role !== 'leader' || soft.term !== before.term) this.#deactivate()
    if (soft.leaderId !== before.leaderId && soft.leaderId !== noNode) {
      this.#campaigns.cancel()
      this.#options.listener.onLeader(soft.leaderId, soft.term)
    }
  }

  #deactivate(): void {
    this.#proposals.abandon()
    if (!this.#active) return
    this.#active = false
    this.#options.listener.onInactive()
  }

  #apply(entries: readonly Entry[]): void {
    const { stateMachine } = this.#options
    for (const { index, term, kind, data } of entries) {
      stateMachine.apply(index, kind === 'normal' ? data : new Uint8Array(0))
      this.#appliedIndex = index
      this.#appliedTerm = term
      this.#snapshots.applied(data.length)
      this.#proposals.applied(index, term)
    }
    if (entries.length === 0) return
    this.#node.applied(this.#appliedIndex)
    this.#updateVoting()
    this.#options.listener.onApplied()
    const position = { index: this.#appliedIndex, term: this.#appliedTerm, confState: this.#node.confState() }
    this.#snapshots.takeIfDue(this.#log, position)
  }

  /**
   * Once this node has applied all entries that precede the first entry of its term, it has applied everything that
   * earlier leaders committed (Raft §8). The term's first entry does not have to be committed yet. The controller's
   * decisions come after that entry in the log, so they take effect only if the entry is committed.
   */
  #maybeActivate(): void {
    if (this.#active || this.#soft.role !== 'leader') return
    const { lastIndex } = this.#node.position()
    if (this.#appliedTerm !== this.#soft.term && this.#appliedIndex + 1 !== lastIndex) return
    this.#active = true
    this.#options.listener.onActive()
  }

  #written(readies: readonly Ready[]): void {
    for (const ready of readies) {
      this.#send(ready.messagesAfterPersist)
      this.#node.persisted({ ready: ready.number })
      if (ready.snapshot !== undefined) this.#options.listener.onApplied()
    }
    this.#pump()
  }

  /**
   * Loads the leader's snapshot incrementally, so that this node keeps responding. The Raft core hands out no entries
   * until the snapshot is installed. Returns the function that installs the snapshot.
   */
  async #load({ index, term, data }: Snapshot): Promise<() => void> {
    invariant(index >= this.#appliedIndex, 'the snapshot is older than the applied state', { index })
    this.#snapshots.reset()
    const work = this.#options.stateMachine.load(index, data)
    let step = work.next()
    for (; step.done !== true; step = work.next()) await yieldToEventLoop(this.#options)
    const replaceState = step.value
    return () => {
      replaceState()
      this.#appliedIndex = index
      this.#appliedTerm = term
      this.#updateVoting()
    }
  }

  #send(messages: readonly RaftMessage[]): void {
    if (this.#stopped || messages.length === 0) return
    for (const [to, batch] of groupBy(messages, (message) => message.to)) this.#sendTo(to, batch)
  }

  #sendTo(to: NodeId, batch: readonly RaftMessage[]): void {
    for (const message of batch) this.#liveness.sent(message)
    if (this.#options.transport.send(to, batch)) return
    this.#node.reportUnreachable(to)
    if (batch.some((message) => message.type === 'snapshot')) this.#node.reportSnapshot(to, false)
  }

  #snapshotEnded(peer: NodeId, delivered: boolean): void {
    if (this.#stopped) return
    this.#node.reportSnapshot(peer, delivered)
    this.#pump()
  }

  #fail(error: Error): void {
    if (this.#stopped) return
    this.#options.logger.error({ err: error }, 'the metadata log cannot be written: this node is leaving the quorum')
    this.#halt()
    this.#options.listener.onFailure(error)
  }
}

function rejectsPreVote(message: RaftMessage): boolean {
  return message.type === 'preVoteResponse' && !message.granted
}
