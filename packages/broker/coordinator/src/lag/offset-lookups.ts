import { type Clock, LruMap } from '@gregor/base'

export interface PartitionClient {
  readonly topicId: string
  readonly partition: number
  readonly clientId: string
  readonly clientHost: string
}

export interface OffsetLookup {
  /** -1 if the offset is unknown. */
  readonly offset: number
  readonly ageMs: number
}

const CLIENTS_MAX = 20_000
const LOOKUPS_MAX = 8
/** Lookups within this period count as simultaneous, so their order says nothing about where the client started. */
export const SIMULTANEOUS_MS = 1000
/**
 * Lookups by the console are ignored. It polls the offsets of all partitions, so its entries would evict those of
 * consumers.
 */
const CONSOLE_CLIENT_ID = 'gregor-console'

export const clientKey = ({ topicId, partition, clientId, clientHost }: PartitionClient): string =>
  `${topicId} ${partition} ${clientHost} ${clientId}`

/**
 * The offsets that this broker, as a partition leader, has returned in ListOffsets responses. A consumer without a
 * committed offset sends that request to apply its auto.offset.reset, which brokers cannot see in any other way.
 */
export class OffsetLookups {
  readonly #clock: Clock
  readonly #lookups = new LruMap<{ connectionId: number; offset: number; atMs: number }[]>(CLIENTS_MAX)

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Keeps only a connection's first lookups, because a consumer may later query the end offset to compute its lag. */
  note(client: PartitionClient, connectionId: number, offset: number): void {
    // Requests from brokers have no client address.
    if (client.clientHost === '/' || client.clientId === CONSOLE_CLIENT_ID) return
    const [key, atMs] = [clientKey(client), this.#clock.monotonicMs()]
    const lookups = this.#lookups.get(key) ?? []
    const isKnown = lookups.some(
      (known) => known.connectionId === connectionId && (known.offset === offset || atMs - known.atMs > SIMULTANEOUS_MS)
    )
    if (isKnown) return
    lookups.push({ connectionId, offset, atMs })
    // Replace the evicted lookups with one entry whose offset is unknown, so that a later lookup is not mistaken for
    // the first one.
    if (lookups.length > LOOKUPS_MAX) lookups.splice(0, 2, { ...lookups[1]!, offset: -1 })
    this.#lookups.set(key, lookups)
  }

  /** Returns a client's lookups, oldest first. */
  of(client: PartitionClient): OffsetLookup[] {
    const nowMs = this.#clock.monotonicMs()
    const lookups = this.#lookups.get(clientKey(client)) ?? []
    return lookups.map(({ offset, atMs }) => ({ offset, ageMs: Math.round(nowMs - atMs) }))
  }
}
