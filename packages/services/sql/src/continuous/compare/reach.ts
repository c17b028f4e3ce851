import { retry } from '@gregor/client'
import type { ChildContext } from '@gregor/runtime/child'
import { SqlError } from '../../sql-error.ts'
import { ask, type TopicFacts } from '../../tables/calls.ts'
import { type PartitionRange, rangesOf } from '../../tables/sample.ts'
import type { PlanInput } from '../plan/plan.ts'
import type { InputStart, QueryConfig } from '../query-config.ts'
import { deletedInput } from '../rebuild/loss.ts'
import type { Checkpoint } from '../run/checkpoint.ts'

/** The records of one input from which a result is computed. */
export interface Reach {
  readonly input: PlanInput
  readonly topicId: string
  readonly facts: TopicFacts
  readonly ranges: readonly PartitionRange[]
}

/** Returns all records that the inputs have now. Throws unless the caller may read them. */
export async function presentReach(
  context: ChildContext,
  inputs: readonly PlanInput[],
  options: QueryConfig['options'] = {}
): Promise<Reach[]> {
  const lookUp = async (topic: string) => {
    const facts = await ask(context, 'sql.topic', { topic }).catch((error: unknown) => {
      throw error instanceof SqlError && error.kind === 'not-found' ? deletedInput(topic, options) : error
    })
    const { topicId } = await retry(context, () => context.cluster.topic(topic))
    return [topic, { topicId, facts, ranges: await rangesOf(context, topic, facts.partitions) }] as const
  }
  const topics = new Map(await Promise.all([...new Set(inputs.map(({ table }) => table.topic))].map(lookUp)))
  return inputs.map((input) => ({ input, ...topics.get(input.table.topic)! }))
}

/** Leaves out the records before a query's `starts`, and those that it had not read at a checkpoint. */
export function narrowed(reach: Reach, starts: readonly InputStart[], checkpoint: Checkpoint | undefined): Reach {
  const isOwn = ({ topicId, role }: Pick<InputStart, 'topicId' | 'role'>): boolean =>
    topicId === reach.topicId && role === reach.input.role
  const floors = starts.find(isOwn)?.offsets ?? []
  const read = new Map(checkpoint?.partitions.filter(isOwn).map(({ partition, offset }) => [partition, offset]))
  const ranges = reach.ranges.map((range) => {
    const start = Math.max(range.start, floors[range.partition] ?? 0)
    const end = read.size === 0 ? range.end : Math.min(range.end, read.get(range.partition) ?? 0)
    return {
      ...range,
      start: Math.max(range.start, Math.min(start, range.end)),
      end: Math.max(Math.min(start, range.end), end)
    }
  })
  return { ...reach, ranges }
}
