import { computed, effect, signal } from '@preact/signals'
import { api, changes } from './api.ts'
import { after, isVisible, nowMs } from './clock.ts'

interface Session {
  /** Null until the user has logged in. */
  readonly principal: string | null
  readonly canLogIn: boolean
  readonly readOnly: boolean
  readonly nodeId: number
  readonly clusterId: string
  readonly version: string
}

/** This interval plus the timeout must be under 2 s, so that an unresponsive broker is reported within that time. */
const PAUSE_MS = 500
const TIMEOUT_MS = 1200
/**
 * How long to wait before giving up on a request. This is longer than the timeout that triggers the notice, so that a
 * slow response can still arrive and clear the notice.
 */
const GIVE_UP_MS = 5000

/** The logged-in user and the broker that serves the page. Undefined until the first response. */
export const session = signal<Session | undefined>(undefined)

/** The time when the broker that serves this page stopped responding. */
export const lostSinceMs = signal<number | undefined>(undefined)

export const isConnected = computed(() => lostSinceMs.value === undefined)

/** Polls the broker and the login state. Streaming would tie up one of the six connections that browser tabs share. */
export function watchConnection(): void {
  effect(() => {
    // Rerun after every change, so that a login or logout is shown immediately.
    void changes.value
    if (!isVisible.value && session.peek() !== undefined) return undefined
    const stop = new AbortController()
    void beat(stop.signal)
    return () => stop.abort()
  })
}

async function beat(stop: AbortSignal): Promise<void> {
  const askedMs = nowMs()
  const markLost = (): void => {
    if (!stop.aborted) lostSinceMs.value ??= askedMs
  }
  const cancel = after(TIMEOUT_MS, markLost)
  try {
    const response = await api.get<Session>('session', AbortSignal.any([stop, AbortSignal.timeout(GIVE_UP_MS)]))
    if (JSON.stringify(response) !== JSON.stringify(session.peek())) session.value = response
    lostSinceMs.value = undefined
  } catch {
    markLost()
  }
  cancel()
  if (!stop.aborted && isVisible.peek()) after(PAUSE_MS, () => void beat(stop))
}
