import { Offset } from '@gregor/base'
import { KeyHash } from './key-hash.ts'

/**
 * The number of 32-bit words per slot. Three hold the key hash and one holds the offset. The offset is 1-based, so that
 * 0 marks a free slot.
 */
const SLOT_NUMBERS = 4
export const SLOT_BYTES = SLOT_NUMBERS * Int32Array.BYTES_PER_ELEMENT
const SLOTS_MIN = 8
/** The maximum load factor. Above it, each lookup would have to probe many slots. */
export const LOAD_MAX = 0.9
/** The number of distinct offsets that a slot can represent. */
const OFFSETS_MAX = 2 ** 32 - 1

/** A fixed-size map from each key to its newest offset. It stores key hashes, like Kafka's SkimpyOffsetMap. */
export class OffsetMap {
  size = 0
  readonly #slots: Int32Array
  readonly #slotCount: number
  readonly #from: Offset
  readonly #hash: KeyHash

  /** `from` is the lowest possible offset. `secret` (four 32-bit numbers) prevents forged hash collisions. */
  constructor(options: {
    readonly from: Offset
    readonly keysMax: number
    readonly bytesMax: number
    readonly secret: readonly number[]
  }) {
    const { from, keysMax, bytesMax, secret } = options
    const wanted = Math.min(Math.ceil(keysMax / LOAD_MAX) + 1, Math.floor(bytesMax / SLOT_BYTES))
    this.#slotCount = Math.max(wanted, SLOTS_MIN)
    this.#slots = new Int32Array(this.#slotCount * SLOT_NUMBERS)
    this.#from = from
    this.#hash = new KeyHash(secret)
  }

  /** Returns the newest offset of a key. The key is the range of `data` from `start` to `end`. */
  get(data: Uint8Array, start: number, end: number): Offset | undefined {
    const number = this.#slots[this.#slotOf(data, start, end) + 3]! >>> 0
    return number === 0 ? undefined : Offset(this.#from + number - 1)
  }

  /** Returns false and changes nothing if the map is full or the offset is out of range. */
  set(data: Uint8Array, start: number, end: number, offset: number): boolean {
    if (offset - this.#from >= OFFSETS_MAX) return false
    const slot = this.#slotOf(data, start, end)
    const slots = this.#slots
    if (slots[slot + 3] === 0) {
      if (this.size + 1 > this.#slotCount * LOAD_MAX) return false
      this.size++
      slots[slot] = this.#hash.first
      slots[slot + 1] = this.#hash.second
      slots[slot + 2] = this.#hash.third
    }
    slots[slot + 3] = offset - this.#from + 1
    return true
  }

  /** Returns the position of the key's slot, or of the free slot where the key belongs. */
  #slotOf(data: Uint8Array, start: number, end: number): number {
    const hash = this.#hash
    hash.of(data, start, end)
    const slots = this.#slots
    const { first, second, third } = hash
    let slot = Math.floor(((hash.fourth >>> 0) / 2 ** 32) * this.#slotCount) * SLOT_NUMBERS
    while (slots[slot + 3] !== 0) {
      if (slots[slot] === first && slots[slot + 1] === second && slots[slot + 2] === third) return slot
      slot += SLOT_NUMBERS
      if (slot === slots.length) slot = 0
    }
    return slot
  }
}
