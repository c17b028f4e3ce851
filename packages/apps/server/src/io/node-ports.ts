import { randomBytes, randomInt } from 'node:crypto'
import { performance } from 'node:perf_hooks'
import type { Clock, Random, Scheduler } from '@gregor/base'

export const nodeClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now()
}

export const nodeRandom: Random = {
  int: (below) => randomInt(below),
  bytes: (count) => randomBytes(count)
}

/** The maximum delay of a Node timer (24.8 days). Node replaces longer delays with 1 ms. */
const TIMER_MS_MAX = 2 ** 31 - 1

/** Timers on the event loop. Long delays are split into several timers, and a delay of Infinity never fires. */
export const nodeScheduler: Scheduler = {
  after: (delayMs, task) => {
    // Round up, because Node truncates fractions and would run the task too early.
    let leftMs = Math.ceil(delayMs)
    let timer: NodeJS.Timeout
    const wait = (): void => {
      const stepMs = Math.min(leftMs, TIMER_MS_MAX)
      leftMs -= stepMs
      timer = setTimeout(leftMs > 0 ? wait : task, stepMs)
    }
    wait()
    return { cancel: () => clearTimeout(timer) }
  },
  defer: (task) => void setImmediate(task)
}
