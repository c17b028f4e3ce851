import { NO_EPOCH, Offset, PartitionIndex } from '@gregor/base'
import type { PrunableLog } from '@gregor/coordinator'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { OffsetSpec, type ReplicaManager } from '@gregor/replication'

/** Adapts an internal topic, such as `__consumer_offsets`, for use as a coordinator's log. Writes use acks=all. */
export function coordinatorLog(options: {
  readonly topic: string
  readonly nodeId: number
  readonly image: MetadataImage
  readonly replicas: ReplicaManager
  readonly timeoutMs: number
}): PrunableLog {
  const { topic, nodeId, image, replicas, timeoutMs } = options
  const topicId = () => image.topicByName(topic)?.id
  return {
    inheritedPartitions() {
      const partitions = image.topicByName(topic)?.partitions ?? []
      return partitions
        .filter(({ leader, leaderEpoch }) => leader === nodeId && leaderEpoch > 0)
        .filter((led) => !replicas.isOffline(led.topicId, led.partition))
        .map(({ partition }) => partition)
    },
    append(partition, records, done, { guard, transactionVersion } = {}) {
      const id = topicId()
      if (id === undefined) return done(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1)
      const transactionGuard = guard === undefined ? undefined : Offset(guard)
      const entries = [
        { topicId: id, partition: PartitionIndex(partition), records, transactionGuard, transactionVersion }
      ]
      return replicas.append({ acks: -1, timeoutMs, origin: 'coordinator', entries }, ([outcome]) =>
        done(outcome!.errorCode, outcome!.baseOffset)
      )
    },
    async scan(partition, onRecords) {
      const id = topicId()
      if (id === undefined) throw new Error(`${topic} does not exist`)
      await replicas.scan(id, PartitionIndex(partition), onRecords)
    },
    async highWatermark(partition) {
      const id = topicId()
      if (id === undefined) return undefined
      const entry = {
        topicId: id,
        partition: PartitionIndex(partition),
        currentLeaderEpoch: NO_EPOCH,
        timestamp: OffsetSpec.latest
      }
      const { errorCode, offset } = await replicas.listOffset(entry, { readCommitted: false })
      return errorCode === ErrorCode.NONE ? offset : undefined
    },
    async deleteBelow(partition, offset) {
      const id = topicId()
      // The followers apply the new log start offset asynchronously.
      if (id !== undefined)
        await replicas.deleteRecords({ topicId: id, partition: PartitionIndex(partition), offset }, { timeoutMs: 0 })
    }
  }
}
