import { HttpError } from '@gregor/http'
import { BoundedWorker } from '@gregor/schemas'
import type { Done, Task } from '../records/work/tasks.ts'

/** The deadline is generous, because a low-priority worker gets little CPU time on a busy machine. */
const limits = { deadlineMs: 30_000, waitMs: 60_000, idleMs: 60_000, heapMb: 256 }

/** A child process that decompresses, decodes and filters records. It runs only while records are being read. */
export class RecordProcess {
  readonly #worker = new BoundedWorker<Task>(
    new URL(`./record-worker.${import.meta.url.endsWith('.cjs') ? 'cjs' : 'js'}`, import.meta.url),
    limits
  )

  async run(task: Task): Promise<Done> {
    const done = await this.#worker.ask<Done>(task)
    if (done.ok) return done.value
    if (done.error.kind === 'busy') throw new HttpError(503, 'The broker is busy processing other records. Try again.')
    const { partition, from } = task.slice.span
    throw new HttpError(
      422,
      `Reading the records near offset ${from} of partition ${partition} takes too much time or memory. Read them as hex, or use a simpler filter.`
    )
  }

  close(): Promise<void> {
    return this.#worker.close()
  }
}
