import { LeaderEpoch, Offset } from '@gregor/base'
import { encodeProducerSnapshot, isTiered, type PartitionLog } from '@gregor/log'
import { type MetadataImage, originOf, type PartitionOrigin } from '@gregor/metadata'

/**
 * What has to be done to the log of a restored or undeleted topic before it takes a role; undefined = nothing. The log may be new, or
 * be from before the deletion, with records that were not uploaded and whose offsets are given anew.
 */
export function restartOf(image: MetadataImage, log: PartitionLog): (() => Promise<void>) | undefined {
  const origin = originOf(image, log.identity.topicId)
  const start = origin?.partitions[log.identity.partition]
  if (origin === undefined || start === undefined || log.lastEpoch >= origin.epoch) return undefined
  const { endOffset } = start
  const hasOldTail = log.logEndOffset > endOffset && log.lastEpoch >= 0
  if (log.localStartOffset >= endOffset && !hasOldTail) return undefined
  return restartAt(log, start)
}

/** Empties a log, and continues it after records that only the bucket has. */
export function restartAt(log: PartitionLog, { startOffset, endOffset, epochs }: PartitionOrigin): () => Promise<void> {
  const prefix = {
    endOffset: Offset(endOffset),
    epochs: epochs.map(([epoch, offset]) => ({ epoch: LeaderEpoch(epoch), startOffset: Offset(offset) })),
    // Their sequences went on in the lost tail, their transactions ended there, and another cluster gives their ids to others.
    producerSnapshot: encodeProducerSnapshot([])
  }
  return () => log.tier.restartAfter(prefix, Offset(isTiered(log.config) ? startOffset : endOffset))
}
