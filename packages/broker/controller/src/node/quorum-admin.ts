import { BrokerId, ZERO_TOPIC_ID, type Clock } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode, type Api } from '@gregor/protocol'
import { AddRaftVoterApi, type AddRaftVoterRequest } from '@gregor/protocol/messages/add-raft-voter'
import { DescribeQuorumApi } from '@gregor/protocol/messages/describe-quorum'
import { RemoveRaftVoterApi, type RemoveRaftVoterRequest } from '@gregor/protocol/messages/remove-raft-voter'
import { UnregisterControllerApi } from '@gregor/protocol/messages/unregister-controller'
import { decodeRequest, encodeResponse } from '../core/admin/api-bytes.ts'
import type { VoterKey } from '../core/quorum/membership.ts'
import { refusal, type Refusal } from '../core/outcome.ts'
import type { RaftDriver } from '../raft/raft-driver.ts'
import type { ActiveController } from './active-controller.ts'
import type { QuorumChanges } from './quorum-changes.ts'
import { describeQuorum } from './quorum-description.ts'

export interface QuorumAdminOptions {
  readonly raft: RaftDriver
  readonly image: MetadataImage
  readonly changes: QuorumChanges
  readonly clock: Clock
  readonly tickMs: number
  readonly listenerName: string
  readonly adminPort: number | undefined
}

/**
 * Handles one Kafka API. The request and response bodies are passed in encoded form. A Refusal is meant for the
 * forwarding broker, not for the client. The promise rejects with a ProtocolError if the request is malformed.
 */
type Serve = (active: ActiveController, version: number, body: Uint8Array) => Promise<Buffer | Refusal>

/** The Kafka APIs that read the Raft state and change the quorum membership (KIP-595, KIP-853, KIP-1312). */
export class QuorumAdmin {
  readonly #options: QuorumAdminOptions
  readonly #served: ReadonlyMap<number, Serve>

  constructor(options: QuorumAdminOptions) {
    this.#options = options
    this.#served = new Map([
      served(DescribeQuorumApi, async (_, request, version) => describeQuorum(request, this.#situation(version))),
      served(AddRaftVoterApi, async (active, request) => outcome(await this.#addVoter(active, request))),
      served(RemoveRaftVoterApi, async (active, request) => outcome(await this.#removeVoter(active, request))),
      served(UnregisterControllerApi, async (active, { controllerId }) =>
        outcome(await options.changes.unregister(active, BrokerId(controllerId)))
      )
    ])
  }

  /** Returns the handler for an API, or undefined if it is not a quorum API. */
  find(apiKey: number): Serve | undefined {
    return this.#served.get(apiKey)
  }

  #situation(version: number): Parameters<typeof describeQuorum>[1] {
    const { raft, image, clock, tickMs, listenerName, adminPort } = this.#options
    return { status: raft.status!, image, nowMs: clock.wallMs(), tickMs, listenerName, adminPort, version }
  }

  async #addVoter(active: ActiveController, request: AddRaftVoterRequest): Promise<Refusal | undefined> {
    const { clusterId, voterId, voterDirectoryId, listeners, timeoutMs, ackWhenCommitted } = request
    const key = voterKey(voterId, voterDirectoryId)
    if (key === undefined) return badKey
    if (listeners.length === 0) return refusal(ErrorCode.INVALID_REQUEST, 'The listeners of the voter are missing')
    const refused = this.#otherCluster(clusterId) ?? (await this.#options.changes.addVoter(active, key))
    if (refused !== undefined || !ackWhenCommitted) return refused
    if (await this.#options.changes.votes(key.nodeId, timeoutMs > 0 ? timeoutMs : DEFAULT_TIMEOUT_MS)) return undefined
    const message = `Node ${voterId} has not caught up within ${timeoutMs} ms. It will become a voter once it catches up`
    return refusal(ErrorCode.REQUEST_TIMED_OUT, message)
  }

  async #removeVoter(active: ActiveController, request: RemoveRaftVoterRequest): Promise<Refusal | undefined> {
    const { clusterId, voterId, voterDirectoryId } = request
    const key = voterKey(voterId, voterDirectoryId)
    if (key === undefined) return badKey
    return this.#otherCluster(clusterId) ?? this.#options.changes.removeVoter(active, key)
  }

  #otherCluster(clusterId: string | null): Refusal | undefined {
    const own = this.#options.image.clusterId
    if (clusterId === null || clusterId === own) return undefined
    return refusal(ErrorCode.INCONSISTENT_CLUSTER_ID, `This is cluster ${own}, not ${clusterId}`)
  }
}

/** The default when a client gives no timeout. */
const DEFAULT_TIMEOUT_MS = 10_000
const badKey = refusal(ErrorCode.INVALID_REQUEST, 'Specify the voter by its node id and directory id')

function voterKey(voterId: number, directoryId: string): VoterKey | undefined {
  return voterId < 0 || directoryId === ZERO_TOPIC_ID ? undefined : { nodeId: BrokerId(voterId), directoryId }
}

/** Returns the response for the client. On NOT_CONTROLLER, the forwarding broker tries the next controller. */
function outcome(
  refused: Refusal | undefined
): Refusal | { readonly errorCode: number; readonly errorMessage: string | null } {
  if (refused?.code === ErrorCode.NOT_CONTROLLER) return refused
  return { errorCode: refused?.code ?? ErrorCode.NONE, errorMessage: refused?.message ?? null }
}

function isRefusal(response: unknown): response is Refusal {
  return (response as Partial<Refusal>).code !== undefined
}

function served<Request, RequestInput, Response, ResponseInput>(
  api: Api<Request, RequestInput, Response, ResponseInput>,
  handle: (active: ActiveController, request: Request, version: number) => Promise<ResponseInput | Refusal>
): [number, Serve] {
  return [
    api.key,
    async (active, version, body) => {
      const response = await handle(active, decodeRequest(api, body, version), version)
      return isRefusal(response) ? response : encodeResponse(api, response, version)
    }
  ]
}
