import { partitionFor } from '../runtime/partition-for.ts'

/**
 * The masked and the absolute value of a negative hash add up to 2^31. So Kafka put all keys of one masked partition into
 * the same other partition, and the other way round.
 */
export const partnerOf = (partition: number, partitionCount: number): number => (2 ** 31 - partition) % partitionCount

/** Returns Kafka's partition for a key, if it differs from the one that a cluster with masked hashes uses. */
export function misplacedIn(key: string, partitionCount: number): number | undefined {
  const partition = partitionFor(key, partitionCount, 'kafka')
  return partition === partitionFor(key, partitionCount, 'masked') ? undefined : partition
}
