import type { PlanInput } from '../plan/plan.ts'
import type { InputStart, QueryConfig } from '../query-config.ts'
import type { Checkpoint, SavedPartition } from './checkpoint.ts'
import { topicReplaced } from './input-errors.ts'
import type { ReadTrail } from './read-trail.ts'

interface PartitionOfInput {
  readonly input: PlanInput
  readonly topicId: string
  readonly partition: number
}

/**
 * Returns where a task resumes in a partition that it has read before. That is the saved offset, unless a statement has
 * accepted the loss of the records around it.
 */
export function resumedPartition(
  start: InputStart,
  checkpoint: Checkpoint | undefined,
  partition: number
): (SavedPartition & ReadTrail) | undefined {
  const saved = checkpoint?.partitions.find(
    (other) => other.topicId === start.topicId && other.role === start.role && other.partition === partition
  )
  if (saved === undefined) return undefined
  const floor = start.offsets[partition] ?? 0
  const rewind = start.rewinds?.find(
    (other) => other.partition === partition && other.from === saved.offset && other.epoch === saved.last?.epoch
  )
  const offset = Math.max(rewind?.to ?? saved.offset, floor)
  // Without a trail, the checkpoint is from release 0.3.0, and the worst is assumed.
  const { first = floor, records = offset - first, safeSinceMs = 0 } = saved
  if (offset === saved.offset) return { ...saved, first, records, safeSinceMs }
  return { ...saved, offset, first: Math.min(Math.max(first, floor), offset), records: 0, safeSinceMs, last: undefined }
}

function startOf({ starts }: QueryConfig, { input, topicId }: PartitionOfInput): InputStart {
  const start = starts.find(({ topic, role }) => topic === input.table.topic && role === input.role)
  if (start?.topicId !== topicId) throw topicReplaced(input.table.topic)
  return start
}

export const savedPartition = (config: QueryConfig, checkpoint: Checkpoint | undefined, place: PartitionOfInput) =>
  resumedPartition(startOf(config, place), checkpoint, place.partition)

export function startOffset(
  config: QueryConfig,
  checkpoint: Checkpoint | undefined,
  place: PartitionOfInput
): number | 'earliest' {
  const { offsets, isLatest = config.options.start === 'latest' && place.input.role === 'stream' } = startOf(
    config,
    place
  )
  return (
    savedPartition(config, checkpoint, place)?.offset ?? (isLatest ? offsets[place.partition] : undefined) ?? 'earliest'
  )
}
