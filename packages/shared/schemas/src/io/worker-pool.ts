import type { Serializable } from 'node:child_process'
import { err, LruMap } from '@gregor/base'
import type { Outcome } from '../types.ts'
import { BoundedWorker, BUSY, CLOSED, type WorkerLimits } from './bounded-worker.ts'

export interface PoolLimits extends WorkerLimits {
  /** A task that runs for longer than this is considered slow, and other tasks no longer wait for it. */
  readonly slowMs: number
}

/** The number of workers for slow tasks. One more worker is kept for all other tasks. */
const SLOW_WORKERS = 2
/** A lane that is only slightly slow, perhaps because the machine is busy, does not have to wait for slow tasks. */
const SLOW_LANE_FACTOR = 8
const SLOW_LANES_REMEMBERED = 1000

interface Job<Task> {
  readonly task: Task
  readonly latestStart: number
  readonly resolve: (outcome: Outcome<never>) => void
  readonly reject: (error: unknown) => void
}

interface Run<Task extends Serializable> {
  readonly worker: BoundedWorker<Task>
  /** `overdue` means that the task was expected to be quick but turned out to be slow. */
  state: 'quick' | 'overdue' | 'slow' | 'interrupted'
}

/**
 * Runs tasks in child processes, so that the slow tasks of one lane do not delay other lanes. Each lane runs one task at
 * a time, and the lanes take turns. As long as all tasks are quick, only one process is started.
 *
 * Tasks must have no side effects, because a task is restarted later if its worker is needed for a quick task.
 */
export class WorkerPool<Task extends Serializable> {
  readonly #limits: PoolLimits
  readonly #workers: readonly BoundedWorker<Task>[]
  readonly #waiting = new Map<string, Job<Task>[]>()
  readonly #running = new Map<string, Run<Task>>()
  /** Whether the previous task of a lane was slow. */
  readonly #wasSlow = new LruMap<boolean>(SLOW_LANES_REMEMBERED)
  #closed = false

  constructor(entry: URL, limits: PoolLimits) {
    this.#limits = limits
    this.#workers = Array.from({ length: SLOW_WORKERS + 1 }, () => new BoundedWorker(entry, limits))
  }

  /** Rejects only if a worker itself fails. Problems with the task are returned in the outcome. */
  async ask<Output>(lane: string, task: Task): Promise<Outcome<Output>> {
    if (this.#closed) return err(CLOSED)
    return new Promise((resolve, reject) => {
      const jobs = this.#waiting.get(lane) ?? []
      jobs.push({ task, latestStart: performance.now() + this.#limits.waitMs, resolve, reject })
      this.#waiting.set(lane, jobs)
      this.#dispatch()
    })
  }

  async close(): Promise<void> {
    this.#closed = true
    for (const { resolve } of [...this.#waiting.values()].flat()) resolve(err(CLOSED))
    this.#waiting.clear()
    await Promise.all(this.#workers.map((worker) => worker.close()))
  }

  #dispatch(): void {
    for (const [lane, jobs] of this.#waiting) {
      if (this.#running.has(lane)) continue
      while (jobs[0] !== undefined && performance.now() > jobs[0].latestStart) jobs.shift()!.resolve(err(BUSY))
      const state = this.#wasSlow.get(lane) ? 'slow' : 'quick'
      const worker = jobs.length > 0 ? this.#workerFor(state) : undefined
      if (worker !== undefined) void this.#run(lane, jobs.shift()!, { worker, state })
      if (jobs.length === 0) this.#waiting.delete(lane)
    }
  }

  /** If a quick task finds every worker occupied by slow tasks, the newest overdue task is interrupted. */
  #workerFor(expected: 'quick' | 'slow'): BoundedWorker<Task> | undefined {
    const runs = [...this.#running.values()]
    const quick = runs.filter(({ state }) => state === 'quick').length
    if (expected === 'quick' ? quick > 0 : runs.length - quick >= SLOW_WORKERS) return undefined
    const free = this.#workers.filter((worker) => !runs.some((run) => run.worker === worker))
    if (free.length > 0) return free.find(({ isStarted }) => isStarted) ?? free[0]
    if (runs.some(({ state }) => state === 'interrupted')) return undefined
    const overdue = runs.findLast(({ state }) => state === 'overdue')!
    overdue.state = 'interrupted'
    overdue.worker.interrupt()
    return undefined
  }

  async #run(lane: string, job: Job<Task>, run: Run<Task>): Promise<void> {
    let timer: NodeJS.Timeout | undefined
    let startedAt = Infinity
    const onSlow = () => {
      if (run.state === 'quick') run.state = 'overdue'
      this.#dispatch()
    }
    const again: Job<Task>[] = []
    this.#running.set(lane, run)
    try {
      const outcome = await run.worker.ask<never>(job.task, () => {
        startedAt = performance.now()
        timer = setTimeout(onSlow, this.#limits.slowMs)
      })
      if (run.state === 'interrupted' && !outcome.ok && !this.#closed) again.push(job)
      else job.resolve(outcome)
    } catch (error) {
      job.reject(error)
    }
    clearTimeout(timer)
    const isSlow = again.length > 0 || performance.now() - startedAt > SLOW_LANE_FACTOR * this.#limits.slowMs
    if (isSlow || this.#wasSlow.get(lane)) this.#wasSlow.set(lane, isSlow)
    this.#running.delete(lane)
    // Move the lane to the back of the queue.
    const jobs = [...again, ...(this.#waiting.get(lane) ?? [])]
    this.#waiting.delete(lane)
    if (jobs.length > 0) this.#waiting.set(lane, jobs)
    this.#dispatch()
  }
}
