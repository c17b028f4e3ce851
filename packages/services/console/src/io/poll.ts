import { effect } from '@preact/signals'
import { changes } from './api.ts'
import { after, isVisible } from './clock.ts'
import { isConnected } from './connection.ts'

/** A request that gets no response within this time is aborted to free its connection. */
const GIVE_UP_MS = 40_000

export interface Poll {
  readonly again: () => void
  readonly stop: () => void
}

/**
 * Runs `read` immediately, and again `everyMs` after each run completes. Runs never overlap. `read` also runs after a
 * change, when the tab becomes visible, and when the broker starts responding again. If `everyMs` is 0, `read` is
 * repeated only after a change or a failure. `read` returns whether it succeeded.
 */
export function poll(read: (abort: AbortSignal) => Promise<boolean>, everyMs: number): Poll {
  const stopped = new AbortController()
  let cancelTimer = (): void => {}
  let isReading = false
  let isWanted = false
  let hasFailed = false

  async function run(): Promise<void> {
    isWanted = isReading
    if (isReading || stopped.signal.aborted) return
    cancelTimer()
    isReading = true
    hasFailed = !(await read(AbortSignal.any([stopped.signal, AbortSignal.timeout(GIVE_UP_MS)])))
    isReading = false
    if (isWanted) again()
    else if (everyMs > 0) cancelTimer = after(everyMs, resume)
  }
  const again = (): void => void run()
  function resume(): void {
    if (isVisible.value && isConnected.value && !isReading && (everyMs > 0 || hasFailed)) again()
  }

  const subscriptions = [changes.subscribe(again), effect(resume)]
  return {
    again,
    stop() {
      stopped.abort()
      cancelTimer()
      for (const unsubscribe of subscriptions) unsubscribe()
    }
  }
}
