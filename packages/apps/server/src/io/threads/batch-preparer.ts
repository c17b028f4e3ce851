import { asError, entryFile, ok, type Result, ShortageRetry, silentLogger } from '@gregor/base'
import type { BatchRules, RecordsFault } from '@gregor/protocol'
import { nodeClock, nodeScheduler } from '../node-ports.ts'
import { WorkerThread } from './worker-thread.ts'

export interface PreparationTask {
  readonly batch: Uint8Array<ArrayBuffer>
  readonly rules: BatchRules
  readonly unpackedBytesMax: number
}
/** The value is undefined if the batch is unchanged. */
export type PreparedBatch = Result<Uint8Array<ArrayBuffer> | undefined, RecordsFault>

interface Job extends Omit<PreparationTask, 'batch'> {
  readonly batch: Buffer
  readonly resolve: (prepared: Result<Buffer, RecordsFault>) => void
  readonly reject: (error: Error) => void
}

/** The limit on bytes in flight, set high enough to keep the worker busy. A larger batch is sent on its own. */
const WINDOW_BYTES = 4 * 1024 * 1024
/** An idle worker exits after this time to free its memory. Starting a new one takes about 100 ms. */
const IDLE_MS = 300_000

/**
 * Runs `prepareBatch` in a worker thread. If the worker dies, its batches are rejected, and the next batch starts a new
 * worker. If a worker cannot be started for lack of file descriptors or memory, batches wait.
 */
export class BatchPreparer {
  readonly #thread: WorkerThread<PreparationTask, PreparedBatch>
  readonly #retry = new ShortageRetry({ clock: nodeClock, scheduler: nodeScheduler, logger: silentLogger })
  readonly #queue: Job[] = []
  #startedBytes = 0

  constructor(entry = entryFile(import.meta.url, 'batch-worker')) {
    this.#thread = new WorkerThread(entry, IDLE_MS)
    this.#retry.waitUpTo(Infinity)
  }

  readonly prepare = (
    batch: Buffer,
    rules: BatchRules,
    unpackedBytesMax: number
  ): Promise<Result<Buffer, RecordsFault>> =>
    new Promise((resolve, reject) => {
      this.#queue.push({ batch, rules, unpackedBytesMax, resolve, reject })
      this.#startNext()
    })

  close(): Promise<void> {
    this.#retry.waitUpTo(0)
    return this.#thread.close()
  }

  #startNext(): void {
    for (let job = this.#queue[0]; job !== undefined; job = this.#queue[0]) {
      if (this.#startedBytes > 0 && this.#startedBytes + job.batch.length > WINDOW_BYTES) return
      this.#queue.shift()
      void this.#start(job)
    }
  }

  async #start({ batch, rules, unpackedBytesMax, resolve, reject }: Job): Promise<void> {
    this.#startedBytes += batch.length
    const attempt = (): Promise<PreparedBatch> => {
      const task: PreparationTask = { batch: new Uint8Array(batch), rules, unpackedBytesMax }
      return this.#thread.ask(task, [task.batch.buffer])
    }
    try {
      const prepared = await this.#retry.run('thread', attempt)
      resolve(prepared.ok ? ok(prepared.value === undefined ? batch : Buffer.from(prepared.value.buffer)) : prepared)
    } catch (error) {
      reject(asError(error))
    }
    this.#startedBytes -= batch.length
    this.#startNext()
  }
}
