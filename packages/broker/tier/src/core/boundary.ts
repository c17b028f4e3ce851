/*
 * A restore leaves out a producer's transactions from some time onward, so no transaction may have markers on both
 * sides of that time. Releases up to 0.3.0 gave a marker the time at which its leader wrote it, which can be long after
 * the decision. But a producer's next transaction begins only after all markers of the previous one are written. If a
 * transaction spans a time, it therefore owns the last marker before that time and the first one after it.
 */

/** The part of a committed transaction in one partition. */
export interface Commit {
  readonly firstOffset: number
  /** The marker's timestamp. */
  readonly atMs: number
  /** The largest timestamp among this and the producer's earlier commits in the partition. */
  readonly reachedMs: number
  /** No marker of the transaction is older than this. */
  readonly earliestMs: number
  readonly isDecisionTime: boolean
  readonly producerEpoch: number
  /** Whether no other transaction has markers with this epoch (KIP-890). */
  readonly ownsEpoch: boolean
}

export interface BoundarySearch {
  readonly horizonMs: number
  /** See `Horizon.addLateMarker`. */
  readonly lateMarkerMs: number
  /** The commits that did not reach this time are unknown. */
  readonly knownFromMs: number
}

/**
 * Takes one producer's commits in all partitions. Returns the latest time up to the horizon that is known to lie between
 * two transactions, or undefined if older commits are needed to find one.
 */
export function boundaryOf(commits: readonly Commit[], search: BoundarySearch): number | undefined {
  const { horizonMs, lateMarkerMs, knownFromMs } = search
  const oldestFirst = commits.toSorted((left, right) => left.reachedMs - right.reachedMs)
  const highestEpochs: number[] = []
  for (const { producerEpoch } of oldestFirst) highestEpochs.push(Math.max(highestEpochs.at(-1) ?? -1, producerEpoch))
  // These describe what is left out so far.
  let first = { atMs: lateMarkerMs, earliestMs: lateMarkerMs === Infinity ? Infinity : -Infinity }
  let lowest = { producerEpoch: Infinity, ownsEpoch: false }
  const isApart = (keptMs: number, keptEpoch: number): boolean => {
    if (first.atMs === lateMarkerMs) return lateMarkerMs === Infinity
    if (keptEpoch !== lowest.producerEpoch) return keptEpoch < lowest.producerEpoch
    return !lowest.ownsEpoch && keptMs < first.earliestMs
  }
  for (let at = oldestFirst.length - 1; at >= 0; at--) {
    const commit = oldestFirst[at]!
    const boundaryMs = Math.min(horizonMs, first.atMs)
    if (commit.reachedMs < boundaryMs && isApart(commit.reachedMs, highestEpochs[at]!)) return boundaryMs
    if (commit.atMs < first.atMs || (commit.atMs === first.atMs && commit.earliestMs > first.earliestMs)) first = commit
    if (commit.producerEpoch < lowest.producerEpoch) lowest = commit
  }
  return knownFromMs <= Math.max(0, first.earliestMs) ? Math.min(horizonMs, first.atMs) : undefined
}
