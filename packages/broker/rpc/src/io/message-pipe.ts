import { Duplex } from 'node:stream'
import type { PreparedMessage } from '../wire/codec.ts'
import { frameMessage, MessageSplitter } from '../wire/message-frames.ts'
import { asPayload } from './payload.ts'

/** The part of a grpc-js stream of buffers that is used here. */
interface Call {
  write(bytes: Buffer, written: () => void): unknown
  on(event: 'data', listener: (bytes: Buffer) => void): unknown
  resume(): unknown
}

interface Reader {
  readonly onMessage: (bytes: Buffer) => void
  /** The peer sent this, after which nothing can be read. */
  readonly onUnreadable: (what: string) => void
}

/**
 * Carries the messages of a streaming call of grpc-js, which opens, watches and ends the call.
 *
 * grpc-js copies each message on both sides, and passes it through promises for filters and interceptors that are not used here. So
 * once the call is established, its messages use its HTTP/2 stream directly. The bytes on the wire are the same (ADR 0017).
 */
export class MessagePipe {
  readonly #call: Call
  readonly #splitter: MessageSplitter
  #direct: Duplex | undefined
  /** Messages that are still inside grpc-js. Later ones must not overtake them. */
  #inCall = 0
  #reader: Reader | undefined
  #discards = false

  constructor(call: Call, messageBytesMax: number) {
    this.#call = call
    this.#splitter = new MessageSplitter(messageBytesMax)
  }

  /** The headers of both sides have passed. Nothing changes when grpc-js has begun to read, or hides its stream elsewhere. */
  established(): void {
    const stream = http2StreamOf(this.#call)
    if (stream === undefined || stream.readableDidRead) return
    this.#direct = stream
    stream.removeAllListeners('data').on('data', (chunk: Buffer) => this.#receive(stream, chunk))
  }

  /** Calls `written` when the message has gone to the connection. */
  write(message: PreparedMessage, written: () => void): void {
    const stream = this.#direct
    if (stream === undefined || this.#inCall > 0) return this.#writeToCall(message, written)
    // The call has ended, and is about to report that.
    if (!stream.writable) return
    const chunks = frameMessage(message)
    if (chunks.length === 1) return void stream.write(chunks[0], written)
    const last = chunks.pop()
    stream.cork()
    for (const chunk of chunks) stream.write(chunk)
    stream.write(last, written)
    stream.uncork()
  }

  /** Until this call, flow control holds the peer's messages back. */
  read(reader: Reader): void {
    this.#reader = reader
    this.#call.on('data', reader.onMessage)
    this.#direct?.resume()
  }

  /** Further messages are of no use, but have to be read for the stream to close. */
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

  #receive(stream: Duplex, chunk: Buffer): void {
    if (this.#discards) return
    if (this.#reader === undefined) return stream.pause().unshift(chunk)
    const unreadable = this.#splitter.push(chunk, this.#reader.onMessage)
    if (unreadable !== undefined) this.#reader.onUnreadable(unreadable)
  }
}

/** The private fields by which a call of grpc-js refers to the layer below it, on clients and on servers. */
interface Layer {
  readonly http2Stream?: object
  readonly stream?: object
  readonly call?: object
  readonly child?: object | null
  readonly underlyingCalls?: readonly object[]
}

/** If grpc-js renames its fields, messages become slower, not wrong, and a test of the streams fails. */
function http2StreamOf(layer: object): Duplex | undefined {
  const { http2Stream, stream, call, child, underlyingCalls } = layer as Layer
  const below = http2Stream ?? stream ?? call ?? child ?? underlyingCalls?.at(-1)
  return below === undefined || below instanceof Duplex ? below : http2StreamOf(below)
}
