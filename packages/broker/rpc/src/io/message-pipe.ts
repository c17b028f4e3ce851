import { Duplex } from 'node:stream'
import type { PreparedMessage } from '../wire/codec.ts'
import { frameMessage, MessageSplitter } from '../wire/message-frames.ts'
import { asPayload } from './payload.ts'
import { reuseReceiveBuffer } from './receive-buffer.ts'

interface Call {
  write(bytes: Buffer, written: () => void): unknown
  on(event: 'data', listener: (bytes: Buffer) => void): unknown
  resume(): unknown
}

interface Reader {
  readonly copiesBytes: boolean
  readonly onMessage: (bytes: Buffer) => void
  /** Called if the peer sent something that makes the rest of the stream unreadable. */
  readonly onUnreadable: (what: string) => void
}

/**
 * Carries the messages of a grpc-js streaming call. grpc-js still opens, monitors and ends the call.
 *
 * grpc-js copies each message on both sides. It also passes each message through a chain of promises to support filters
 * and interceptors, which are not used here. To avoid this overhead, this class uses the HTTP/2 stream directly once
 * the call is established. The bytes on the wire are the same (ADR 0017).
 */
export class MessagePipe {
  readonly #call: Call
  readonly #splitter: MessageSplitter
  #direct: Duplex | undefined
  /** The number of messages that are still inside grpc-js. Later messages must not be delivered before them. */
  #inCall = 0
  #reader: Reader | undefined
  #discards = false

  constructor(call: Call, messageBytesMax: number) {
    this.#call = call
    this.#splitter = new MessageSplitter(messageBytesMax)
  }

  /**
   * Switches to the HTTP/2 stream once both sides have exchanged headers. Does nothing if grpc-js has already started
   * reading, or if the stream cannot be found.
   */
  established(): void {
    const stream = http2StreamOf(this.#call)
    if (stream === undefined || stream.readableDidRead) return
    this.#direct = stream
    stream.removeAllListeners('data').on('data', (chunk: Buffer) => this.#receive(stream, chunk))
    // Node pushes each 16 KiB HTTP/2 frame separately. Bypassing the stream's bookkeeping saves one tick per frame.
    const push = stream.push.bind(stream)
    stream.push = (chunk: Buffer | null): boolean => {
      if (chunk === null || mustQueue(stream)) return push(chunk)
      this.#receive(stream, chunk)
      return true
    }
    this.#reuseReceiveBuffer()
  }

  /** Calls `written` once the message has been written to the connection. */
  write(message: PreparedMessage, written: () => void): void {
    const stream = this.#direct
    if (stream === undefined || this.#inCall > 0) return this.#writeToCall(message, written)
    // The call has ended, and will report its status shortly.
    if (!stream.writable) return
    const chunks = frameMessage(message)
    if (chunks.length === 1) return void stream.write(chunks[0], written)
    const last = chunks.pop()
    stream.cork()
    for (const chunk of chunks) stream.write(chunk)
    stream.write(last, written)
    stream.uncork()
  }

  /** Until this is called, flow control stops the peer from sending more messages. */
  read(reader: Reader): void {
    this.#reader = reader
    this.#splitter.reusesBuffers = reader.copiesBytes
    this.#call.on('data', reader.onMessage)
    this.#reuseReceiveBuffer()
    this.#direct?.resume()
  }

  /** Discards all further messages. The stream must still be read, or it would never close. */
  discard(): void {
    this.#discards = true
    this.#call.resume()
    this.#direct?.resume()
  }

  #writeToCall(message: PreparedMessage, written: () => void): void {
    this.#inCall++
    this.#call.write(asPayload(message), () => {
      this.#inCall--
      written()
    })
  }

  /** Takes effect once the call is established and has a reader, which can happen in either order. */
  #reuseReceiveBuffer(): void {
    const stream = this.#direct
    if (stream === undefined || this.#reader?.copiesBytes !== true) return
    reuseReceiveBuffer(stream, (chunk) => stream.push(mustQueue(stream) ? Buffer.from(chunk) : chunk))
  }

  #receive(stream: Duplex, chunk: Buffer): void {
    if (this.#discards) return
    if (this.#reader === undefined) return stream.pause().unshift(chunk)
    const unreadable = this.#splitter.push(chunk, this.#reader.onMessage)
    if (unreadable !== undefined) this.#reader.onUnreadable(unreadable)
  }
}

/** Whether a new chunk has to wait, because the stream is paused or has not yet delivered earlier chunks. */
function mustQueue(stream: Duplex): boolean {
  return stream.readableFlowing !== true || stream.readableLength > 0
}

/** The private fields that link a grpc-js call to the layer below it. They exist on both clients and servers. */
interface Layer {
  readonly http2Stream?: object
  readonly stream?: object
  readonly call?: object
  readonly child?: object | null
  readonly underlyingCalls?: readonly object[]
}

/** If grpc-js renames these fields, messages still arrive, but more slowly. One of the stream tests then fails. */
function http2StreamOf(layer: object): Duplex | undefined {
  const { http2Stream, stream, call, child, underlyingCalls } = layer as Layer
  const below = http2Stream ?? stream ?? call ?? child ?? underlyingCalls?.at(-1)
  return below === undefined || below instanceof Duplex ? below : http2StreamOf(below)
}
