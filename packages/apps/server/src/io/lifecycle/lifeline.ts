import type { Socket } from 'node:net'

/**
 * A parent sets this variable if it holds the other end of the broker's standard input. The kernel closes that end
 * however the parent exits, even on SIGKILL.
 */
export const LIFELINE_VARIABLE = 'GREGOR_STOP_WITH_INPUT'

/** No process is left to kill a broker whose shutdown hangs, so it does that itself. */
const GRACE_MS = 20_000

/** Stops this process as SIGTERM would once its parent has exited, if the parent asked for that. */
export function followLifeline(): void {
  if (process.env[LIFELINE_VARIABLE] === undefined) return
  // The children of this process have a different input.
  Reflect.deleteProperty(process.env, LIFELINE_VARIABLE)
  const input = process.stdin as Socket
  input.on('error', () => {})
  input.once('close', () => {
    process.kill(process.pid, 'SIGTERM')
    setTimeout(() => process.kill(process.pid, 'SIGKILL'), GRACE_MS).unref()
  })
  input.resume().unref()
}
