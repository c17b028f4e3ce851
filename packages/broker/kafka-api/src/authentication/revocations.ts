/** Calls `onRevoked` when the credential of a login is withdrawn, at once if it already is. Returns a function that cancels this. */
export type WatchRevocation = (onRevoked: () => void) => () => void

interface Watch {
  readonly isRevoked: () => boolean
  readonly onRevoked: () => void
}

/** The logins that depend on a credential in the metadata, by the name of that credential. */
export class Revocations {
  readonly #watches = new Map<string, Set<Watch>>()

  watcher(name: string, isRevoked: () => boolean): WatchRevocation {
    return (onRevoked) => {
      // The credential may have been withdrawn while the client was logging in.
      if (isRevoked()) {
        onRevoked()
        return () => {}
      }
      const watch = { isRevoked, onRevoked }
      const watches = this.#watches.get(name) ?? new Set()
      this.#watches.set(name, watches.add(watch))
      return () => {
        if (watches.delete(watch) && watches.size === 0) this.#watches.delete(name)
      }
    }
  }

  /** Ends the logins whose credential a change of the metadata has withdrawn. */
  check(name: string): void {
    for (const { isRevoked, onRevoked } of this.#watches.get(name) ?? []) if (isRevoked()) onRevoked()
  }
}
