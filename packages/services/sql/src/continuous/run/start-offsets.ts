import type { PlanInput } from '../plan/plan.ts'
import type { QueryConfig } from '../query-config.ts'
import type { Checkpoint, SavedPartition } from './checkpoint.ts'
import { topicReplaced } from './input-errors.ts'

interface PartitionOfInput {
  readonly input: PlanInput
  readonly topicId: string
  readonly partition: number
}

export const savedPartition = (
  checkpoint: Checkpoint | undefined,
  { input, topicId, partition }: PartitionOfInput
): SavedPartition | undefined =>
  checkpoint?.partitions.find(
    (saved) => saved.topicId === topicId && saved.role === input.role && saved.partition === partition
  )

/**
 * Returns the offset at which a task resumes in a partition. If input records have been lost, a user can skip the gap
 * with CREATE OR REPLACE, which records the current topics and their first offsets.
 */
export function startOffset(
  config: QueryConfig,
  checkpoint: Checkpoint | undefined,
  place: PartitionOfInput
): number | 'earliest' {
  const { input, topicId, partition } = place
  const start = config.starts.find(({ topic, role }) => topic === input.table.topic && role === input.role)
  if (start?.topicId !== topicId) throw topicReplaced(input.table.topic)
  const first = start.offsets[partition]
  const saved = savedPartition(checkpoint, place)
  if (saved !== undefined) return Math.max(saved.offset, first ?? 0)
  return first !== undefined && config.options.start === 'latest' && input.role === 'stream' ? first : 'earliest'
}
