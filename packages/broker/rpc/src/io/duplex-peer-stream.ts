import { invariant } from '@gregor/base'
import type { PeerLimits } from '../limits.ts'
import type { PeerStream, StreamEnd } from '../peer-stream.ts'
import type { PreparedMessage } from '../wire/codec.ts'
import { compressedMessage } from '../wire/message-frames.ts'
import type { MessagePipe } from './message-pipe.ts'
import type { StreamMeter } from './meters.ts'

type Handlers<Incoming> = Parameters<PeerStream<never, Incoming>['listen']>[0]

interface Options<Outgoing, Incoming> {
  readonly pipe: MessagePipe
  readonly prepare: (message: Outgoing) => PreparedMessage
  readonly decode: (bytes: Buffer) => Incoming
  readonly peer: string
  readonly limits: PeerLimits
  readonly meter: StreamMeter
  /** Ends the duplex stream gracefully, so that messages that were already sent are still delivered. */
  readonly closeDuplex: () => void
  /** Ends the duplex stream immediately. `isCompressed` is true if the peer sent a compressed message. */
  readonly breakDuplex: (message: string, isCompressed: boolean) => void
}

/** A PeerStream on either end of a grpc-js stream. `client-stream.ts` and `server-stream.ts` call `finish`. */
export class DuplexPeerStream<Outgoing, Incoming> implements PeerStream<Outgoing, Incoming> {
  readonly #options: Options<Outgoing, Incoming>
  #handlers: Handlers<Incoming> | undefined
  #end: StreamEnd | undefined
  /** Bytes that have not been written to the connection yet. */
  #waitingBytes = 0
  #full = false

  constructor(options: Options<Outgoing, Incoming>) {
    this.#options = options
    options.meter.opened()
  }

  get writable(): boolean {
    return this.#end === undefined && !this.#full
  }

  get ended(): boolean {
    return this.#end !== undefined
  }

  send(message: Outgoing): boolean {
    if (this.#end !== undefined) return false
    const { pipe, prepare, limits, meter, peer } = this.#options
    const prepared = prepare(message)
    const bytes = prepared.length
    if (bytes > limits.messageBytesMax) {
      this.#break(`a message of ${bytes} bytes to ${peer} is over the limit of ${limits.messageBytesMax}`)
      return false
    }
    meter.sentBytes.inc(bytes)
    this.#waitingBytes += bytes
    pipe.write(prepared, () => this.#written(bytes))
    if (!this.#full && this.#waitingBytes >= limits.sendWindowBytes) {
      this.#full = true
      meter.windowFull.inc()
    }
    return !this.#full
  }

  /** The window reopens only when it is half empty, so that the sender does not get a callback for every message. */
  #written(bytes: number): void {
    this.#waitingBytes -= bytes
    if (!this.#full || this.#end !== undefined || this.#waitingBytes > this.#options.limits.sendWindowBytes / 2) return
    this.#full = false
    this.#handlers?.onWritable?.()
  }

  close(): void {
    if (this.#end !== undefined) return
    this.#options.closeDuplex()
    this.finish({ kind: 'closed', message: 'ended on this side' })
  }

  listen(handlers: Handlers<Incoming>): void {
    invariant(this.#handlers === undefined, 'a stream can have only one listener', { peer: this.#options.peer })
    this.#handlers = handlers
    if (this.#end !== undefined) return this.#report(this.#end)
    this.#options.pipe.read({
      copiesBytes: handlers.copiesBytes === true,
      onMessage: (bytes) => this.#receive(bytes),
      onUnreadable: (what) => this.#break(`${this.#options.peer} sent ${what}`, what === compressedMessage)
    })
  }

  #receive(bytes: Buffer): void {
    if (this.#end !== undefined) return
    this.#options.meter.receivedBytes.inc(bytes.length)
    const message = this.#decode(bytes)
    if (message !== undefined) this.#handlers?.onMessage(message.value)
  }

  #decode(bytes: Buffer): { readonly value: Incoming } | undefined {
    try {
      return { value: this.#options.decode(bytes) }
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause)
      this.#break(`a message of ${bytes.length} bytes from ${this.#options.peer} cannot be decoded: ${reason}`)
      return undefined
    }
  }

  #break(message: string, isCompressed = false): void {
    this.#options.breakDuplex(message, isCompressed)
    this.finish({ kind: 'broken', message })
  }

  /**
   * Ends the stream. Only the first call has an effect, because later calls merely report consequences of the first
   * one.
   */
  finish(end: StreamEnd): void {
    if (this.#end !== undefined) return
    this.#end = end
    this.#options.meter.ended(end.kind)
    this.#options.pipe.discard()
    if (this.#handlers !== undefined) this.#report(end)
  }

  /** Reports the end of the stream asynchronously, so that `close` and `listen` never call back into their caller. */
  #report(end: StreamEnd): void {
    queueMicrotask(() => this.#handlers?.onEnd(end))
  }
}
