import type { TopicPartitions } from './partitions.ts'

/**
 * The markers to write for one transaction. The core compares tasks by identity, so a report about a task of an earlier
 * core is not mistaken for one about a later transaction of the same producer.
 */
export interface MarkerTask {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly commit: boolean
  readonly topics: readonly TopicPartitions[]
  /** The leader epoch of the __transaction_state partition. Partitions refuse markers with an earlier one. */
  readonly coordinatorEpoch: number
  readonly transactionVersion: number
}
