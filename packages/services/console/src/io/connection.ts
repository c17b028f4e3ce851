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

/** The page must report an unresponsive broker within 2 s, so this interval plus the timeout must be below 2 s. */
const PAUSE_MS = 500
const TIMEOUT_MS = 1200
/** This is longer than the timeout that triggers the notice, so that a slow response can still clear the notice. */
const GIVE_UP_MS = 5000

/** The logged-in user and the broker that serves the page. Undefined until the first response. */
export const session = signal<Session | undefined>(undefined)

/** The time when the broker that serves this page stopped responding. */
export const lostSinceMs = signal<number | undefined>(undefined)

export const isConnected = computed(() => lostSinceMs.value === undefined)

/** Polls the broker and the login state. A stream would occupy one of the six connections that all tabs share. */
export function watchConnection(): void {
  effect(() => {
    // Logins and logouts count as changes, so they are shown immediately.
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
