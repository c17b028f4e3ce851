import type { TopicId } from '@gregor/base'
import type { ConfigRecord } from '../config-record.ts'
import { kinds } from '../kinds/table.ts'
import { recoveryIndex } from '../quorum-recovery.ts'
import type { MetadataImage } from '../types.ts'
import type { TopicHistory } from './types.ts'

type Image = Pick<MetadataImage, 'terms' | 'origins' | 'recoveryIndex'>

/**
 * Returns undefined until a term is recorded. A controller records terms only if it has a working tiered storage
 * bucket.
 */
export function currentTermOf(image: Image): string | undefined {
  return image.terms.entries().find(([, end]) => end === null)?.[0]
}

/** Ends the current term and starts a new one. The new term begins at the given metadata index. */
export function termRecords(image: Image, id: string, index: number): ConfigRecord[] {
  const current = currentTermOf(image)
  return [...(current === undefined ? [] : [kinds.terms.record(current, index)]), kinds.terms.record(id, null)]
}

/** Returns the part of a topic's history that was read from the bucket during a restore or undelete. */
export function inheritedHistoryOf(image: Image, topicId: TopicId): TopicHistory {
  const origin = image.origins.get(topicId)
  return origin?.history ?? { terms: {}, uncheckedBelowEpoch: origin?.epoch ?? 0 }
}

/** Appends this cluster's controller terms to an inherited history. */
export function withOwnTerms(image: Image, inherited: TopicHistory): TopicHistory {
  const terms = { ...inherited.terms, ...Object.fromEntries(image.terms.entries()) }
  const uncheckedBelowIndex = Math.max(inherited.uncheckedBelowIndex ?? 0, recoveryIndex(image))
  return { ...inherited, terms, uncheckedBelowIndex }
}
