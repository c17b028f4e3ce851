import { type RaftConfig, resolveConfig } from './config.ts'
import { applyConfChanges, installConf } from './conf-switch.ts'
import type { Core } from './core.ts'
import { campaign, campaignIfAsked, countOwnVote, setVoting } from './election.ts'
import { invariant } from './invariant.ts'
import { tickLeader } from './leader.ts'
import type { RaftMessage } from './message.ts'
import { dropped, propose, proposeConfChange } from './proposals.ts'
import { dropReads, startRead, tickReads } from './read-index.ts'
import { hardStateOf, hasReady, type Ready, softStateOf, takeReady, type Reported } from './ready.ts'
import { assignRelays, serveDirectly } from './relay-assignment.ts'
import { acknowledgeOwnLog } from './replication.ts'
import { startCore } from './start.ts'
import { statusOf } from './status.ts'
import { step } from './step.ts'
import { tickFollower } from './tick.ts'
import { startTransfer } from './transfer.ts'
import {
  type ConfChange,
  type ConfState,
  type DropReason,
  type NodeId,
  noNode,
  type Persisted,
  type ProposeResult,
  type RaftStatus,
  type RequestResult
} from './types.ts'

/**
 * One member of a Raft group, implemented as a state machine without I/O. Feed it ticks, messages and requests. After
 * each input, take the Ready and process it. All methods are synchronous and non-reentrant.
 */
export class RaftNode {
  private readonly core: Core
  private readonly reported: Reported

  /** Initializes the node from the contents of `config.log`. Throws if the log is not in a valid state. */
  constructor(config: RaftConfig) {
    this.core = startCore(resolveConfig(config), config)
    this.reported = { number: 0, hardState: hardStateOf(this.core), softState: softStateOf(this.core) }
  }

  /** Advances the clock by one tick. */
  tick(): void {
    tickReads(this.core)
    if (this.core.state.role === 'leader') tickLeader(this.core, this.core.state)
    else tickFollower(this.core)
  }

  /** Handles a message from another member. Ignores stale messages and messages that are addressed to other members. */
  step(message: RaftMessage): void {
    step(this.core, message)
  }

  /** Atomically appends one entry for each element of `data`. Only a leader accepts proposals. */
  propose(data: readonly Uint8Array[]): ProposeResult {
    return propose(this.core, data)
  }

  /** Appends a membership change. Only one change may be in progress at a time. */
  proposeConfChange(change: ConfChange): ProposeResult {
    return proposeConfChange(this.core, change)
  }

  /**
   * Requests a linearizable read, either locally or through the leader. Each accepted read appears in exactly one
   * Ready. Normally it appears as a ReadState with its context. If the read was dropped, it appears in readsDropped
   * instead, and the caller should retry it.
   */
  readIndex(context: number): RequestResult {
    return this.result(startRead(this.core, { context }))
  }

  /** Transfers leadership to `to` once that member has fully caught up. Aborts the transfer after electionTicks. */
  transferLeadership(to: NodeId): RequestResult {
    if (this.core.state.role !== 'leader') return this.result(this.core.leaderId === noNode ? 'noLeader' : 'notLeader')
    return this.result(startTransfer(this.core, this.core.state, to))
  }

  /** Campaigns now, without waiting for the election timeout. */
  campaign(): void {
    campaign(this.core)
  }

  /**
   * Sets whether this member may grant votes and start campaigns. Everything else is unaffected. If a member lost its
   * disk and was added again (`RaftConfig.voting`), enable voting once it has applied the entry that added it. A leader
   * or candidate becomes a follower when voting is disabled.
   */
  setVoting(voting: boolean): void {
    setVoting(this.core, voting)
  }

  /**
   * Multiplies two timeouts by `factor` (at least 1): how long a follower waits to hear from the leader, and how long a
   * leader waits to hear from a quorum. Use this if heartbeats arrive late because the machine or network is slow. The
   * factor can be changed at any time.
   */
  setPatience(factor: number): void {
    invariant(factor >= 1, 'the election timeout factor must be at least 1', { factor })
    this.core.patience = factor
  }

  /**
   * Sets whether this member, while it is the leader, asks the other voters to relay heartbeats and committed entries
   * to their share of the learners. Enable this only if all members support it, and if the transport carries the
   * `leader`, `relayTo` and `relayed` fields of messages. Disabled by default. If `siteOf` is given, a learner is
   * assigned to a voter at its own site, if there is one.
   */
  setRelaying(relaying: boolean, siteOf: (id: NodeId) => string | undefined = () => undefined): void {
    this.core.relaying = relaying
    this.core.siteOf = siteOf
  }

  /**
   * If a voter is relaying to the learner `id`, makes the leader contact that learner directly, so that the learner
   * responds to the leader.
   */
  contactDirectly(id: NodeId): void {
    const progress = this.core.state.role === 'leader' ? this.core.state.progress.get(id) : undefined
    if (progress !== undefined) serveDirectly(this.core, id, progress)
  }

  /**
   * Forgets the current leader, for example after losing the connection to it. This member can grant votes from then
   * on, and starts an election when its election timeout expires.
   */
  forgetLeader(): void {
    if (this.core.state.role !== 'follower') return
    dropReads(this.core)
    this.core.leaderId = noNode
  }

  /** Reports that the last message to `id` could not be delivered. */
  reportUnreachable(id: NodeId): void {
    if (this.core.state.role !== 'leader') return
    const progress = this.core.state.progress.get(id)
    if (progress?.state === 'replicate') progress.becomeProbe()
    if (this.core.state.relays.has(id)) assignRelays(this.core, this.core.state)
  }

  /**
   * Reports whether the snapshot message to `id` was delivered. Call this once for every snapshot message, unless a
   * newer snapshot has since been sent to the same member.
   */
  reportSnapshot(id: NodeId, ok: boolean): void {
    if (this.core.state.role !== 'leader') return
    const progress = this.core.state.progress.get(id)
    if (progress?.state !== 'snapshot') return
    if (!ok) progress.pendingSnapshot = 0
    progress.becomeProbe()
    // If the snapshot was delivered, the member will respond after installing it. Otherwise, the next heartbeat
    // response triggers a retry.
    progress.paused = true
  }

  /** Returns the last index and the current term. This is much cheaper than `status()`. */
  position(): { readonly lastIndex: number; readonly term: number } {
    return { lastIndex: this.core.log.lastIndex(), term: this.core.term }
  }

  /** Whether takeReady() has any work to return. */
  hasReady(): boolean {
    return hasReady(this.core, this.reported)
  }

  /** Returns the pending work. From this point on, the node assumes that the driver is processing that work. */
  takeReady(): Ready {
    return takeReady(this.core, this.reported)
  }

  /**
   * Reports that a Ready and all earlier Readies are durable. Any snapshots in those Readies must already be installed.
   */
  persisted({ ready }: Persisted): void {
    const taken = this.reported.number
    invariant(ready <= taken, 'a Ready was reported as persisted before it was handed out', { ready, taken })
    const { core } = this
    const { installed, hardState } = core.log.unstable.writesEnded(ready)
    if (hardState !== undefined) core.durableVote = hardState
    if (installed !== undefined) {
      core.log.applied = Math.max(core.log.applied, installed.index)
      installConf(core, installed)
      campaignIfAsked(core)
    }
    countOwnVote(core)
    if (core.state.role === 'leader') acknowledgeOwnLog(core, core.state)
  }

  /** Reports that the state machine has applied everything up to `index`. */
  applied(index: number): void {
    this.core.log.appliedTo(index)
    applyConfChanges(this.core)
    campaignIfAsked(this.core)
  }

  /** Returns the membership as of the applied index. A snapshot taken at that index should include it. */
  confState(): ConfState {
    return this.core.appliedConf
  }

  status(): RaftStatus {
    return statusOf(this.core)
  }

  private result(reason: DropReason | undefined): RequestResult {
    return reason === undefined ? { ok: true } : dropped(this.core, reason)
  }
}
