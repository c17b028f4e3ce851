import type { KeyedSemaphore, Offset } from '@gregor/base'
import type { LogRead, PartitionLog } from '@gregor/log'
import { LARGE_BATCH_BYTES } from '../context.ts'

export interface HeldRead extends LogRead {
  /** Must be called when the records are no longer needed. */
  readonly release?: () => void
}

/** Reads records from disk for a follower that is catching up. Only one large batch per log dir is read at a time. */
export async function readBehind(
  log: PartitionLog,
  from: Offset,
  options: { readonly maxBytes: number; readonly largeReads: KeyedSemaphore<string> }
): Promise<HeldRead> {
  const upTo = log.logEndOffset
  // Without the CRC check, the follower would reject damaged records and request them again forever.
  const wanted = { maxBytes: options.maxBytes, upTo, minOneBatch: true, checkCrc: true }
  const read = await log.read(from, { ...wanted, batchBytesMax: LARGE_BATCH_BYTES })
  if (read.neededBytes === undefined) return read
  const release = await options.largeReads.of(log.dir).acquire()
  try {
    return { ...(await log.read(from, wanted)), release }
  } catch (error) {
    release()
    throw error
  }
}
