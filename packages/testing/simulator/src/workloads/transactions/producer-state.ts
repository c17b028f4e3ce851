import type { NewRecord } from '@gregor/protocol'
import type { ClientProcess } from '../client/client-process.ts'
import type { CoordinatorLink } from '../client/coordinator-link.ts'
import type { TransactionHistory } from './transaction-history.ts'

/**
 * 'abort': the transaction cannot be committed any more; the producer aborts it and goes on. 'fenced': another process has
 * the transactional id, or the coordinator gave this one up: the process must end.
 */
export type Step = 'done' | 'abort' | 'fenced'

export interface TransactionalClientOptions {
  readonly transactionalId: string
  readonly timeoutMs: number
  /** By `transaction.version` 2: brokers add partitions, and each end brings a new epoch (KIP-890). */
  readonly implicit: boolean
  /** After this long without success what is sent is given up, and the transaction aborted. */
  readonly deliveryTimeoutMs: number
  /** Gives key and headers of the next record. Default: it has none. */
  readonly labels?: () => Pick<NewRecord, 'key' | 'headers'>
}

/** What the requests of a transactional producer have in common. */
export interface ProducerState {
  readonly process: ClientProcess
  readonly history: TransactionHistory
  readonly options: TransactionalClientOptions
  readonly coordinator: CoordinatorLink
  /**
   * By the old way: a request was not answered and may still be under way, or a batch is missing in its sequence. So the next
   * transaction needs a new epoch.
   */
  needsEpoch: boolean
  /** The clock of a broker has jumped back: it may refuse what clients write for as long as it stands. */
  clockRefuses: boolean
}
