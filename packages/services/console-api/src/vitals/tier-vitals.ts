import type { TierFacts } from '@gregor/admin/health'
import { type LeaderTier, tierTroubles } from '@gregor/admin/tier'

const TROUBLES_MAX = 10
const PLACES_MAX = 10

/** A broker's tiered storage failures. The size of this report is bounded, even if thousands of partitions fail. */
export interface TierVitals extends Pick<TierFacts, 'troubles'> {
  /** The reason why the broker has not been able to use the bucket since startup, or is getting no response from it. */
  readonly claimProblem: string | null
}

export function tierVitals(reports: readonly LeaderTier[], claimProblem: string | undefined): TierVitals {
  const troubles = tierTroubles(reports)
    .slice(0, TROUBLES_MAX)
    .map((trouble) => ({ ...trouble, places: trouble.places.slice(0, PLACES_MAX), partitions: trouble.places.length }))
  return { troubles, claimProblem: claimProblem ?? null }
}
