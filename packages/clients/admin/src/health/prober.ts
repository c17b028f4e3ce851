import { addressText } from '@gregor/base'
import { type Address, Cluster, type Connection, KafkaError } from '@gregor/client'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import type { Session } from '../session.ts'

/** How long a broker has to respond before the next broker is asked as well. */
const HEAD_START_MS = 300

/**
 * Opens the connections of one health check. A frozen broker accepts connections and never responds, so ordinary
 * sessions wait for it again on every request. The prober waits for each address only once, and for a shorter time.
 */
export class Prober {
  readonly #session: Session
  readonly #timeoutMs: number
  readonly #failures = new Map<string, KafkaError>()
  readonly #connections = new Set<Connection>()
  readonly #dials = new Set<AbortController>()
  readonly #closed = new AbortController()

  constructor(session: Session, timeoutMs: number) {
    this.#session = session
    this.#timeoutMs = timeoutMs
  }

  /** Returns a session with its own connections. It sends requests for any broker to the first reachable address. */
  sessionAt(bootstrap: readonly Address[]): Session {
    const { cluster, pause } = this.#session
    return {
      ...this.#session,
      cluster: new Cluster({ ...cluster.options, bootstrap, dial: (address) => this.#dial(address) }),
      pause: (delayMs, until) => (this.#closed.signal.aborted ? Promise.reject(ended()) : pause(delayMs, until))
    }
  }

  /** Asks one address after another, without waiting for slow ones. Returns the first successful response. */
  async first<Value>(addresses: readonly Address[], ask: (session: Session) => Promise<Value>) {
    const attempts: Promise<{ address: Address; value: Value }>[] = []
    for (const address of addresses) {
      const session = this.sessionAt([address])
      const asking = session.cluster.at(address).then(() => this.#inTime(address, ask(session)))
      attempts.push(asking.then((value) => ({ address, value })))
      const winner = Promise.any(attempts).catch(() => undefined)
      const found = await this.within(HEAD_START_MS, winner)
      if (found !== undefined) return found
    }
    return Promise.any(attempts).catch(({ errors }: AggregateError) => {
      // An error code from a broker is more informative than a connection failure.
      throw errors.find((error: KafkaError) => error.code !== undefined) ?? errors[0]
    })
  }

  /** Returns undefined if the work takes longer than `delayMs`. */
  async within<Value>(delayMs: number, work: Promise<Value>): Promise<Value | undefined> {
    const done = new AbortController()
    const late = this.#session.pause(delayMs, done.signal).then(() => undefined)
    return Promise.race([work, late]).finally(() => done.abort())
  }

  close(): void {
    this.#closed.abort()
    for (const dial of this.#dials) dial.abort()
    for (const connection of this.#connections) connection.close()
  }

  async #inTime<Value>(address: Address, work: Promise<Value>): Promise<Value> {
    const result = await this.within(
      this.#timeoutMs,
      work.then((value) => ({ value }))
    )
    if (result !== undefined) return result.value
    throw new KafkaError(`${addressText(address)} did not respond within ${this.#timeoutMs} ms`)
  }

  async #dial(address: Address): Promise<Connection> {
    const failure = this.#closed.signal.aborted ? ended() : this.#failures.get(addressText(address))
    if (failure !== undefined) throw failure
    const dial = new AbortController()
    this.#dials.add(dial)
    try {
      return await this.#inTime(address, this.#connect(address, dial.signal))
    } catch (error) {
      if (error instanceof KafkaError) this.#failures.set(addressText(address), error)
      throw error
    }
  }

  async #connect(address: Address, signal: AbortSignal): Promise<Connection> {
    const connection = await this.#session.cluster.options.dial(address, signal)
    this.#connections.add(connection)
    if (signal.aborted) connection.close()
    // Inside a broker, a connection opens without a round trip, so only a response shows that the peer is alive.
    if (this.#session.nodeId !== undefined)
      await connection.request(DescribeClusterApi, { includeClusterAuthorizedOperations: false })
    return connection
  }
}

const ended = (): KafkaError => new KafkaError('the health check has ended', { retriable: false })
