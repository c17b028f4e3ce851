import { once } from 'node:events'
import { parentPort, Worker } from 'node:worker_threads'
import { err, ok } from '@gregor/base'
import type { Outcome, SchemaFault } from '../types.ts'

export interface WorkerLimits {
  /** For one task, from when the worker begins it. */
  readonly deadlineMs: number
  /** A task that has waited longer for its turn is not begun. */
  readonly waitMs: number
  /** An idle thread ends after this time, and frees its memory. */
  readonly idleMs: number
  readonly heapMb: number
}

const BUSY: SchemaFault = { kind: 'busy', message: 'The broker is busy with other requests. Try again.' }
const CLOSED: SchemaFault = { kind: 'busy', message: 'The broker is shutting down. Try another one.' }

/**
 * A thread that does one task at a time. A task that needs too much time or memory ends the thread, and the next task
 * starts a new one. The worker's file calls `serveTasks`.
 */
export class BoundedWorker<Task> {
  readonly #entry: URL
  readonly #limits: WorkerLimits
  #worker: Worker | undefined
  #last: Promise<unknown> = Promise.resolve()
  #idle: NodeJS.Timeout | undefined
  #current: AbortController | undefined
  #closed = false

  constructor(entry: URL, limits: WorkerLimits) {
    this.#entry = entry
    this.#limits = limits
  }

  /** Rejects only if the worker itself is at fault. */
  ask<Answer>(task: Task): Promise<Outcome<Answer>> {
    const latest = performance.now() + this.#limits.waitMs
    const answer = this.#last.then(() => {
      if (this.#closed) return err(CLOSED)
      return performance.now() > latest ? err(BUSY) : this.#run<Answer>(task)
    })
    this.#last = answer.catch(() => undefined)
    return answer
  }

  async close(): Promise<void> {
    this.#closed = true
    this.#current?.abort(CLOSED)
    await this.#last
    await this.#end()
  }

  async #run<Answer>(task: Task): Promise<Outcome<Answer>> {
    const { deadlineMs, idleMs, heapMb } = this.#limits
    const current = (this.#current = new AbortController())
    const { signal } = current
    let deadline: NodeJS.Timeout | undefined
    clearTimeout(this.#idle)
    try {
      const worker = this.#worker ?? (await this.#start(signal))
      deadline = setTimeout(() => current.abort(tooCostly(`${deadlineMs / 1000} s`)), deadlineMs)
      worker.postMessage(task, [])
      const [answer] = await once(worker, 'message', { signal })
      worker.unref()
      this.#idle = setTimeout(() => void this.#end(), idleMs).unref()
      return ok(answer as Answer)
    } catch (error) {
      await this.#end()
      if ((error as NodeJS.ErrnoException).code === 'ERR_WORKER_OUT_OF_MEMORY') return err(tooCostly(`${heapMb} MiB`))
      if (signal.aborted) return err(signal.reason as SchemaFault)
      throw error
    } finally {
      clearTimeout(deadline)
    }
  }

  async #start(signal: AbortSignal): Promise<Worker> {
    const worker = new Worker(this.#entry, { resourceLimits: { maxOldGenerationSizeMb: this.#limits.heapMb } })
    this.#worker = worker
    // Without a listener, an error between two tasks would end the process.
    worker.on('error', () => {
      if (this.#worker === worker) this.#worker = undefined
    })
    await once(worker, 'message', { signal })
    return worker
  }

  async #end(): Promise<void> {
    const worker = this.#worker
    this.#worker = undefined
    clearTimeout(this.#idle)
    await worker?.terminate()
  }
}

const tooCostly = (amount: string): SchemaFault => ({
  kind: 'limit',
  message: `The work needs more than ${amount}. Use a simpler schema or pattern, or less data at once.`
})

/** The side of the worker. An unexpected error ends the thread, which fails only the current task. */
export function serveTasks(work: (task: never) => unknown): void {
  const port = parentPort!
  port.on(
    'message',
    (task: unknown) => void Promise.resolve(work(task as never)).then((answer) => port.postMessage(answer))
  )
  port.postMessage('ready')
}
