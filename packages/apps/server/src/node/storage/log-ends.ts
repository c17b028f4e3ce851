import type { BrokerId } from '@gregor/base'
import type { LogManager } from '@gregor/log'
import type { MetadataImage } from '@gregor/metadata'
import type { LogEndInput } from '@gregor/rpc'

export function logEndsOf(broker: BrokerId, image: MetadataImage, logs: LogManager): LogEndInput[] {
  return [...image.partitionsOf(broker)].flatMap(({ topicId, partition }) => {
    const log = logs.get(topicId, partition)
    if (log === undefined || log.failure !== undefined) return []
    return [{ topicId, partition, lastEpoch: log.lastEpoch, endOffset: log.logEndOffset }]
  })
}
