import {
  type Semaphore,
  yieldToEventLoop,
  NO_EPOCH,
  type Offset,
  type PartitionIndex,
  type Scheduler,
  type TopicId
} from '@gregor/base'
import type { LeaderState } from '../core/leader-state.ts'
import type { Led, HostedPartitions } from '../hosted-partitions.ts'

/** This broker is not the partition leader, or has lost leadership. Anything read so far must be discarded. */
export class NotLeaderError extends Error {
  override readonly name = 'NotLeaderError'
}

/** A chunk of this size holds a few thousand records, which a coordinator can load in a few milliseconds. */
const CHUNK_BYTES = 131_072

/** Loads at most one chunk per event-loop iteration, no matter how many partitions are being read. */
export interface ScanScheduler {
  readonly scans: Semaphore
  readonly scheduler: Scheduler
}

/**
 * Reads a partition that this broker leads, from the log start offset to the high watermark. The scan first waits until
 * the leader knows the full committed range. Otherwise a coordinator could miss acknowledged state. (B20)
 */
export async function scan(
  partitions: HostedPartitions,
  where: { readonly topicId: TopicId; readonly partition: PartitionIndex },
  onRecords: (records: Buffer) => void,
  { scans, scheduler }: ScanScheduler
): Promise<void> {
  const led = ledBy(partitions, where, undefined)
  await untilCommittedIsKnown(led)
  const end = led.log.highWatermark
  let next: Offset = led.log.logStartOffset
  while (next < end) {
    ledBy(partitions, where, led.leader)
    const read = await led.log.read(next, { maxBytes: CHUNK_BYTES, upTo: end, minOneBatch: true, checkCrc: true })
    if (read.nextOffset <= next)
      throw new Error(
        `${led.partition.name}: nothing could be read at offset ${next}, although the range ends at ${end}`
      )
    await scans.run(async () => {
      ledBy(partitions, where, led.leader)
      onRecords(read.records)
      await yieldToEventLoop({ scheduler })
    })
    next = read.nextOffset
  }
  ledBy(partitions, where, led.leader)
}

function ledBy(
  partitions: HostedPartitions,
  { topicId, partition }: { readonly topicId: TopicId; readonly partition: PartitionIndex },
  leadership: LeaderState | undefined
): Led {
  const led = partitions.findLed(topicId, partition, NO_EPOCH)
  if (led.ok && (leadership === undefined || led.leader === leadership)) return led
  throw new NotLeaderError(`partition ${partition} of topic ${topicId} is not led by this broker`)
}

function untilCommittedIsKnown({ partition, leader, log }: Led): Promise<void> {
  if (leader.knowsCommitted(log.highWatermark)) return Promise.resolve()
  return new Promise((resolve, reject) => {
    partition.committed.add(leader.epochStartOffset, {
      over: false,
      reached: resolve,
      lost: () =>
        reject(
          new NotLeaderError(
            `this broker lost leadership of ${partition.name} before it had established the high watermark`
          )
        )
    })
  })
}
