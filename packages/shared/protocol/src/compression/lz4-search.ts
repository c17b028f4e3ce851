/**
 * Blocks of the LZ4 format (https://github.com/lz4/lz4/blob/dev/doc/lz4_Block_format.md) that are smaller than those of
 * the library, which has one level only. Like its "high compression" in Kafka's library this compares each place with
 * more places before it, twice as many with each level.
 */
const MATCH_BYTES_MIN = 4
/** The format ends a block with so many literals, and begins no match later than so many bytes before the end. */
const LITERALS_AT_END = 5
const MATCH_START_MARGIN = 12
const HASH_BITS = 15
/** More than this gains nothing. */
const LEVEL_MAX = 12
/** Nobody looks for a longer match than this: runs of one byte would take seconds. */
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
    // A longer match that begins one byte later is worth a literal.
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
  /** How far back the same bytes lie. */
  readonly distance: number
  readonly bytes: number
}

/** Finds earlier places with the same bytes, the nearest first. */
class MatchSearch {
  readonly #block: Buffer
  readonly #attemptsMax: number
  /** The last place with each hash of four bytes, and the place before each place with the same hash; -1 = none. */
  readonly #last = new Int32Array(2 ** HASH_BITS).fill(-1)
  readonly #before: Int32Array
  #next = 0

  constructor(block: Buffer, triesMax: number) {
    this.#block = block
    this.#attemptsMax = triesMax
    this.#before = new Int32Array(block.length)
  }

  longestAt(at: number): Match | undefined {
    while (this.#next < at) this.#note(this.#next++)
    const block = this.#block
    const bytesMax = block.length - LITERALS_AT_END - at
    const enough = Math.min(bytesMax, ENOUGH_BYTES)
    let bytes = MATCH_BYTES_MIN - 1
    let distance = 0
    let place = this.#last[this.#hash(at)]!
    for (let attempts = this.#attemptsMax; place >= 0 && attempts > 0 && bytes < enough; attempts--) {
      // Only a place that agrees one byte further than the best so far is worth a look.
      if (block[place + bytes] === block[at + bytes]) {
        let same = 0
        while (same < bytesMax && block[place + same] === block[at + same]) same++
        if (same > bytes) {
          bytes = same
          distance = at - place
        }
      }
      place = this.#before[place]!
    }
    return distance === 0 ? undefined : { distance, bytes }
  }

  #note(place: number): void {
    const hash = this.#hash(place)
    this.#before[place] = this.#last[hash]!
    this.#last[hash] = place
  }

  #hash(at: number): number {
    return Math.imul(this.#block.readInt32LE(at), -1640531535) >>> (32 - HASH_BITS)
  }
}

class BlockWriter {
  readonly #block: Buffer
  readonly #output: Buffer
  #written = 0
  /** Up to here the block is written. */
  #from = 0

  constructor(block: Buffer) {
    this.#block = block
    this.#output = Buffer.allocUnsafe(block.length + Math.ceil(block.length / 255) + 16)
  }

  /** The literals up to `at`, and the match that begins there. */
  sequence(at: number, { distance, bytes }: Match): void {
    const more = bytes - MATCH_BYTES_MIN
    this.#literals(at, Math.min(more, 15))
    this.#written = this.#output.writeUInt16LE(distance, this.#written)
    this.#rest(more)
    this.#from = at + bytes
  }

  /** The literals that are left. */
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

  /** What of a length does not fit into the four bits of its token. */
  #rest(length: number): void {
    if (length < 15) return
    let left = length - 15
    for (; left >= 255; left -= 255) this.#output[this.#written++] = 255
    this.#output[this.#written++] = left
  }
}
