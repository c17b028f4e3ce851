/** Offsets of the leader of a tiered partition, as ListOffsets tells them. Undefined or negative = unknown. */
export interface TierOffsets {
  readonly localStart: number | undefined
  /** The first one that is not uploaded. */
  readonly tierEnd: number | undefined
  readonly end: number | undefined
}

/** How much of its leader's local bytes a new replica copies: it begins after the tier. As if all records were of one size. */
export function bytesToCopy(localBytes: number, { localStart = -1, tierEnd = -1, end = -1 }: TierOffsets): number {
  if (localStart < 0 || tierEnd <= localStart || end < tierEnd) return localBytes
  return Math.round((localBytes * (end - tierEnd)) / (end - localStart))
}
