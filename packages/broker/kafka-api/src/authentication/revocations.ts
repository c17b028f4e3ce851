/** Calls `onRevoked` when the credential is revoked, or immediately if it already was. Returns a cancel function. */
export type WatchRevocation = (onRevoked: () => void) => () => void

interface Watch {
  readonly isRevoked: () => boolean
  readonly onRevoked: () => void
}

/** Tracks logins that depend on a credential stored in the metadata. The logins are keyed by credential name. */
export class Revocations {
  readonly #watches = new Map<string, Set<Watch>>()

  watcher(name: string, isRevoked: () => boolean): WatchRevocation {
    return (onRevoked) => {
      // The credential may have been revoked while the client was logging in.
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

  /** Ends every session that uses a credential that a metadata change has revoked. */
  check(name: string): void {
    for (const { isRevoked, onRevoked } of this.#watches.get(name) ?? []) if (isRevoked()) onRevoked()
  }
}
