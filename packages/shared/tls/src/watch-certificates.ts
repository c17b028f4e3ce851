import type { Scheduler, Timer } from '@gregor/base'
import type { ListenerTls } from './listener-tls.ts'

const LOOK_MS = 10_000

/** Looks every 10 s whether the files of these listeners have changed, until it is cancelled. One timer serves all of them. */
export function watchCertificates(listeners: readonly ListenerTls[], scheduler: Scheduler): Timer {
  if (listeners.length === 0) return { cancel: () => {} }
  let timer: Timer | undefined
  let cancelled = false
  const lookLater = (): void => {
    if (!cancelled) timer = scheduler.after(LOOK_MS, () => void look())
  }
  const look = async (): Promise<void> => {
    await Promise.all(listeners.map((listener) => listener.refresh()))
    lookLater()
  }
  lookLater()
  return {
    cancel: () => {
      cancelled = true
      timer?.cancel()
    }
  }
}
