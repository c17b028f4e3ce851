import { checked, KafkaError, partitionText } from '@gregor/client'
import type { CopyContext } from './copy-context.ts'
import { isOldFormat } from './core/batches.ts'
import type { MirrorPartition } from './mirror-partition.ts'
import { oldFormat } from './problems.ts'
import { repair } from './repairs.ts'

/** The partition retries after this time, because the old records may have been deleted by then. */
const RETRY_MS = 5000

/**
 * Stops a partition whose next record has a format older than Kafka 0.11, and finds the offset at which such records
 * end.
 */
export function blockAtOldFormat(context: CopyContext, mirror: MirrorPartition, highWatermark: number): void {
  const { topic, partition, copy } = mirror
  const { broker, epoch } = mirror.route!
  repair(context, mirror, 'cannot find the end of the records in the old format', async (isCurrent) => {
    let [oldOffset, usableOffset] = [copy.nextOffset, highWatermark]
    while (usableOffset - oldOffset > 1) {
      const offset = Math.floor((oldOffset + usableOffset) / 2)
      const [data] = (await broker.queries.read([{ topic, partition, epoch, offset, maxBytes: 1 }])).values()
      if (data?.records == null) throw new KafkaError(`the source returned nothing for ${partitionText(mirror)}`)
      checked(data.errorCode, partitionText(mirror))
      if (isOldFormat(data.records)) oldOffset = offset
      else usableOffset = offset
    }
    if (!isCurrent()) return
    mirror.isBlocked = true
    mirror.fail(oldFormat(mirror, copy.nextOffset, usableOffset), { delayMs: RETRY_MS })
  })
}
