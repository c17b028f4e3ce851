import { asError, onAbort } from '@gregor/base'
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
  /** Returns more records, at the moment when they are appended. */
  readonly turn?: () => Promise<readonly PlacedRecord[]>
}

/** Passes batches from the loop that reads a source to the loop that writes transactions. */
export class BatchQueue {
  readonly #filled: Alarm
  readonly #emptied: Alarm
  readonly #closing = new AbortController()
  #batches: EncodedBatch[] = []
  #bytes = 0

  constructor(pause: ClientContext['pause']) {
    this.#filled = new Alarm(pause)
    this.#emptied = new Alarm(pause)
  }

  get isClosed(): boolean {
    return this.#closing.signal.aborted
  }

  get closed(): AbortSignal {
    return this.#closing.signal
  }

  /** A closed queue drops the batch, and the next instance of the task reads it again. */
  add(batch: EncodedBatch): void {
    if (this.isClosed) return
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

  /** Lets the writer run `step` after the waiting batches, and append its result. Rejects if the queue is closed first. */
  inTurn(step: () => PlacedRecord[] | Promise<PlacedRecord[]>): Promise<void> {
    return new Promise((resolve, reject) => {
      const forget = onAbort(this.closed, () => reject(new Error('The task has stopped.')))
      const turn = async (): Promise<PlacedRecord[]> => {
        forget()
        try {
          const records = this.isClosed ? [] : await step()
          if (this.isClosed) reject(new Error('The task has stopped.'))
          else resolve()
          return records
        } catch (error) {
          reject(asError(error))
          return []
        }
      }
      this.add({ records: [], offsets: [], turn })
    })
  }

  /** Returns all waiting batches. If there are none, it waits for one until the time is up or the queue is closed. */
  async take(waitMs = LONG_WAIT_MS): Promise<EncodedBatch[]> {
    if (this.#batches.length === 0 && !this.isClosed) {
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
    this.#closing.abort()
    this.#filled.ring()
    this.#emptied.ring()
  }
}
