import { asError, BrokerId } from '@gregor/base'
import type { BrokerRequest, ServeBrokerRequest } from '@gregor/kafka-api'
import type { MetadataImage } from '@gregor/metadata'
import { type Api, ErrorCode, errorInfo, ProtocolError, Reader, Writer } from '@gregor/protocol'
import type {
  CallResponseInput,
  KeptEndsRequest,
  KeptEndsResponse,
  MisplacedStateRequest,
  MisplacedStateResponse,
  OffsetLookupsRequest,
  OffsetLookupsResponse,
  PeerConnection,
  PeerPool
} from '@gregor/rpc'

export interface BrokerRequestsOptions {
  readonly nodeId: BrokerId
  readonly image: MetadataImage
  readonly peers: PeerPool
  /** Returns the handler for requests from other brokers, or undefined until this broker is serving. */
  readonly serve: () => ServeBrokerRequest | undefined
  /** Passes a request to the coordinator of its topic. */
  readonly serveMisplacedState: (request: MisplacedStateRequest) => Promise<MisplacedStateResponse>
  readonly serveOffsetLookups: (request: OffsetLookupsRequest) => OffsetLookupsResponse
  readonly serveKeptEnds: (request: KeptEndsRequest) => KeptEndsResponse
}

const rejection = (broker: BrokerId, { errorCode, errorMessage }: { errorCode: number; errorMessage: string }): Error =>
  new Error(`broker ${broker} rejected the request: ${errorInfo(errorCode).name}: ${errorMessage}`)

/** Exchanges Kafka protocol requests with other brokers. Requests to the local broker bypass the network. */
export class BrokerRequests {
  readonly #options: BrokerRequestsOptions

  constructor(options: BrokerRequestsOptions) {
    this.#options = options
  }

  /** Rejects if the broker is unknown, does not respond before the deadline, or rejects the request. */
  async ask<Request, RequestInput, Response, ResponseInput>(
    broker: number,
    api: Api<Request, RequestInput, Response, ResponseInput>,
    call: { readonly version: number; readonly request: RequestInput; readonly deadlineMs: number }
  ): Promise<Response> {
    const { version, request, deadlineMs } = call
    const writer = new Writer()
    api.encodeRequest(writer, request, version)
    const encoded = { apiKey: api.key, apiVersion: version, body: writer.toBuffer() }
    const to = BrokerId(broker)
    const body =
      to === this.#options.nodeId ? await this.#askSelf(encoded) : await this.#askPeer(to, encoded, deadlineMs)
    return api.decodeResponse(new Reader(Buffer.from(body)), version)
  }

  async answer({ apiKey, apiVersion, body }: BrokerRequest): Promise<CallResponseInput> {
    try {
      return { leaderId: -1, brokerResponse: { body: await this.#askSelf({ apiKey, apiVersion, body }) } }
    } catch (error) {
      const errorCode = error instanceof ProtocolError ? error.code : ErrorCode.UNKNOWN_SERVER_ERROR
      return { leaderId: -1, errorCode, errorMessage: asError(error).message }
    }
  }

  /** Asks a coordinator for state that is stored in the wrong partition. Rejects in the same cases as `ask`. */
  async askMisplacedState(
    broker: BrokerId,
    request: MisplacedStateRequest,
    deadlineMs: number
  ): Promise<MisplacedStateResponse> {
    if (broker === this.#options.nodeId) return this.#options.serveMisplacedState(request)
    const response = await this.#connectionTo(broker).call({ misplacedState: request }, { deadlineMs })
    if (response.misplacedState !== undefined) return response.misplacedState
    throw rejection(broker, response)
  }

  async handleMisplacedState(request: MisplacedStateRequest): Promise<CallResponseInput> {
    return { leaderId: -1, misplacedState: await this.#options.serveMisplacedState(request) }
  }

  /** Asks a leader for the offsets that it has returned to clients. Rejects in the same cases as `ask`. */
  async askOffsetLookups(
    broker: BrokerId,
    request: OffsetLookupsRequest,
    deadlineMs: number
  ): Promise<OffsetLookupsResponse> {
    if (broker === this.#options.nodeId) return this.#options.serveOffsetLookups(request)
    const response = await this.#connectionTo(broker).call({ offsetLookups: request }, { deadlineMs })
    if (response.offsetLookups !== undefined) return response.offsetLookups
    throw rejection(broker, response)
  }

  handleOffsetLookups(request: OffsetLookupsRequest): CallResponseInput {
    return { leaderId: -1, offsetLookups: this.#options.serveOffsetLookups(request) }
  }

  /** Asks a leader whether it has lost records that share groups have seen. Rejects in the same cases as `ask`. */
  async askKeptEnds(broker: BrokerId, request: KeptEndsRequest, deadlineMs: number): Promise<KeptEndsResponse> {
    if (broker === this.#options.nodeId) return this.#options.serveKeptEnds(request)
    const response = await this.#connectionTo(broker).call({ keptEnds: request }, { deadlineMs })
    if (response.keptEnds !== undefined) return response.keptEnds
    throw rejection(broker, response)
  }

  handleKeptEnds(request: KeptEndsRequest): CallResponseInput {
    return { leaderId: -1, keptEnds: this.#options.serveKeptEnds(request) }
  }

  async #askSelf(request: BrokerRequest): Promise<Uint8Array> {
    const serve = this.#options.serve()
    if (serve === undefined) throw new ProtocolError(ErrorCode.BROKER_NOT_AVAILABLE, 'This broker is still starting')
    return serve(request)
  }

  async #askPeer(broker: BrokerId, brokerRequest: BrokerRequest, deadlineMs: number): Promise<Uint8Array> {
    const response = await this.#connectionTo(broker).call({ brokerRequest }, { deadlineMs })
    if (response.brokerResponse !== undefined) return response.brokerResponse.body
    throw rejection(broker, response)
  }

  #connectionTo(broker: BrokerId): PeerConnection {
    const registration = this.#options.image.brokers.get(broker)
    if (registration === undefined) throw new Error(`broker ${broker} is not registered`)
    const { rpcHost: host, rpcPort: port } = registration
    return this.#options.peers.connect({ nodeId: broker, host, port })
  }
}
