import { partitionFor } from '../runtime/partition-for.ts'

/**
 * Returns the other partition in this partition's pair, which the code calls its partner. Partitions form pairs because
 * a negative hash's masked value and absolute value add up to 2^31. Kafka stored each partition's misplaced keys in the
 * other partition of the pair.
 */
export const partnerOf = (partition: number, partitionCount: number): number => (2 ** 31 - partition) % partitionCount

/** Returns the partition that Kafka uses for a key, or undefined if the masked hash selects the same partition. */
export function misplacedIn(key: string, partitionCount: number): number | undefined {
  const partition = partitionFor(key, partitionCount, 'kafka')
  return partition === partitionFor(key, partitionCount, 'masked') ? undefined : partition
}
