import type { BrokerId, Clock } from '@gregor/base'
import type { MetadataSource } from '../ports.ts'
import type { ClientSoftware } from '../telemetry/client-software.ts'

/** How long a fenced broker remains in Metadata responses. */
const LISTED_MS = 10_000

/**
 * Tracks recently fenced brokers, which stay in Metadata responses for a while. If a broker is missing from the
 * response, librdkafka (2.16) forgets that broker. It also forgets any of the broker's partitions that are moving to a
 * new leader, and then takes a second to look up the new leader.
 */
export class RecentlyFenced {
  readonly #clock: Clock
  readonly #metadata: MetadataSource
  readonly #alive = new Set<BrokerId>()
  readonly #fencedMs = new Map<BrokerId, number>()

  constructor({ metadata, clock }: { readonly metadata: MetadataSource; readonly clock: Clock }) {
    this.#clock = clock
    this.#metadata = metadata
    for (const broker of metadata.image.brokers.keys()) this.#update(broker)
    metadata.onDelta(({ brokers }) => {
      for (const broker of brokers) this.#update(broker)
    })
  }

  isListed(broker: BrokerId, client: ClientSoftware): boolean {
    const fencedMs = this.#fencedMs.get(broker)
    return fencedMs !== undefined && this.#clock.monotonicMs() - fencedMs < LISTED_MS && !keepsListedLeaders(client)
  }

  #update(broker: BrokerId): void {
    if (this.#metadata.image.brokers.get(broker)?.fenced === false) {
      this.#alive.add(broker)
      this.#fencedMs.delete(broker)
    } else if (this.#alive.delete(broker)) {
      this.#fencedMs.set(broker, this.#clock.monotonicMs())
    }
  }
}

/**
 * Starting with version 4.4, the Java share consumer keeps fetching from a dead leader for as long as Metadata
 * responses still list that leader.
 */
function keepsListedLeaders({ name, version }: ClientSoftware): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number)
  return name === 'apache-kafka-java' && (major > 4 || (major === 4 && minor >= 4))
}
