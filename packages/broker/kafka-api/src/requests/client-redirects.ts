import type { Clock } from '@gregor/base'
import { ApiKey } from '@gregor/protocol'
import type { Replicas } from '@gregor/replication'
import { type ClientConnection, CloseConnection } from './request-context.ts'

/**
 * How long a connection to an isolated broker stays open. This delay grows the longer the broker stays isolated, much
 * like a client's reconnect backoff.
 */
const stayMs = { least: 500, most: 30_000 }

/**
 * How long to keep refusing a client that was looking for a leader. Java clients reconnect after 50 ms, but they take
 * up to 1.2 s to retry a Metadata request. If the broker accepted them sooner, the retry would reach this broker again.
 */
const REFUSAL_MS = 1500
const REFUSED_CLIENTS_MAX = 10_000
const CLIENT_ID_LENGTH_MAX = 100

const recordKeys: ReadonlySet<number> = new Set([ApiKey.Produce, ApiKey.Fetch, ApiKey.ShareFetch])

export interface RedirectedRequest {
  readonly apiKey: number
  readonly clientId: string | null
}

/** A period during which this broker is isolated. */
interface Episode {
  /** When the isolation was first detected. */
  readonly sinceMs: number
  readonly stays: WeakMap<ClientConnection, Stay>
  /** Keyed by address and client id. */
  readonly refusedUntilMs: Map<string, number>
}

interface Stay {
  /** When the connection is due to be closed. */
  readonly dueMs: number
  /**
   * True if the client has produced or fetched on this connection. Such a client is redirected sooner, because a
   * metadata request from it means that it is looking for a leader.
   */
  usedRecords: boolean
}

/**
 * An isolated broker may have lost leadership without knowing it. While the broker is isolated, this class forces
 * producers and consumers to get their metadata from other brokers. An error code would not work, because a client with
 * one open connection simply retries on that connection. Instead, producer and consumer connections are closed
 * periodically. Other connections stay open and new ones are accepted, because this broker might be the only one left.
 */
export class ClientRedirects {
  readonly #replicas: Pick<Replicas, 'isolation'>
  readonly #clock: Clock
  #episode: Episode | undefined

  constructor(ports: { readonly replicas: Pick<Replicas, 'isolation'>; readonly clock: Clock }) {
    this.#replicas = ports.replicas
    this.#clock = ports.clock
  }

  /** Throws CloseConnection if the request must not be served. */
  check({ apiKey, clientId }: RedirectedRequest, connection: ClientConnection): void {
    const isolation = this.#replicas.isolation()
    if (isolation === undefined) {
      this.#episode = undefined
      return
    }
    const nowMs = this.#clock.monotonicMs()
    const episode = (this.#episode ??= { sinceMs: nowMs, stays: new WeakMap(), refusedUntilMs: new Map() })
    const client = `${connection.remoteAddress} ${clientId?.slice(0, CLIENT_ID_LENGTH_MAX)}`
    if (apiKey === ApiKey.ApiVersions && nowMs < (episode.refusedUntilMs.get(client) ?? -Infinity)) throw redirection()
    const usesRecords = recordKeys.has(apiKey)
    if (!usesRecords && !(apiKey === ApiKey.Metadata && isolation === 'cut-off')) return
    const stay = episode.stays.get(connection)
    if (stay === undefined) {
      const dueMs = nowMs + Math.min(stayMs.most, Math.max(stayMs.least, nowMs - episode.sinceMs))
      episode.stays.set(connection, { dueMs, usedRecords: usesRecords })
      return
    }
    stay.usedRecords ||= usesRecords
    const seeksLeader = !usesRecords && stay.usedRecords
    if (seeksLeader) {
      if (episode.refusedUntilMs.size === REFUSED_CLIENTS_MAX) episode.refusedUntilMs.clear()
      episode.refusedUntilMs.set(client, nowMs + REFUSAL_MS)
    }
    if (seeksLeader || nowMs >= stay.dueMs) throw redirection()
  }
}

function redirection(): CloseConnection {
  return new CloseConnection(
    'should get its metadata from another broker: this broker can reach neither the controller nor all in-sync replicas'
  )
}
