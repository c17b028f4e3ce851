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
  type QuorumStateResponse,
  whyPeerIsTooOld
} from '@gregor/rpc'
import type { QuorumMember } from '@gregor/metadata'
import type { QuorumState } from '../core/quorum/bootstrap.ts'
import type { AddressBook } from './address-book.ts'

export interface QuorumClientOptions {
  readonly nodeId: BrokerId
  /** The `directory.id` of the metadata log directory. */
  readonly directoryId: string
  readonly address: () => { readonly host: string; readonly port: number }
  readonly book: AddressBook
  readonly onFeatures?: (nodeId: BrokerId, features: string) => void
  readonly logger: Logger
  /** The index of the last quorum recovery that this node has applied, if any. */
  readonly recoveryIndex?: () => number
  /** Called whenever another node reports its state. */
  readonly onHeard?: (state: QuorumState) => void
}

const STATE_DEADLINE_MS = 1_000
/** An active controller commits up to three changes before it admits a node. */
const JOIN_DEADLINE_MS = 12_000
/** The metadata of a large cluster is several megabytes. */
const RECORDS_DEADLINE_MS = 30_000
/** Maximum number of distinct rejections to remember. */
const REJECTIONS_MAX = 20

/** Queries the other quorum nodes for their state and remembers their responses. */
export class QuorumClient {
  readonly #options: QuorumClientOptions
  #heard: ReadonlyMap<BrokerId, QuorumState> = new Map()
  #founders: readonly QuorumMember[] = []
  /** The leader according to the latest response. */
  #leader: BrokerId = NO_BROKER
  /** The failure reason for each node that did not respond to the last request. */
  readonly #failures = new Map<string, PeerError>()
  /** The rejections that have already been logged. They recur constantly, so each one is logged only once. */
  readonly #logged = new Set<string>()

  constructor(options: QuorumClientOptions) {
    this.#options = options
  }

  /** The responses from the last round. */
  get heard(): ReadonlyMap<BrokerId, QuorumState> {
    return this.#heard
  }

  /** The nodes at the bootstrap addresses. The list is available once they have all responded to `queryFounders`. */
  get founders(): readonly QuorumMember[] {
    return this.#founders
  }

  /** Returns the reason why a node did not respond to the last request, or undefined if it was not queried. */
  failureOf(address: PeerAddress): string | undefined {
    return this.#failures.get(failureKey(address))?.message
  }

  /** The reason why the last request to some node was refused, if one was. Retries cannot solve such a problem. */
  get refusal(): string | undefined {
    return [...this.#failures.values()].find(({ kind }) => kind === 'refused')?.message
  }

  /** Queries every other node once for the state of its metadata log. */
  async queryAll(): Promise<ReadonlyMap<BrokerId, QuorumState>> {
    const { book } = this.#options
    const { contacts } = book
    const responses = new Map<BrokerId, QuorumState>()
    const hear = (response: CallResponse | undefined): BrokerId | undefined => this.#hear(response, responses)
    // Known members are queried by id. However, an address that was learned from a bootstrap server may belong to a
    // different node than expected.
    const queriesServers = contacts.length === 0 || contacts.some((id) => this.#failures.has(String(id)))
    await Promise.all([
      ...contacts.map(async (id) => hear(await this.#ask(id, this.#stateRequest(), STATE_DEADLINE_MS))),
      ...(queriesServers ? book.bootstrapConnections : []).map(async (connection) => {
        const id = hear(await this.#queryVia(connection, this.#stateRequest(), STATE_DEADLINE_MS))
        if (id !== undefined) book.learn({ ...connection.address, nodeId: id })
      })
    ])
    this.#heard = responses
    return responses
  }

  /** Queries the nodes at the bootstrap server addresses. This node may be one of them. */
  async queryFounders(): Promise<void> {
    const { bootstrapConnections } = this.#options.book
    const found = await Promise.all(
      bootstrapConnections.map(async (connection): Promise<QuorumMember | undefined> => {
        const response = await this.#queryVia(connection, this.#stateRequest(), STATE_DEADLINE_MS)
        if (response?.quorumState === undefined) return undefined
        const { host, port } = connection.address
        return { nodeId: BrokerId(response.quorumState.nodeId), directoryId: '', host, port, voter: true }
      })
    )
    const known = new Map(found.map((member) => [member?.nodeId, member]))
    this.#founders = known.has(undefined) ? [] : [...known.values()].map((member) => member!)
    for (const founder of this.#founders) this.#options.book.learn(founder)
  }

  /** The nodes that responded recently, leader first. The others may be dead and would block a request. */
  get likelyControllers(): readonly BrokerId[] {
    return [...this.#heard.keys()].toSorted(
      (left, right) => Number(right === this.#leader) - Number(left === this.#leader)
    )
  }

  /** Sends a join request to a node that may be the active controller. Returns undefined if there is no response. */
  requestJoin(
    id: BrokerId,
    request: { readonly caughtUp: boolean; readonly fillsVacancy?: boolean; readonly autoJoin?: boolean }
  ): Promise<CallResponse | undefined> {
    const { nodeId, directoryId, address } = this.#options
    return this.#ask(id, { joinQuorum: { nodeId, directoryId, ...address(), ...request } }, JOIN_DEADLINE_MS)
  }

  /** Fetches a node's copy of Kafka's metadata. Returns undefined if the node has no copy or does not respond. */
  async fetchKafkaMetadata(id: BrokerId): Promise<Uint8Array | undefined> {
    const response = await this.#ask(id, this.#stateRequest({ wantsKafkaRecords: true }), RECORDS_DEADLINE_MS)
    return response?.quorumState?.kafkaMetadata?.records
  }

  /** Fetches the metadata that a node has applied. Returns undefined if there was no response. */
  async fetchAppliedMetadata(id: BrokerId): Promise<AppliedMetadata | undefined> {
    const response = await this.#ask(id, this.#stateRequest({ wantsAppliedRecords: true }), RECORDS_DEADLINE_MS)
    return response?.quorumState?.appliedMetadata
  }

  /** Sends this node's address to another node. The address must be sent before any other message. */
  introduce(connection: PeerConnection): void {
    connection.call(this.#stateRequest(), { deadlineMs: STATE_DEADLINE_MS }).then(
      (response) => response.quorumState && this.#options.onHeard?.(stateOf(response.quorumState)),
      () => {}
    )
  }

  #stateRequest(extras: { wantsKafkaRecords?: true; wantsAppliedRecords?: true } = {}): CallRequestInput {
    const { directoryId, address, recoveryIndex } = this.#options
    return { quorumState: { directoryId, ...address(), recoveryIndex: recoveryIndex?.() ?? 0, ...extras } }
  }

  /** Stores a response, and returns the id of the node that sent it. */
  #hear(response: CallResponse | undefined, responses: Map<BrokerId, QuorumState>): BrokerId | undefined {
    if (response?.quorumState === undefined || response.quorumState.nodeId === this.#options.nodeId) return undefined
    const state = { ...stateOf(response.quorumState), leads: response.leaderId === response.quorumState.nodeId }
    responses.set(state.nodeId, state)
    this.#options.onFeatures?.(state.nodeId, response.quorumState.features)
    this.#options.onHeard?.(state)
    if (response.leaderId >= 0) this.#leader = BrokerId(response.leaderId)
    for (const member of [...state.firstVoters, ...state.members]) this.#options.book.learn(member)
    return state.nodeId
  }

  async #ask(id: BrokerId, request: CallRequestInput, deadlineMs: number): Promise<CallResponse | undefined> {
    const { book } = this.#options
    const connection = book.connection(id)
    const response = connection && (await this.#queryVia(connection, request, deadlineMs))
    if (response === undefined) book.failed(id)
    return response
  }

  async #queryVia(
    connection: PeerConnection,
    request: CallRequestInput,
    deadlineMs: number
  ): Promise<CallResponse | undefined> {
    const { nodeId, host, port } = connection.address
    try {
      const response = await connection.call(request, { deadlineMs })
      // An old node accepts any caller. Its response must not lead this node to join its quorum, or to found one with it.
      const tooOld = response.quorumState && whyPeerIsTooOld(response.quorumState, this.#options.nodeId)
      if (tooOld !== undefined) throw new PeerError('refused', tooOld)
      this.#failures.delete(failureKey(connection.address))
      return response
    } catch (error) {
      if (!(error instanceof PeerError)) throw error
      const place = { peer: nodeId, host, port, kind: error.kind }
      this.#options.logger.debug(place, `no response to a quorum status request: ${error.message}`)
      this.#failures.set(failureKey(connection.address), error)
      if (error.kind === 'refused') this.#logRejection(place, error.message)
      return undefined
    }
  }

  /** Logs a problem that retries cannot solve: wrong cluster, wrong node, duplicate node id or too old a release. */
  #logRejection(place: object, message: string): void {
    if (this.#logged.has(message) || this.#logged.size >= REJECTIONS_MAX) return
    this.#logged.add(message)
    this.#options.logger.warn(place, `cannot work with another node of the quorum: ${message}`)
  }
}

function stateOf(response: QuorumStateResponse): QuorumState {
  const { nodeId, firstVoters, members, founders, kafkaMetadata, appliedMetadata, ...state } = response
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

/** Identifies a node by its id, or by its address while the id is unknown. */
function failureKey({ nodeId, ...address }: PeerAddress): string {
  return nodeId === ANY_NODE ? addressText(address) : String(nodeId)
}
