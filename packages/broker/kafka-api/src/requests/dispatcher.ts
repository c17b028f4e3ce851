import { type Clock, type Lease, TimeSlicedQueue, type Scheduler } from '@gregor/base'
import {
  ApiKey,
  apiKeyInfo,
  decodeRequestHeader,
  encodeResponse,
  ErrorCode,
  errorInfo,
  MessageTooCostly,
  ProtocolError,
  Reader,
  type DecodedRequestHeader
} from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import type { LogLimiter } from '../network/log-limiter.ts'
import {
  type ConnectionMemory,
  type RequestPool,
  SMALL_LISTS_BYTES,
  UNRESERVED_RESPONSE_BYTES
} from '../memory/connection-memory.ts'
import type { ClientQuotas } from '../quotas/client-quotas.ts'
import type { ApiRegistry, ServedApi } from './api-registry.ts'
import { isDescribing, repetitionIn } from './describing-apis.ts'
import type { Failure } from './handler.ts'
import { CloseConnection, type ClientConnection, type RequestContext } from './request-context.ts'
import type { ClientRedirects } from './client-redirects.ts'
import type { RequestMetrics } from './request-metrics.ts'
import { RequestTimes } from './request-times.ts'

/** The chunks of a complete response frame, or undefined if there is no response. */
export type ResponseFrame = readonly Buffer[] | undefined

/** A request whose header has been decoded. */
export interface PreparedRequest {
  /** True if the handler threw. Work that it had started may still be using the frame. */
  readonly hasThrown?: boolean
  readonly pipelined: boolean
  /** CloseConnection is the only error that this method throws or rejects with. */
  run(): ResponseFrame | Promise<ResponseFrame>
  /** Called when this response is the next to be sent. `sent` must be called once the socket has accepted it. */
  leaving?(): void
  sent?(): void
}

/** The part of a request's context that the connection provides. */
export interface RequestOrigin {
  readonly connection: ClientConnection
  readonly memory?: ConnectionMemory
  readonly onGone: (task: () => void) => () => void
  /** Stops accepting requests from the connection for `delayMs`. */
  readonly pause?: (delayMs: number) => void
}

export interface RequestServer {
  /** Never throws. If the frame is invalid, the error is reported only after all earlier requests have run. */
  prepare(frame: Buffer, origin: RequestOrigin): PreparedRequest
}

/** Decodes a request, runs its handler and encodes the response. */
export class Dispatcher implements RequestServer {
  private readonly registry: ApiRegistry
  private readonly metrics: RequestMetrics
  private readonly log: LogLimiter
  private readonly clock: Clock
  private readonly turns: TimeSlicedQueue<() => void>
  private readonly quotas: ClientQuotas | undefined
  private readonly redirects: ClientRedirects | undefined
  private readonly lifecycle: Lifecycle

  constructor(options: {
    registry: ApiRegistry
    metrics: RequestMetrics
    log: LogLimiter
    clock: Clock
    scheduler: Scheduler
    /** By default there are no quotas. */
    quotas?: ClientQuotas
    /** If this is not set, connections stay open when the broker is isolated. */
    redirects?: ClientRedirects
  }) {
    this.registry = options.registry
    this.metrics = options.metrics
    this.log = options.log
    this.clock = options.clock
    this.quotas = options.quotas
    this.redirects = options.redirects
    this.turns = new TimeSlicedQueue(options, (begin) => begin())
    this.lifecycle = { clock: this.clock, metrics: this.metrics, begin: (call) => this.begin(call) }
  }

  prepare(frame: Buffer, origin: RequestOrigin): PreparedRequest {
    let header: DecodedRequestHeader
    try {
      header = decodeRequestHeader(frame)
    } catch (error) {
      return refusal(`sent a request with a malformed header: ${messageOf(error)}`)
    }
    const served = this.registry.get(header.apiKey)
    if (served === undefined) return refusal(notServed(header))
    if (!serves(served, header.apiVersion)) return this.unsupportedVersion(served, header)
    return new Call(this.lifecycle, served, header, frame, origin)
  }

  /** Returns the error response for `failure`, or undefined if the API's response cannot carry an error. */
  refuse(frame: Buffer, origin: RequestOrigin, failure: Failure): ResponseFrame {
    const header = decodeRequestHeader(frame)
    const served = this.registry.get(header.apiKey)
    if (served?.handler.failed === undefined || !serves(served, header.apiVersion)) return undefined
    const call = new Call(this.lifecycle, served, header, frame, origin)
    return this.send(call, served.handler.failed(failure, decode(call, SMALL_LISTS_BYTES), contextOf(call)))
  }

  /** ApiVersions gets a response even if its version is unsupported, so the client can pick another (KIP-511). */
  private unsupportedVersion({ api }: ServedApi, header: DecodedRequestHeader): PreparedRequest {
    const { min, max } = api.versions
    if (api.key !== ApiKey.ApiVersions) {
      return refusal(`sent ${api.name} version ${header.apiVersion}; versions ${min} to ${max} are supported`)
    }
    const message = {
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      apiKeys: [{ apiKey: api.key, minVersion: min, maxVersion: max }]
    }
    const { correlationId } = header
    return { pipelined: false, run: () => encodeResponse(ApiVersionsApi, { correlationId, version: 0, message }) }
  }

  /**
   * Thousands of clients may join, commit or leave at the same moment. Their requests are spread across event-loop
   * iterations, so that they do not block produce and fetch requests.
   */
  private begin(call: Call): ResponseFrame | Promise<ResponseFrame> {
    if (RECORD_KEYS.has(call.header.apiKey) || this.turns.tryTakeSlot()) return this.run(call)
    return new Promise((resolve, reject) => {
      this.turns.add(() => settleWith(() => this.run(call), resolve, reject))
    })
  }

  /**
   * Starts the request again once `wait` reports that there is memory for it. Only its frame is kept until then. If the
   * connection closes first, there is no response.
   */
  private retry(call: Call, wait: (granted: () => void) => () => void): Promise<ResponseFrame> {
    return new Promise((resolve, reject) => {
      if (call.origin.memory!.isClosed) return resolve(undefined)
      const forget = call.origin.onGone(() => {
        cancel()
        resolve(undefined)
      })
      const cancel = wait(() => {
        forget()
        settleWith(() => this.begin(call), resolve, reject)
      })
    })
  }

  private run(call: Call): ResponseFrame | Promise<ResponseFrame> {
    const { times } = call
    this.redirects?.check(call.header, call.origin.connection)
    times.startedMs = this.clock.monotonicMs()
    const request = decode(call, call.origin.memory?.listsBytesMax ?? Infinity)
    if (!call.reserveLists()) return this.retry(call, (granted) => call.waitForLists(granted))
    return this.handle(call, request)
  }

  private handle(call: Call, request: unknown): ResponseFrame | Promise<ResponseFrame> {
    const { times, served } = call
    const context = contextOf(call)
    const fail = (error: unknown): ResponseFrame => this.fail(call, error, { request, context })
    try {
      const repetition = repetitionIn(served.api.key, request)
      const response =
        repetition === undefined
          ? served.handler.handle(request, context)
          : this.reject(call, repetition, { request, context })
      times.handledMs = this.clock.monotonicMs()
      if (!(response instanceof Promise)) return this.sendWithin(call, response)
      return response.then((later: unknown) => {
        try {
          return this.sendWithin(call, later)
        } catch (error) {
          return fail(error)
        }
      }, fail)
    } catch (error) {
      return fail(error)
    }
  }

  /** Many responses have no field for an error message, so the reason is logged too. */
  private reject({ served, header }: Call, failure: Failure, { request, context }: Decoded): unknown {
    const { name } = served.api
    const fields = { api: name, clientId: header.clientId ?? '', client: context.connection.remoteAddress }
    this.log.warn(`rejected ${name}`, fields, `Rejected a ${name} request: ${failure.errorMessage}`)
    return served.handler.failed!(failure, request, context)
  }

  private fail(call: Call, error: unknown, failed: Decoded): ResponseFrame {
    const { served, times } = call
    if (error instanceof MessageTooCostly) return this.send(call, this.reject(call, responseTooLarge, failed))
    call.hasThrown = true
    this.report(call, error)
    times.handledMs = Math.max(times.handledMs, times.startedMs)
    try {
      const { handler } = served
      if (handler.failed !== undefined)
        return this.send(call, handler.failed(failureOf(error), failed.request, failed.context))
    } catch (second) {
      this.report(call, second)
    }
    throw new CloseConnection(`sent ${served.api.name}, which failed: ${messageOf(error)}`)
  }

  /** The size of a description is known only once it is encoded. If it does not fit, it is built again later. */
  private sendWithin(call: Call, response: unknown): ResponseFrame | Promise<ResponseFrame> {
    const { memory } = call.origin
    if (memory === undefined || RECORD_KEYS.has(call.header.apiKey) || !isDescribing(call.served.api.name))
      return this.send(call, response)
    if (memory.isClosed) return undefined
    call.times.respondedMs = this.clock.monotonicMs()
    const frame = encode(call, response, memory.responseBytesMax)
    const bytes = frame.reduce((sum, { length }) => sum + length, 0)
    if (bytes <= UNRESERVED_RESPONSE_BYTES || call.hasWaitedToRespond || memory.tryBatch(bytes))
      return this.finish(call, response, frame)
    call.hasWaitedToRespond = true
    return this.retry(call, memory.waitForBatch.bind(memory, bytes))
  }

  private send(call: Call, response: unknown): ResponseFrame {
    call.times.respondedMs = this.clock.monotonicMs()
    return this.finish(call, response, response === undefined ? undefined : encode(call, response))
  }

  private finish(call: Call, response: unknown, frame: ResponseFrame): ResponseFrame {
    this.metrics.answered(call.served, call.header.apiVersion, response)
    return this.quotas?.isSet === true ? this.throttle(this.quotas, { call, response, frame }) : frame
  }

  /**
   * A client that has exceeded a quota gets its response immediately, along with the throttle time. Not every client
   * honors the throttle time, so the connection is also muted for that long (KIP-219). The handler may already have
   * determined a throttle time.
   */
  private throttle(
    quotas: ClientQuotas,
    { call, response, frame }: { readonly call: Call; readonly response: unknown; readonly frame: ResponseFrame }
  ): ResponseFrame {
    const { header, origin, times } = call
    const { throttleTimeMs = 0 } = (response ?? {}) as { readonly throttleTimeMs?: number }
    const charged = quotas.charge({
      connection: origin.connection,
      clientId: header.clientId ?? '',
      apiKey: header.apiKey,
      bytes: call.bytes,
      workMs: times.handledMs - times.startedMs + this.clock.monotonicMs() - times.respondedMs,
      isAnswered: response !== undefined,
      waitMs: throttleTimeMs
    })
    const waitMs = Math.max(throttleTimeMs, charged)
    if (waitMs > 0) origin.pause?.(waitMs)
    return frame === undefined || waitMs === throttleTimeMs
      ? frame
      : encode(call, { ...response!, throttleTimeMs: waitMs })
  }

  /** Logs an internal error. Rethrows CloseConnection, which the connection handles. */
  private report({ served: { api }, header }: Call, error: unknown): void {
    if (error instanceof CloseConnection) throw error
    const { apiVersion: version, clientId } = header
    const details = { api: api.name, version, clientId: clientId ?? '' }
    if (error instanceof UnencodableResponse) {
      this.log.error(`encode ${api.name}`, { err: error.cause, ...details }, 'A response cannot be encoded')
    } else this.log.error(`failed ${api.name}`, { err: error, ...details }, 'A request failed')
  }
}

/** The handler's response cannot be encoded in the request's version, which indicates a bug in the broker. */
class UnencodableResponse extends Error {
  override readonly name = 'UnencodableResponse'
}

interface Decoded {
  readonly request: unknown
  readonly context: RequestContext
}

const responseTooLarge: Failure = {
  errorCode: ErrorCode.INVALID_REQUEST,
  errorMessage: 'The response is too large for gregor.memory.max.bytes. Ask for less in one request'
}

function settleWith<Value>(task: () => Value, resolve: (value: Value) => void, reject: (error: unknown) => void): void {
  try {
    resolve(task())
  } catch (error) {
    reject(error)
  }
}

function encode({ served: { api }, header }: Call, message: unknown, bytesMax?: number): Buffer[] {
  const { correlationId, apiVersion: version } = header
  try {
    return encodeResponse(api, { correlationId, version, message }, bytesMax)
  } catch (error) {
    if (error instanceof MessageTooCostly) throw error
    throw new UnencodableResponse(messageOf(error), { cause: error })
  }
}

/** The APIs whose requests carry records. These requests are never queued behind others. */
const RECORD_KEYS: ReadonlySet<number> = new Set([
  ApiKey.Produce,
  ApiKey.Fetch,
  ApiKey.ShareFetch,
  ApiKey.ShareAcknowledge
])

/** Lists up to this cost are covered by the memory that is counted for the request or its connection. */
const SHORT_LISTS_BYTES = 4 * 1024

const NO_BYTES = Buffer.alloc(0)

interface Lifecycle {
  readonly clock: Clock
  readonly metrics: RequestMetrics
  begin(call: Call): ResponseFrame | Promise<ResponseFrame>
}

/** A request for a supported API and version. */
class Call implements PreparedRequest {
  readonly pipelined: boolean
  readonly served: ServedApi
  readonly header: DecodedRequestHeader
  frame: Buffer
  readonly bytes: number
  readonly origin: RequestOrigin
  readonly times: RequestTimes
  readonly leases: Lease[] = []
  hasThrown = false
  hasWaitedToRespond = false
  /** The memory that the decoded request needs. */
  cost = 0
  /** The pool in which `cost` is reserved. */
  #pool: RequestPool | undefined
  readonly #lifecycle: Lifecycle

  constructor(
    lifecycle: Lifecycle,
    served: ServedApi,
    header: DecodedRequestHeader,
    frame: Buffer,
    origin: RequestOrigin
  ) {
    this.pipelined = served.handler.pipelined === true
    this.served = served
    this.header = header
    this.frame = frame
    this.bytes = frame.length
    this.origin = origin
    this.times = new RequestTimes(lifecycle.clock.monotonicMs())
    this.#lifecycle = lifecycle
  }

  run(): ResponseFrame | Promise<ResponseFrame> {
    return this.#lifecycle.begin(this)
  }

  /** Returns false if the request has to wait for memory. */
  reserveLists(): boolean {
    const { cost, pipelined } = this
    const { memory } = this.origin
    if (cost <= SHORT_LISTS_BYTES || memory === undefined || this.#pool !== undefined) return true
    const pool = pipelined ? 'batches' : 'lists'
    if (memory.tryRequest(cost, pool)) this.#pool = pool
    return this.#pool !== undefined || (!pipelined && cost <= SMALL_LISTS_BYTES && memory.tryRequest(cost, 'small'))
  }

  waitForLists(granted: () => void): () => void {
    this.#pool = this.pipelined ? 'batches' : 'lists'
    return this.origin.memory!.waitForLists(this.cost, granted, this.#pool)
  }

  leaving(): void {
    this.times.leftMs = this.#lifecycle.clock.monotonicMs()
    // This object is kept until the client reads the response, but the frame no longer counts against the budget.
    this.frame = NO_BYTES
    if (this.#pool !== undefined) this.origin.memory!.releaseRequest(this.cost, this.#pool)
  }

  sent(): void {
    const { clock, metrics } = this.#lifecycle
    for (const lease of this.leases) lease.release()
    metrics.sent(this.served, this.times, { bytes: this.bytes, sentMs: clock.monotonicMs() })
  }
}

function serves({ api }: ServedApi, version: number): boolean {
  return version >= api.versions.min && version <= api.versions.max
}

/** Also sets the cost of the call. */
function decode(call: Call, costMax: number): unknown {
  const {
    served: { api },
    frame,
    header
  } = call
  const reader = new Reader(frame, { start: header.bodyOffset, costMax })
  try {
    const request = api.decodeRequest(reader, header.apiVersion)
    call.cost = reader.cost
    return request
  } catch (error) {
    if (error instanceof MessageTooCostly) {
      throw new CloseConnection(
        `sent a ${api.name} request whose lists need more than ${costMax} bytes of memory (gregor.memory.max.bytes). It must send fewer items at a time`
      )
    }
    throw new CloseConnection(`sent a malformed ${api.name} request, version ${header.apiVersion}: ${messageOf(error)}`)
  }
}

function contextOf({ header, origin, leases }: Call): RequestContext {
  return {
    connection: origin.connection,
    apiVersion: header.apiVersion,
    correlationId: header.correlationId,
    clientId: header.clientId ?? '',
    onGone: origin.onGone,
    memory: origin.memory,
    leases
  }
}

function notServed({ apiKey, clientId }: DecodedRequestHeader): string {
  const name = apiKeyInfo(apiKey)?.name
  const what = name === undefined ? `a request with API key ${apiKey}` : `${name} (API key ${apiKey})`
  return `sent ${what}, which this broker does not support (client id ${JSON.stringify(clientId)})`
}

function refusal(why: string): PreparedRequest {
  return {
    pipelined: false,
    run: () => {
      throw new CloseConnection(why)
    }
  }
}

/** Details of an internal error are logged but not sent to the client. */
function failureOf(error: unknown): Failure {
  if (error instanceof ProtocolError) return { errorCode: error.code, errorMessage: error.message }
  const { code, message } = errorInfo(ErrorCode.UNKNOWN_SERVER_ERROR)
  return { errorCode: code, errorMessage: message }
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
