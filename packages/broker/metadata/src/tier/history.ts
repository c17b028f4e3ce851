import type { TopicId } from '@gregor/base'
import { recoveryIndex } from '../quorum-recovery.ts'
import { type ConfigRecord, configRecord } from '../records.ts'
import type { MetadataImage } from '../types.ts'
import { originOf, type TopicHistory } from './origins.ts'

type Image = Pick<MetadataImage, 'configOverrides'>

/**
 * Controller terms are stored as configs of a resource type that Kafka does not have. The key is a term id, and the
 * value records where that term ends.
 */
const RESOURCE_TYPE = 1_018
const open = 'open'

/**
 * Returns undefined until a term is recorded. A controller records terms only if it has a working tiered storage
 * bucket.
 */
export function currentTermOf(image: Image): string | undefined {
  for (const [id, end] of image.configOverrides(RESOURCE_TYPE, '')) if (end === open) return id
  return undefined
}

/** Ends the current term and starts a new one. The new term begins at the given metadata index. */
export function termRecords(image: Image, id: string, index: number): ConfigRecord[] {
  const record = (key: string, value: string): ConfigRecord => configRecord(RESOURCE_TYPE, '', key, value)
  const current = currentTermOf(image)
  return [...(current === undefined ? [] : [record(current, String(index))]), record(id, open)]
}

/** Returns the part of a topic's history that was read from the bucket during a restore or undelete. */
export function inheritedHistoryOf(image: Image, topicId: TopicId): TopicHistory {
  const origin = originOf(image, topicId)
  return origin?.history ?? { terms: {}, uncheckedBelowEpoch: origin?.epoch ?? 0 }
}

/** Appends this cluster's controller terms to an inherited history. */
export function withOwnTerms(image: Image, inherited: TopicHistory): TopicHistory {
  const terms = { ...inherited.terms }
  for (const [id, end] of image.configOverrides(RESOURCE_TYPE, '')) terms[id] = end === open ? null : Number(end)
  const uncheckedBelowIndex = Math.max(inherited.uncheckedBelowIndex ?? 0, recoveryIndex(image))
  return { ...inherited, terms, uncheckedBelowIndex }
}
