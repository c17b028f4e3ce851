import { type ChildProcess, fork, type Serializable } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { err, ok } from '@gregor/base'
import type { Outcome, SchemaFault } from '../types.ts'
import type { Reply } from './serve-tasks.ts'

export interface WorkerLimits {
  /** The time limit for one task, measured from when the worker starts it. */
  readonly deadlineMs: number
  /** A task is not started if it has been queued for longer than this. */
  readonly waitMs: number
  /** An idle worker exits after this time to free its memory. */
  readonly idleMs: number
  readonly heapMb: number
}

export const BUSY: SchemaFault = { kind: 'busy', message: 'The broker is busy with other requests. Try again.' }
export const CLOSED: SchemaFault = { kind: 'busy', message: 'The broker is shutting down. Try another broker.' }

/**
 * Runs one task at a time in a child process whose entry file calls `serveTasks`. If a task exceeds the time or memory
 * limit, the process is killed and the next task starts a new one.
 *
 * A worker thread is not enough, because V8 aborts the whole process when one large allocation exceeds a thread's
 * memory limit.
 */
export class BoundedWorker<Task extends Serializable> {
  readonly #entry: URL
  readonly #limits: WorkerLimits
  #worker: ChildProcess | undefined
  #last: Promise<unknown> = Promise.resolve()
  #idle: NodeJS.Timeout | undefined
  #current: AbortController | undefined
  #closed = false

  constructor(entry: URL, limits: WorkerLimits) {
    this.#entry = entry
    this.#limits = limits
  }

  get isStarted(): boolean {
    return this.#worker !== undefined
  }

  /**
   * Rejects only if the worker itself fails. Problems with the task are returned in the outcome. `onStart` is called
   * when the process is ready and receives the task.
   */
  ask<Output>(task: Task, onStart?: () => void): Promise<Outcome<Output>> {
    const latest = performance.now() + this.#limits.waitMs
    const response = this.#last.then(() => {
      if (this.#closed) return err(CLOSED)
      return performance.now() > latest ? err(BUSY) : this.#run<Output>(task, onStart)
    })
    this.#last = response.catch(() => undefined)
    return response
  }

  /** Ends the running task, which then fails as `busy`. */
  interrupt(): void {
    this.#current?.abort(BUSY)
  }

  async close(): Promise<void> {
    this.#closed = true
    this.#current?.abort(CLOSED)
    await this.#last
    await this.#end()
  }

  async #run<Output>(task: Task, onStart?: () => void): Promise<Outcome<Output>> {
    const { deadlineMs, idleMs } = this.#limits
    const current = (this.#current = new AbortController())
    const { signal } = current
    let deadline: NodeJS.Timeout | undefined
    clearTimeout(this.#idle)
    try {
      const worker = this.#worker ?? (await this.#start(signal))
      deadline = setTimeout(() => current.abort(tooCostly(`${deadlineMs / 1000} s`)), deadlineMs)
      onStart?.()
      // If sending fails, the worker has exited, and the exit handler reports why.
      worker.send(task, () => undefined)
      const [reply] = (await once(worker, 'message', { signal })) as [Reply]
      if ('error' in reply) throw reply.error
      worker.unref()
      worker.channel?.unref()
      this.#idle = setTimeout(() => void this.#end(), idleMs).unref()
      return ok(reply.answer as Output)
    } catch (error) {
      await this.#end()
      if (!signal.aborted) throw error
      if (signal.reason instanceof Error) throw signal.reason
      return err(signal.reason as SchemaFault)
    } finally {
      clearTimeout(deadline)
    }
  }

  async #start(signal: AbortSignal): Promise<ChildProcess> {
    const worker = fork(fileURLToPath(this.#entry), {
      // Run single-threaded. On Linux, lowering the priority affects only one thread, so V8's helper threads would
      // compete with the broker. Also disable fast API calls, which can cause Node 26 to abort (see avoid-node-abort.ts
      // in packages/apps/server).
      execArgv: [`--max-old-space-size=${this.#limits.heapMb}`, '--single-threaded', '--no-turbo-fast-api-calls'],
      serialization: 'advanced',
      stdio: 'ignore'
    })
    const lost = (reason: SchemaFault | Error): void => {
      if (this.#worker !== worker) return
      this.#worker = undefined
      this.#current?.abort(reason)
    }
    this.#worker = worker.on('error', lost).on('exit', (code, killedBy) => lost(this.#reasonOfExit(code, killedBy)))
    await once(worker, 'message', { signal })
    return worker
  }

  #reasonOfExit(code: number | null, signal: NodeJS.Signals | null): SchemaFault | Error {
    if (code === 1) return new Error(`${fileURLToPath(this.#entry)} exited with an error`)
    // The worker receives these signals when they are sent to the broker's process group.
    if (signal === 'SIGINT' || signal === 'SIGTERM' || signal === 'SIGHUP') return CLOSED
    return tooCostly(`${this.#limits.heapMb} MiB`)
  }

  async #end(): Promise<void> {
    const worker = this.#worker
    this.#worker = undefined
    clearTimeout(this.#idle)
    if (worker?.pid === undefined || !worker.kill('SIGKILL')) return
    worker.ref()
    await new Promise((resolve) => worker.once('exit', resolve))
  }
}

const tooCostly = (amount: string): SchemaFault => ({
  kind: 'limit',
  message: `The request needs more than ${amount}. Use a simpler schema or pattern, or send less data at a time.`
})
