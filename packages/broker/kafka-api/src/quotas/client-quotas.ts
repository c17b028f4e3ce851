import type { Clock } from '@gregor/base'
import { allQuotas, type MetadataImage, normalHost, type QuotaClient, QUOTA_RESOURCE_TYPE } from '@gregor/metadata'
import { ApiKey } from '@gregor/protocol'
import type { MetadataSource } from '../ports.ts'
import type { ClientConnection } from '../requests/request-context.ts'
import { ClientLimits } from './client-limits.ts'
import { type QuotaSettings, type QuotaWindows, quotaWindows } from './recent-use.ts'

/** A request that counts against the quotas of its client. */
export interface CountedRequest {
  readonly connection: Pick<ClientConnection, 'principal' | 'sasl'>
  readonly clientId: string
  readonly apiKey: number
  readonly bytes: number
  /** For which the event loop was busy with it. */
  readonly workMs: number
  readonly isAnswered: boolean
  /** For which its handler makes the client wait. */
  readonly waitMs: number
}

/** The active controller counts the partitions that they create and delete (KIP-599). */
const mutationKeys: ReadonlySet<number> = new Set([ApiKey.CreateTopics, ApiKey.DeleteTopics, ApiKey.CreatePartitions])

/** Belong to a login, or to the cluster. */
const exemptKeys: ReadonlySet<number> = new Set([ApiKey.SaslHandshake, ApiKey.SaslAuthenticate, ApiKey.WriteTxnMarkers])

/** Milliseconds of work in a second, in percent. */
const percentOf = (workMs: number): number => workMs / 10

type Requester = Pick<CountedRequest, 'connection' | 'clientId'>

const userPrefix = 'User:'

/** Other brokers ask too, and are not limited. */
const isClient = ({ connection }: Requester): boolean => connection.principal.startsWith(userPrefix)

const clientOf = ({ connection, clientId }: Requester): QuotaClient => ({
  user: connection.principal.slice(userPrefix.length),
  clientId
})

/** The quotas of users and client ids (KIP-13, KIP-55, KIP-124), as this broker enforces them. */
export class ClientQuotas {
  /** The records that clients fetch. */
  readonly fetched: ClientLimits
  readonly produced: ClientLimits
  readonly worked: ClientLimits
  /** Only the waits. */
  readonly mutated: ClientLimits
  /** The connections that addresses open (KIP-612). */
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
    metadata.onDelta(({ configs }, image) => {
      if (configs.some(({ type }) => type === QUOTA_RESOURCE_TYPE)) this.#apply(image)
    })
  }

  /** Whether anybody is limited: otherwise requests need not be counted. */
  get isSet(): boolean {
    return this.#isSet
  }

  /** How many bytes of records a client may get at once. */
  fetchBytesMax(requester: Requester): number {
    return this.fetched.isSet && isClient(requester) ? this.fetched.most(clientOf(requester)) : Infinity
  }

  /** Counts the records that a client is about to get, unless it must wait before. Returns for how many milliseconds. */
  chargeFetch(requester: Requester, outcomes: readonly { readonly records: Buffer }[]): number {
    if (!this.fetched.isSet || !isClient(requester)) return 0
    return this.fetched.tryUse(clientOf(requester), bytesOf(outcomes))
  }

  /** Counts records that a share group has locked for a client, which gets them in any case. Returns how long it waits afterwards. */
  chargeAcquired(requester: Requester, outcomes: readonly { readonly records: Buffer }[]): number {
    return this.fetched.isSet && isClient(requester) ? this.fetched.use(clientOf(requester), bytesOf(outcomes)) : 0
  }

  /** Counts a request. Returns how many milliseconds its client must wait. */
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

  /** Counts a new connection. Returns for how many milliseconds it is held before it is refused; 0 = it may be used. */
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
