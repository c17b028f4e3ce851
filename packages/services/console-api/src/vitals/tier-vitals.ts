import type { TierFacts } from '@gregor/admin/health'
import { type LeaderTier, tierTroubles } from '@gregor/admin/tier'

const TROUBLES_MAX = 10
const PLACES_MAX = 10

/** A broker's tiered storage failures. The size of this report is bounded, even if thousands of partitions fail. */
export interface TierVitals extends Pick<TierFacts, 'troubles'> {
  /** Explains why the bucket has been unusable since the broker started, or why the bucket is not responding. */
  readonly claimProblem: string | null
}

export function tierVitals(reports: readonly LeaderTier[], claimProblem: string | undefined): TierVitals {
  const troubles = tierTroubles(reports)
    .slice(0, TROUBLES_MAX)
    .map((trouble) => ({ ...trouble, places: trouble.places.slice(0, PLACES_MAX), partitions: trouble.places.length }))
  return { troubles, claimProblem: claimProblem ?? null }
}
