import { boundaryOf, type Commit } from '../core/boundary.ts'
import type { Link } from '../core/chain.ts'
import { cutTransactionsOf } from '../core/cut-transactions.ts'
import { unlessDamaged } from '../core/footer.ts'
import type { Horizon } from '../core/tails.ts'
import { type CommitSource, markersIn, producersAfter, readCommits } from './read-commits.ts'

const FIRST_SEARCH_MS = 60_000
/** Limits the memory of a search. If so many commits show no boundary, all of the producer's are left out. */
const COMMITS_MAX = 100_000

/**
 * Accounts for a partition that no leader has reported. Its tail may have a part of any transaction, of any producer,
 * that was decided after its last uploaded record. Returns that time.
 */
export async function addUnreported(horizon: Horizon, chain: readonly Link[], source: CommitSource): Promise<number> {
  const link = chain.at(-1)
  if (link === undefined) return 0
  const producers = await producersAfter(link, source.footers)
  // Applications can choose the timestamps of their records, so a marker is the better evidence.
  let last: { readonly producerId: number; readonly atMs: number } | undefined
  if (producers.some(({ coordinatorEpoch }) => coordinatorEpoch >= 0))
    for await (const marker of markersIn(chain, chain.length - 1, source)) last = marker
  const endMs = (last === undefined ? link.object.maxTimestampMs : last.atMs + 1) - source.skewMs
  const { aborted } = await source.footers.load(link.object)
  for (const { producerId, isCommitted } of cutTransactionsOf(producers, aborted))
    if (isCommitted && producerId !== last?.producerId) horizon.addLateMarker(producerId, endMs)
  return endMs
}

/**
 * Lowers each producer's horizon until it lies between two transactions in all of these partitions. Returns whether
 * that involved markers of older releases.
 */
export async function lowerToBoundaries(
  horizon: Horizon,
  chains: readonly (readonly Link[])[],
  source: CommitSource
): Promise<boolean> {
  let hasOldMarkers = false
  let isDamaged = false
  let unsettled: ReadonlySet<number> | undefined
  for (let beforeMs = FIRST_SEARCH_MS; horizon.allMs > 0 && unsettled?.size !== 0; beforeMs *= 16) {
    const wanted = unsettled
    const isWanted = (producerId: number): boolean => horizon.of(producerId) > 0 && (wanted?.has(producerId) ?? true)
    const byProducer = new Map(horizon.producers.filter(isWanted).map((id): [number, Commit[][]] => [id, []]))
    for (const chain of chains) {
      const found = await readCommits(chain, { ...source, horizon, beforeMs, isWanted }).catch(unlessDamaged)
      isDamaged ||= found === undefined
      for (const [producerId, own] of found ?? [])
        byProducer.set(producerId, [...(byProducer.get(producerId) ?? []), own])
    }
    const again = new Set<number>()
    for (const [producerId, partitions] of byProducer) {
      const commits = partitions.flat()
      const [horizonMs, lateMarkerMs] = [horizon.of(producerId), horizon.lateMarkerOf(producerId)]
      const boundaryMs = boundaryOf(commits, { horizonMs, lateMarkerMs, knownFromMs: horizonMs - beforeMs })
      if (boundaryMs === undefined && commits.length < COMMITS_MAX) again.add(producerId)
      else horizon.add(producerId, boundaryMs ?? 0)
      hasOldMarkers ||= commits.some(({ isDecisionTime }) => !isDecisionTime)
    }
    unsettled = again
  }
  // Old markers show a boundary only if none of them is missing.
  if (isDamaged && hasOldMarkers) horizon.limit(0)
  return hasOldMarkers
}
