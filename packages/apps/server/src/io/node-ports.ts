import { randomBytes, randomInt } from 'node:crypto'
import type { Clock, Random, Scheduler } from '@gregor/base'

/** This process's clocks. */
export const nodeClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now()
}

/** Cryptographic randomness of the host. */
export const nodeRandom: Random = {
  int: (below) => randomInt(below),
  bytes: (count) => randomBytes(count)
}

/** The longest delay of a Node timer (24.8 days); Node replaces longer ones by 1 ms. */
const TIMER_MS_MAX = 2 ** 31 - 1

/** The event loop's timers. Long delays are split, and Infinity never ends. */
export const nodeScheduler: Scheduler = {
  after: (delayMs, task) => {
    // Node truncates fractions, so that the task would run too early.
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
