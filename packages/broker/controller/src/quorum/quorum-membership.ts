import {
  addressText,
  asError,
  backoffMs,
  BrokerId,
  type Counter,
  unreachable,
  type Logger,
  type Metrics,
  type Scheduler
} from '@gregor/base'
import {
  encodeMetadataBatch,
  type MetadataStore,
  type QuorumMember,
  recoveryIndex,
  supportedFeatures
} from '@gregor/metadata'
import {
  ANY_NODE,
  type PeerAddress,
  type PeerConnection,
  type PeerIdentity,
  type QuorumStateRequest,
  type QuorumStateResponseInput
} from '@gregor/rpc'
import { noNode, type HardState, type Snapshot, votersOnly } from 'raft-ts'
import { decideBootstrap } from '../core/quorum/bootstrap.ts'
import { recoveryAdvice } from '../core/quorum/lost-quorum.ts'
import { controllerMetrics } from '../metrics.ts'
import type { RaftDriver } from '../raft/raft-driver.ts'
import type { LostRaftLog, QuorumOrigin, RaftStorage } from '../raft/raft-storage.ts'
import type { AddressBook } from './address-book.ts'
import { fetchFirstMetadata, type TakenOver } from './kafka-metadata.ts'
import { MembershipMonitor, roundBackoff } from './membership-monitor.ts'
import { QuorumClient } from './quorum-client.ts'
import { WakeableSleep } from './wakeable-sleep.ts'

/** A node logs what it is waiting for in every tenth round. */
const isTimeToLog = (round: number): boolean => round % 10 === 9

export interface QuorumMembershipOptions {
  readonly nodeId: BrokerId
  /** The `directory.id` of the metadata log directory. The id is durable unless the log was lost. */
  readonly directoryId: string
  /** All nodes in `controller.quorum.voters`. This node may be one of them. */
  readonly voters: readonly QuorumMember[]
  /** True if this node has the controller role. Such a node can replace a removed voter or use bootstrap servers. */
  readonly mayBootstrap: boolean
  readonly autoJoin: boolean
  readonly address: () => { readonly host: string; readonly port: number }
  /** Set if the directories were migrated from Apache Kafka. */
  readonly takenOver?: TakenOver | undefined
  readonly storage: RaftStorage
  readonly raft: RaftDriver
  readonly image: MetadataStore
  readonly book: AddressBook
  /** Called when the other nodes have learned this node's new directory id after the loss of its metadata log. */
  readonly onReadmitted: () => Promise<void>
  /** Called once the directory has a metadata log. Raft waits until the callback has recorded that the log exists. */
  readonly onMember: () => Promise<void>
  readonly onFeatures: (nodeId: BrokerId, features: string) => void
  readonly onFailure: (error: Error) => void
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly metrics: Metrics
}

/** Manages this node's quorum membership, from its first start with an empty directory until it becomes a voter. */
export class QuorumMembership {
  readonly #options: QuorumMembershipOptions
  readonly #pause: WakeableSleep
  readonly #quorumClient: QuorumClient
  readonly #monitor: MembershipMonitor
  readonly #losses: Counter
  readonly #loaded: Promise<void>
  #markLoaded!: () => void
  #origin: QuorumOrigin | undefined
  #lost: LostRaftLog | undefined
  #stopped = false

  constructor(options: QuorumMembershipOptions) {
    this.#options = options
    this.#pause = new WakeableSleep(options.scheduler)
    this.#quorumClient = new QuorumClient({
      ...options,
      recoveryIndex: () => recoveryIndex(options.image),
      onHeard: (state) => this.#monitor.heard(state)
    })
    this.#monitor = new MembershipMonitor({ ...options, quorumClient: this.#quorumClient, pause: this.#pause })
    this.#losses = options.metrics.counter(controllerMetrics.metadataLogLosses)
    this.#loaded = new Promise((resolve) => {
      this.#markLoaded = resolve
    })
  }

  /** Resolves when the directory is open. If the directory is empty, the node joins the quorum afterwards. */
  async start(): Promise<void> {
    const { storage, raft, logger, onFailure } = this.#options
    const { origin, lost, ...stored } = await storage.load()
    if (origin === undefined) {
      this.#lost = lost
      if (lost !== undefined) {
        this.#losses.inc()
        const plan = 'This node will ask the other voters to readmit it. It will then copy the metadata from them'
        logger.error({}, `${lost.reason}. ${plan}`)
      }
      this.#markLoaded()
      this.#begin().catch((error: unknown) => {
        if (!this.#stopped) onFailure(asError(error))
      })
      return
    }
    await this.#began(origin)
    raft.start(origin, stored)
    this.#logForeignQuorum(origin)
    this.#monitor.start()
  }

  stop(): void {
    this.#stopped = true
    this.#pause.stop()
    this.#monitor.stop()
  }

  /** Reports the state of this node's metadata log. */
  async answer(request: QuorumStateRequest, { nodeId }: PeerIdentity): Promise<QuorumStateResponseInput> {
    await this.#loaded
    const { book, directoryId, image, raft } = this.#options
    book.learn({ nodeId, host: request.host, port: request.port })
    this.#monitor.outdatedBefore(request.recoveryIndex)
    const isNews = this.#quorumClient.heard.get(BrokerId(nodeId))?.directoryId !== request.directoryId
    if (isNews && nodeId !== this.#options.nodeId) this.#pause.wake()
    const copy = this.#options.takenOver?.metadata
    const records = request.wantsKafkaRecords ? await copy?.read() : undefined
    const voters = raft.confState?.voters ?? []
    const members = [...image.quorumMembers.values()]
    return {
      nodeId: this.#options.nodeId,
      empty: this.#origin === undefined && this.#lost === undefined,
      directoryId,
      features: supportedFeatures,
      firstVoters: this.#origin?.firstVoters ?? [],
      members: members.map((member) => ({ ...member, voter: voters.includes(member.nodeId) })),
      founders: this.#founders.map((founder) => founder.nodeId),
      kafkaMetadata: copy && { epoch: copy.epoch, endOffset: copy.endOffset, records },
      recoveryIndex: recoveryIndex(image),
      appliedMetadata: {
        term: raft.appliedTerm,
        index: raft.appliedIndex,
        records: request.wantsAppliedRecords ? encodeMetadataBatch(image.toRecords()) : undefined
      }
    }
  }

  /** The reason why the quorum cannot elect a leader on its own, if the reason is known. */
  get whyQuorumIsLost(): string | undefined {
    return this.#monitor.whyQuorumIsLost
  }

  get refusal(): string | undefined {
    return this.#quorumClient.refusal
  }

  introduce(connection: PeerConnection): void {
    this.#quorumClient.introduce(connection)
  }

  /** Called after applying changes that may affect this member. */
  applied(): void {
    this.#monitor.applied()
  }

  /** The known nodes with which this node would bootstrap a quorum. */
  get #founders(): readonly QuorumMember[] {
    const { voters } = this.#options
    return voters.length > 0 ? voters : this.#quorumClient.founders
  }

  async #begin(): Promise<void> {
    const { nodeId, directoryId, voters, mayBootstrap } = this.#options
    const mustAgree = voters.length === 0
    let confirming: ReadonlyMap<BrokerId, string> | undefined
    for (let round = 0; !this.#stopped; round++) {
      if (mustAgree && mayBootstrap) await this.#quorumClient.queryFounders()
      const founders = this.#founders
      const ids = founders.map((founder) => founder.nodeId)
      const self = { nodeId, directoryId, voters: ids, mustAgree, lost: this.#lost !== undefined }
      const responses = await this.#quorumClient.queryAll()
      if (this.#stopped) return
      const found = decideBootstrap(self, responses, confirming)
      confirming = undefined
      switch (found.type) {
        case 'first': {
          const firstVoters = founders.map((voter) => ({
            ...voter,
            directoryId: found.directoryIds.get(voter.nodeId)!
          }))
          if (await this.#found(firstVoters, round)) return
          break
        }
        case 'late':
          if (await this.#found(found.firstVoters, round)) return
          break
        case 'join':
          return this.#join()
        case 'confirm':
          confirming = found.directoryIds
          break
        case 'wait':
          if (isTimeToLog(round)) this.#logMissingVoters(found.missing)
          await this.#pause.wait(backoffMs(round, roundBackoff))
          break
        default:
          return unreachable(found)
      }
    }
  }

  /** Starts this node as an initial voter. Returns false if the migrated Kafka metadata has not arrived yet. */
  async #found(firstVoters: readonly QuorumMember[], round: number): Promise<boolean> {
    const { logger } = this.#options
    const first = await fetchFirstMetadata(this.#options, firstVoters, this.#quorumClient)
    if (this.#stopped) return true
    const how = { firstVoters, joining: false }
    if (first.type === 'wait') {
      // Halve the round number, because every second round only confirms the result of the previous one.
      if (isTimeToLog(round >> 1))
        logger.warn({}, `waiting for the Apache Kafka metadata from all voters: ${first.why}`)
      await this.#pause.wait(backoffMs(round, roundBackoff))
      return false
    }
    if (first.type === 'none') {
      await this.#become(how)
      return true
    }
    logger.info({ from: first.from }, 'bootstrapping the quorum from the newest copy of the Apache Kafka metadata')
    // All initial voters have the same snapshot, so it counts as committed.
    const confState = votersOnly(firstVoters.map(({ nodeId }) => nodeId))
    await this.#become(how, { term: 1, vote: noNode, commit: 1 }, { index: 1, term: 1, confState, data: first.records })
    return true
  }

  #logMissingVoters(missing: readonly BrokerId[]): void {
    const { book, logger, voters, mayBootstrap } = this.#options
    const asked = missing.map((id) => voters.find(({ nodeId }) => nodeId === id) ?? { nodeId: id, host: '', port: 0 })
    // Until a node has responded, only its address is known.
    const addresses = voters.length === 0 ? book.bootstrapConnections.map(({ address }) => address) : asked
    const names = addresses.map((address) => {
      const why = this.#quorumClient.failureOf(address)
      return why === undefined ? placeOf(address) : `${placeOf(address)} (${why})`
    })
    const what =
      voters.length === 0
        ? mayBootstrap
          ? 'waiting for the controllers at controller.quorum.bootstrap.servers: they will form a quorum once all of them are running with the same list of servers'
          : 'waiting for controller.quorum.bootstrap.servers to report a quorum'
        : this.#lost === undefined
          ? 'waiting for voters of the quorum: this node has no metadata log yet, and on the first start every node in controller.quorum.voters must be running'
          : 'waiting for voters of the quorum: this node has lost its metadata log and must copy it from them'
    logger.warn({ missing: addresses.map(placeOf) }, `${what}; missing: ${names.join('; ')}${this.#remedy}`)
  }

  /** The advice to log if this node has lost its metadata log. Other nodes may have lost their logs too. */
  get #remedy(): string {
    if (this.#lost === undefined) return ''
    return `. If most voters have lost their metadata logs, ${recoveryAdvice}. If no voter still has a metadata log, stop this node and ${this.#lost.remedy}`
  }

  /**
   * Warns if the directory may belong to another cluster. If it does, the node would rejoin that cluster, because the
   * node reads the list of voters from its metadata rather than from the config.
   */
  #logForeignQuorum({ firstVoters, contacts }: QuorumOrigin): void {
    const { logger, raft, voters, nodeId } = this.#options
    const members = new Set([...firstVoters, ...contacts].map((member) => member.nodeId))
    for (const id of raft.confState?.voters ?? []) members.add(BrokerId(id))
    const known = voters.length === 0 || voters.some((voter) => voter.nodeId !== nodeId && members.has(voter.nodeId))
    const alone = voters.length === 1 && voters[0]!.nodeId === nodeId && members.has(nodeId)
    if (known || alone) return
    logger.warn(
      { voters: voters.map(placeOf), members: [...members] },
      'this metadata log contains other quorum members, but none of them is listed in controller.quorum.voters. The log takes precedence. Does this directory belong to another cluster? To join the configured cluster, correct log.dirs or empty the directories'
    )
  }

  /**
   * Persists the member's origin and then starts Raft. The member cannot vote or acknowledge entries until its origin
   * has been persisted.
   */
  async #become(
    how: { readonly firstVoters: readonly QuorumMember[]; readonly joining: boolean },
    hardState?: HardState,
    snapshot?: Snapshot
  ): Promise<void> {
    const { storage, raft, directoryId, image, logger } = this.#options
    const contacts = [...this.#quorumClient.heard.values()].flatMap(({ members, firstVoters }) => [
      ...firstVoters,
      ...members
    ])
    const known = new Map([...contacts, ...image.quorumMembers.values()].map((member) => [member.nodeId, member]))
    const origin: QuorumOrigin = { ...how, directoryId, contacts: [...known.values()] }
    if (this.#lost !== undefined) await this.#options.onReadmitted()
    await storage.write({ origin, snapshot, entries: [], hardState, sync: true })
    this.#lost = undefined
    await this.#began(origin)
    if (this.#stopped) return
    // A joining node learns the voters later, from the metadata log.
    const voters = how.joining ? {} : { voters: how.firstVoters.map(({ nodeId }) => nodeId) }
    logger.info({ ...voters, joining: how.joining, term: hardState?.term }, 'this node is a member of the quorum')
    raft.start(origin, { hardState, snapshot, entries: [] })
    this.#monitor.start()
  }

  async #began(origin: QuorumOrigin): Promise<void> {
    for (const contact of [...origin.contacts, ...origin.firstVoters]) this.#options.book.learn(contact)
    await this.#options.onMember()
    this.#origin = origin
    this.#markLoaded()
  }

  /**
   * Joins with an empty log. Adopts the leader's term, regardless of any votes that this node cast when it had a
   * different directory.
   */
  async #join(): Promise<void> {
    const { logger, nodeId, directoryId } = this.#options
    logger.info({ nodeId, directoryId }, 'joining the quorum with an empty metadata log')
    const term = await this.#requestJoin()
    if (term !== undefined) await this.#become({ firstVoters: [], joining: true }, { term, vote: noNode, commit: 0 })
  }

  /** Retries until the active controller admits this node. Returns the term, or undefined if this node is stopping. */
  async #requestJoin(): Promise<number | undefined> {
    const { book, logger } = this.#options
    for (let round = 0; !this.#stopped; round++) {
      let last = 'no node responded'
      for (const id of this.#quorumClient.likelyControllers) {
        const response = await this.#quorumClient.requestJoin(id, { caughtUp: false })
        if (response?.joinQuorum !== undefined) return response.joinQuorum.term
        last = response?.errorMessage ?? last
      }
      if (isTimeToLog(round)) {
        const remedy = this.#remedy || `. If most voters have lost their disks, ${recoveryAdvice}`
        logger.warn({ asked: book.contacts, last }, `waiting to be admitted to the quorum${remedy}`)
      }
      await this.#pause.wait(backoffMs(round, roundBackoff))
      await this.#quorumClient.queryAll()
    }
    return undefined
  }
}

function placeOf({ nodeId, ...address }: PeerAddress): string {
  return `${nodeId === ANY_NODE ? '' : `${nodeId}@`}${addressText(address)}`
}
