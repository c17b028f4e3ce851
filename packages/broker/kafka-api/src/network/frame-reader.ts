import { bufferPool, type Lease, POOLED_BYTES_MAX, tryAllocate } from '@gregor/base'
import { FRAME_SIZE_BYTES } from '@gregor/protocol'

/** The size of the shortest possible request, which has only an API key, a version and a correlation id. */
export const REQUEST_BYTES_MIN = 8

/** The length of a request's size field and API key. */
const HEAD_BYTES = FRAME_SIZE_BYTES + 2

/** The pieces of an incomplete frame are merged only if there are at least this many. */
const PIECES_MIN = 64
/** The pieces of an incomplete frame are merged if their average size falls below this value. */
const PIECE_BYTES_MIN = 1024

/**
 * Frames of at least this size are assembled as their bytes arrive. A pooled buffer is used if the frame fits in one.
 */
const LARGE_BYTES = 16 * 1024
/**
 * The buffer for a large frame is allocated only after this fraction of the frame has arrived, so a size prefix alone
 * uses no memory.
 */
const LARGE_PART_MIN = 1 / 16

/** A frame whose size is invalid or exceeds the available memory. Framing is lost, so the connection must be closed. */
export interface FrameRefusal {
  readonly size: number
  /** The four bytes of the size field, exactly as they were received. */
  readonly sizeBytes: Buffer
  readonly why: 'size' | 'memory'
}

interface LargeFrame {
  readonly frame: Buffer
  readonly lease: Lease | undefined
  filled: number
}

/**
 * Splits a connection's bytes into frames. Each frame is a four-byte size followed by that many bytes. (Kafka protocol
 * guide, "Common request and response structure".)
 *
 * If a frame lies within one chunk, it is returned as a view of that chunk. Any other frame is copied at most once. A
 * small frame is copied when it is complete, and a large frame as it arrives. Memory usage depends on the bytes
 * received, never on the size that a client claims.
 */
export class FrameReader {
  /** The allowed size range of the next frame. */
  frameBytesMin = REQUEST_BYTES_MIN
  frameBytesMax: number
  /** Set if the last frame returned by `next` is in a pooled buffer. */
  lease: Lease | undefined
  private pieces: Buffer[] = []
  private bytes = 0
  /** The bytes received so far for a large, incomplete frame. Any bytes that follow the frame are in `pieces`. */
  private large: LargeFrame | undefined

  constructor(frameBytesMax: number) {
    this.frameBytesMax = frameBytesMax
  }

  /** The number of bytes that were received but have not been returned yet. */
  get bufferedBytes(): number {
    return this.bytes + (this.large?.filled ?? 0)
  }

  /** The next frame's size, including the size field. Undefined if it is not known yet or will be rejected. */
  get nextBytes(): number | undefined {
    const size = this.claimedSize(HEAD_BYTES)
    return size === undefined || this.refuses(size) ? undefined : FRAME_SIZE_BYTES + size
  }

  /** The API key of the next frame. It is valid only when `nextBytes` is defined. */
  get nextApiKey(): number {
    return this.pieces[0]!.readInt16BE(FRAME_SIZE_BYTES)
  }

  push(chunk: Buffer): void {
    const rest = this.large === undefined ? chunk : chunk.subarray(fill(this.large, chunk))
    if (rest.length === 0) return
    this.pieces.push(rest)
    this.bytes += rest.length
    if (this.pieces.length > PIECES_MIN + this.bytes / PIECE_BYTES_MIN) this.merge()
  }

  /**
   * If a large frame is incomplete, lets `read` write the frame's next bytes in place. `read` returns the number of
   * bytes that it wrote, and so does this method.
   */
  fillInPlace(read: (missing: Buffer) => number): number {
    const { large } = this
    if (large === undefined || large.filled === large.frame.length) return 0
    const bytes = read(large.frame.subarray(large.filled))
    large.filled += bytes
    return bytes
  }

  /**
   * Returns the next frame without its size field. Returns an error if the frame is invalid, or undefined if the frame
   * is incomplete.
   */
  next(): Buffer | FrameRefusal | undefined {
    this.lease = undefined
    if (this.large !== undefined) return this.takeLarge(this.large)
    const size = this.claimedSize(FRAME_SIZE_BYTES)
    if (size === undefined) return undefined
    if (this.refuses(size)) return this.refusal(size, 'size')
    const length = FRAME_SIZE_BYTES + size
    if (this.bytes >= length) return this.take(length)
    if (length < LARGE_BYTES || this.bytes < length * LARGE_PART_MIN) return undefined
    const lease = length > POOLED_BYTES_MAX ? undefined : bufferPool.take(length)
    const frame = lease?.bytes.subarray(0, length) ?? tryAllocate(length)
    if (frame === undefined) return this.refusal(size, 'memory')
    this.large = { frame, lease, filled: 0 }
    for (const piece of this.pieces) fill(this.large, piece)
    this.pieces = []
    this.bytes = 0
    return undefined
  }

  /** Once `headBytes` bytes have arrived, merges them into one buffer and returns the next frame's size field. */
  private claimedSize(headBytes: number): number | undefined {
    if (this.bytes < headBytes) return undefined
    if (this.pieces[0]!.length < headBytes) this.merge()
    return this.pieces[0]!.readInt32BE(0)
  }

  private takeLarge({ frame, lease, filled }: LargeFrame): Buffer | undefined {
    if (filled < frame.length) return undefined
    this.large = undefined
    this.lease = lease
    return frame.subarray(FRAME_SIZE_BYTES)
  }

  private refuses(size: number): boolean {
    return size < this.frameBytesMin || size > this.frameBytesMax
  }

  private refusal(size: number, why: FrameRefusal['why']): FrameRefusal {
    return { size, sizeBytes: this.pieces[0]!.subarray(0, FRAME_SIZE_BYTES), why }
  }

  /** Removes a frame of `length` bytes, and returns it without its size field. */
  private take(length: number): Buffer {
    this.bytes -= length
    const first = this.pieces[0]!
    if (first.length < length) return this.gather(length).subarray(FRAME_SIZE_BYTES)
    if (first.length === length) this.pieces.shift()
    else this.pieces[0] = first.subarray(length)
    return first.subarray(FRAME_SIZE_BYTES, length)
  }

  /** Copies `length` bytes from several pieces. The remainder of the last piece is kept as a view. */
  private gather(length: number): Buffer {
    const frame = Buffer.allocUnsafe(length)
    let filled = 0
    let used = 0
    for (let piece = this.pieces[0]!; filled < length; piece = this.pieces[used]!) {
      const wanted = Math.min(piece.length, length - filled)
      piece.copy(frame, filled, 0, wanted)
      filled += wanted
      if (wanted < piece.length) this.pieces[used] = piece.subarray(wanted)
      else used++
    }
    this.pieces.splice(0, used)
    return frame
  }

  private merge(): void {
    this.pieces = [Buffer.concat(this.pieces, this.bytes)]
  }
}

/** Copies the bytes that belong to the frame. Returns the number of bytes copied. */
function fill(large: LargeFrame, piece: Buffer): number {
  const copied = piece.copy(large.frame, large.filled)
  large.filled += copied
  return copied
}
