import type { Producer } from '@gregor/client'
import type { Part } from '@gregor/http'
import { Recent } from '../recent.ts'

const PARTITIONS_MAX = 10_000
const IDLE_MAX = 256
const EPOCH_MAX = 2 ** 15 - 1

/** What makes a batch known to a log when it is sent again. */
export interface BatchIdentity extends Producer {
  readonly baseSequence: number
}

/**
 * Producer ids that requests borrow for one batch. A log remembers each id for a day, so an id for each request would fill its
 * memory. This way a partition gets as many ids as batches were under way at once.
 */
export class ProducerPool {
  readonly #idle = new Recent<BatchIdentity[]>(PARTITIONS_MAX)

  take(partition: string): BatchIdentity | undefined {
    return this.#idle.get(partition)?.pop()
  }

  written(partition: string, used: BatchIdentity, records: number): void {
    this.#put(partition, { ...used, baseSequence: (used.baseSequence + records) % 2 ** 31 })
  }

  /** The batch may be in the log after all. With the same epoch, the log would take the next one for its duplicate. */
  failed(partition: string, { producerId, producerEpoch }: BatchIdentity): void {
    if (producerEpoch + 1 < EPOCH_MAX)
      this.#put(partition, { producerId, producerEpoch: producerEpoch + 1, baseSequence: 0 })
  }

  #put(partition: string, identity: BatchIdentity): void {
    const idle = this.#idle.get(partition) ?? []
    if (idle.length < IDLE_MAX) idle.push(identity)
    this.#idle.set(partition, idle)
  }
}

export const producerPool: Part<ProducerPool> = { open: () => new ProducerPool() }
