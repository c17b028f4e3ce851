import type { Scheduler } from './ports.ts'

/** Calls `task` on abort, or immediately if already aborted. Returns a function that removes the listener. */
export function onAbort(signal: AbortSignal | undefined, task: () => void): () => void {
  if (signal?.aborted === true) task()
  else signal?.addEventListener('abort', task, { once: true })
  return () => signal?.removeEventListener('abort', task)
}

export function pause(scheduler: Scheduler, delayMs: number, until?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const timer = scheduler.after(delayMs, () => {
      forget()
      resolve()
    })
    const forget = onAbort(until, () => {
      timer.cancel()
      resolve()
    })
  })
}

/** Returns the delay before a retry: `minMs` for retry 0, and twice as much for each further retry, up to `maxMs`. */
export function backoffMs(retry: number, { minMs, maxMs }: { readonly minMs: number; readonly maxMs: number }): number {
  return Math.min(minMs * 2 ** retry, maxMs)
}
