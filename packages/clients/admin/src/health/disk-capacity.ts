interface DiskSizes {
  readonly freeBytes: number
  /** Brokers of older versions do not report it. */
  readonly usedBytes?: number | null | undefined
  readonly totalBytes: number
}

/**
 * Returns the size of a disk without the blocks that the file system reserves, which is how `df` computes the share in
 * use. If `usedBytes` is unknown, the reserved blocks count as used.
 */
export function diskCapacity({ freeBytes, usedBytes, totalBytes }: DiskSizes): number {
  return Math.min(totalBytes, freeBytes + (usedBytes ?? Infinity))
}
