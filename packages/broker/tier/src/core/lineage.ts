import type { TopicHistory } from '@gregor/metadata'
import { chainOf, type Link } from './chain.ts'
import type { TierObject } from './object-keys.ts'

/**
 * - own: uploaded by a leader in this cluster's history
 * - discarded: uploaded after the backup that the cluster was restored from
 * - unknown: the key has no stamp (0.2.0 wrote none), or the stamp's term is no longer on record
 */
export type Lineage = 'own' | 'discarded' | 'unknown'

export function lineageOf(
  { stamp, lastEpoch }: Pick<TierObject, 'stamp' | 'lastEpoch'>,
  history: TopicHistory
): Lineage {
  if (stamp === undefined) return 'unknown'
  const endIndex = history.terms[stamp.term]
  if (endIndex === undefined) {
    const isUnchecked = lastEpoch < history.uncheckedBelowEpoch || stamp.index < (history.uncheckedBelowIndex ?? 0)
    return isUnchecked ? 'unknown' : 'discarded'
  }
  return endIndex === null || stamp.index < endIndex ? 'own' : 'discarded'
}

/** An object, together with the offset where it stops matching the log. */
export interface Shared extends Omit<Link, 'fromOffset'> {
  readonly lineage: Lineage
}

/** Like `chainOf`, but uses objects of unknown origin only for offsets that this cluster's objects do not cover. */
export function trustedChain(objects: readonly Shared[], startOffset: number): Link[] {
  const own = objects.filter(({ lineage }) => lineage === 'own')
  const unknown = objects.filter(({ lineage }) => lineage === 'unknown')
  const chain: Link[] = []
  const fillUpTo = (end: number): void => {
    const from = chain.at(-1)?.endOffset ?? startOffset
    if (from >= end) return
    const clipped = unknown.map(({ object, endOffset }) => ({ object, endOffset: Math.min(endOffset, end) }))
    for (const link of chainOf(clipped, from)) chain.push(link)
  }
  for (const link of chainOf(own, startOffset)) {
    fillUpTo(link.fromOffset)
    chain.push(link)
  }
  fillUpTo(Infinity)
  return chain
}
