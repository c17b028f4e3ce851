import type { TopicId } from '@gregor/base'

/** The records that a failover is about to remove from a closing mirror. */
export interface Removed {
  readonly topicId: TopicId
  readonly partition: number
  readonly from: number
  readonly cutOffset: number
  readonly to: number
}

export interface Saved {
  readonly records: number
  readonly isCompactedPast: boolean
}
