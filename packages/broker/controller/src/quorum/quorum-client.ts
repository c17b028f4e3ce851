import { addressText, BrokerId, NO_BROKER, type Logger } from '@gregor/base'
import {
  ANY_NODE,
  type AppliedMetadata,
  PeerError,
  type CallRequestInput,
  type CallResponse,
  type PeerAddress,
  type PeerConnection,
  type QuorumNode,
  type QuorumStateResponse
} from '@gregor/rpc'
import type { QuorumMember } from '@gregor/metadata'
import type { QuorumState } from '../core/quorum/bootstrap.ts'
import type { AddressBook } from './address-book.ts'

export interface QuorumClientOptions {
  readonly nodeId: BrokerId
  /** `directory.id` of the folder of the metadata log. */
  readonly directoryId: string
  /** The address of this node for the others. */
  readonly address: () => { readonly host: string; readonly port: number }
  readonly book: AddressBook
  /** A node has answered, with the features that it supports. */
  readonly onFeatures?: (nodeId: BrokerId, features: string) => void
  readonly logger: Logger
  /** The index of the last recovery of the quorum that this node has applied. Default: there was none. */
  readonly recoveryIndex?: () => number
  /** Called with each state that another node reports. */
  readonly onHeard?: (state: QuorumState) => void
}

const STATE_DEADLINE_MS = 1_000
/** An active controller commits up to three changes before it admits a node. */
const JOIN_DEADLINE_MS = 12_000
/** The metadata of a large cluster has megabytes. */
const RECORDS_DEADLINE_MS = 30_000
/** Different refusals to remember. */
const REFUSALS_MAX = 20

/** Asks the other nodes of the quorum for their state, and remembers their answers. */
export class QuorumClient {
  readonly #options: QuorumClientOptions
  #heard: ReadonlyMap<BrokerId, QuorumState> = new Map()
  #founders: readonly QuorumMember[] = []
  /** The leader according to the latest answer. */
  #leader: BrokerId = NO_BROKER
  /** Why a node did not answer the last request. */
  readonly #failures = new Map<string, string>()
  /** Refusals that were logged, because they are repeated all the time. */
  readonly #told = new Set<string>()

  constructor(options: QuorumClientOptions) {
    this.#options = options
  }

  /** The answers of the last round. */
  get heard(): ReadonlyMap<BrokerId, QuorumState> {
    return this.#heard
  }

  /** The nodes at the bootstrap servers, if each of them answered `queryFounders`. */
  get founders(): readonly QuorumMember[] {
    return this.#founders
  }

  /** Why a node did not answer the last request; undefined = it was not asked, or it answered. */
  failureOf(address: PeerAddress): string | undefined {
    return this.#failures.get(failureKey(address))
  }

  /** Asks all other nodes for the state of their metadata log: one round. */
  async queryAll(): Promise<ReadonlyMap<BrokerId, QuorumState>> {
    const { book } = this.#options
    const { contacts } = book
    const answers = new Map<BrokerId, QuorumState>()
    const hear = (answer: CallResponse | undefined): BrokerId | undefined => this.#hear(answer, answers)
    // Known members are asked by their ids. But an address that was learned from a bootstrap server may have led to the wrong node.
    const queriesServers = contacts.length === 0 || contacts.some((id) => this.#failures.has(String(id)))
    await Promise.all([
      ...contacts.map(async (id) => hear(await this.#ask(id, this.#stateRequest(), STATE_DEADLINE_MS))),
      ...(queriesServers ? book.bootstrapConnections : []).map(async (connection) => {
        const id = hear(await this.#queryVia(connection, this.#stateRequest(), STATE_DEADLINE_MS))
        if (id !== undefined) book.learn({ ...connection.address, nodeId: id })
      })
    ])
    this.#heard = answers
    return answers
  }

  /** Asks the nodes at the bootstrap servers, which may include this one. */
  async queryFounders(): Promise<void> {
    const { bootstrapConnections } = this.#options.book
    const found = await Promise.all(
      bootstrapConnections.map(async (connection): Promise<QuorumMember | undefined> => {
        const answer = await this.#queryVia(connection, this.#stateRequest(), STATE_DEADLINE_MS)
        if (answer?.quorumState === undefined) return undefined
        const { host, port } = connection.address
        return { nodeId: BrokerId(answer.quorumState.nodeId), directoryId: '', host, port, voter: true }
      })
    )
    const known = new Map(found.map((member) => [member?.nodeId, member]))
    this.#founders = known.has(undefined) ? [] : [...known.values()].map((member) => member!)
    for (const founder of this.#founders) this.#options.book.learn(founder)
  }

  /** Nodes that answered recently, with their leader first, because asking a dead node takes until the deadline. */
  get likelyControllers(): readonly BrokerId[] {
    return [...this.#heard.keys()].toSorted(
      (left, right) => Number(right === this.#leader) - Number(left === this.#leader)
    )
  }

  /** Asks a possible active controller to admit this node; undefined = there was no answer. */
  requestJoin(
    id: BrokerId,
    request: { readonly caughtUp: boolean; readonly fillsVacancy?: boolean }
  ): Promise<CallResponse | undefined> {
    const { nodeId, directoryId, address } = this.#options
    return this.#ask(id, { joinQuorum: { nodeId, directoryId, ...address(), ...request } }, JOIN_DEADLINE_MS)
  }

  /** Asks a node for its copy of Apache Kafka's metadata; undefined = there was no answer, or it has none. */
  async fetchKafkaMetadata(id: BrokerId): Promise<Uint8Array | undefined> {
    const answer = await this.#ask(id, this.#stateRequest({ wantsKafkaRecords: true }), RECORDS_DEADLINE_MS)
    return answer?.quorumState?.kafkaMetadata?.records
  }

  /** Asks a node for the metadata that it has applied; undefined = there was no response. */
  async fetchAppliedMetadata(id: BrokerId): Promise<AppliedMetadata | undefined> {
    const answer = await this.#ask(id, this.#stateRequest({ wantsAppliedRecords: true }), RECORDS_DEADLINE_MS)
    return answer?.quorumState?.appliedMetadata
  }

  /** Tells a node the address of this one before messages are sent to it. */
  introduce(connection: PeerConnection): void {
    connection.call(this.#stateRequest(), { deadlineMs: STATE_DEADLINE_MS }).then(
      (answer) => answer.quorumState && this.#options.onHeard?.(stateOf(answer.quorumState)),
      () => {}
    )
  }

  #stateRequest(
    wishes: { readonly wantsKafkaRecords?: true; readonly wantsAppliedRecords?: true } = {}
  ): CallRequestInput {
    const { directoryId, address } = this.#options
    return {
      quorumState: { directoryId, ...address(), recoveryIndex: this.#options.recoveryIndex?.() ?? 0, ...wishes }
    }
  }

  /** Records an answer; returns the id of the node. */
  #hear(answer: CallResponse | undefined, answers: Map<BrokerId, QuorumState>): BrokerId | undefined {
    if (answer?.quorumState === undefined || answer.quorumState.nodeId === this.#options.nodeId) return undefined
    const state = { ...stateOf(answer.quorumState), leads: answer.leaderId === answer.quorumState.nodeId }
    answers.set(state.nodeId, state)
    this.#options.onFeatures?.(state.nodeId, answer.quorumState.features)
    this.#options.onHeard?.(state)
    if (answer.leaderId >= 0) this.#leader = BrokerId(answer.leaderId)
    for (const member of [...state.firstVoters, ...state.members]) this.#options.book.learn(member)
    return state.nodeId
  }

  async #ask(id: BrokerId, request: CallRequestInput, deadlineMs: number): Promise<CallResponse | undefined> {
    const { book } = this.#options
    const connection = book.connection(id)
    const answer = connection && (await this.#queryVia(connection, request, deadlineMs))
    if (answer === undefined) book.failed(id)
    return answer
  }

  async #queryVia(
    connection: PeerConnection,
    request: CallRequestInput,
    deadlineMs: number
  ): Promise<CallResponse | undefined> {
    const { nodeId, host, port } = connection.address
    try {
      const answer = await connection.call(request, { deadlineMs })
      this.#failures.delete(failureKey(connection.address))
      return answer
    } catch (error) {
      if (!(error instanceof PeerError)) throw error
      const place = { node: nodeId, host, port, kind: error.kind }
      this.#options.logger.debug(place, `no response to a quorum status request: ${error.message}`)
      this.#failures.set(failureKey(connection.address), error.message)
      if (error.kind === 'refused') this.#logRefusal(place, error.message)
      return undefined
    }
  }

  /**
   * Another cluster, the wrong node, or a node id that is used twice: this does not resolve itself, and only the other side
   * notices.
   */
  #logRefusal(place: object, message: string): void {
    if (this.#told.has(message) || this.#told.size >= REFUSALS_MAX) return
    this.#told.add(message)
    this.#options.logger.warn(place, `another node of the quorum rejected this node: ${message}`)
  }
}

function stateOf({
  nodeId,
  firstVoters,
  members,
  founders,
  kafkaMetadata,
  appliedMetadata,
  ...state
}: QuorumStateResponse): QuorumState {
  const known = { firstVoters: firstVoters.map(memberOf), members: members.map(memberOf) }
  return {
    ...state,
    ...known,
    nodeId: BrokerId(nodeId),
    founders: founders.map(BrokerId),
    kafkaPosition: kafkaMetadata,
    applied: appliedMetadata && { term: appliedMetadata.term, index: appliedMetadata.index }
  }
}

function memberOf({ nodeId, ...member }: QuorumNode): QuorumMember {
  return { ...member, nodeId: BrokerId(nodeId) }
}

/** By its id, or by its address while that is unknown. */
function failureKey({ nodeId, ...address }: PeerAddress): string {
  return nodeId === ANY_NODE ? addressText(address) : String(nodeId)
}
