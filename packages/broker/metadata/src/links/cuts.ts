import type { TopicId } from '@gregor/base'
import type { MetadataImage } from '../types.ts'

/** The source's end offsets of a topic at one moment. All mirrors that share transactions with it have reached theirs. */
export interface StoredCut {
  readonly topicId: TopicId
  /** When the ends were read, by the clock of the broker that manages links. */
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

export function storedCutOf(_image: MetadataImage, _link: string, _topicId: TopicId): StoredCut | undefined {
  return undefined
}
