import { type Clock, LruMap, type Scheduler, type Timer } from '@gregor/base'
import { ChildError } from '@gregor/runtime/children'

export interface LaneLimits {
  /** A task that runs for longer than this is considered slow, and other tasks no longer wait for it. */
  readonly slowMs: number
  /** A task is not started if it has been queued for longer than this. */
  readonly waitMs: number
}

const SLOW_TASKS_MAX = 2
/** One more process is kept for all tasks that are not slow. */
export const TASKS_MAX = SLOW_TASKS_MAX + 1
/** A lane that is only slightly slow, perhaps because the machine is busy, does not have to wait for slow tasks. */
const SLOW_LANE_FACTOR = 8
const SLOW_LANES_REMEMBERED = 1000

/** Calls `onStart` once its process is ready, and rejects if `signal` aborts. */
type Task<Result> = (signal: AbortSignal, onStart: () => void) => Promise<Result>

interface Job {
  readonly task: Task<unknown>
  readonly latestStartMs: number
  readonly resolve: (result: never) => void
  readonly reject: (error: unknown) => void
}

interface Run {
  readonly interrupt: AbortController
  /** `overdue` means that the task was expected to be quick but turned out to be slow. */
  state: 'quick' | 'overdue' | 'slow'
}

/**
 * Decides when tasks start, so that the slow tasks of one lane do not delay other lanes. Each lane runs one task at a
 * time, and the lanes take turns. As long as all tasks are quick, only one runs at a time.
 *
 * Tasks must have no side effects, because a task is restarted later if its process is needed for a quick task.
 */
export class Lanes {
  readonly #ports: { readonly clock: Clock; readonly scheduler: Scheduler }
  readonly #limits: LaneLimits
  readonly #waiting = new Map<string, Job[]>()
  readonly #running = new Map<string, Run>()
  /** Whether the previous task of a lane was slow. */
  readonly #wasSlow = new LruMap<boolean>(SLOW_LANES_REMEMBERED)

  constructor(ports: { readonly clock: Clock; readonly scheduler: Scheduler }, limits: LaneLimits) {
    this.#ports = ports
    this.#limits = limits
  }

  run<Result>(lane: string, task: Task<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const jobs = this.#waiting.get(lane) ?? []
      jobs.push({ task, latestStartMs: this.#ports.clock.monotonicMs() + this.#limits.waitMs, resolve, reject })
      this.#waiting.set(lane, jobs)
      this.#dispatch()
    })
  }

  #dispatch(): void {
    for (const [lane, jobs] of this.#waiting) {
      if (this.#running.has(lane)) continue
      while (jobs[0] !== undefined && this.#ports.clock.monotonicMs() > jobs[0].latestStartMs)
        jobs.shift()!.reject(new ChildError('busy', 'The task has waited too long.'))
      const state = this.#wasSlow.get(lane) ? 'slow' : 'quick'
      if (jobs.length > 0 && this.#makeRoom(state))
        void this.#run(lane, jobs.shift()!, { interrupt: new AbortController(), state })
      if (jobs.length === 0) this.#waiting.delete(lane)
    }
  }

  /** Returns whether a task can start now. If only slow tasks are in a quick one's way, the newest is interrupted. */
  #makeRoom(expected: 'quick' | 'slow'): boolean {
    const runs = [...this.#running.values()]
    const quick = runs.filter(({ state }) => state === 'quick').length
    if (expected === 'quick' ? quick > 0 : runs.length - quick >= SLOW_TASKS_MAX) return false
    if (runs.length < TASKS_MAX) return true
    if (!runs.some(({ interrupt }) => interrupt.signal.aborted))
      runs.findLast(({ state }) => state === 'overdue')!.interrupt.abort()
    return false
  }

  async #run(lane: string, job: Job, run: Run): Promise<void> {
    const { clock, scheduler } = this.#ports
    let timer: Timer | undefined
    let startedAtMs = Infinity
    const onStart = (): void => {
      startedAtMs = clock.monotonicMs()
      timer = scheduler.after(this.#limits.slowMs, () => {
        if (run.state === 'quick') run.state = 'overdue'
        this.#dispatch()
      })
    }
    const again: Job[] = []
    this.#running.set(lane, run)
    try {
      job.resolve((await job.task(run.interrupt.signal, onStart)) as never)
    } catch (error) {
      if (run.interrupt.signal.aborted) again.push(job)
      else job.reject(error)
    }
    timer?.cancel()
    const isSlow = again.length > 0 || clock.monotonicMs() - startedAtMs > SLOW_LANE_FACTOR * this.#limits.slowMs
    if (isSlow || this.#wasSlow.get(lane)) this.#wasSlow.set(lane, isSlow)
    this.#running.delete(lane)
    // Move the lane to the back of the queue.
    const jobs = [...again, ...(this.#waiting.get(lane) ?? [])]
    this.#waiting.delete(lane)
    if (jobs.length > 0) this.#waiting.set(lane, jobs)
    this.#dispatch()
  }
}
