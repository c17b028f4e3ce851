import { type LeaderTier, type TierTrouble, tierTroubles } from '@gregor/admin/tier'

const TROUBLES_MAX = 10
const PLACES_MAX = 10

/** What goes wrong between a broker and the bucket. It stays small when thousands of partitions fail. */
export interface TierVitals {
  /** `places` has the first of the `partitions`. */
  readonly troubles: readonly (TierTrouble & { readonly partitions: number })[]
  /** Why the broker could not use the bucket since its start. */
  readonly claimProblem: string | null
}

export function tierVitals(reports: readonly LeaderTier[], claimProblem: string | undefined): TierVitals {
  const troubles = tierTroubles(reports)
    .slice(0, TROUBLES_MAX)
    .map((trouble) => ({ ...trouble, places: trouble.places.slice(0, PLACES_MAX), partitions: trouble.places.length }))
  return { troubles, claimProblem: claimProblem ?? null }
}
