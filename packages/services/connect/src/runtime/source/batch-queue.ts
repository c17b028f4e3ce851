import { Alarm, type ClientContext } from '@gregor/client'
import type { SourceBatch } from '../../kit/index.ts'
import type { PlacedRecord } from '../output-topics.ts'
import type { StateRecord } from '../stored-offsets.ts'

/** The source is suspended while this many bytes wait for the writer. */
export const QUEUED_BYTES_MAX = 256 << 10
/** A batch without records also takes memory. */
const BATCH_OVERHEAD_BYTES = 256
const LONG_WAIT_MS = 60_000

export interface EncodedBatch extends Pick<SourceBatch, 'offsets'> {
  readonly records: readonly PlacedRecord[]
  /** Committed with the offsets. */
  readonly state?: readonly StateRecord[]
  readonly onCommitted?: SourceBatch['onCommitted']
}

/** Passes batches from the loop that reads a source to the loop that writes transactions. */
export class BatchQueue {
  readonly #filled: Alarm
  readonly #emptied: Alarm
  #batches: EncodedBatch[] = []
  #bytes = 0
  #isClosed = false

  constructor(pause: ClientContext['pause']) {
    this.#filled = new Alarm(pause)
    this.#emptied = new Alarm(pause)
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** A closed queue drops the batch, and the next instance of the task reads it again. */
  add(batch: EncodedBatch): void {
    if (this.#isClosed) return
    this.#batches.push(batch)
    this.#bytes += batch.records.reduce((sum, { bytes }) => sum + bytes, BATCH_OVERHEAD_BYTES)
    this.#filled.ring()
  }

  /** Adds a batch, and resolves when there is space for another one. */
  async put(batch: EncodedBatch): Promise<void> {
    this.add(batch)
    while (this.#bytes >= QUEUED_BYTES_MAX && !this.isClosed) {
      this.#emptied.reset()
      await this.#emptied.sleep(LONG_WAIT_MS)
    }
  }

  /** Returns all waiting batches. If there are none, it waits for one until the time is up or the queue is closed. */
  async take(waitMs = LONG_WAIT_MS): Promise<EncodedBatch[]> {
    if (this.#batches.length === 0 && !this.#isClosed) {
      this.#filled.reset()
      await this.#filled.sleep(waitMs)
    }
    const batches = this.#batches
    this.#batches = []
    this.#bytes = 0
    this.#emptied.ring()
    return batches
  }

  readonly close = (): void => {
    this.#isClosed = true
    this.#filled.ring()
    this.#emptied.ring()
  }
}
