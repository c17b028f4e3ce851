// Implements gRPC message framing ("Length-Prefixed-Message" in gRPC over HTTP/2). Each frame consists of a one-byte
// compressed flag, a four-byte length, and the message.
import { bufferPool, type Lease, POOLED_BYTES_MAX } from '@gregor/base'
import type { PreparedMessage } from './codec.ts'
import { WireWriter } from './wire-writer.ts'

const PREFIX_BYTES = 5
/** Smaller fields are cheaper to copy than to write as separate chunks. */
const VIEW_BYTES_MIN = 4096
/** Large enough for any replication message. A page uses no physical memory until it is first written. */
const SCRATCH_BYTES = 2 * 1024 * 1024
let scratch: Buffer | undefined

/** Returns a length-prefixed message as an ordered list of chunks. Large `bytes` fields are not copied. */
export function frameMessage({ length, write }: PreparedMessage): Uint8Array[] {
  const bytes = PREFIX_BYTES + length
  if (length < VIEW_BYTES_MIN || bytes > SCRATCH_BYTES) {
    const frame = withPrefix(Buffer.allocUnsafe(bytes), length)
    write(new WireWriter(frame, PREFIX_BYTES))
    return [frame]
  }
  scratch ??= Buffer.allocUnsafeSlow(SCRATCH_BYTES)
  const writer = new ChunkWriter(withPrefix(scratch, length))
  write(writer)
  return writer.end()
}

function withPrefix(frame: Buffer, length: number): Buffer {
  frame[0] = 0
  frame.writeUInt32BE(length, 1)
  return frame
}

/** Emits large `bytes` fields as views. The data between those fields is copied out of the writer's buffer. */
class ChunkWriter extends WireWriter {
  readonly #buffer: Buffer
  readonly #chunks: Uint8Array[] = []
  #copiedBytes = 0
  #viewBytes = 0

  constructor(buffer: Buffer) {
    super(buffer, PREFIX_BYTES)
    this.#buffer = buffer
  }

  override get position(): number {
    return super.position + this.#viewBytes
  }

  override bytes(value: Uint8Array): this {
    if (value.length < VIEW_BYTES_MIN) return super.bytes(value)
    this.uint32(value.length).#endChunk()
    this.#chunks.push(value)
    this.#viewBytes += value.length
    return this
  }

  end(): Uint8Array[] {
    if (super.position > this.#copiedBytes) this.#endChunk()
    return this.#chunks
  }

  #endChunk(): void {
    this.#chunks.push(Buffer.from(this.#buffer.subarray(this.#copiedBytes, super.position)))
    this.#copiedBytes = super.position
  }
}

/** Splits a byte stream into messages. A message is copied if it spans chunks. Otherwise it is returned as a view. */
export class MessageSplitter {
  /** If true, a message is valid only until `onMessage` returns, and the caller may reuse a chunk after `push`. */
  reusesBuffers = false
  readonly #messageBytesMax: number
  /** The bytes received so far for an incomplete prefix or message. They are kept as pieces or in a pooled buffer. */
  #pieces: Buffer[] = []
  #lease: Lease | undefined
  #filledBytes = 0
  #isInPrefix = true
  /** Bytes still needed to complete the current prefix or message. */
  #missingBytes = PREFIX_BYTES

  constructor(messageBytesMax: number) {
    this.#messageBytesMax = messageBytesMax
  }

  /** Emits each message that ends in `chunk`. Returns an error description if the stream has become unreadable. */
  push(chunk: Buffer, onMessage: (message: Buffer) => void): string | undefined {
    let at = 0
    while (chunk.length - at >= this.#missingBytes) {
      const whole = this.#completedBy(chunk.subarray(at, at + this.#missingBytes))
      at += this.#missingBytes
      this.#isInPrefix = !this.#isInPrefix
      if (this.#isInPrefix) {
        this.#missingBytes = PREFIX_BYTES
        const lease = this.#lease
        this.#lease = undefined
        onMessage(whole)
        lease?.release()
        continue
      }
      const length = whole.readUInt32BE(1)
      if (whole[0] !== 0) return compressedMessage
      if (length > this.#messageBytesMax)
        return `a message of ${length} bytes, over the limit of ${this.#messageBytesMax}`
      this.#missingBytes = length
    }
    if (at < chunk.length) this.#keep(at === 0 ? chunk : chunk.subarray(at))
    this.#missingBytes -= chunk.length - at
    return undefined
  }

  #keep(piece: Buffer): void {
    const isFirst = this.#lease === undefined && this.#pieces.length === 0
    if (isFirst && this.reusesBuffers && !this.#isInPrefix && this.#missingBytes <= POOLED_BYTES_MAX) {
      this.#lease = bufferPool.take(this.#missingBytes)
      this.#filledBytes = 0
    }
    if (this.#lease === undefined) return void this.#pieces.push(this.reusesBuffers ? Buffer.from(piece) : piece)
    this.#lease.bytes.set(piece, this.#filledBytes)
    this.#filledBytes += piece.length
  }

  #completedBy(last: Buffer): Buffer {
    if (this.#lease !== undefined) {
      this.#keep(last)
      return this.#lease.bytes.subarray(0, this.#filledBytes)
    }
    if (this.#pieces.length === 0) return last
    const whole = Buffer.concat([...this.#pieces, last])
    this.#pieces = []
    return whole
  }
}

/** The error that `MessageSplitter` reports for a compressed message. Nodes never compress messages. */
export const compressedMessage = 'a compressed message'
