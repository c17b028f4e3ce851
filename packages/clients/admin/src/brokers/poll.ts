import type { Session } from '../session.ts'

const POLL_MS = 100

interface Poll<Value> {
  readonly timeoutMs: number
  readonly read: () => Promise<Value>
  readonly isDone: (value: Value) => boolean
}

/** Repeats `read` until its result is final, the timeout expires or the session stops. Returns the last result. */
export async function poll<Value>(
  { clock, pause, stopping }: Session,
  { timeoutMs, read, isDone }: Poll<Value>
): Promise<Value> {
  const deadlineMs = clock.monotonicMs() + timeoutMs
  for (;;) {
    const value = await read()
    if (isDone(value) || stopping.aborted || clock.monotonicMs() >= deadlineMs) return value
    await pause(POLL_MS)
  }
}
