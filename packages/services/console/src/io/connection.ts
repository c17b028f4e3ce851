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

/** Together less than the 2 s in which the page tells of a broker that hangs. */
const PAUSE_MS = 500
const PATIENCE_MS = 1200
/** A slow answer still ends the notice, so the request outlasts the patience. */
const GIVE_UP_MS = 5000

/** Who is logged in, and at which broker. Undefined until the first answer. */
export const session = signal<Session | undefined>(undefined)

/** Since when the broker that serves this page has not answered. */
export const lostSinceMs = signal<number | undefined>(undefined)

export const isConnected = computed(() => lostSinceMs.value === undefined)

/**
 * Asks for the session again and again, which also notices a login that ended. A stream would hold one of the six
 * connections that all tabs share.
 */
export function watchConnection(): void {
  effect(() => {
    // A login or a logout is among the changes, and shows at once.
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
  const cancel = after(PATIENCE_MS, markLost)
  try {
    const answer = await api.get<Session>('session', AbortSignal.any([stop, AbortSignal.timeout(GIVE_UP_MS)]))
    if (JSON.stringify(answer) !== JSON.stringify(session.peek())) session.value = answer
    lostSinceMs.value = undefined
  } catch {
    markLost()
  }
  cancel()
  if (!stop.aborted && isVisible.peek()) after(PAUSE_MS, () => void beat(stop))
}
