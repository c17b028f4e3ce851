import type { PartitionHistory } from '../history/partition-history.ts'
import type { Send } from '../history/sends.ts'

export interface QueuedBatch {
  readonly send: Send
  readonly giveUpAtMs: number
  inFlight: boolean
  /** The broker that the batch was last sent to, or -1 if it has not been sent. */
  sentTo: number
  /** True once the batch is acknowledged, permanently rejected or abandoned. Later responses are ignored. */
  over: boolean
}

/** The maximum number of in-flight batches per partition. A leader remembers this many batches per producer. */
export const IN_FLIGHT_MAX = 5

export interface BatchQueue {
  readonly history: PartitionHistory
  readonly batches: QueuedBatch[]
  made: number
  /** The highest acknowledged batch number, or -1 if there is none. */
  ackedMax: number
  nextSequence: number
  pausing: boolean
  /** Number of backoffs since the last acknowledgement. */
  failures: number
}

export const newBatchQueue = (history: PartitionHistory): BatchQueue => ({
  history,
  batches: [],
  made: 0,
  ackedMax: -1,
  nextSequence: 0,
  pausing: false,
  failures: 0
})

/** Removes a batch from the queue. Any later responses for this batch are ignored. */
export function settle(queue: BatchQueue, batch: QueuedBatch): void {
  batch.over = true
  queue.batches.splice(queue.batches.indexOf(batch), 1)
}
