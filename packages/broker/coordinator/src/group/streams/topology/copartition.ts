import { largest } from './repartition-sizes.ts'
import { type Subtopology, summarize } from './topology.ts'

/**
 * Updates `sizes` so that each repartition topic has the partition count of its copartition group. Returns an error
 * message if the topics of a group cannot have the same count.
 */
export function copartition(
  subtopologies: readonly Subtopology[],
  sizes: Map<string, number>,
  existingSize: (topic: string) => number | undefined
): string | undefined {
  const sizeOf = (name: string): number => existingSize(name) ?? sizes.get(name)!
  const fixed = new Set(
    subtopologies.flatMap(({ repartitionSourceTopics }) =>
      repartitionSourceTopics.filter(({ partitions }) => partitions !== 0).map(({ name }) => name)
    )
  )
  // Kafka applies a fixed size to every copartition group that has only repartition topics, even if the fixed topic is
  // not in that group. Gregor does the same, so that an application gets the same topics on both systems. If the fixed
  // sizes differ, Kafka rejects the topology, whereas Gregor applies each size only to its own copartition group.
  const fixedSizes = new Set(Array.from(fixed, sizeOf))
  const commonFixedSize = fixedSizes.size === 1 ? [...fixedSizes][0] : undefined

  for (const { copartitionGroups, sourceTopics, repartitionSourceTopics } of subtopologies) {
    for (const group of copartitionGroups) {
      const repartitioned = group.repartitionSourceTopics.map((index) => repartitionSourceTopics[index]!.name)
      const [first, ...others] = [
        ...group.sourceTopics.map((index) => sourceTopics[index]!),
        ...repartitioned.filter((name) => fixed.has(name))
      ]
      // If the topics already exist, ignore a fixed size from outside this copartition group. The classic protocol does
      // not apply such a size, and the topics that it created must stay valid.
      const fromOutside = repartitioned.every((name) => existingSize(name) !== undefined) ? undefined : commonFixedSize
      const size = first === undefined ? (fromOutside ?? largest(repartitioned.map(sizeOf))) : sizeOf(first)
      const differing = others.filter((name) => sizeOf(name) !== size)
      if (differing.length > 0) {
        const counts = summarize([first!, ...differing].map((name) => `${name} has ${sizeOf(name)}`))
        return (
          `Topics that are joined must have the same number of partitions, but ${counts}. Give them the same ` +
          'partition count, or repartition one side before the join.'
        )
      }
      for (const name of repartitioned) if (!fixed.has(name)) sizes.set(name, size)
    }
  }
  return undefined
}
