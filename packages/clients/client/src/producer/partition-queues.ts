import { BatchBuilder, type NewRecord } from '@gregor/protocol'

/** Bytes that may be queued; more make the reader of the input wait. */
const WAITING_BYTES_MAX = 32 << 20
/** About the size of a record without key and value. */
const RECORD_OVERHEAD_BYTES = 16

interface Queue {
  readonly batches: BatchBuilder[]
  inFlight: number
}

export interface PartitionQueuesOptions {
  /** Writes one batch; resolves when it is acknowledged. */
  readonly write: (partition: number, batch: BatchBuilder) => Promise<void>
  readonly batchBytesMax: number
  /** Batches of one partition that may be in flight. */
  readonly inFlightMax: number
}

/**
 * Records queued for their partitions. Full batches are written at once; another one waits for those before it, and grows in the
 * meantime.
 */
export class PartitionQueues {
  /** Rejects when a batch could not be written, after the other batches in flight have succeeded or failed. */
  readonly failed: Promise<never>
  readonly #options: PartitionQueuesOptions
  readonly #queues = new Map<number, Queue>()
  #waitingBytes = 0
  #writing = 0
  #failure: { readonly error: unknown } | undefined
  /** Called after each success or failure. */
  #wake: (() => void) | undefined

  #fail: (error: unknown) => void = () => {}

  constructor(options: PartitionQueuesOptions) {
    this.#options = options
    this.failed = new Promise((_, reject) => {
      this.#fail = reject
    })
    // It may not be awaited.
    this.failed.catch(() => {})
  }

  /** Queues a record, and keeps only its bytes. `room` or `end` start to write it. Returns the number of bytes. */
  add(partition: number, record: NewRecord): number {
    let queue = this.#queues.get(partition)
    if (queue === undefined) this.#queues.set(partition, (queue = { batches: [], inFlight: 0 }))
    const { batchBytesMax } = this.#options
    const bytes = RECORD_OVERHEAD_BYTES + (record.key?.length ?? 0) + (record.value?.length ?? 0)
    let batch = queue.batches.at(-1)
    if (batch === undefined) queue.batches.push((batch = new BatchBuilder()))
    else if (batch.bytes + bytes > batchBytesMax) {
      // What follows a full batch is probably full as well.
      queue.batches.push((batch = new BatchBuilder({ bytesExpected: batchBytesMax })))
    }
    const before = batch.bytes
    batch.add(record)
    const added = batch.bytes - before
    this.#waitingBytes += added
    return added
  }

  /** Starts to write the queued records; resolves when there is room for more. Rejects when a batch could not be written. */
  async room(): Promise<void> {
    this.#start()
    await this.#until(() => this.#waitingBytes < WAITING_BYTES_MAX)
  }

  /** Resolves when everything is written. */
  async end(): Promise<void> {
    this.#start()
    await this.#until(() => this.#writing === 0)
  }

  #start(): void {
    for (const [partition, queue] of this.#queues) this.#writeNext(partition, queue)
  }

  #writeNext(partition: number, queue: Queue): void {
    const { batches } = queue
    while (this.#failure === undefined && queue.inFlight < this.#options.inFlightMax) {
      // Only the last batch may grow.
      if (batches.length === 0 || (batches.length === 1 && queue.inFlight > 0)) return
      void this.#writeOne(partition, queue, batches.shift()!)
    }
  }

  async #writeOne(partition: number, queue: Queue, batch: BatchBuilder): Promise<void> {
    queue.inFlight++
    this.#writing++
    try {
      await this.#options.write(partition, batch)
      this.#waitingBytes -= batch.bytes
    } catch (error) {
      this.#failure ??= { error }
    }
    queue.inFlight--
    this.#writing--
    this.#writeNext(partition, queue)
    if (this.#failure !== undefined && this.#writing === 0) this.#fail(this.#failure.error)
    this.#wake?.()
  }

  async #until(reached: () => boolean): Promise<void> {
    while (this.#failure === undefined && !reached()) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
    if (this.#failure !== undefined) await this.failed
  }
}
