import { buildEndTransactionBatch, buildRecordBatch, ControlRecordType, type NewRecord } from '@gregor/protocol'
import type { Completion, RecordsTransaction, EndTransactionMarker } from './core.ts'
import type { AppendOptions } from './ports.ts'

/** An upper bound on the size of a record in a batch, excluding its key and value. */
const RECORD_OVERHEAD_BYTES = 32

/** An upper bound on the size of a marker's batch. */
const MARKER_BYTES = 128

/** The records of one state change, or a transaction marker. Each append is atomic. */
export interface PendingAppend<Effect> {
  readonly completion: Completion<Effect>
  readonly records: readonly NewRecord[]
  readonly sizeBytes: number
  /** Transactional records and markers each need a batch of their own. */
  readonly transaction?: RecordsTransaction | undefined
  readonly marker?: EndTransactionMarker | undefined
  /** The positions in the undo log before and after the changes made by this append. */
  readonly start: number
  readonly end: number
}

/** Appends that are queued behind the batch in flight. The queue is bounded, so callers must check `isFull` first. */
export class AppendQueue<Effect> {
  private readonly batchBytesMax: number
  private readonly queuedBytesMax: number
  private waiting: PendingAppend<Effect>[] = []
  private waitingBytes = 0

  constructor(options: { readonly batchBytesMax: number; readonly queuedBytesMax: number }) {
    this.batchBytesMax = options.batchBytesMax
    this.queuedBytesMax = options.queuedBytesMax
  }

  get isEmpty(): boolean {
    return this.waiting.length === 0
  }

  get isFull(): boolean {
    return this.waitingBytes >= this.queuedBytesMax
  }

  put(append: PendingAppend<Effect>): void {
    this.waiting.push(append)
    this.waitingBytes += append.sizeBytes
  }

  /** Takes the oldest appends that fit in one batch. An oversized append is sent alone, and the log may reject it. */
  takeBatch(): readonly PendingAppend<Effect>[] {
    let count = 0
    let bytes = 0
    for (const append of this.waiting) {
      const { sizeBytes } = append
      if (count > 0 && (needsOwnBatch(append) || bytes + sizeBytes > this.batchBytesMax)) break
      bytes += sizeBytes
      count++
      if (needsOwnBatch(append)) break
    }
    this.waitingBytes -= bytes
    return this.waiting.splice(0, count)
  }

  takeAll(): readonly PendingAppend<Effect>[] {
    this.waitingBytes = 0
    return this.waiting.splice(0)
  }
}

export function sizeOf(records: readonly NewRecord[]): number {
  let bytes = records.length === 0 ? MARKER_BYTES : 0
  for (const { key, value } of records) bytes += (key?.length ?? 0) + (value?.length ?? 0) + RECORD_OVERHEAD_BYTES
  return bytes
}

/** Combines the appends into one record batch. */
export function toBatch(appends: readonly PendingAppend<unknown>[], nowMs: number): Buffer {
  const [first] = appends
  if (first?.marker !== undefined) return markerBatch(first.marker, nowMs)
  const records = appends.flatMap((append) => append.records)
  if (first?.transaction === undefined) return buildRecordBatch({ records })
  const { producerId, producerEpoch } = first.transaction
  return buildRecordBatch({ records, producerId, producerEpoch, transactional: true })
}

export function optionsOf([first]: readonly PendingAppend<unknown>[]): AppendOptions {
  return { guard: first?.transaction?.guard, transactionVersion: first?.marker?.transactionVersion }
}

function markerBatch(
  { commits, producerId, producerEpoch, coordinatorEpoch }: EndTransactionMarker,
  nowMs: number
): Buffer {
  const type = commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT
  return buildEndTransactionBatch({ type, producerId, producerEpoch, coordinatorEpoch, timestamp: nowMs })
}

function needsOwnBatch({ transaction, marker }: PendingAppend<unknown>): boolean {
  return transaction !== undefined || marker !== undefined
}
