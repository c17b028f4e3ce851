import type { ClientConnection } from '../requests/request-context.ts'

/**
 * Keeps the requests of a connection in the order in which they arrived, even when one of them first has to wait for a transaction
 * coordinator or the schema registry: a producer's batches must not overtake each other.
 */
export class AppendOrder {
  /** Resolves when the last waiting request of a connection has appended. */
  readonly #tails = new WeakMap<ClientConnection, Promise<void>>()

  /**
   * Calls `prepare` when the earlier requests of the connection have appended. Returns a promise only when something has to wait;
   * the caller appends as soon as it resolves.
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

  /** Later requests wait one step longer than the caller, which therefore appends first. */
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
