import { err, ok, type Result } from '@gregor/base'
import type { SharePartitionKey } from '@gregor/coordinator'
import {
  batchesOf,
  ErrorCode,
  errorInfo,
  type KafkaRecord,
  openRecords,
  ProtocolError,
  recordAt,
  skimRecord
} from '@gregor/protocol'
import type { OffsetRange } from '../core/record-range.ts'
import type { GroupRules } from '../core/rules.ts'
import type { SharePorts } from '../ports.ts'
import { readLog } from '../read-log.ts'
import type { Obstacle } from './find-target.ts'

/** The size limit for one read, both before and after decompression. A single batch may exceed the limit. */
const BYTES_MAX = 256 * 1024
const HEADERS_MAX = 10_000
/** The size of the copies after which a read ends within a batch. */
const COPIES_BYTES_MAX = 1024 * 1024

export interface Copies {
  readonly records: ReadonlyMap<number, KafkaRecord>
  /** The last offset that was read. Any missing records up to this offset are gone, damaged or too large. */
  readonly lastOffset: number
}

/** Reads the first records in the given ranges. The ranges must be sorted. */
export async function readCopies(
  replicas: SharePorts['replicas'],
  key: SharePartitionKey,
  ranges: readonly OffsetRange[],
  { batchBytesMax, letterBytesMax }: Pick<GroupRules, 'batchBytesMax'> & { readonly letterBytesMax: number }
): Promise<Result<Copies, Obstacle>> {
  const fetchOffset = ranges[0]!.firstOffset
  const read = await readLog(replicas, key, { fetchOffset, maxBytes: BYTES_MAX, readCommitted: false })
  const records = new Map<number, KafkaRecord>()
  if (read.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE)
    return ok({ records, lastOffset: Math.max(fetchOffset, read.logStartOffset - 1) })
  // A new leader does not know the high watermark immediately, and reads from tiered storage take time.
  if (read.errorCode !== ErrorCode.NONE || read.records.length === 0) {
    const reason = errorInfo(read.errorCode || ErrorCode.OFFSET_NOT_AVAILABLE).message
    return err({ problem: `the record at offset ${fetchOffset} cannot be read: ${reason}`, isTransient: true })
  }
  const isWanted = (first: number, last: number): boolean =>
    ranges.some(({ firstOffset, lastOffset }) => firstOffset <= last && first <= lastOffset)
  let lastOffset = fetchOffset
  let bytes = 0
  let copiedBytes = 0
  for (const batch of batchesOf(read.records)) {
    if (bytes >= BYTES_MAX) break
    lastOffset = batch.lastOffset
    if (!isWanted(batch.baseOffset, batch.lastOffset)) continue
    try {
      const reader = openRecords(read.records, batch, Math.max(batchBytesMax, batch.sizeBytes))
      bytes += reader.remaining
      for (let left = batch.count; left > 0; left--) {
        const record = skimRecord(reader)
        const offset = batch.baseOffset + record.offsetDelta
        if (offset > ranges.at(-1)!.lastOffset) break
        const fits = record.length <= letterBytesMax && record.headerCount <= HEADERS_MAX
        if (offset < fetchOffset || !fits || !isWanted(offset, offset)) continue
        // A view would keep the whole batch in memory while the dead letters are being written.
        records.set(offset, recordAt(reader.buffer, record, batch, { copies: true }))
        copiedBytes += record.length
        if (copiedBytes >= COPIES_BYTES_MAX) return ok({ records, lastOffset: offset })
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
    }
  }
  return ok({ records, lastOffset })
}
