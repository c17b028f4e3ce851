import { addressText, BrokerId, type Clock, type Logger, pause, type Scheduler, within } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { FailureDetector, JoinQuorumRequest, PeerIdentity, Peers } from '@gregor/rpc'
import { refusal, type Refusal } from '../core/outcome.ts'
import {
  nextAddVoterStep,
  nextJoinStep,
  nextRemoveVoterStep,
  removalProblem,
  unregistrationProblem,
  type MembershipStep,
  type QuorumView,
  type VoterKey
} from '../core/quorum/membership.ts'
import { leavesVacancy, vacancies } from '../core/quorum/vacancies.ts'
import type { RaftDriver } from '../raft/raft-driver.ts'
import type { ActiveController } from './active-controller.ts'

export interface QuorumChangesOptions {
  readonly nodeId: BrokerId
  readonly raft: RaftDriver
  readonly image: MetadataImage
  readonly peers: Peers
  readonly detector: FailureDetector
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** How long a membership change may wait for an earlier change to finish, or for its own commit. */
const CHANGE_WAIT_MS = 10_000
const POLL_INTERVAL_MS = 20
/** The ping timeout for the member that a joining node would replace. The timeout is longer if that member is slow. */
const pingMs = { usual: 1_500, most: 8_000 }

/** Changes the quorum membership, one change at a time. Each step waits for the previous step to commit. */
export class QuorumChanges {
  readonly #options: QuorumChangesOptions
  /**
   * Voters that were removed while stopped, which also deleted their member records. Kafka's tools unregister a
   * controller right after they remove it from the voters, and expect that request to succeed.
   */
  readonly #removedVoters = new Set<BrokerId>()
  #lastChange: Promise<unknown> = Promise.resolve()

  constructor(options: QuorumChangesOptions) {
    this.#options = options
  }

  /** Admits a node with its current directory. Resolves with the term in which the node was admitted. */
  join(
    active: ActiveController,
    request: JoinQuorumRequest,
    peer: PeerIdentity
  ): Promise<{ readonly term: number } | Refusal> {
    const { directoryId, host, port, caughtUp, fillsVacancy, autoJoin } = request
    const joiner = { nodeId: BrokerId(peer.nodeId), directoryId, host, port, caughtUp, fillsVacancy, autoJoin }
    return this.#serialized(async () => {
      if (request.nodeId !== peer.nodeId)
        return refusal(ErrorCode.INVALID_REQUEST, 'A node cannot join on behalf of another node')
      const duplicate = await this.#liveDuplicate(joiner, peer)
      if (duplicate !== undefined) return duplicate
      const { term } = this.#options.raft
      const refused = await this.#run(active, (view) => nextJoinStep(view, joiner))
      if (refused !== undefined) return refused
      return this.#options.raft.isActive && this.#options.raft.term === term ? { term } : notController()
    })
  }

  /** Marks a member as a voter in the metadata. The member starts voting once it has caught up. */
  addVoter(active: ActiveController, key: VoterKey): Promise<Refusal | undefined> {
    return this.#serialized(() => this.#run(active, (view) => nextAddVoterStep(view, key)))
  }

  /** Removes a voter. Resolves once the removal has taken effect. */
  removeVoter(active: ActiveController, key: VoterKey): Promise<Refusal | undefined> {
    return this.#serialized(async () => {
      const lives = (nodeId: BrokerId): boolean => this.#isAlive(nodeId)
      const alive = lives(key.nodeId)
      const problem = removalProblem(this.#view(), key, lives)
      if (problem !== undefined) return problem
      if (key.nodeId === this.#options.nodeId && this.#view().conf.voters.length > 1) return this.#handOver()
      const refused = await this.#run(active, (view) => nextRemoveVoterStep(view, { ...key, alive }))
      if (refused === undefined && !alive) this.#removedVoters.add(key.nodeId)
      return refused
    })
  }

  /** Removes a stopped member that does not vote. */
  unregister(active: ActiveController, nodeId: BrokerId): Promise<Refusal | undefined> {
    return this.#serialized(async () => {
      const { image } = this.#options
      if (this.#removedVoters.delete(nodeId) && !image.quorumMembers.has(nodeId)) return undefined
      const node = { nodeId, alive: this.#isAlive(nodeId), isBroker: image.brokers.has(nodeId) }
      const problem = unregistrationProblem(this.#view(), node)
      if (problem !== undefined) return problem
      const { directoryId } = image.quorumMembers.get(nodeId)!
      return this.#run(active, (view) => nextRemoveVoterStep(view, { ...node, directoryId }))
    })
  }

  /**
   * A leader would be unable to respond after removing itself, so it resigns first. The new leader handles the retry.
   */
  async #handOver(): Promise<Refusal> {
    const { clock, raft } = this.#options
    const deadlineMs = clock.monotonicMs() + CHANGE_WAIT_MS
    while (raft.isActive) {
      if (clock.monotonicMs() >= deadlineMs) {
        const message = 'No other voter could take over from the active controller: try again'
        return refusal(ErrorCode.REQUEST_TIMED_OUT, message)
      }
      raft.handOver()
      await this.#pause()
    }
    return notController()
  }

  /** Resolves with true if the node becomes a voter within `timeoutMs`. */
  async votes(nodeId: BrokerId, timeoutMs: number): Promise<boolean> {
    const { clock } = this.#options
    const deadlineMs = clock.monotonicMs() + timeoutMs
    while (!this.#view().conf.voters.includes(nodeId)) {
      if (clock.monotonicMs() >= deadlineMs || !this.#options.raft.isActive) return false
      await this.#pause()
    }
    return true
  }

  /** Two processes with the same node id must not keep replacing each other. */
  async #liveDuplicate({ nodeId, directoryId }: VoterKey, peer: PeerIdentity): Promise<Refusal | undefined> {
    const { image, peers, detector, clock } = this.#options
    const member = image.quorumMembers.get(nodeId)
    if (member === undefined || member.directoryId === directoryId) return undefined
    const deadlineMs = Math.min(Math.ceil(detector.timeoutMs(nodeId, pingMs.usual, clock.monotonicMs())), pingMs.most)
    const connection = peers.connect(member)
    try {
      const { incarnationId } = await connection.ping({ deadlineMs })
      if (incarnationId === peer.incarnationId) return undefined
      const message = `Node id ${nodeId} is in use by a live node at ${addressText(member)} with a different directory: give each node a different node.id`
      return refusal(ErrorCode.DUPLICATE_VOTER, message)
    } catch {
      return undefined
    } finally {
      connection.close()
    }
  }

  #isAlive(nodeId: BrokerId): boolean {
    if (nodeId === this.#options.nodeId) return true
    // Only a broker that has stopped can be unregistered.
    if (leavesVacancy(this.#options.image, nodeId) && !this.#options.image.brokers.has(nodeId)) return false
    // A new leader has not heard from any node yet. However, it is already probing unresponsive brokers.
    if (this.#options.image.brokers.get(nodeId)?.fenced === true) return false
    const member = this.#options.raft.status?.members.find(({ id }) => id === nodeId)
    return member !== undefined && member.ticksSinceHeard <= ALIVE_TICKS_MAX
  }

  #serialized<Value>(work: () => Promise<Value>): Promise<Value> {
    const turn = this.#lastChange.then(work)
    this.#lastChange = turn.catch(() => {})
    return turn
  }

  #view(): QuorumView {
    const { nodeId, raft, image } = this.#options
    return { leaderId: nodeId, conf: raft.confState!, members: image.quorumMembers, vacancies: vacancies(image) }
  }

  /** Runs the steps one at a time until none is left. */
  async #run(active: ActiveController, next: (view: QuorumView) => MembershipStep): Promise<Refusal | undefined> {
    const { clock, image, raft, logger } = this.#options
    const deadlineMs = clock.monotonicMs() + CHANGE_WAIT_MS
    while (clock.monotonicMs() < deadlineMs) {
      if (image.quorumMembers.size === 0 || raft.confState!.votersOutgoing.length > 0) {
        // Wait. Either the members are about to be recorded, or another change is incomplete.
        await this.#pause()
        continue
      }
      const step = next(this.#view())
      if (step.type === 'done') return undefined
      if (step.type === 'refused') return step.refusal
      logger.info(step.type === 'change' ? step.step : step.record, 'changing the quorum membership')
      const refused = await (step.type === 'change' ? this.#change(step.step) : this.#record(active, step))
      if (refused !== undefined) return refused
    }
    const message = 'The quorum change was not committed: is a majority of the voters running?'
    return refusal(ErrorCode.REQUEST_TIMED_OUT, message)
  }

  async #change(step: Extract<MembershipStep, { type: 'change' }>['step']): Promise<Refusal | undefined> {
    const proposed = this.#options.raft.changeMembership([step])
    if (proposed.ok) {
      const outcome = await this.#within(proposed.value)
      return outcome === 'unknown' ? notController() : undefined
    }
    if (proposed.error === 'pending') {
      await this.#pause()
      return undefined
    }
    if (proposed.error === 'notLeader') return notController()
    const message = `The ${step.type} change for node ${step.id} does not match the state of the quorum`
    return refusal(ErrorCode.INVALID_REQUEST, message)
  }

  async #record(
    active: ActiveController,
    { record, together }: Extract<MembershipStep, { type: 'record' }>
  ): Promise<Refusal | undefined> {
    const records = together === undefined ? [record] : [record, together]
    const result = await this.#within(active.run(() => ({ records, response: undefined })))
    return result === undefined || result.ok ? undefined : result.refusal
  }

  /** Returns undefined on timeout. Without a timeout, a lost majority would block other changes forever. */
  #within<Value>(work: Promise<Value>): Promise<Value | undefined> {
    return within(this.#options.scheduler, CHANGE_WAIT_MS, work)
  }

  #pause(): Promise<void> {
    return pause(this.#options.scheduler, POLL_INTERVAL_MS)
  }
}

/**
 * The number of ticks for which a member is considered alive after a message arrives from it. This equals one election
 * timeout, which spans several heartbeats.
 */
const ALIVE_TICKS_MAX = 20

function notController(): Refusal {
  const message = `${errorInfo(ErrorCode.NOT_CONTROLLER).name}: this node is no longer the active controller`
  return refusal(ErrorCode.NOT_CONTROLLER, message)
}
