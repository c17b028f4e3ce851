import { OffsetSpec } from '@gregor/replication'

const UNITS_MS: Readonly<Record<string, number>> = { D: 86_400_000, H: 3_600_000, M: 60_000, S: 1000 }

/** Maps a value of `share.auto.offset.reset` to a ListOffsets timestamp. */
export function resetTimestamp(reset: string, wallMs: number): number {
  if (reset === 'earliest') return OffsetSpec.earliest
  if (reset === 'latest') return OffsetSpec.latest
  let agoMs = 0
  for (const [, number, unit] of reset.toUpperCase().matchAll(/([\d.,]+)([DHMS])/g)) {
    agoMs += Number(number!.replace(',', '.')) * UNITS_MS[unit!]!
  }
  return Math.max(0, Math.floor(wallMs - agoMs))
}
