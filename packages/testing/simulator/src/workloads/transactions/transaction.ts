import type { Send } from '../history/sends.ts'
import type { TransactionLog } from './transaction-log.ts'

/** The producer id and epoch. The coordinator uses them to tell apart the processes that share a transactional id. */
export interface ProducerIdentity {
  readonly producerId: number
  readonly producerEpoch: number
}

export interface TransactionalSend {
  readonly log: TransactionLog
  readonly send: Send
}

interface CopiedInput {
  readonly partition: string
  /** Offsets of the records, in order. */
  readonly offsets: readonly number[]
}

/**
 * The transaction's outcome, as far as the producer knows. 'asked' means that the producer requested a commit but got
 * no definite response. A transaction counts as 'aborted' until a commit is requested.
 */
type Outcome = 'committed' | 'asked' | 'aborted'

export interface Transaction {
  readonly id: number
  readonly transactionalId: string
  readonly process: string
  readonly identity: ProducerIdentity
  readonly sends: TransactionalSend[]
  readonly copied: CopiedInput[]
  outcome: Outcome
  /** Old protocol only. True once the coordinator confirms that it added a partition or group to the transaction. */
  added: boolean
}

export function describeTransaction({ id, transactionalId, process, identity, outcome }: Transaction): string {
  const { producerId, producerEpoch } = identity
  return `transaction ${id} of ${transactionalId} (${process}, producer ${producerId} in epoch ${producerEpoch}, ${outcome})`
}
