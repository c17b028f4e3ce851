import type { ProducerIdentity } from './metadata.ts'
import type { TopicPartitions } from './partitions.ts'

/**
 * The markers to write for one transaction. The core compares tasks by reference. This ensures that the result of a
 * previous core's task is never applied to a later transaction of the same producer.
 */
export interface MarkerTask extends ProducerIdentity {
  readonly transactionalId: string
  readonly commit: boolean
  readonly topics: readonly TopicPartitions[]
  /** The leader epoch of the __transaction_state partition. Partitions reject markers with an older epoch. */
  readonly coordinatorEpoch: number
  readonly transactionVersion: number
  /** When the outcome was decided. It is stored with the outcome, so a later coordinator sends the same time. */
  readonly decidedMs: number
}
