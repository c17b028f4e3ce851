import { closeSync } from 'node:fs'
import { isatty } from 'node:tty'

const standardStreams = [0, 1, 2]

/** SIGHUP means either that the terminal was closed or that an operator wants to reload the config file. */
export function onHangup(actions: { readonly closed: () => void; readonly reload: () => void }): void {
  const terminals = standardStreams.filter((descriptor) => isatty(descriptor))
  process.on('SIGHUP', () => {
    if (terminals.length === 0 || terminals.some((descriptor) => isatty(descriptor))) {
      actions.reload()
      return
    }
    // On exit, Node resets any terminals that are still open, and it crashes if one of them no longer exists.
    process.once('exit', () => terminals.forEach((descriptor) => closeSync(descriptor)))
    actions.closed()
  })
}
