import { KafkaError, offsetsAt, retry, type TopicPartition } from '@gregor/client'
import { batchesOf, isAbortMarker, isControl, isTransactional } from '@gregor/protocol'
import type { CommandContext } from '../commands/context.ts'
import { readBatches } from '../commands/read-batches.ts'
import { forEachConcurrently } from '../state/task.ts'
import { type Part, PartCollector } from './core/parts.ts'

const SCAN_MS = 10_000
/** Each takes about 300 bytes of memory. */
const PARTS_MAX = 200_000
const LOGS_AT_ONCE = 8

export interface Stretch extends TopicPartition {
  /** Reading begins here at the latest. */
  readonly from: number
  readonly to: number
  /** Reading also begins no later than the first batch with at least this timestamp. */
  readonly sinceMs: number
}

export interface Scan {
  readonly from: number
  /** Below the requested end if the log could not be read, or if time or memory ran out. */
  readonly reached: number
  readonly parts: readonly Part[]
  readonly plainRecords: number
  /** The largest timestamp, or Infinity if the log was not read to its end. */
  readonly newestMs: number
}

/** Reads the transactions in local logs. */
export async function scanLogs({ local, clock }: CommandContext, stretches: readonly Stretch[]): Promise<Scan[]> {
  const deadlineMs = clock.monotonicMs() + SCAN_MS
  const budget = { bytes: Infinity }
  const scans: Scan[] = []
  let markers = 0
  const scan = async ({ topic, partition, from, to, sinceMs }: Stretch): Promise<Scan> => {
    let collector = new PartCollector(false)
    let reached = 0
    let newestMs = -Infinity
    try {
      if (sinceMs < Infinity && from > 0) {
        const [timed] = await retry(local, () =>
          offsetsAt(local.cluster, [{ topic, partition }], Math.max(0, Math.floor(sinceMs)))
        )
        from = Math.min(from, timed!.offset)
      }
      collector = new PartCollector(from === 0)
      reached = from
      await readBatches(local, { topic, partition, offset: from }, { endOffset: to, budget }, ({ bytes }) => {
        for (const batch of batchesOf(bytes)) {
          if (batch.baseOffset >= to) return void (reached = to)
          const isMarker = isControl(batch.attributes) && isTransactional(batch.attributes)
          if (isMarker) markers++
          collector.add(batch, isMarker && !isAbortMarker(bytes, batch.position))
          reached = batch.lastOffset + 1
          newestMs = Math.max(newestMs, batch.maxTimestamp)
        }
        if (markers > PARTS_MAX || clock.monotonicMs() > deadlineMs) budget.bytes = 0
      })
      if (budget.bytes > 0) reached = to
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
    }
    return {
      from,
      reached,
      parts: collector.parts,
      plainRecords: collector.plainRecords,
      newestMs: reached < to ? Infinity : newestMs
    }
  }
  await forEachConcurrently(
    stretches.entries(),
    async ([index, stretch]) => void (scans[index] = await scan(stretch)),
    LOGS_AT_ONCE
  )
  return scans
}
