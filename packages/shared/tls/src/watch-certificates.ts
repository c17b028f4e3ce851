import type { Scheduler, Timer } from '@gregor/base'
import type { ListenerTls } from './listener-tls.ts'

const POLL_INTERVAL_MS = 10_000

/** Checks the listeners' certificate files for changes every 10 s until cancelled. All listeners share one timer. */
export function watchCertificates(listeners: readonly ListenerTls[], scheduler: Scheduler): Timer {
  if (listeners.length === 0) return { cancel: () => {} }
  let timer: Timer | undefined
  let cancelled = false
  const pollLater = (): void => {
    if (!cancelled) timer = scheduler.after(POLL_INTERVAL_MS, () => void poll())
  }
  const poll = async (): Promise<void> => {
    await Promise.all(listeners.map((listener) => listener.refresh()))
    pollLater()
  }
  pollLater()
  return {
    cancel: () => {
      cancelled = true
      timer?.cancel()
    }
  }
}
