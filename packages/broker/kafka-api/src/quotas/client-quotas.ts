import type { Clock } from '@gregor/base'
import { allQuotas, kinds, type MetadataImage, normalHost, type QuotaClient } from '@gregor/metadata'
import { ApiKey } from '@gregor/protocol'
import type { MetadataSource } from '../ports.ts'
import type { ClientConnection } from '../requests/request-context.ts'
import { ClientLimits } from './client-limits.ts'
import { type QuotaSettings, type QuotaWindows, quotaWindows } from './recent-use.ts'

/** A request that counts against its client's quotas. */
export interface CountedRequest {
  readonly connection: Pick<ClientConnection, 'principal' | 'sasl'>
  readonly clientId: string
  readonly apiKey: number
  readonly bytes: number
  /** How long the event loop spent on the request. */
  readonly workMs: number
  readonly isAnswered: boolean
  /** The throttle time that the handler has already imposed. */
  readonly waitMs: number
}

/** For these APIs, the active controller counts how many partitions are created and deleted (KIP-599). */
const mutationKeys: ReadonlySet<number> = new Set([ApiKey.CreateTopics, ApiKey.DeleteTopics, ApiKey.CreatePartitions])

/** Login requests and cluster-internal requests are exempt from quotas. */
const exemptKeys: ReadonlySet<number> = new Set([ApiKey.SaslHandshake, ApiKey.SaslAuthenticate, ApiKey.WriteTxnMarkers])

/** Converts milliseconds of work per second to a percentage. */
const percentOf = (workMs: number): number => workMs / 10

type Requester = Pick<CountedRequest, 'connection' | 'clientId'>

const userPrefix = 'User:'

/** Requests from other brokers are not subject to quotas. */
const isClient = ({ connection }: Requester): boolean => connection.principal.startsWith(userPrefix)

const clientOf = ({ connection, clientId }: Requester): QuotaClient => ({
  user: connection.principal.slice(userPrefix.length),
  clientId
})

/** Enforces the quotas of users and client ids on this broker (KIP-13, KIP-55, KIP-124). */
export class ClientQuotas {
  /** The quota on the bytes that clients fetch. */
  readonly fetched: ClientLimits
  readonly produced: ClientLimits
  readonly worked: ClientLimits
  /** Tracks only throttle times, because the controller enforces this quota. */
  readonly mutated: ClientLimits
  /** Limits the rate of new connections from each address (KIP-612). */
  readonly connected: ClientLimits
  readonly #windows: QuotaWindows
  #isSet = false

  constructor(options: { readonly clock: Clock; readonly metadata: MetadataSource; readonly settings: QuotaSettings }) {
    const { clock, metadata, settings } = options
    const windows = quotaWindows(settings)
    this.#windows = windows
    this.fetched = new ClientLimits('consumer_byte_rate', clock, windows)
    this.produced = new ClientLimits('producer_byte_rate', clock, windows)
    this.worked = new ClientLimits('request_percentage', clock, windows)
    this.mutated = new ClientLimits('controller_mutation_rate', clock, windows)
    this.connected = new ClientLimits('connection_creation_rate', clock, windows)
    this.#apply(metadata.image)
    metadata.onDelta((delta, image) => {
      if (kinds.quotas.changedIn(delta).length > 0) this.#apply(image)
    })
  }

  /** Whether any quota is set. If not, requests do not need to be counted. */
  get isSet(): boolean {
    return this.#isSet
  }

  /** The maximum number of record bytes that a client may get in one response. */
  fetchBytesMax(requester: Requester): number {
    return this.fetched.isSet && isClient(requester) ? this.fetched.most(clientOf(requester)) : Infinity
  }

  /**
   * Counts the records against the client's quota, unless the client must be throttled first. Returns the throttle time
   * in milliseconds.
   */
  chargeFetch(requester: Requester, outcomes: readonly { readonly records: Buffer }[]): number {
    if (!this.fetched.isSet || !isClient(requester)) return 0
    return this.fetched.tryUse(clientOf(requester), bytesOf(outcomes))
  }

  /** Counts acquired records against the quota and returns the throttle time. The records are always delivered. */
  chargeAcquired(requester: Requester, outcomes: readonly { readonly records: Buffer }[]): number {
    return this.fetched.isSet && isClient(requester) ? this.fetched.use(clientOf(requester), bytesOf(outcomes)) : 0
  }

  /** Counts a request against the quotas. Returns the throttle time in milliseconds. */
  charge(request: CountedRequest): number {
    const { connection, apiKey, bytes, workMs, isAnswered, waitMs } = request
    const isLoggingIn = connection.sasl !== undefined && connection.sasl.login === undefined
    if (isLoggingIn || exemptKeys.has(apiKey)) return 0
    const client = clientOf(request)
    if (waitMs > 0 && mutationKeys.has(apiKey)) this.mutated.noteWait(client, waitMs)
    const forBytes = apiKey === ApiKey.Produce ? this.produced.use(client, bytes) : 0
    if (!isAnswered) return forBytes
    return Math.max(forBytes, Math.min(this.worked.use(client, percentOf(workMs)), this.#windows.lengthMs))
  }

  /** Counts a new connection. Returns 0 if it is allowed, or else how many milliseconds to wait before closing it. */
  chargeConnection(address: string): number {
    if (!this.connected.isSet) return 0
    return Math.min(this.connected.tryUse({ user: normalHost(address), clientId: '' }, 1), this.#windows.lengthMs)
  }

  #apply(image: MetadataImage): void {
    const quotas = [...allQuotas(image)]
    this.#isSet = quotas.some(({ entity }) => !entity.has('ip'))
    for (const limits of [this.fetched, this.produced, this.worked, this.mutated, this.connected]) limits.limit(quotas)
  }
}

const bytesOf = (outcomes: readonly { readonly records: Buffer }[]): number =>
  outcomes.reduce((sum, { records }) => sum + records.length, 0)
