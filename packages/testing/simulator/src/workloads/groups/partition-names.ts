import type { WorkloadShape } from '../../types.ts'

/** Lists all partitions as `topic-index`. */
export const partitionNames = (topics: WorkloadShape['topics']): string[] =>
  topics.flatMap(({ name, partitions }) => Array.from({ length: partitions }, (_, index) => `${name}-${index}`))

export function split(partition: string): { readonly topic: string; readonly index: number } {
  const dash = partition.lastIndexOf('-')
  return { topic: partition.slice(0, dash), index: Number(partition.slice(dash + 1)) }
}
