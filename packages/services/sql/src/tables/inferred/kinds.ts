import type { Kind, Profile } from './inference.ts'
import { fieldOf, fieldsOf, partsOf } from './profile.ts'

/** If at least this fraction of a field's values have the same kind, the other values are considered invalid. */
export const MAJORITY = 2 / 3
/** If at least this share of the records are JSON objects, the other records are considered bad. */
const OBJECTS_MIN = 1 / 3

/** The number of values that are not null. */
export function presentIn({ counts: { boolean, number, huge, string, array, object } }: Profile): number {
  return [boolean, number, huge, string, array, object].reduce<number>((sum, count = 0) => sum + count, 0)
}

/** Returns undefined if there were only nulls. */
function majorityOf(profile: Profile): Kind | undefined {
  const { boolean = 0, number = 0, string = 0, array = 0, object = 0, nonFinite = 0, time = 0 } = profile.counts
  const { record = 0, invalid = 0 } = profile.counts
  if (record > 0 && object >= record * OBJECTS_MIN) return 'object'
  if (record > 0 && record - invalid < record * MAJORITY) return 'text'
  const present = presentIn(profile)
  if (present === 0) return undefined
  const shares = string === present ? { string } : { boolean, number: number + nonFinite, string, array, object }
  const [kind = 'mixed'] = Object.entries(shares).find(([, count]) => count >= present * MAJORITY) ?? []
  // Comparing times as text gives wrong results without a warning, so they need only half of the strings.
  return kind === 'string' && time * 2 >= string ? 'time' : (kind as Kind)
}

export const kindOf = (profile: Profile): Kind | undefined => profile.kind ?? majorityOf(profile)

/** Settles the kind of each field that has had a value. */
export function settle(profile: Profile): Profile {
  profile.kind = kindOf(profile)
  for (const part of partsOf(profile)) settle(part)
  return profile
}

/** Returns the fields of `settled` for which most values in `other` have another kind, each with that kind. */
export function disagreements(settled: Profile, other: Profile | undefined): [Profile, Kind][] {
  if (other === undefined || settled.kind === undefined) return []
  const kind = majorityOf(other) ?? settled.kind
  const own: [Profile, Kind][] = kind === settled.kind ? [] : [[settled, kind]]
  return [
    ...own,
    ...(settled.items ? disagreements(settled.items, other.items) : []),
    ...(settled.values ? disagreements(settled.values, other.values) : []),
    ...fieldsOf(settled).flatMap(([name, field]) => disagreements(field, fieldOf(other, name)))
  ]
}
