import type { Random } from '@gregor/base'

/** A small seeded generator (mulberry32), so that a failed test can be reproduced. */
export function seededRandom(seed = 1): Random {
  let state = seed >>> 0
  const next = (): number => {
    state = (state + 0x6d2b79f5) >>> 0
    let mixed = Math.imul(state ^ (state >>> 15), state | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    return (mixed ^ (mixed >>> 14)) >>> 0
  }
  return {
    int: (below) => next() % below,
    bytes: (count) => Uint8Array.from({ length: count }, () => next() & 0xff)
  }
}
