import type { Clock } from '@gregor/base'
import type { Connection } from '../connection.ts'

/** The fraction of a session's lifetime after which the client logs in again. Java's client waits at least as long. */
const RENEWAL_RATIO = 0.85

/**
 * Logs in, and returns a connection that logs in again before its session expires (KIP-368). `logIn` returns the
 * session's lifetime, or 0 if the session does not expire.
 */
export async function loggedIn(
  connection: Connection,
  clock: Pick<Clock, 'monotonicMs'>,
  logIn: () => Promise<number>
): Promise<Connection> {
  let renewalDueMs = Infinity
  const startSession = async (): Promise<void> => {
    const lifetimeMs = await logIn()
    renewalDueMs = lifetimeMs > 0 ? clock.monotonicMs() + lifetimeMs * RENEWAL_RATIO : Infinity
  }
  await startSession()
  if (renewalDueMs === Infinity) return connection

  let renewal: Promise<void> | undefined
  let waiting = 0
  // A broker accepts no other request during a login. Requests wait for it, and are then sent in their original order.
  function inSession<Value>(send: () => Promise<Value>): Promise<Value> {
    if (renewal === undefined && clock.monotonicMs() < renewalDueMs) return send()
    renewal ??= startSession().catch((error: unknown) => {
      connection.close()
      throw error
    })
    waiting++
    return renewal.then(() => {
      if (--waiting === 0) renewal = undefined
      return send()
    })
  }
  return {
    address: connection.address,
    served: connection.served,
    features: connection.features,
    get open() {
      return connection.open
    },
    request: (api, message, options) => inSession(() => connection.request(api, message, options)),
    send: (api, message, options) => inSession(() => connection.send(api, message, options)),
    close: () => connection.close()
  }
}
