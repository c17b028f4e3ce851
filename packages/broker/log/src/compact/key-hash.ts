/**
 * 128-bit SipHash-2-4 (Aumasson and Bernstein, https://www.aumasson.jp/siphash/siphash.pdf). Without the secret, a
 * client cannot find two keys with the same hash. The algorithm's 64-bit numbers are represented as pairs of 32-bit
 * numbers.
 */
export class KeyHash {
  /** The hash that the last call to `of` computed, split into four 32-bit parts. */
  first = 0
  second = 0
  third = 0
  fourth = 0
  readonly #secret: readonly number[]

  /** `secret` consists of four 32-bit numbers. */
  constructor(secret: readonly number[]) {
    this.#secret = secret
  }

  of(data: Uint8Array, start: number, end: number): void {
    const [secret0 = 0, secret1 = 0, secret2 = 0, secret3 = 0] = this.#secret
    let low0 = secret0 ^ 0x70736575
    let high0 = secret1 ^ 0x736f6d65
    let low1 = secret2 ^ 0x6e646f6d ^ 0xee
    let high1 = secret3 ^ 0x646f7261
    let low2 = secret0 ^ 0x6e657261
    let high2 = secret1 ^ 0x6c796765
    let low3 = secret2 ^ 0x79746573
    let high3 = secret3 ^ 0x74656462
    const words = ((end - start) >>> 3) + 1
    // Each data word takes two rounds, and each half of the output takes four finalization rounds.
    for (let step = 0; step < words + 2; step++) {
      let low = 0
      let high = 0
      let rounds = 2
      if (step < words) {
        const at = start + step * 8
        if (step < words - 1) {
          low = data[at]! | (data[at + 1]! << 8) | (data[at + 2]! << 16) | (data[at + 3]! << 24)
          high = data[at + 4]! | (data[at + 5]! << 8) | (data[at + 6]! << 16) | (data[at + 7]! << 24)
        } else {
          for (let left = end - at - 1; left >= 4; left--) high = (high << 8) | data[at + left]!
          for (let left = Math.min(end - at, 4) - 1; left >= 0; left--) low = (low << 8) | data[at + left]!
          high |= (end - start) << 24
        }
        low3 ^= low
        high3 ^= high
      } else {
        if (step === words) low2 ^= 0xee
        else low1 ^= 0xdd
        rounds = 4
      }
      for (; rounds > 0; rounds--) {
        let sum = (low0 + low1) | 0
        high0 = (high0 + high1 + carryOf(low0, low1, sum)) | 0
        low0 = sum
        let other = low1
        low1 = ((low1 << 13) | (high1 >>> 19)) ^ low0
        high1 = ((high1 << 13) | (other >>> 19)) ^ high0
        other = low0
        low0 = high0
        high0 = other

        sum = (low2 + low3) | 0
        high2 = (high2 + high3 + carryOf(low2, low3, sum)) | 0
        low2 = sum
        other = low3
        low3 = ((low3 << 16) | (high3 >>> 16)) ^ low2
        high3 = ((high3 << 16) | (other >>> 16)) ^ high2

        sum = (low0 + low3) | 0
        high0 = (high0 + high3 + carryOf(low0, low3, sum)) | 0
        low0 = sum
        other = low3
        low3 = ((low3 << 21) | (high3 >>> 11)) ^ low0
        high3 = ((high3 << 21) | (other >>> 11)) ^ high0

        sum = (low2 + low1) | 0
        high2 = (high2 + high1 + carryOf(low2, low1, sum)) | 0
        low2 = sum
        other = low1
        low1 = ((low1 << 17) | (high1 >>> 15)) ^ low2
        high1 = ((high1 << 17) | (other >>> 15)) ^ high2
        other = low2
        low2 = high2
        high2 = other
      }
      low0 ^= low
      high0 ^= high
      if (step === words) {
        this.first = low0 ^ low1 ^ low2 ^ low3
        this.second = high0 ^ high1 ^ high2 ^ high3
      }
    }
    this.third = low0 ^ low1 ^ low2 ^ low3
    this.fourth = high0 ^ high1 ^ high2 ^ high3
  }
}

/** Returns the carry of a 32-bit addition. Arithmetic wider than 32 bits would be ten times slower. */
const carryOf = (one: number, other: number, sum: number): number => ((one & other) | ((one | other) & ~sum)) >>> 31
