import { inputTopics, type Subtopology } from './topology.ts'

/**
 * Returns the partition count of each repartition topic before copartitioning. If the topology does not specify a
 * count, the topic gets the largest partition count among the input topics of the subtopology that writes to it. As in
 * Kafka, inputs whose count is not known yet are ignored. The result omits a topic that has no writer, or whose only
 * input is a cycle.
 */
export function repartitionSizes(
  subtopologies: readonly Subtopology[],
  sourceSize: (topic: string) => number
): Map<string, number> {
  const sizes = new Map<string, number>()
  for (const { repartitionSourceTopics } of subtopologies) {
    for (const { name, partitions } of repartitionSourceTopics) if (partitions !== 0) sizes.set(name, partitions)
  }
  let waiting = subtopologies
  for (;;) {
    const unsized: Subtopology[] = []
    for (const subtopology of waiting) {
      const sources = subtopology.sourceTopics.length
      const size = largest(
        inputTopics(subtopology).map((name, index) => (index < sources ? sourceSize(name) : (sizes.get(name) ?? 0)))
      )
      if (size === 0) unsized.push(subtopology)
      else for (const name of subtopology.repartitionSinkTopics) if (!sizes.has(name)) sizes.set(name, size)
    }
    if (unsized.length === 0 || unsized.length === waiting.length) return sizes
    waiting = unsized
  }
}

export const largest = (sizes: readonly number[]): number => sizes.reduce((max, size) => Math.max(max, size), 0)
