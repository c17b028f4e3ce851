import type { NewRecord } from '@gregor/protocol'
import type { ClientProcess } from '../client/client-process.ts'
import type { CoordinatorLink } from '../client/coordinator-link.ts'
import type { TransactionHistory } from './transaction-history.ts'

/**
 * 'abort': the transaction can no longer commit, so the producer aborts it and continues. 'fenced': the process must
 * exit, because another process owns the transactional id or the coordinator has fenced this process.
 */
export type Step = 'done' | 'abort' | 'fenced'

export interface TransactionalClientOptions {
  readonly transactionalId: string
  readonly timeoutMs: number
  /** Whether to use `transaction.version` 2 (KIP-890), which adds partitions implicitly and always bumps the epoch. */
  readonly implicit: boolean
  /** If a send does not succeed within this time, it is abandoned and the transaction is aborted. */
  readonly deliveryTimeoutMs: number
  /** Returns the key and headers of the next record. By default, records have neither. */
  readonly labels?: () => Pick<NewRecord, 'key' | 'headers'>
}

export interface ProducerState {
  readonly process: ClientProcess
  readonly history: TransactionHistory
  readonly options: TransactionalClientOptions
  readonly coordinator: CoordinatorLink
  /** Old protocol only. True if a request may still be in flight or if the producer's sequence numbers have a gap. */
  needsEpoch: boolean
  /** Whether a broker's clock has jumped backwards. That broker may keep rejecting client writes. */
  clockRefuses: boolean
}
