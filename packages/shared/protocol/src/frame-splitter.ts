import { FRAME_SIZE_BYTES } from './frames.ts'

/** The shortest response is just a correlation id. */
const FRAME_BYTES_MIN = 4
/**
 * This limit is larger than any response that our clients expect. If the server is not a Kafka broker, the first bytes
 * of its response decode to a size that exceeds the limit.
 */
const FRAME_BYTES_MAX = 256 << 20

/**
 * Splits the bytes that a client receives into frames and strips the size prefixes. Servers do not use this class. They
 * read one request at a time, so that they never accept more data than they have memory for.
 */
export class FrameSplitter {
  #pieces: Buffer[] = []
  #bytes = 0

  /** Returns the frames that are now complete. Throws a RangeError if a size is invalid. */
  push(chunk: Buffer): Buffer[] {
    this.#pieces.push(chunk)
    this.#bytes += chunk.length
    if (this.#bytes < FRAME_SIZE_BYTES) return []
    if (this.#pieces[0]!.length < FRAME_SIZE_BYTES) this.#pieces = [Buffer.concat(this.#pieces)]
    const size = this.#pieces[0]!.readInt32BE()
    if (size < FRAME_BYTES_MIN || size > FRAME_BYTES_MAX) throw new RangeError(`a frame of ${size} bytes`)
    if (this.#bytes < FRAME_SIZE_BYTES + size) return []
    return this.#cut(Buffer.concat(this.#pieces))
  }

  #cut(bytes: Buffer): Buffer[] {
    const frames: Buffer[] = []
    let at = 0
    while (bytes.length - at >= FRAME_SIZE_BYTES) {
      const size = bytes.readInt32BE(at)
      if (size < FRAME_BYTES_MIN || size > FRAME_BYTES_MAX) throw new RangeError(`a frame of ${size} bytes`)
      if (bytes.length - at < FRAME_SIZE_BYTES + size) break
      frames.push(bytes.subarray(at + FRAME_SIZE_BYTES, at + FRAME_SIZE_BYTES + size))
      at += FRAME_SIZE_BYTES + size
    }
    const rest = bytes.subarray(at)
    this.#pieces = rest.length === 0 ? [] : [rest]
    this.#bytes = rest.length
    return frames
  }
}
