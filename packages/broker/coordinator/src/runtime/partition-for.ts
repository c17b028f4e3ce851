/**
 * How a cluster removes the sign of a hash. Kafka takes the absolute value. If `gregor.coordinator.version` is 0, the
 * cluster clears the sign bit instead, which selects a different partition for about half of all keys.
 */
export type KeyPlacement = 'kafka' | 'masked'

export interface TopicLayout {
  /** Returns 0 if the topic does not exist. */
  readonly partitionCount: () => number
  readonly placement: () => KeyPlacement
}

/** Computes Java's String.hashCode. */
export function javaHashCode(text: string): number {
  let hash = 0
  for (let index = 0; index < text.length; index++) hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0
  return hash
}

/** Hashes the key as Java does, removes the sign, and returns the result modulo the partition count. */
export function partitionFor(key: string, partitionCount: number, placement: KeyPlacement = 'kafka'): number {
  const hash = javaHashCode(key)
  // The mask also turns the absolute value of Integer.MIN_VALUE into 0, as Kafka's Utils.abs does.
  return ((placement === 'kafka' ? Math.abs(hash) : hash) & 0x7fffffff) % partitionCount
}

/** Returns undefined if the topic does not exist. */
export function partitionIn(layout: TopicLayout, key: string): number | undefined {
  const count = layout.partitionCount()
  return count > 0 ? partitionFor(key, count, layout.placement()) : undefined
}
