/**
 * Writes LZ4 blocks (https://github.com/lz4/lz4/blob/dev/doc/lz4_Block_format.md). This code compresses better than the
 * library, which has only one level. Like the "high compression" mode that Kafka uses, it compares each position with
 * several earlier positions. Each level doubles the number of comparisons.
 */
const MATCH_BYTES_MIN = 4
/** A block must end with literals. Its last match must start at least a fixed distance before the end. */
const LITERALS_AT_END = 5
const MATCH_START_MARGIN = 12
const HASH_BITS = 15
/** Higher levels do not improve compression. */
const LEVEL_MAX = 12
/** The search stops at a match of this length. Otherwise long runs of a single byte would take seconds. */
const ENOUGH_BYTES = 512

/** Compresses at most 64 KiB, at a level from 1 to 17. */
export function lz4SearchBlock(block: Buffer, level: number): Buffer {
  const search = new MatchSearch(block, 2 ** (Math.min(level, LEVEL_MAX) - 1))
  const output = new BlockWriter(block)
  const lastStart = block.length - MATCH_START_MARGIN
  let at = 0
  while (at <= lastStart) {
    let match = search.longestAt(at)
    if (match === undefined) {
      at++
      continue
    }
    // If a longer match starts one byte later, emit a literal and use that match instead.
    while (at < lastStart) {
      const next = search.longestAt(at + 1)
      if (next === undefined || next.bytes <= match.bytes) break
      match = next
      at++
    }
    output.sequence(at, match)
    at += match.bytes
  }
  return output.end()
}

interface Match {
  /** The distance back to the matching bytes. */
  readonly distance: number
  readonly bytes: number
}

/** Finds earlier positions with the same bytes, nearest first. */
class MatchSearch {
  readonly #block: Buffer
  readonly #attemptsMax: number
  /** The hash chains store the last position of each four-byte hash, and the predecessor of each position (or -1). */
  readonly #last = new Int32Array(2 ** HASH_BITS).fill(-1)
  readonly #before: Int32Array
  #next = 0

  constructor(block: Buffer, attemptsMax: number) {
    this.#block = block
    this.#attemptsMax = attemptsMax
    this.#before = new Int32Array(block.length)
  }

  longestAt(at: number): Match | undefined {
    while (this.#next < at) this.#note(this.#next++)
    const block = this.#block
    const bytesMax = block.length - LITERALS_AT_END - at
    const enough = Math.min(bytesMax, ENOUGH_BYTES)
    let bytes = MATCH_BYTES_MIN - 1
    let distance = 0
    let position = this.#last[this.#hash(at)]!
    for (let attempts = this.#attemptsMax; position >= 0 && attempts > 0 && bytes < enough; attempts--) {
      // Skip this candidate unless it also matches at the first byte after the best match so far.
      if (block[position + bytes] === block[at + bytes]) {
        let same = 0
        while (same < bytesMax && block[position + same] === block[at + same]) same++
        if (same > bytes) {
          bytes = same
          distance = at - position
        }
      }
      position = this.#before[position]!
    }
    return distance === 0 ? undefined : { distance, bytes }
  }

  #note(position: number): void {
    const hash = this.#hash(position)
    this.#before[position] = this.#last[hash]!
    this.#last[hash] = position
  }

  #hash(at: number): number {
    return Math.imul(this.#block.readInt32LE(at), -1640531535) >>> (32 - HASH_BITS)
  }
}

class BlockWriter {
  readonly #block: Buffer
  readonly #output: Buffer
  #written = 0
  #from = 0

  constructor(block: Buffer) {
    this.#block = block
    this.#output = Buffer.allocUnsafe(block.length + Math.ceil(block.length / 255) + 16)
  }

  /** Writes the literals up to `at`, and the match that starts there. */
  sequence(at: number, { distance, bytes }: Match): void {
    const more = bytes - MATCH_BYTES_MIN
    this.#literals(at, Math.min(more, 15))
    this.#written = this.#output.writeUInt16LE(distance, this.#written)
    this.#rest(more)
    this.#from = at + bytes
  }

  end(): Buffer {
    this.#literals(this.#block.length, 0)
    return this.#output.subarray(0, this.#written)
  }

  #literals(end: number, matchBits: number): void {
    const count = end - this.#from
    this.#output[this.#written++] = (Math.min(count, 15) << 4) | matchBits
    this.#rest(count)
    this.#written += this.#block.copy(this.#output, this.#written, this.#from, end)
  }

  /** Writes the part of a length that does not fit in the token's four bits. */
  #rest(length: number): void {
    if (length < 15) return
    let left = length - 15
    for (; left >= 255; left -= 255) this.#output[this.#written++] = 255
    this.#output[this.#written++] = left
  }
}
