import type { Clock } from '@gregor/base'
import { ApiKey } from '@gregor/protocol'
import type { Replicas } from '@gregor/replication'
import { type ClientConnection, CloseConnection } from './request-context.ts'

/** How long a connection may use an isolated broker. The time grows with the isolation, since clients reconnect ever more slowly. */
const stayMs = { least: 500, most: 30_000 }

const recordKeys: ReadonlySet<number> = new Set([ApiKey.Produce, ApiKey.Fetch, ApiKey.ShareFetch])

interface Stay {
  /** When the connection is due to be closed. */
  readonly dueMs: number
  /** If it then asks for metadata, the client looks for a leader, and need not wait that long. */
  usedRecords: boolean
}

/**
 * Makes producers and consumers ask other brokers for metadata while this one may have been replaced as leader without knowing.
 * No error code does that: a client with one open connection asks there again. So their connections are closed from time to time.
 * Other connections stay open, and new ones are served, because this broker may also be the only one left.
 */
export class ClientRedirects {
  readonly #replicas: Pick<Replicas, 'isolation'>
  readonly #clock: Clock
  /** When the isolation was first noticed, and the connections that were used since. */
  #episode: { readonly sinceMs: number; readonly stays: WeakMap<ClientConnection, Stay> } | undefined

  constructor(ports: { readonly replicas: Pick<Replicas, 'isolation'>; readonly clock: Clock }) {
    this.#replicas = ports.replicas
    this.#clock = ports.clock
  }

  /** Throws CloseConnection if the request is not to be served. */
  check(apiKey: number, connection: ClientConnection): void {
    const isolation = this.#replicas.isolation()
    if (isolation === undefined) {
      this.#episode = undefined
      return
    }
    const nowMs = this.#clock.monotonicMs()
    const episode = (this.#episode ??= { sinceMs: nowMs, stays: new WeakMap() })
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
    if (!seeksLeader && nowMs < stay.dueMs) return
    throw new CloseConnection(
      'should ask other brokers for the leaders: this broker reaches neither the controller nor all in-sync replicas'
    )
  }
}
