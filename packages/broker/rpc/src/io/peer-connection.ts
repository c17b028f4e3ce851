import { Metadata, status as Status, type Client, type StatusObject } from '@grpc/grpc-js'
import { addressText, type Histogram, type Logger, type Metrics } from '@gregor/base'
import type { CallRequestInput, CallResponse, PingResponse } from '../generated/controller.ts'
import { ANY_NODE, greetingHeaders } from '../handshake.ts'
import type { PeerLimits } from '../limits.ts'
import { rpcMetrics } from '../metrics.ts'
import type { PeerStream, StreamEnd } from '../peer-stream.ts'
import { PeerError, type LocalIdentity, type PeerAddress, type PeerConnection } from '../peers.ts'
import { Channel } from './channel.ts'
import type { ChannelSecurity } from './channel-security.ts'
import { openStream } from './client-stream.ts'
import type { StreamMeters } from './meters.ts'
import {
  callMethod,
  exchangeMethod,
  followMethod,
  pingMethod,
  relayMethod,
  sessionMethod,
  type PeerMethod
} from './methods.ts'
import { channelOptions } from './options.ts'
import { refusedStatus } from './status.ts'
import { startCall, statusOf } from './unary-call.ts'

export interface PeerConnectionOptions {
  readonly address: PeerAddress
  readonly identity: LocalIdentity
  readonly limits: PeerLimits
  readonly logger: Logger
  readonly metrics: Metrics
  readonly meters: StreamMeters
  readonly security: ChannelSecurity
}

/** The initial window size of an HTTP/2 connection. A call that exceeds it would delay the calls queued behind it. */
const SMALL_CALL_BYTES_MAX = 64 * 1024

/**
 * After one of these statuses, the next request repeats the DNS lookup and reconnects. This is needed because a
 * rejection may come from another node that has taken over the address. The connection to that node would otherwise
 * stay open even after the DNS record is fixed.
 */
const reconnectAfter: ReadonlySet<Status | undefined> = new Set([Status.UNAVAILABLE, refusedStatus])

export class GrpcPeerConnection implements PeerConnection {
  readonly address: PeerAddress
  readonly #options: PeerConnectionOptions
  readonly #peer: string
  /** Raft, heartbeats and small calls have their own connection, so that they do not queue behind large messages. */
  readonly #control: Channel
  /** The connection for large calls and snapshots. */
  readonly #large: Channel
  /** The connection for replicated records. */
  readonly #bulk: Channel
  /** Relayed HTTP requests have their own connection, so that they cannot use up the streams of other connections. */
  readonly #relayed: Channel
  /** `close` runs these callbacks to end the open streams and calls. */
  readonly #open = new Set<() => void>()
  readonly #callSeconds: Histogram
  #closed = false

  constructor(options: PeerConnectionOptions) {
    const { address, metrics } = options
    this.#options = options
    this.address = address
    this.#peer = `node ${address.nodeId} at ${addressText(address)}`
    this.#control = this.#channel()
    this.#large = this.#channel()
    this.#bulk = this.#channel()
    this.#relayed = this.#channel()
    this.#callSeconds = metrics.histogram(rpcMetrics.callSeconds, { method: 'call' })
  }

  raft({ large } = { large: false }): ReturnType<PeerConnection['raft']> {
    return this.#stream(large ? this.#large : this.#control, exchangeMethod)
  }

  session(): ReturnType<PeerConnection['session']> {
    return this.#stream(this.#control, sessionMethod)
  }

  follow(): ReturnType<PeerConnection['follow']> {
    return this.#stream(this.#bulk, followMethod)
  }

  relay(): ReturnType<PeerConnection['relay']> {
    return this.#stream(this.#relayed, relayMethod)
  }

  async call(request: CallRequestInput, { deadlineMs }: { readonly deadlineMs: number }): Promise<CallResponse> {
    const startMs = performance.now()
    const prepared = callMethod.prepareRequest(request)
    // Any node accepts a call addressed to `ANY_NODE`, so a stale connection would go unnoticed. Open a new connection
    // so that the host name is resolved again.
    const fresh = this.address.nodeId === ANY_NODE ? this.#channel() : undefined
    const channel = fresh ?? (prepared.length > SMALL_CALL_BYTES_MAX ? this.#large : this.#control)
    try {
      return await this.#ask(channel, { method: callMethod, request: prepared, deadlineMs })
    } finally {
      fresh?.close()
      this.#callSeconds.observe((performance.now() - startMs) / 1000)
    }
  }

  async ping({ deadlineMs }: { readonly deadlineMs: number }): Promise<PingResponse> {
    const fresh = this.#channel()
    try {
      return await this.#ask(fresh, { method: pingMethod, request: pingMethod.prepareRequest({}), deadlineMs })
    } finally {
      fresh.close()
    }
  }

  close(): void {
    this.#closed = true
    for (const end of this.#open) end()
    for (const channel of [this.#control, this.#large, this.#bulk, this.#relayed]) channel.close()
  }

  #channel(): Channel {
    const { limits, security, address } = this.#options
    return new Channel(() => security.createClient(address, channelOptions(limits)))
  }

  #stream<RequestInput, Response>(
    channel: Channel,
    method: PeerMethod<RequestInput, unknown, never, Response>
  ): PeerStream<RequestInput, Response> {
    if (this.#closed) return endedStream({ kind: 'closed', message: `the connection to ${this.#peer} was closed` })
    const { limits, logger, meters, security } = this.#options
    const client = channel.client()
    const end = (): void => stream.close()
    const onOver = ({ code, details }: StatusObject): void => {
      this.#open.delete(end)
      if (reconnectAfter.has(code) || code === Status.CANCELLED) channel.discard(client)
      security.failed(this.address, client, details)
    }
    const stream = openStream({
      client,
      method,
      greeting: this.#greeting(),
      peer: this.#peer,
      limits,
      meter: meters(method.name),
      onOver
    })
    this.#open.add(end)
    logger.debug({ method: method.name, peer: this.address.nodeId }, 'opening a stream to a peer')
    return stream
  }

  async #ask<Response>(
    channel: Channel,
    question: Pick<Parameters<typeof startCall<Response>>[0], 'method' | 'request' | 'deadlineMs'>
  ): Promise<Response> {
    if (this.#closed) throw new PeerError('broken', `the connection to ${this.#peer} was closed`)
    const client = channel.client()
    const { messageBytesMax } = this.#options.limits
    const call = startCall({ client, ...question, greeting: this.#greeting(), peer: this.#peer, messageBytesMax })
    this.#open.add(call.cancel)
    try {
      return await call.answer
    } catch (error) {
      this.#afterFailure(channel, client, error)
      throw error
    } finally {
      this.#open.delete(call.cancel)
    }
  }

  #afterFailure(channel: Channel, client: Client, error: unknown): void {
    const status = statusOf(error)
    if (reconnectAfter.has(status?.code)) channel.discard(client)
    else channel.discardUnlessReady(client)
    this.#options.security.failed(this.address, client, status?.details ?? '')
  }

  #greeting(): Metadata {
    const { identity } = this.#options
    const metadata = new Metadata()
    metadata.set(greetingHeaders.clusterId, identity.clusterId())
    metadata.set(greetingHeaders.fromNodeId, String(identity.nodeId))
    metadata.set(greetingHeaders.incarnationId, identity.incarnationId)
    metadata.set(greetingHeaders.toNodeId, String(this.address.nodeId))
    metadata.set(greetingHeaders.features, identity.features)
    if (identity.directoryId !== undefined) metadata.set(greetingHeaders.directoryId, identity.directoryId)
    if (identity.rack) metadata.set(greetingHeaders.rack, Buffer.from(identity.rack).toString('base64'))
    return metadata
  }
}

/** Returns a placeholder for a stream that could not be opened. It only tells the listener that the stream ended. */
function endedStream<Outgoing, Incoming>(end: StreamEnd): PeerStream<Outgoing, Incoming> {
  return {
    writable: false,
    send: () => false,
    close: () => {},
    listen: ({ onEnd }) => queueMicrotask(() => onEnd(end))
  }
}
