import type { TopicId } from '@gregor/base'
import type { MetadataImage, TopicImage } from '../types.ts'
import type { StoredCut } from './types.ts'

/** The `gregor.version` level that stored cuts require. An older broker would copy group offsets that are past a cut. */
export const CUTS_LEVEL = 7

export function storedCutOf(image: MetadataImage, link: string, topicId: TopicId): StoredCut | undefined {
  const stored = image.cuts.get(link, topicId)
  return stored && { topicId, ...stored }
}

/** Whether storing the cut would change anything but its time. */
export function isNewCut(image: MetadataImage, link: string, { topicId, ends, isExact, floors }: StoredCut): boolean {
  const stored = image.cuts.get(link, topicId)
  return stored?.isExact !== isExact || stored.ends.join() !== ends.join() || stored.floors?.join() !== floors?.join()
}

/** Grows with every election and every truncation in a mirror, either of which may remove records below a cut. */
export const epochSumOf = ({ partitions }: TopicImage): number =>
  partitions.reduce((sum, { leaderEpoch }) => sum + leaderEpoch, 0)
