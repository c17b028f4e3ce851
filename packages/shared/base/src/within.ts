import type { Scheduler } from './ports.ts'

/** Returns the result of `work`, or undefined if it takes longer than `timeoutMs`. */
export function within<Value>(
  scheduler: Scheduler,
  timeoutMs: number,
  work: Promise<Value>
): Promise<Value | undefined> {
  return new Promise((resolve, reject) => {
    const timer = scheduler.after(timeoutMs, () => resolve(undefined))
    work.finally(() => timer.cancel()).then(resolve, reject)
  })
}
