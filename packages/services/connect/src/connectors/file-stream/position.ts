import type { OffsetFields } from '../../kit/index.ts'

/** Returns the number of bytes that the source has read. */
export function positionIn({ position }: OffsetFields): number {
  if (/^\d+$/.test(String(position))) return Number(position)
  throw new Error("The connector's offset needs a position field that is a non-negative integer.")
}
