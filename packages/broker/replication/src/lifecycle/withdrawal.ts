import type { IsrChange } from '@gregor/controller'
import type { ReplicationLimits } from '../config.ts'
import type { Partition } from '../partition.ts'

const BACKOFF_MS_MAX = 10_000

/** Returns the change that makes this broker's replica ineligible for election and starts a new leader epoch. */
export function withdrawalOf({ topicId, index, metadata: { leaderEpoch, partitionEpoch } }: Partition): IsrChange {
  return { topicId, partition: index, leaderEpoch, partitionEpoch, isr: [], withdraw: true }
}

/** The backoff doubles each time the controller rejects a withdrawal. */
export function withdrawalBackoffMs({ isrRetryMs }: ReplicationLimits, refusals: number): number {
  return Math.min(BACKOFF_MS_MAX, isrRetryMs * 2 ** Math.min(refusals, 10))
}
