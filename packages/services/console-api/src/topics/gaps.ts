import { sizeText } from '@gregor/base'
import type { LogSizes } from '@gregor/admin/moves'
import type { MetadataImage, PartitionImage } from '@gregor/metadata'

export function gapsOf(
  partition: PartitionImage,
  image: Pick<MetadataImage, 'brokers' | 'reassignment'>,
  sizes: LogSizes
): string[] {
  const { replicas, isr, leader } = partition
  const move = image.reassignment(partition.topicId, partition.partition)
  function reasonOf(id: PartitionImage['leader']): string {
    const broker = image.brokers.get(id)
    if (broker === undefined) return 'is not registered'
    if (broker.fenced) return 'is down'
    if (broker.inControlledShutdown) return 'is stopping'
    if (leader < 0) return 'is waiting for a leader'
    const [ownBytes, leaderBytes] = [sizes(id, partition), sizes(leader, partition)]
    if (leaderBytes === undefined) return 'is not in sync'
    if (ownBytes === undefined) return 'reports no log for this partition'
    const distance = ownBytes < leaderBytes ? `is ${sizeText(leaderBytes - ownBytes)} behind` : 'is catching up'
    return move?.original.includes(id) === false ? `is receiving a new replica and ${distance}` : distance
  }
  return replicas.filter((id) => leader < 0 || !isr.includes(id)).map((id) => `Broker ${id} ${reasonOf(id)}`)
}
