import { partitionText, type TopicPartition } from '@gregor/client'
import type { PlanInput } from '../plan/plan.ts'
import type { QueryConfig } from '../query-config.ts'
import { dependenceOf } from '../rebuild/loss.ts'

/** The offsets of a partition that a query has read, and the first offset that the log has now. */
export interface ReadRange extends TopicPartition {
  readonly first: number
  readonly offset: number
  readonly logStart: number
}

/** Whether the result must follow deletions from the start of an input. For other inputs, it keeps what it has counted. */
export const followsTrims = (config: Pick<QueryConfig, 'tables'>, input: PlanInput): boolean =>
  dependenceOf(config, input) === 'contents'

/** Names the partitions that have lost records which the query has read. Returns undefined if there are none. */
export function trimmedText(ranges: readonly ReadRange[]): string | undefined {
  const [first, ...others] = ranges.filter((range) => range.first < Math.min(range.offset, range.logStart))
  return first && `${partitionText(first)}${others.length > 0 ? ` and ${others.length} more` : ''}`
}
