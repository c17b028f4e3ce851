import { invariant } from '@gregor/base'

/** A version range as in the Kafka protocol guide: '3' is one version, '3-7' is a range, and '3+' is 3 or later. */
export type Versions = `${number}+` | `${number}-${number}` | `${number}`

/** An inclusive range of versions. `max` is Infinity for an open range. */
export interface VersionRange {
  readonly min: number
  readonly max: number
}

export function parseVersions(text: Versions): VersionRange {
  const match = /^(\d+)(\+|-(\d+))?$/.exec(text)
  invariant(match, 'version range is not of the form 3, 3-7 or 3+', { text })
  const min = Number(match[1])
  if (match[2] === undefined) return { min, max: min }
  return { min, max: match[2] === '+' ? Number.POSITIVE_INFINITY : Number(match[3]) }
}

/** Returns the intersection of two ranges, or undefined if it is empty. */
export function intersect(left: VersionRange, right: VersionRange): VersionRange | undefined {
  const min = Math.max(left.min, right.min)
  const max = Math.min(left.max, right.max)
  return min <= max ? { min, max } : undefined
}

export function covers(outer: VersionRange, inner: VersionRange): boolean {
  return outer.min <= inner.min && outer.max >= inner.max
}
