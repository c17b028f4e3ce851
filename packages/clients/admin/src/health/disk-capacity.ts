interface DiskSizes {
  readonly freeBytes: number
  /** The Kafka protocol has no such field, so it is unknown without the broker's vitals. */
  readonly usedBytes: number | null | undefined
  readonly totalBytes: number
}

/**
 * Returns the size of a disk excluding the blocks that the file system reserves, as `df` does when it computes the
 * percentage used. If `usedBytes` is unknown, the reserved blocks count as used.
 */
export function diskCapacity({ freeBytes, usedBytes, totalBytes }: DiskSizes): number {
  return Math.min(totalBytes, freeBytes + (usedBytes ?? Infinity))
}
