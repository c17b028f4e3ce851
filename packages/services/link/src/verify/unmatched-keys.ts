import type { KafkaRecord } from '@gregor/protocol'
import { type Log, scan, type Side } from './batch-cursor.ts'

/** The keys whose hash leaves this remainder. */
export interface KeyShare {
  readonly modulus: number
  readonly remainder: number
}

/** An entry is `4 * offset` plus these flags. An object for each key would take twice the memory. */
const IN_MIRROR = 1
const TOMBSTONE = 2
const offsetOf = (entry: number): number => Math.floor(entry / 4)
const has = (entry: number, flag: number): boolean => ((entry % 4) & flag) !== 0
/** The side that may have a value which the other lacks. For a tombstone, that is the side without the tombstone. */
const holderOf = (entry: number): Side => (has(entry, IN_MIRROR) === has(entry, TOMBSTONE) ? 'source' : 'mirror')

/**
 * The keys of a compacted partition whose latest record so far only one side has. Each side compacts at its own times,
 * so that is no difference if a later record replaces it, or if it is a tombstone and the other side has no value.
 */
export class UnmatchedKeys {
  /** The shares that did not fit into memory, and need another pass. */
  readonly postponed: KeyShare[] = []
  readonly #entries = new Map<number, number>()
  readonly #sizeMax: number
  #share: KeyShare

  constructor(share: KeyShare, sizeMax: number) {
    this.#share = share
    this.#sizeMax = sizeMax
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0
  }

  add({ key, value, offset }: KafkaRecord, side: Side): void {
    // Compaction drops the records without a key.
    if (key === null) return
    const hash = hashOf(key)
    if (!this.#isInShare(hash)) return
    this.#entries.set(hash, 4 * offset + (side === 'mirror' ? IN_MIRROR : 0) + (value === null ? TOMBSTONE : 0))
    while (this.#entries.size > this.#sizeMax) this.#halve()
  }

  replace({ key }: KafkaRecord): void {
    if (key !== null && !this.isEmpty) this.#entries.delete(hashOf(key))
  }

  /** Returns the first offset at which a key's latest value differs, after the range up to `end` has been compared. */
  async firstDifference(logs: readonly Log[], floor: () => Promise<number>, end: number): Promise<number | undefined> {
    // Compaction does not stop at the end of the range, so the replacement of a record may be beyond it.
    for (const log of logs)
      if (!this.isEmpty) await scan(log, end, await log.stableOffset(), (one) => (this.replace(one), !this.isEmpty))
    let first = Infinity
    for (const log of logs) if (!this.isEmpty) first = Math.min(first, await this.#firstHeldBy(log, await floor()))
    return first === Infinity ? undefined : first
  }

  /** Reads the values again, because compaction or retention may have removed them since they were seen. */
  async #firstHeldBy(log: Log, floor: number): Promise<number> {
    let [from, end] = [Infinity, 0]
    for (const entry of this.#entries.values()) {
      if (holderOf(entry) !== log.side || offsetOf(entry) < floor) continue
      from = Math.min(from, has(entry, TOMBSTONE) ? floor : offsetOf(entry))
      end = Math.max(end, offsetOf(entry) + 1)
    }
    const held = new Set<number>()
    await scan(log, from, end, ({ key, value, offset }) => {
      const entry = key === null ? undefined : this.#entries.get(hashOf(key))
      if (entry === undefined || holderOf(entry) !== log.side) return true
      if (has(entry, TOMBSTONE) ? offset > offsetOf(entry) : offset !== offsetOf(entry)) return true
      if (value === null) held.delete(entry)
      else held.add(entry)
      return true
    })
    let first = Infinity
    for (const entry of held) first = Math.min(first, offsetOf(entry))
    return first
  }

  #isInShare = (hash: number): boolean => hash % this.#share.modulus === this.#share.remainder

  #halve(): void {
    const { modulus, remainder } = this.#share
    this.#share = { modulus: 2 * modulus, remainder }
    this.postponed.push({ modulus: 2 * modulus, remainder: remainder + modulus })
    for (const hash of this.#entries.keys()) if (!this.#isInShare(hash)) this.#entries.delete(hash)
  }
}

/** 53 bits from two multiplicative hashes, which is as much as a number holds. */
function hashOf(key: Uint8Array): number {
  let low = 0x811c9dc5
  let high = key.length
  for (const byte of key) {
    low = Math.imul(low ^ byte, 0x9e3779b1)
    low ^= low >>> 15
    high = Math.imul(high + byte, 0x85ebca77)
    high ^= high >>> 13
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0)
}
