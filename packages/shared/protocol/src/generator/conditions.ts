import { covers, type VersionRange } from '../schema/versions.ts'

/**
 * Returns code that tests whether the version is in `range`, or undefined if `range` covers all of `reach` (the
 * versions in which the code can run).
 */
export function inRange(range: VersionRange, reach: VersionRange): string | undefined {
  if (covers(range, reach)) return undefined
  const low = range.min > reach.min ? `version >= ${range.min}` : ''
  const high = range.max < reach.max ? `version <= ${range.max}` : ''
  return low && high ? `${low} && ${high}` : low || high
}

/** Whether `flexible` is constant for all versions in `reach`, or must be checked at runtime. */
export function flexibility(flexibleFrom: number, reach: VersionRange): 'always' | 'never' | 'sometimes' {
  if (reach.min >= flexibleFrom) return 'always'
  return reach.max < flexibleFrom ? 'never' : 'sometimes'
}

export const indent = (text: string, by = 2): string => text.replace(/^(?=.)/gm, ' '.repeat(by))
