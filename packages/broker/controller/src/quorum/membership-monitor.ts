import { asError, backoffMs, BrokerId, type Logger, type Scheduler, type Timer } from '@gregor/base'
import type { MetadataImage, QuorumMember } from '@gregor/metadata'
import { noNode } from 'raft-ts'
import { isDraining } from '../core/draining.ts'
import type { QuorumState } from '../core/quorum/bootstrap.ts'
import { recoveryAdvice, whyQuorumIsLost } from '../core/quorum/lost-quorum.ts'
import { vacancies } from '../core/quorum/vacancies.ts'
import type { RaftDriver } from '../raft/raft-driver.ts'
import type { QuorumClient } from './quorum-client.ts'
import type { WakeableSleep } from './wakeable-sleep.ts'

/** The backoff between two rounds of requests to the other nodes. */
export const roundBackoff = { minMs: 20, maxMs: 500 }

export interface MembershipMonitorOptions {
  readonly nodeId: BrokerId
  readonly directoryId: string
  readonly address: () => { readonly host: string; readonly port: number }
  /** This node has the controller role. */
  readonly mayBootstrap: boolean
  /** The value of `controller.quorum.auto.join.enable` (KIP-853). */
  readonly autoJoin: boolean
  readonly raft: RaftDriver
  readonly image: MetadataImage
  readonly quorumClient: QuorumClient
  readonly pause: WakeableSleep
  readonly onFailure: (error: Error) => void
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** If a member finds no leader in several consecutive checks, it verifies that it still belongs to the quorum. */
const leaderCheck = { everyMs: 1_000, count: 3 }
/** The number of rounds between warnings while there is no leader. This yields about one warning per minute. */
const ROUNDS_PER_WARNING = 20

/** Ensures that this node has a leader, that its own address is known, and that it starts voting as soon as it can. */
export class MembershipMonitor {
  readonly #options: MembershipMonitorOptions
  #askingToVote = false
  #leaderless = 0
  #leaderlessRounds = 0
  #whyLost: string | undefined
  /**
   * Another node has reported that a directory was replaced, or that the quorum was recovered, at or before this index.
   */
  #replacedAt = 0
  #stopped = false
  #timer: Timer | undefined

  constructor(options: MembershipMonitorOptions) {
    this.#options = options
  }

  start(): void {
    if (this.#stopped) return
    this.#timer = this.#options.scheduler.after(leaderCheck.everyMs, () => {
      this.#check().then(
        () => this.start(),
        (error: unknown) => {
          if (!this.#stopped) this.#options.onFailure(asError(error))
        }
      )
    })
  }

  stop(): void {
    this.#stopped = true
    this.#timer?.cancel()
  }

  get whyQuorumIsLost(): string | undefined {
    return this.#options.raft.leaderId === noNode ? this.#whyLost : undefined
  }

  /**
   * The state reported by another node may show that this node's directory was replaced while this node was offline.
   */
  heard({ members, applied, recoveryIndex = 0 }: QuorumState): void {
    this.outdatedBefore(recoveryIndex)
    const member = members.find(({ nodeId }) => nodeId === this.#options.nodeId)
    if (applied !== undefined && this.#isOtherDirectory(member)) this.outdatedBefore(applied.index)
  }

  /** This node must not vote or become the leader until it has applied the entry at `index`. */
  outdatedBefore(index: number): void {
    if (index <= this.#replacedAt) return
    this.#replacedAt = index
    this.#suspendWhileReplaced()
  }

  /**
   * Called after changes have been applied. This node may vote once it has applied the record for its current
   * directory. At that point, a majority has removed the old directory from the voters, and this node has every entry
   * that it may have acknowledged from the old directory. The node starts voting before it learns that it is a voter
   * again, because the other members may already need its vote to elect a leader.
   */
  applied(): void {
    this.#suspendWhileReplaced()
    if (this.#shouldVote() === undefined) return
    this.#options.raft.becomeVoting()
    if (this.#wantsVote()) void this.#askToVote()
  }

  /**
   * If the node has run with a different directory since it last used this one, this directory lacks the votes and acks
   * from that run.
   */
  #suspendWhileReplaced(): void {
    const { raft, image, nodeId } = this.#options
    raft.suspendVoting(raft.appliedIndex < this.#replacedAt || this.#isOtherDirectory(image.quorumMembers.get(nodeId)))
  }

  #isOtherDirectory(member: QuorumMember | undefined): boolean {
    return member !== undefined && member.directoryId !== '' && member.directoryId !== this.#options.directoryId
  }

  #wantsVote(): boolean {
    return (this.#shouldVote() === true || this.#fillsVacancy() || this.#joinsAutomatically()) && !this.#votes()
  }

  #joinsAutomatically(): boolean {
    const { autoJoin, image, nodeId } = this.#options
    return autoJoin && this.#shouldVote() === false && !isDraining(image, nodeId)
  }

  #fillsVacancy(): boolean {
    const { mayBootstrap, image, nodeId } = this.#options
    return mayBootstrap && this.#shouldVote() === false && vacancies(image).length > 0 && !isDraining(image, nodeId)
  }

  /** Whether the metadata says that this directory should be a voter. Undefined if the directory is not recorded. */
  #shouldVote(): boolean | undefined {
    const { nodeId, directoryId, image } = this.#options
    const member = image.quorumMembers.get(nodeId)
    return member?.directoryId === directoryId ? member.voter : undefined
  }

  #votes(): boolean {
    const { raft, nodeId } = this.#options
    return raft.confState!.voters.includes(nodeId)
  }

  /** Keeps asking to become a voter. Called once this directory has all the data that a voter needs. */
  async #askToVote(): Promise<void> {
    if (this.#askingToVote) return
    this.#askingToVote = true
    const { raft, quorumClient, pause } = this.#options
    for (let round = 0; !this.#stopped && this.#wantsVote(); round++) {
      const request = { caughtUp: true, fillsVacancy: this.#fillsVacancy(), autoJoin: this.#joinsAutomatically() }
      if (raft.leaderId !== noNode) await quorumClient.requestJoin(BrokerId(raft.leaderId), request)
      await pause.wait(backoffMs(round, roundBackoff))
    }
    this.#askingToVote = false
  }

  /**
   * Rejoins the quorum if necessary. An unnecessary request is harmless. A member must rejoin if it was removed while
   * it was down, or if it has a new address. It must also rejoin if a leader added it to the quorum and then died
   * before writing the member record. If this node's directory was replaced, the node does not rejoin until it has
   * received the log from a leader.
   */
  async #check(): Promise<void> {
    const { raft, quorumClient, nodeId, directoryId } = this.#options
    this.#leaderless = raft.leaderId === noNode ? this.#leaderless + 1 : 0
    if (this.#leaderless === 0) {
      this.#leaderlessRounds = 0
      this.#whyLost = undefined
      if (this.#isRecordedWrongly()) await quorumClient.requestJoin(BrokerId(raft.leaderId), { caughtUp: false })
      return
    }
    if (this.#leaderless < leaderCheck.count) return
    this.#leaderless = 0
    const states = await quorumClient.queryAll()
    this.#examine(states)
    const informed = [...states.values()].filter(({ members }) => members.length > 0)
    const replaced = informed.some(({ members }) =>
      members.some((member) => member.nodeId === nodeId && member.directoryId !== directoryId)
    )
    if (informed.length === 0 || replaced || raft.leaderId !== noNode) return
    for (const id of quorumClient.likelyControllers) await quorumClient.requestJoin(id, { caughtUp: false })
  }

  /** Logs advice for the operator if the quorum is permanently unable to elect a leader. */
  #examine(states: ReadonlyMap<BrokerId, QuorumState>): void {
    const { raft, image, logger } = this.#options
    if (raft.leaderId !== noNode) return
    const voters = raft.confState!.voters.map(BrokerId)
    const why = whyQuorumIsLost(image, voters, states)
    const isDue = ++this.#leaderlessRounds % ROUNDS_PER_WARNING === 0
    if (why !== undefined && (isDue || why !== this.#whyLost))
      logger.error({ voters }, `the quorum has no leader: ${why}`)
    else if (isDue) {
      const advice = `start a majority of the voters. If most of the voters have lost their disks, ${recoveryAdvice}`
      logger.warn({ voters, responding: [...states.keys()] }, `the quorum has no leader: ${advice}`)
    }
    this.#whyLost = why
  }

  /** Whether this node is missing from the metadata, or is recorded with a different directory or address. */
  #isRecordedWrongly(): boolean {
    const { nodeId, directoryId, image, address } = this.#options
    const member = image.quorumMembers.get(nodeId)
    if (member === undefined) return image.quorumMembers.size > 0
    const { host, port } = address()
    return member.directoryId !== directoryId || member.host !== host || member.port !== port
  }
}
