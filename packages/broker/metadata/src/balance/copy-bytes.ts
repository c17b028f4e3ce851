/** The leader's offsets for a tiered partition, from ListOffsets. An unknown offset is undefined or negative. */
export interface TierOffsets {
  readonly localStart: number | undefined
  /** The first offset that has not been uploaded. */
  readonly tierEnd: number | undefined
  readonly end: number | undefined
}

/**
 * Estimates how many of the leader's local bytes a new replica has to copy, given that it skips tiered records. The
 * estimate assumes that all records have the same size.
 */
export function bytesToCopy(localBytes: number, { localStart = -1, tierEnd = -1, end = -1 }: TierOffsets): number {
  if (localStart < 0 || tierEnd <= localStart || end < tierEnd) return localBytes
  return Math.round((localBytes * (end - tierEnd)) / (end - localStart))
}
