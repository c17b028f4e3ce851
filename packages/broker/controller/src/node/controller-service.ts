import { BrokerEpoch, BrokerId, LeaderEpoch, NO_BROKER, PartitionEpoch, PartitionIndex, TopicId } from '@gregor/base'
import type { Logger } from '@gregor/base'
import { type BrokerRegistration, type LinkChange, type SessionChange, sessionRecords } from '@gregor/metadata'
import { ErrorCode, ProtocolError } from '@gregor/protocol'
import type {
  AlterPartitionRequest,
  CallRequest,
  CallResponseInput,
  ForwardRequest,
  JoinQuorumRequest,
  PeerIdentity
} from '@gregor/rpc'
import { adminOperations } from '../core/admin/admin-operations.ts'
import { withAllowance } from '../core/admin/with-allowance.ts'
import { alterPartition } from '../core/alter-partition.ts'
import { changeLinks } from '../core/links/change-links.ts'
import { refusal, type Refusal } from '../core/outcome.ts'
import { allocateProducerIds } from '../core/producer-ids.ts'
import { changeTier } from '../core/tier/tier-changes.ts'
import type { IsrChange, TierChange } from '../types.ts'
import type { ActiveController } from './active-controller.ts'
import { notingBrokers } from './awaited-brokers.ts'
import type { BrokerProber, ProbeResult } from './broker-prober.ts'
import type { QuorumAdmin } from './quorum-admin.ts'
import type { QuorumChanges } from './quorum-changes.ts'

export interface ControllerServiceOptions {
  /** Undefined while this node is not the active controller. */
  readonly active: () => ActiveController | undefined
  readonly leaderId: () => BrokerId
  readonly prober: BrokerProber
  readonly quorumChanges: QuorumChanges
  readonly quorumAdmin: QuorumAdmin
  /** Refreshes the disk usage reports that are used to check a drain. */
  readonly refreshReports: () => Promise<void> | undefined
  readonly logger: Logger
}

/** How long to delay a response while waiting for the affected brokers to apply the change. */
const SERVED_WAIT_MS = 1_000

export class ControllerService {
  readonly #options: ControllerServiceOptions

  constructor(options: ControllerServiceOptions) {
    this.#options = options
  }

  async call(request: CallRequest, peer: PeerIdentity): Promise<CallResponseInput> {
    const active = this.#options.active()
    if (active === undefined) return this.refused(this.notActive())
    const serve = (): Promise<CallResponseInput> => this.#serve(active, request, peer)
    if (request.term === 0) return serve()
    const served = active.attempts.admit(peer.incarnationId, request, serve)
    if (served !== undefined) return served
    const outdated = refusal(ErrorCode.NOT_CONTROLLER, 'The attempt is outdated: send the request again')
    return { ...this.refused(outdated), term: active.attempts.term }
  }

  async #serve(active: ActiveController, request: CallRequest, peer: PeerIdentity): Promise<CallResponseInput> {
    if (request.alterPartition !== undefined) return this.#alterPartition(active, request.alterPartition, peer)
    if (request.allocateProducerIds !== undefined) {
      return this.#allocateProducerIds(active, request.allocateProducerIds.brokerEpoch, peer)
    }
    if (request.forward !== undefined) return this.#forward(active, request.forward)
    if (request.tierChange !== undefined)
      return this.#changeTier(active, JSON.parse(request.tierChange.json) as TierChange)
    if (request.linkChange !== undefined)
      return this.#changeLinks(active, JSON.parse(request.linkChange.json) as LinkChange)
    if (request.sessionChange !== undefined)
      return this.#changeSession(active, JSON.parse(request.sessionChange.json) as SessionChange)
    if (request.joinQuorum !== undefined) return this.#joinQuorum(active, request.joinQuorum, peer)
    if (request.peerDown !== undefined) {
      const alive = await this.suspect(active, BrokerId(request.peerDown.peerId))
      return { leaderId: NO_BROKER, peerDown: { alive } }
    }
    return this.refused(refusal(ErrorCode.INVALID_REQUEST, 'This version does not support the call'))
  }

  /**
   * Probes a broker incarnation that may have died. If the incarnation does not respond, it is fenced. Returns true if
   * it is alive.
   */
  async suspect(active: ActiveController, broker: BrokerId, epoch?: BrokerEpoch): Promise<boolean> {
    const registration = active.registration(broker)
    if (registration === undefined || registration.fenced) return false
    if (epoch !== undefined && registration.epoch !== epoch) return true
    const dead = (result: ProbeResult): boolean => result === 'gone' || result === 'silent'
    return (await this.#fenceIf(active, registration, dead)) === 'alive'
  }

  /**
   * Probes all brokers that are considered alive, because a new active controller has not heard from them yet. Slow
   * brokers still get their full session timeout. The exception is the broker that runs on the same node as the
   * previous controller. That broker is probably dead, since the quorum has already timed out waiting for that node.
   */
  probeAllBrokers(active: ActiveController, predecessor: BrokerId): void {
    for (const broker of active.core.state.image.brokers.values()) {
      const dead = (result: ProbeResult): boolean =>
        result === 'gone' || (result === 'silent' && broker.id === predecessor)
      if (!broker.fenced) void this.#fenceIf(active, broker, dead)
    }
  }

  /** Probes an incarnation that is about to be replaced, and fences it unless it responds. */
  fenceIfGone(active: ActiveController, registration: BrokerRegistration): Promise<'alive' | 'fenced' | Refusal> {
    return this.#fenceIf(active, registration, (result) => result !== 'alive')
  }

  async #fenceIf(
    active: ActiveController,
    registration: BrokerRegistration,
    dead: (result: ProbeResult) => boolean
  ): Promise<'alive' | 'fenced' | Refusal> {
    if (!dead(await this.#options.prober.ask(registration))) return 'alive'
    const fenced = await active.run(active.core.fenceBroker(registration))
    return fenced.ok ? 'fenced' : fenced.refusal
  }

  notActive(): Refusal {
    return refusal(ErrorCode.NOT_CONTROLLER, 'This node is not the active controller')
  }

  refused({ code, message }: Refusal): CallResponseInput {
    return { errorCode: code, errorMessage: message, leaderId: this.#options.leaderId() }
  }

  async #alterPartition(
    active: ActiveController,
    { brokerEpoch, partitions }: AlterPartitionRequest,
    peer: PeerIdentity
  ): Promise<CallResponseInput> {
    const request = {
      brokerId: BrokerId(peer.nodeId),
      brokerEpoch: BrokerEpoch(brokerEpoch),
      changes: partitions.map(isrChange)
    }
    const result = await active.run(alterPartition(request))
    if (!result.ok) return this.refused(result.refusal)
    if (!result.response.ok) return this.refused(result.response.refusal)
    return { leaderId: NO_BROKER, alterPartition: { partitions: result.response.outcomes } }
  }

  async #allocateProducerIds(active: ActiveController, epoch: number, peer: PeerIdentity): Promise<CallResponseInput> {
    const request = { brokerId: BrokerId(peer.nodeId), brokerEpoch: BrokerEpoch(epoch) }
    const result = await active.run((state) => allocateProducerIds(state, request))
    if (!result.ok) return this.refused(result.refusal)
    if (!result.response.ok) return this.refused(result.response.refusal)
    const { first, count } = result.response
    return { leaderId: NO_BROKER, allocateProducerIds: { firstId: first, count } }
  }

  async #changeTier(active: ActiveController, change: TierChange): Promise<CallResponseInput> {
    const awaited = notingBrokers(changeTier(change))
    const result = await active.run(awaited.operation)
    if (!result.ok) return this.refused(result.refusal)
    if (result.response !== undefined) return this.refused(result.response)
    if (awaited.indexes.size > 0) await active.brokersApplied(awaited.indexes, SERVED_WAIT_MS)
    return { leaderId: NO_BROKER }
  }

  async #changeLinks(active: ActiveController, change: LinkChange): Promise<CallResponseInput> {
    const result = await active.run(changeLinks(change))
    if (!result.ok) return this.refused(result.refusal)
    if (result.response !== undefined) return this.refused(result.response)
    return { leaderId: NO_BROKER, linkChange: { index: result.index } }
  }

  async #changeSession(active: ActiveController, change: SessionChange): Promise<CallResponseInput> {
    const awaited = notingBrokers(({ image }) => ({ records: sessionRecords(image, change), response: undefined }))
    const result = await active.run(awaited.operation)
    if (!result.ok) return this.refused(result.refusal)
    await active.brokersApplied(awaited.indexes, SERVED_WAIT_MS)
    return { leaderId: NO_BROKER }
  }

  async #joinQuorum(
    active: ActiveController,
    request: JoinQuorumRequest,
    peer: PeerIdentity
  ): Promise<CallResponseInput> {
    const joined = await this.#options.quorumChanges.join(active, request, peer)
    return 'term' in joined ? { leaderId: NO_BROKER, joinQuorum: joined } : this.refused(joined)
  }

  async #forward(active: ActiveController, request: ForwardRequest): Promise<CallResponseInput> {
    const { apiKey, apiVersion, body, requestId, principal } = request
    const quorum = this.#options.quorumAdmin.find(apiKey)
    const admin = adminOperations.get(apiKey)
    try {
      if (quorum !== undefined) {
        const response = await quorum(active, apiVersion, body)
        return 'code' in response ? this.refused(response) : { leaderId: NO_BROKER, forward: { body: response } }
      }
      if (admin === undefined) {
        return this.refused(refusal(ErrorCode.INVALID_REQUEST, `API key ${apiKey} is not supported by the controller`))
      }
      const { operation, isDrain } = admin.decode(body, apiVersion, { requestId: requestId || undefined, principal })
      if (isDrain) await this.#options.refreshReports()
      const allowance = active.core.mutationQuotas.allowanceOf(request)
      const awaited = notingBrokers(allowance === undefined ? operation : withAllowance(allowance, operation))
      const result = await active.run(awaited.operation)
      if (!result.ok) return this.refused(result.refusal)
      if (awaited.indexes.size > 0) await active.brokersApplied(awaited.indexes, SERVED_WAIT_MS)
      const throttleTimeMs = allowance?.waitMs ?? 0
      const response = throttleTimeMs === 0 ? result.response : { ...(result.response as object), throttleTimeMs }
      return { leaderId: NO_BROKER, forward: { body: admin.encode(response, apiVersion), index: result.index } }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      const level = error.code === ErrorCode.UNKNOWN_SERVER_ERROR ? 'error' : 'warn'
      const details = { err: error, apiKey, apiVersion }
      this.#options.logger[level](details, `a forwarded request failed: ${error.message}`)
      return this.refused(refusal(error.code, error.message))
    }
  }
}

function isrChange(change: AlterPartitionRequest['partitions'][number]): IsrChange {
  const { topicId, partition, leaderEpoch, partitionEpoch, isr, withdraw, handOver } = change
  return {
    withdraw,
    handOver,
    leaderEpochMin: LeaderEpoch(change.leaderEpochMin),
    topicId: TopicId(topicId),
    partition: PartitionIndex(partition),
    leaderEpoch: LeaderEpoch(leaderEpoch),
    partitionEpoch: PartitionEpoch(partitionEpoch),
    isr: isr.map(({ brokerId, brokerEpoch }) => ({
      brokerId: BrokerId(brokerId),
      brokerEpoch: BrokerEpoch(brokerEpoch)
    }))
  }
}
