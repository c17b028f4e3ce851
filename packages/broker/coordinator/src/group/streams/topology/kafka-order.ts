import { javaHashCode } from '../../../runtime/partition-for.ts'
import type { Subtopology } from './topology.ts'

/**
 * Sorts subtopologies in the order in which Kafka sizes them, which is the iteration order of a Java HashMap of their
 * ids. The order can change the size of a repartition topic. With any other order, an application that moves here from
 * Kafka could find that its existing topics have the wrong size.
 */
export function inKafkaOrder(subtopologies: readonly Subtopology[]): Subtopology[] {
  let buckets = 16
  while (subtopologies.length > buckets * 0.75) buckets *= 2
  const bucketOf = ({ subtopologyId }: Subtopology): number => {
    const hash = javaHashCode(subtopologyId)
    return (hash ^ (hash >>> 16)) & (buckets - 1)
  }
  return subtopologies.toSorted((left, right) => bucketOf(left) - bucketOf(right))
}
