import { closeSync } from 'node:fs'
import { isatty } from 'node:tty'

const standardStreams = [0, 1, 2]

/** SIGHUP means one of two things: the terminal of this process was closed, or somebody asks it to read its file again. */
export function onHangup(actions: { readonly closed: () => void; readonly reload: () => void }): void {
  const terminals = standardStreams.filter((descriptor) => isatty(descriptor))
  process.on('SIGHUP', () => {
    if (terminals.length === 0 || terminals.some((descriptor) => isatty(descriptor))) {
      actions.reload()
      return
    }
    // At the end Node resets the terminals that are still open, and aborts when one is gone.
    process.once('exit', () => terminals.forEach((descriptor) => closeSync(descriptor)))
    actions.closed()
  })
}
