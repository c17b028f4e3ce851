import { sizeText } from '@gregor/base'
import type { LogSizes } from '@gregor/admin/moves'
import type { MetadataImage, PartitionImage } from '@gregor/metadata'

/** `failed` is the result of `unfencedFailures`. The partition must not list those brokers as leader or in sync. */
export function gapsOf(
  partition: PartitionImage,
  image: Pick<MetadataImage, 'brokers' | 'reassignment'>,
  sizes: LogSizes,
  failed: readonly number[] = []
): string[] {
  const { replicas, isr, leader } = partition
  const move = image.reassignment(partition.topicId, partition.partition)
  function reasonOf(id: PartitionImage['leader']): string {
    const broker = image.brokers.get(id)
    if (broker === undefined) return 'is not registered'
    if (broker.fenced) return 'is down'
    if (failed.includes(id)) return 'does not respond'
    if (broker.inControlledShutdown) return 'is stopping'
    if (leader < 0) return 'is waiting for a leader'
    const [ownBytes, leaderBytes] = [sizes(id, partition), sizes(leader, partition)]
    if (leaderBytes === undefined) return 'is not in sync'
    if (ownBytes === undefined) return 'reports no log for this partition'
    const distance = ownBytes < leaderBytes ? `is ${sizeText(leaderBytes - ownBytes)} behind` : 'is catching up'
    return move?.original.includes(id) === false ? `is receiving a new replica and ${distance}` : distance
  }
  // A running replica is not the reason why a partition has no leader.
  const isRunning = (id: PartitionImage['leader']): boolean =>
    image.brokers.get(id)?.fenced === false && !failed.includes(id)
  const down = replicas.filter((id) => !isRunning(id))
  const missing = leader >= 0 ? replicas.filter((id) => !isr.includes(id)) : down.length > 0 ? down : replicas
  return missing.map((id) => `Broker ${id} ${reasonOf(id)}`)
}
