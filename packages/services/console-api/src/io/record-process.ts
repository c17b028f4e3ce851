import { entryFile, type Scheduler } from '@gregor/base'
import { HttpError } from '@gregor/http'
import { ChildError, ChildPool, sendTask } from '@gregor/runtime/children'
import type { Done, Task } from '../records/work/tasks.ts'

/** A child process that decompresses, decodes and filters records. It runs only while records are being read. */
export class RecordProcess {
  readonly #pool: ChildPool

  constructor(scheduler: Scheduler) {
    this.#pool = new ChildPool(scheduler, {
      entry: entryFile(import.meta.url, 'record-worker'),
      memoryBytes: 256 * 1024 ** 2,
      onlyComputes: true,
      processesMax: 1,
      waitMs: 60_000,
      // The limit is generous, because a low-priority process gets little CPU time on a busy machine.
      timeoutMs: 30_000,
      idleMs: 60_000
    })
  }

  async run(task: Task): Promise<Done> {
    try {
      return await this.#pool.run({}, (child) => sendTask<Done>(child, task))
    } catch (error) {
      if (!(error instanceof ChildError) || error.reason === 'failed') throw error
      if (error.reason === 'busy' || error.reason === 'stopped')
        throw new HttpError(503, 'The broker is busy processing other records. Try again.')
      const { partition, from } = task.slice.span
      throw new HttpError(
        422,
        `Reading the records near offset ${from} of partition ${partition} takes too much time or memory. Read them as hex, or use a simpler filter.`
      )
    }
  }

  close(): Promise<void> {
    return this.#pool.close()
  }
}
