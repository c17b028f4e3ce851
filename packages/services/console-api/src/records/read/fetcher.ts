import { PartitionIndex } from '@gregor/base'
import { checked, fetchRecords, KafkaError, listOffsets, logPlace } from '@gregor/client'
import { httpErrorOf, type HttpRequest } from '@gregor/http'
import type { TopicImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { FetchBatches } from './slices.ts'

/** Together long enough for a new leader. */
const RETRIES_MAX = 20
const RETRY_MS = 200

/** Fetches as a consumer does, with the rights and quotas of the caller, and follows leaders that move. */
export function createFetcher(
  { node, session, signal }: HttpRequest,
  topic: TopicImage,
  readCommitted: boolean
): FetchBatches {
  const fetchOnce: FetchBatches = async (partition, offset, bytesMax) => {
    const name = `${topic.name}-${partition}`
    const leader = node.metadata.image.partition(topic.id, PartitionIndex(partition))?.leader
    if (leader === undefined)
      throw new KafkaError(`${name} does not exist`, { code: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION })
    if (leader < 0) throw new KafkaError(`${name} has no leader; \`gregor why ${name}\` explains it`)
    const connection = await session.cluster.broker(leader)
    const options = { waitMs: 0, bytesMax, readCommitted }
    const [fetched] = await fetchRecords(connection, [{ topic: topic.name, partition, offset }], options)
    if (fetched?.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      // Retention may pass a reader. What it has deleted is a gap like any other.
      const starts = await listOffsets(session.cluster, [{ topic: topic.name, partition }], logPlace.earliest)
      const start = starts.get(name)?.offset ?? -1
      if (start > offset) return { bytes: Buffer.alloc(0), batches: [], startOffset: start, nextOffset: start }
    }
    checked(fetched?.errorCode ?? ErrorCode.NONE, `${name} cannot be read at offset ${offset}`)
    if (fetched === undefined || fetched.nextOffset <= offset) {
      throw new KafkaError(
        `${name} gives no records at offset ${offset} now: a quota or an open transaction holds them back`
      )
    }
    const { records, logStartOffset, nextOffset } = fetched
    return { bytes: records.bytes, batches: records.batches, startOffset: logStartOffset, nextOffset }
  }

  // All partitions share the patience, or each of a dead broker's would be waited for.
  let retries = 0
  return async (partition, offset, bytesMax) => {
    for (let isRetry = false; ; isRetry = true) {
      try {
        const fetched = await fetchOnce(partition, offset, bytesMax)
        if (isRetry) retries = 0
        return fetched
      } catch (error) {
        if (signal.aborted || httpErrorOf(error).status !== 503 || retries++ >= RETRIES_MAX) throw error
        await session.pause(RETRY_MS, signal)
      }
    }
  }
}
