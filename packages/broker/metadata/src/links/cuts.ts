import type { TopicId } from '@gregor/base'
import type { MetadataImage, TopicImage } from '../types.ts'

/** The `gregor.version` level that stored cuts require. An older broker would copy group offsets that are past a cut. */
export const CUTS_LEVEL = 7

/** The source's end offsets of a topic at one moment. All mirrors that share transactions with it have reached theirs. */
export interface StoredCut {
  readonly topicId: TopicId
  /**
   * When the ends were first read, by the clock of the broker that manages links. It is not renewed while the topic is
   * idle, so use the recovery point to tell what a failover loses.
   */
  readonly atMs: number
  /** One offset for each partition that the topic had then. */
  readonly ends: readonly number[]
  /**
   * If true, the source held its commits, so each transaction is finished everywhere or nowhere below the ends.
   * Otherwise, a transaction with a commit marker below the ends has all its records here, but maybe not all markers.
   */
  readonly isExact: boolean
  /** For a cut that is not exact, the earlier ends that the copied group offsets rely on. */
  readonly floors?: readonly number[] | undefined
}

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
