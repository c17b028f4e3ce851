import { LruMap } from '@gregor/base'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { checked } from '../checked.ts'
import type { Cluster } from '../cluster.ts'

const PARTITIONS_MAX = 10_000
const IDLE_PER_PARTITION_MAX = 256
const EPOCH_MAX = 2 ** 15 - 1

export interface ProducerId {
  readonly producerId: number
  readonly producerEpoch: number
}

/** The fields that a leader uses to recognize a resent batch (KIP-98). */
export interface BatchIdentity extends ProducerId {
  readonly baseSequence: number
}

/** Provides a partition writer with the identity of its next batch. Partitions are keyed by `partitionText`. */
export interface IdentitySource {
  acquire(partition: string): Promise<BatchIdentity>
  /** `next` is the identity of the batch that follows the last acknowledged batch. */
  release(partition: string, next: BatchIdentity): void
  /** The batch with this identity failed, but may have been written. */
  discard(partition: string, failed: BatchIdentity): void
}

/** Sequence numbers wrap to 0 after 2^31 - 1. */
export const advance = (identity: BatchIdentity, records: number): BatchIdentity => ({
  ...identity,
  baseSequence: (identity.baseSequence + records) % 2 ** 31
})

/**
 * A pool of idle producer ids that short-lived producers share. A log remembers each id for a day, so using a new id
 * for every HTTP request would exhaust the broker's memory. With a pool, the number of ids in a partition never exceeds
 * the peak number of concurrent writers.
 */
export class ProducerIdPool extends LruMap<BatchIdentity[]> {
  constructor() {
    super(PARTITIONS_MAX)
  }
}

export class IdempotentIds implements IdentitySource {
  readonly #cluster: Cluster
  readonly #pool: ProducerIdPool
  /** A new producer id is shared by all partitions, but each partition may start at sequence 0 only once per id. */
  #fresh: { readonly id: Promise<ProducerId>; readonly usedIn: Set<string> } | undefined

  constructor(cluster: Cluster, pool = new ProducerIdPool()) {
    this.#cluster = cluster
    this.#pool = pool
  }

  async acquire(partition: string): Promise<BatchIdentity> {
    const idle = this.#pool.get(partition)?.pop()
    if (idle !== undefined) return idle
    if (this.#fresh?.usedIn.has(partition) !== false) this.#fresh = { id: this.#allocate(), usedIn: new Set() }
    this.#fresh.usedIn.add(partition)
    return { ...(await this.#fresh.id), baseSequence: 0 }
  }

  release(partition: string, next: BatchIdentity): void {
    const idle = this.#pool.get(partition) ?? []
    if (idle.length < IDLE_PER_PARTITION_MAX) idle.push(next)
    this.#pool.set(partition, idle)
  }

  /** Without an epoch bump, the leader could mistake the next batch for a duplicate of the failed one. */
  discard(partition: string, { producerId, producerEpoch }: BatchIdentity): void {
    if (producerEpoch + 1 < EPOCH_MAX)
      this.release(partition, { producerId, producerEpoch: producerEpoch + 1, baseSequence: 0 })
  }

  async #allocate(): Promise<ProducerId> {
    try {
      const broker = await this.#cluster.any()
      const response = await broker.request(InitProducerIdApi, { transactionalId: null, transactionTimeoutMs: 0 })
      checked(response.errorCode, 'cannot get a producer id')
      return { producerId: response.producerId, producerEpoch: response.producerEpoch }
    } catch (error) {
      this.#fresh = undefined
      throw error
    }
  }
}
