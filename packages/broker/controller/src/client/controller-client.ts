import {
  BrokerId,
  LeaderEpoch,
  NO_BROKER,
  PartitionEpoch,
  PartitionIndex,
  ProducerId,
  TopicId,
  randomUuid,
  type BrokerEpoch,
  type Clock,
  type Random
} from '@gregor/base'
import type { LinkChange, SessionChange } from '@gregor/metadata'
import { ApiKey, ErrorCode, errorInfo, ProtocolError, Reader, Writer, type Api } from '@gregor/protocol'
import {
  defaultPeerLimits,
  PeerError,
  type AlterPartitionResponse,
  type CallRequestInput,
  type CallResponse
} from '@gregor/rpc'
import {
  ControllerUnavailableError,
  type ControllerClient,
  type ForwardOptions,
  type IsrChange,
  type IsrChangeOutcome,
  type TierChange
} from '../types.ts'
import type { ControllerLink } from './controller-link.ts'
import type { LeaderTracker } from './leader-tracker.ts'

export interface ControllerClientOptions {
  readonly nodeId: BrokerId
  /** Returns the current epoch of this broker, or -1 if it is not registered. */
  readonly brokerEpoch: () => BrokerEpoch
  readonly leader: LeaderTracker
  /** Returns the Raft term of this node. */
  readonly term: () => number
  /** Returns undefined if no address is known for the controller. */
  readonly linkTo: (controller: BrokerId) => ControllerLink | undefined
  /** Called when the active controller does not respond, since the quorum may need a new leader. */
  readonly suspectLeader: () => void
  /** Returns the reason why no active controller can be elected, or undefined if the reason is unknown. */
  readonly whyQuorumIsLost?: () => string | undefined
  readonly clock: Clock
  readonly random: Random
  readonly requestTimeoutMs: number
}

/** Backoff between attempts while no leader is known. */
const RETRY_MS = 25

/** The maximum size of an inter-broker message, minus the request overhead. */
const forwardBytesMax = defaultPeerLimits.messageBytesMax - 64 * 1024

export class RetryingControllerClient implements ControllerClient {
  readonly #options: ControllerClientOptions
  #isStopped = false
  #givenUp = 0
  /** The latest term that an active controller reported. This node's Raft member may not have learned it yet. */
  #reportedTerm = 0

  constructor(options: ControllerClientOptions) {
    this.#options = options
  }

  /** Fails pending and later requests. Their retries would keep the process running until they time out. */
  stop(): void {
    this.#isStopped = true
    this.#options.leader.changed()
  }

  async forward<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    request: RequestInput,
    { timeoutMs, from, onResent, onIndex }: ForwardOptions
  ): Promise<Response> {
    const writer = new Writer()
    api.encodeRequest(writer, request, version)
    const requestId = randomUuid(this.#options.random)
    const forward = { apiKey: api.key, apiVersion: version, body: writer.toBuffer(), ...from, requestId }
    if (forward.body.length > forwardBytesMax) {
      const message = `The request has ${forward.body.length} bytes, but the controller accepts at most ${forwardBytesMax}: split it`
      throw new ProtocolError(ErrorCode.POLICY_VIOLATION, message)
    }
    // Fail fast for DescribeQuorum, which operators use to find out what is wrong.
    const abortReason = api.key === ApiKey.DescribeQuorum ? this.#options.whyQuorumIsLost : undefined
    const response = await this.#change({ forward }, { what: api.name, timeoutMs, onResent, abortReason })
    if (response.forward === undefined) throw rejectionError(api.name, response)
    const { body, index } = response.forward
    if (index > 0) onIndex?.(index)
    return api.decodeResponse(new Reader(Buffer.from(body)), version)
  }

  async alterPartition(
    changes: readonly IsrChange[],
    options: { readonly timeoutMs: number } = { timeoutMs: this.#options.requestTimeoutMs }
  ): Promise<readonly IsrChangeOutcome[]> {
    const { nodeId, brokerEpoch } = this.#options
    const request = (): CallRequestInput => ({
      alterPartition: { brokerId: nodeId, brokerEpoch: brokerEpoch(), partitions: changes }
    })
    const response = await this.#request(request, { what: 'AlterPartition', timeoutMs: options.timeoutMs })
    if (response.alterPartition !== undefined) return response.alterPartition.partitions.map(isrOutcome)
    return changes.map((change) => failedOutcome(change, response.errorCode))
  }

  async allocateProducerIds(): Promise<{ readonly first: ProducerId; readonly count: number }> {
    const { nodeId, brokerEpoch, requestTimeoutMs } = this.#options
    const request = (): CallRequestInput => ({ allocateProducerIds: { brokerId: nodeId, brokerEpoch: brokerEpoch() } })
    const what = 'AllocateProducerIds'
    const response = await this.#request(request, { what, timeoutMs: requestTimeoutMs })
    if (response.allocateProducerIds === undefined) throw rejectionError(what, response)
    return { first: ProducerId(response.allocateProducerIds.firstId), count: response.allocateProducerIds.count }
  }

  async changeTier(change: TierChange): Promise<string | undefined> {
    const request = { tierChange: { json: JSON.stringify(change) } }
    const requestOptions = { what: 'TierChange', timeoutMs: this.#options.requestTimeoutMs }
    const { errorCode, errorMessage } = await this.#change(request, requestOptions)
    return errorCode === ErrorCode.NONE ? undefined : errorMessage
  }

  async changeLinks(change: LinkChange): Promise<number> {
    const request = { linkChange: { json: JSON.stringify(change) } }
    const requestOptions = { what: 'LinkChange', timeoutMs: this.#options.requestTimeoutMs }
    const { linkChange, errorCode, errorMessage } = await this.#change(request, requestOptions)
    if (linkChange === undefined) throw new ProtocolError(errorInfo(errorCode).code, errorMessage)
    return linkChange.index
  }

  async changeSession(change: SessionChange, timeoutMs: number): Promise<void> {
    const request = { sessionChange: { json: JSON.stringify(change) } }
    const what = 'SessionChange'
    const response = await this.#change(request, { what, timeoutMs })
    if (response.errorCode !== ErrorCode.NONE) throw rejectionError(what, response)
  }

  async reportPeerDown(peer: BrokerId): Promise<boolean> {
    const { nodeId, leader, suspectLeader } = this.#options
    if (peer === leader.leader) {
      // The lost peer is the controller itself, so it cannot be asked to fence anyone. The next controller will probe
      // all brokers.
      suspectLeader()
      return false
    }
    const request = { peerDown: { reporterId: nodeId, peerId: peer } }
    return this.#request(() => request, { what: 'PeerDown', timeoutMs: 2_000 }).then(
      ({ peerDown }) => peerDown?.alive === true,
      () => false
    )
  }

  /** Like `#request`, for a change that no epoch protects from a late duplicate. See `AttemptFence`. */
  #change(request: CallRequestInput, requestOptions: RequestOptions): Promise<CallResponse> {
    const attempt = () => ({ term: Math.max(this.#options.term(), this.#reportedTerm), givenUp: this.#givenUp })
    return this.#request(() => ({ ...request, ...attempt() }), requestOptions)
  }

  /** Sends a request to the active controller. Retries on NOT_CONTROLLER or a lost response until the timeout. */
  async #request(request: () => CallRequestInput, requestOptions: RequestOptions): Promise<CallResponse> {
    const { what, timeoutMs, onResent, abortReason } = requestOptions
    const { clock, leader } = this.#options
    const deadlineMs = clock.monotonicMs() + timeoutMs
    let last = 'the leader of the quorum is unknown'
    let hint = NO_BROKER
    let sent = false
    while (!this.#isStopped) {
      const leftMs = deadlineMs - clock.monotonicMs()
      if (leftMs <= 0) throw unavailable(what, timeoutMs, last)
      const reason = abortReason?.()
      if (reason !== undefined) throw new ProtocolError(ErrorCode.REQUEST_TIMED_OUT, reason)
      const controller = hint === NO_BROKER ? leader.leader : hint
      hint = NO_BROKER
      if (sent) onResent?.()
      sent ||= controller !== NO_BROKER
      const response = await this.#requestOnce(controller, request, leftMs)
      if (typeof response === 'string') last = response
      else if (response.errorCode !== ErrorCode.NOT_CONTROLLER) return response
      else {
        last = `node ${controller} is not the active controller`
        this.#reportedTerm = Math.max(this.#reportedTerm, response.term)
        if (response.leaderId !== controller) hint = BrokerId(response.leaderId)
      }
      await leader.wait(Math.min(RETRY_MS, Math.max(deadlineMs - clock.monotonicMs(), 0)))
    }
    throw new ControllerUnavailableError(`${what}: this node stopped before the active controller responded`)
  }

  /** Returns the response, or the reason why no response arrived. Stops waiting if another node becomes the leader. */
  async #requestOnce(
    controller: BrokerId,
    request: () => CallRequestInput,
    deadlineMs: number
  ): Promise<CallResponse | string> {
    const { linkTo, leader } = this.#options
    if (controller === NO_BROKER) return 'the leader of the quorum is unknown'
    const link = linkTo(controller)
    if (link === undefined) return `node ${controller} is not in the quorum`
    const sent = request()
    const giveUp = (reason: string): string => {
      if (sent.givenUp !== undefined) this.#givenUp++
      return reason
    }
    const change = leader.change(deadlineMs)
    try {
      const moved = change.happened.then(() => `node ${controller} did not respond`)
      const call = link.call(sent, { deadlineMs })
      // The promise that loses the race may still reject. That rejection must not crash the process.
      call.catch(() => {})
      const response = await Promise.race([call, moved])
      return typeof response === 'string' ? giveUp(response) : response
    } catch (error) {
      if (error instanceof PeerError) return giveUp(error.message)
      throw error
    } finally {
      change.cancel()
    }
  }
}

interface RequestOptions extends Pick<ForwardOptions, 'onResent'> {
  readonly what: string
  /** Returns the reason for aborting the request if there is no point in waiting for a controller. */
  readonly abortReason?: (() => string | undefined) | undefined
  readonly timeoutMs: number
}

function unavailable(what: string, timeoutMs: number, last: string): ControllerUnavailableError {
  const advice = 'is a majority of controller.quorum.voters running?'
  return new ControllerUnavailableError(
    `${what}: no active controller responded within ${timeoutMs} ms (${last}); ${advice}`
  )
}

function rejectionError(what: string, { errorCode, errorMessage }: CallResponse): ProtocolError {
  const { code, name } = errorInfo(errorCode)
  return new ProtocolError(code, `${what} was rejected by the active controller: ${errorMessage || name}`)
}

function isrOutcome(outcome: AlterPartitionResponse['partitions'][number]): IsrChangeOutcome {
  const { topicId, partition, errorCode, leader, leaderEpoch, partitionEpoch, isr, elr } = outcome
  return {
    topicId: TopicId(topicId),
    partition: PartitionIndex(partition),
    errorCode,
    leader: BrokerId(leader),
    leaderEpoch: LeaderEpoch(leaderEpoch),
    partitionEpoch: PartitionEpoch(partitionEpoch),
    isr: isr as readonly BrokerId[],
    elr: elr as readonly BrokerId[]
  }
}

function failedOutcome({ topicId, partition }: IsrChange, errorCode: number): IsrChangeOutcome {
  const state = { leader: NO_BROKER, leaderEpoch: LeaderEpoch(-1), partitionEpoch: PartitionEpoch(-1) }
  return { topicId, partition, errorCode, ...state, isr: [], elr: [] }
}
