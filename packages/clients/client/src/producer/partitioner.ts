/** Uses murmur2 like Kafka's Java producer, so that both clients put a key in the same partition. */
export const partitionOfKey = (key: Uint8Array, partitions: number): number => (murmur2(key) & 0x7fffffff) % partitions

const SEED = 0x9747b28c
const MULTIPLIER = 0x5bd1e995
const SHIFT = 24

/** Returns the 32-bit MurmurHash2 as a signed integer. */
export function murmur2(data: Uint8Array): number {
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength)
  const words = data.length >>> 2
  let hash = SEED ^ data.length
  for (let word = 0; word < words; word++) {
    let mixed = Math.imul(view.getInt32(word * 4, true), MULTIPLIER)
    mixed = Math.imul(mixed ^ (mixed >>> SHIFT), MULTIPLIER)
    hash = Math.imul(hash, MULTIPLIER) ^ mixed
  }
  hash = mixTail(hash, data.subarray(words * 4))
  hash = Math.imul(hash ^ (hash >>> 13), MULTIPLIER)
  return hash ^ (hash >>> 15)
}

function mixTail(hash: number, tail: Uint8Array): number {
  if (tail.length === 0) return hash
  let mixed = hash
  for (const [index, byte] of tail.entries()) mixed ^= byte << (8 * index)
  return Math.imul(mixed, MULTIPLIER)
}
