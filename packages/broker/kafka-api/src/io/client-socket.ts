import type { Socket } from 'node:net'
import { addressText, type Clock, type HostPort, isAnyHost, plainAddress, type Scheduler } from '@gregor/base'
import { ApiKey } from '@gregor/protocol'
import type { AuditLog } from '../audit/audit-log.ts'
import { SaslAuthenticator, type SaslListener } from '../authentication/sasl-authenticator.ts'
import type { Dispatcher } from '../requests/dispatcher.ts'
import { foreignProtocol } from '../network/foreign-protocol.ts'
import { FrameReader, type FrameRefusal } from '../network/frame-reader.ts'
import type { BrokerMemory } from '../memory/broker-memory.ts'
import { ConnectionMemory } from '../memory/connection-memory.ts'
import { RequestAdmission } from '../memory/request-admission.ts'
import { kindOf, type LogLimiter } from '../network/log-limiter.ts'
import type { ListenerInstruments, ListenerLoad } from '../network/listener-metrics.ts'
import type { ClientConnection } from '../requests/request-context.ts'
import { RequestPipeline } from '../requests/request-pipeline.ts'
import { sendSlicesFromFiles } from './send-slices.ts'
import { readArrived } from './socket-descriptor.ts'
import { setReading } from './socket-reads.ts'
import { writeInPieces } from './write-in-pieces.ts'

// Saved when the module loads, so that a test's fake timers do not stall brokers in the same process.
const nextTick = process.nextTick.bind(process)

/**
 * The connection is closed if its unsent responses exceed this size. Backpressure normally stops the broker from
 * reading requests much earlier. A client can reach this limit only by pipelining requests without reading the
 * responses.
 */
const UNSENT_BYTES_MAX = 128 * 1024 * 1024

/** A connection is not read while its requests use this part of the request memory, so that others do not wait. */
const REQUEST_MEMORY_PART_MAX = 1 / 4

/** A connection that cannot proceed is still read up to this size, so that the broker notices if the client leaves. */
const READ_AHEAD_BYTES = 1024

/** The memory of an unsent response apart from its bytes. */
const RESPONSE_OVERHEAD_BYTES = 2 * 1024

export interface ClientSocketOptions {
  readonly socket: Socket
  readonly connection: ClientConnection
  readonly dispatcher: Dispatcher
  /** Undefined if the listener does not use SASL. */
  readonly sasl: SaslListener | undefined
  readonly scheduler: Scheduler
  readonly frameBytesMax: number
  readonly requestsMax: number
  /** The most that the socket reads at a time. After a chunk of this size, more bytes have probably arrived. */
  readonly readBytes: () => number
  readonly memory: BrokerMemory
  readonly clock: Clock
  readonly log: LogLimiter
  readonly audit: AuditLog
  readonly instruments: ListenerInstruments
  /** The node's HTTP address, or undefined if it does not serve HTTP. */
  readonly admin: HostPort | undefined
  readonly onClosed: (socket: ClientSocket) => void
}

/** Splits incoming bytes into frames for the pipeline. Also writes responses. Both directions have backpressure. */
export class ClientSocket {
  readonly connection: ClientConnection
  private readonly socket: Socket
  private readonly reader: FrameReader
  private readonly pipeline: RequestPipeline
  private readonly memory: ConnectionMemory
  private readonly admission: RequestAdmission
  private readonly options: ClientSocketOptions
  private readonly authenticator: SaslAuthenticator | undefined
  private lastActiveMs: number
  /** When the socket last started or finished sending a response. Used to detect clients that have stopped reading. */
  private unsentSinceMs: number
  private firstFrame = true
  private reading = true
  private pumping = false
  private draining = false
  private gathering = false
  private closing = false
  private hasClientClosed = false

  constructor(options: ClientSocketOptions) {
    this.options = options
    this.socket = options.socket
    this.connection = options.connection
    this.lastActiveMs = options.clock.monotonicMs()
    this.unsentSinceMs = this.lastActiveMs
    this.reader = new FrameReader(options.frameBytesMax)
    this.memory = new ConnectionMemory(options.memory)
    this.admission = new RequestAdmission(this.memory, options.clock, () => this.pump())
    this.authenticator = this.createAuthenticator()
    this.pipeline = new RequestPipeline({
      dispatcher: this.authenticator ?? options.dispatcher,
      connection: options.connection,
      memory: this.memory,
      requestsMax: options.requestsMax,
      bytesMax: Math.min(options.frameBytesMax, options.memory.requests.bytesMax * REQUEST_MEMORY_PART_MAX),
      clock: options.clock,
      scheduler: options.scheduler,
      effects: { send: this.send, close: this.refuse, ready: this.pump }
    })
    this.listen()
  }

  /**
   * Returns the milliseconds since the last complete request or response. Returns 0 if the client is throttled. Also
   * returns 0 while a request is being served, as long as the client is reading responses. A partially received request
   * does not count as activity.
   */
  idleMs(nowMs: number): number {
    const sinceMs = Math.max(this.lastActiveMs, this.pipeline.pausedUntilMs)
    return this.pipeline.idle || this.socket.writableLength > 0 ? Math.max(nowMs - sinceMs, 0) : 0
  }

  /**
   * Returns how long this connection has been holding memory that other connections are waiting for. A connection holds
   * memory while a request is incomplete or waits for an event, or while a response is unread. Returns 0 if no connection is waiting.
   */
  blockingOthersMs(nowMs: number): number {
    if (!this.memory.isBlockingOthers) return 0
    const arriving = this.admission.admittedForMs(nowMs)
    const serving = this.pipeline.isServing && this.memory.areRequestsBlockingOthers ? nowMs - this.lastActiveMs : 0
    return Math.max(arriving, serving, this.socket.writableLength > 0 ? nowMs - this.unsentSinceMs : 0)
  }

  /** Closes the connection because it has blocked other connections for too long (see `blockingOthersMs`). */
  closeToFreeMemory(nowMs: number): void {
    const seconds = Math.round(this.blockingOthersMs(nowMs) / 1000)
    const missed = this.socket.writableLength > 0 ? 'read a response' : 'send the rest of a request'
    const what =
      nowMs < this.pipeline.pausedUntilMs
        ? `was throttled for ${seconds} s by a quota`
        : this.pipeline.isServing
          ? `had a large request in progress for ${seconds} s`
          : `did not ${missed} within ${seconds} s`
    this.refuse(`${what}, while other connections waited for memory (gregor.memory.max.bytes)`)
    this.socket.destroy()
  }

  get load(): Pick<ListenerLoad, 'requestsQueued' | 'responsesQueued' | 'bufferedBytes'> {
    const { requestsQueued, responsesQueued, bytes } = this.pipeline.load
    const bufferedBytes = bytes + this.reader.bufferedBytes + this.socket.writableLength
    return { requestsQueued, responsesQueued, bufferedBytes }
  }

  /** Stops reading requests, and closes the connection once in-flight requests have completed. */
  drain(): void {
    this.draining = true
    this.pipeline.resume()
    this.endWhenDrained()
  }

  destroy(): void {
    this.pipeline.abort()
    this.memory.close()
    this.socket.destroy()
  }

  private createAuthenticator(): SaslAuthenticator | undefined {
    const { connection, sasl: listener, instruments, log } = this.options
    const session = connection.sasl
    if (listener === undefined || session === undefined) return undefined
    const onLogin = (succeeded: boolean): void =>
      (succeeded ? instruments.logins : instruments.authenticationsFailed('SASL')).inc()
    return new SaslAuthenticator({ ...this.options, listener, session, logger: log, onLogin, close: this.refuse })
  }

  private listen(): void {
    const { socket } = this
    socket.setNoDelay(true)
    socket.setKeepAlive(true)
    if (this.connection.sendsSlices === true) sendSlicesFromFiles(socket, this.logFailedSlice)
    if ('encrypted' in socket) writeInPieces(socket, this.options.memory.connections)
    socket.on('data', this.onData)
    socket.on('drain', this.pump)
    socket.allowHalfOpen = true
    socket.on('end', this.onEnd)
    // Ignore the error. Connection resets and broken pipes are normal, and a 'close' event always follows.
    socket.on('error', () => {})
    socket.on('close', () => {
      this.pipeline.abort()
      this.memory.close()
      this.options.onClosed(this)
    })
  }

  private readonly onData = (chunk: Buffer): void => {
    if (this.closing) return
    this.options.instruments.received.inc(chunk.length)
    this.reader.push(chunk)
    this.pump()
    if (chunk.length >= this.options.readBytes() && !this.draining && this.mayTake()) this.readRestOfFrame()
  }

  /** Node would allocate a buffer for each further chunk, and each chunk would then have to be copied (ADR 0023). */
  private readRestOfFrame(): void {
    const bytes = this.reader.fillInPlace((missing) => readArrived(this.socket, missing))
    if (bytes === 0) return
    this.options.instruments.received.inc(bytes)
    this.pump()
  }

  /** A producer with acks=0 closes its connection without waiting, so the requests it has sent must still be served. */
  private readonly onEnd = (): void => {
    const { reader, pipeline } = this
    const isProducer = pipeline.hasProduced || (reader.nextBytes !== undefined && reader.nextApiKey === ApiKey.Produce)
    this.hasClientClosed = true
    if (isProducer) this.pump()
    else this.finish()
  }

  private finish(): void {
    this.closing = true
    this.pipeline.abort()
    this.socket.end()
  }

  /** Feeds frames to the pipeline. Pauses the socket if the pipeline is not ready or the client stops reading. */
  private readonly pump = (): void => {
    if (this.draining) this.endWhenDrained()
    if (this.pumping || this.draining || this.closing) return
    this.pumping = true
    // Once the earlier requests on this connection have completed, a small request no longer has to wait for memory.
    if (this.admission.waiting && this.pipeline.idle) this.admission.admits(this.reader, true)
    let taken = true
    while (taken && this.mayTake()) taken = this.takeFrame()
    this.pumping = false
    if (this.closing) return
    const { bufferedBytes } = this.reader
    const mayTake = this.mayTake()
    this.read(mayTake || bufferedBytes < READ_AHEAD_BYTES)
    if (!mayTake && bufferedBytes > 0) return
    if (this.hasClientClosed && !this.pipeline.isProducing) this.finish()
  }

  private read(reads: boolean): void {
    if (reads !== this.reading) setReading(this.socket, reads)
    this.reading = reads
  }

  private mayTake(): boolean {
    const maySend = !this.socket.writableNeedDrain && !this.memory.mustSendFirst
    return !this.closing && this.pipeline.takes && maySend && !this.admission.waiting
  }

  private takeFrame(): boolean {
    const { reader, pipeline } = this
    if (this.authenticator !== undefined) this.limitFrames(this.authenticator)
    if (!this.admission.admits(reader, pipeline.idle)) return false
    const frame = reader.next()
    if (frame === undefined) return false
    if (!Buffer.isBuffer(frame)) {
      this.refuseFrame(frame)
      return false
    }
    this.firstFrame = false
    this.touch()
    pipeline.take(frame, this.admission.taken(), reader.lease)
    return true
  }

  private limitFrames({ frameBytesMin, frameBytesMax }: SaslAuthenticator): void {
    this.reader.frameBytesMin = frameBytesMin
    this.reader.frameBytesMax = frameBytesMax ?? this.options.frameBytesMax
  }

  private refuseFrame({ size, sizeBytes, why }: FrameRefusal): void {
    if (why === 'memory')
      return this.refuse(`sent a request of ${size} bytes, which does not fit in the available memory`)
    const foreign = this.firstFrame ? foreignProtocol(sizeBytes, this.adminUrl()) : undefined
    if (foreign?.answer !== undefined) this.socket.write(foreign.answer)
    const { frameBytesMin, frameBytesMax } = this.reader
    const key =
      this.authenticator?.frameBytesMax === undefined ? 'socket.request.max.bytes' : 'sasl.server.max.receive.size'
    this.refuse(
      foreign === undefined
        ? `sent a request of ${size} bytes; the allowed size is ${frameBytesMin} to ${frameBytesMax} (${key})`
        : `sent ${foreign.what}`
    )
  }

  /** Returns the URL at which this client can reach the HTTP endpoint, based on the connection's local address. */
  private adminUrl(): string | undefined {
    const { admin } = this.options
    if (admin === undefined) return undefined
    const host = isAnyHost(admin.host) ? plainAddress(this.socket.localAddress ?? admin.host) : admin.host
    return `http://${addressText({ host, port: admin.port })}`
  }

  private readonly send = (response: readonly Buffer[], onSent?: () => void): void => {
    const { socket } = this
    if (socket.writableLength > UNSENT_BYTES_MAX) {
      this.refuse(`left ${socket.writableLength} bytes of responses unread`)
      return
    }
    let bytes = 0
    for (const chunk of response) bytes += chunk.length
    if (!this.memory.mayQueue(bytes)) {
      this.refuse(`needs a response of ${bytes} bytes, but unread responses fill the memory (gregor.memory.max.bytes)`)
      return
    }
    this.gather()
    if (socket.writableLength === 0) this.unsentSinceMs = this.options.clock.monotonicMs()
    const cost = RESPONSE_OVERHEAD_BYTES + bytes
    this.memory.responseQueued(cost)
    for (let index = 0; index < response.length; index++) {
      const chunk = response[index]!
      if (index === response.length - 1) socket.write(chunk, (error) => this.sent(error, cost, onSent))
      else socket.write(chunk)
    }
    this.options.instruments.sent.inc(bytes)
  }

  /** Sends responses in a single write if they become ready together, for example after a group commit. */
  private gather(): void {
    if (this.gathering) return
    this.gathering = true
    this.socket.cork()
    nextTick(this.sendGathered)
  }

  private readonly sendGathered = (): void => {
    this.gathering = false
    this.socket.uncork()
  }

  private sent(error: Error | null | undefined, bytes: number, onSent: (() => void) | undefined): void {
    this.touch()
    this.unsentSinceMs = this.lastActiveMs
    this.memory.responseSent(bytes)
    if (error !== undefined && error !== null) return
    onSent?.()
    if (this.reader.bufferedBytes > 0 && !this.draining) this.pump()
  }

  private readonly touch = (): void => {
    this.lastActiveMs = this.options.clock.monotonicMs()
  }

  /** `why` is undefined if the reason has already been logged. */
  private readonly refuse = (why: string | undefined): void => {
    if (this.closing || this.socket.destroyed) return
    this.closing = true
    if (why !== undefined) this.logRefusal(why)
    this.options.instruments.killed.inc()
    this.pipeline.abort()
    this.read(true)
    this.socket.destroySoon()
  }

  private readonly logFailedSlice = (error: Error): void => {
    const { id, listener } = this.connection
    this.options.log.warn(
      'slice',
      { connection: id, listener },
      `Closed a connection because a fetch response could not be completed: ${error.message}`
    )
  }

  private logRefusal(why: string): void {
    const { id, listener, remoteAddress, remotePort } = this.connection
    this.options.log.warn(
      kindOf(why),
      { connection: id, listener, client: addressText({ host: remoteAddress, port: remotePort }) },
      `Closed a connection: the client ${why}`
    )
  }

  private endWhenDrained(): void {
    this.read(this.reader.bufferedBytes < this.options.readBytes())
    if (this.pipeline.idle || this.hasClientClosed) this.socket.destroySoon()
  }
}
