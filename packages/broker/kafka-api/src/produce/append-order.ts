import type { ClientConnection } from '../requests/request-context.ts'

/** Keeps a connection's appends in order, even if one of them waits for a coordinator or the schema registry. */
export class AppendOrder {
  /** For each connection, a promise that resolves when the last waiting request has appended its batches. */
  readonly #tails = new WeakMap<ClientConnection, Promise<void>>()

  /**
   * Calls `prepare` once the connection's earlier requests have appended their batches. Returns a promise only if there
   * is something to wait for. The caller must append as soon as that promise resolves.
   */
  next<Ready extends object>(
    connection: ClientConnection,
    prepare: () => Ready | Promise<Ready>
  ): Ready | Promise<Ready> {
    const earlier = this.#tails.get(connection)
    const ready = earlier === undefined ? prepare() : earlier.then(prepare)
    if (ready instanceof Promise) this.#hold(connection, ready)
    return ready
  }

  /** Later requests resume one microtask after the caller does, so that the caller's batches are appended first. */
  #hold(connection: ClientConnection, ready: Promise<object>): void {
    const tail = ready.then(
      () => {},
      () => {}
    )
    this.#tails.set(connection, tail)
    void tail.then(() => {
      if (this.#tails.get(connection) === tail) this.#tails.delete(connection)
    })
  }
}
