import type { ListTransactionsRequest } from '@gregor/protocol/messages/list-transactions'
import type { TransactionState as ListedTransaction } from '@gregor/protocol/messages/list-transactions'
import type { TransactionState as DescribedTransaction } from '@gregor/protocol/messages/describe-transactions'
import type { RelocationInput } from '../relocation/inputs.ts'
import type { RequestId, RequestInput } from '../runtime/core.ts'
import type { NeedsProducerId, ProducerResponse } from './responses.ts'
import type { MarkerTask } from './marker-task.ts'
import type { ProducerIdentity, TransactionVersion } from './metadata.ts'
import type { TopicPartitions } from './partitions.ts'
import type { TransactionRecord } from './record-codec.ts'

export interface ProducerClaim extends ProducerIdentity {
  readonly transactionalId: string
}

export interface InitInput extends RequestInput<'init', ProducerResponse | NeedsProducerId> {
  readonly transactionalId: string
  readonly timeoutMs: number
  /** The id and epoch that the producer wants to keep using (KIP-360). */
  readonly expected: ProducerIdentity | undefined
  /** A new producer id, if the core requested one. */
  readonly freshProducerId: number | undefined
}

export interface AddPartitionsInput extends RequestInput<'add-partitions', number>, ProducerClaim {
  readonly topics: readonly TopicPartitions[]
  readonly clientVersion: TransactionVersion
}

/** Partition leaders send this before an append, to check that the transaction includes a partition (KIP-890). */
export interface VerifyPartitionsInput extends ProducerClaim {
  readonly type: 'verify-partitions'
  /** The response is a function that returns each partition's error code. */
  readonly requestId: RequestId<(topic: string, partition: number) => number>
}

export interface EndInput extends RequestInput<'end', ProducerResponse | NeedsProducerId>, ProducerClaim {
  readonly commit: boolean
  readonly clientVersion: TransactionVersion
  readonly freshProducerId: number | undefined
}

export interface DescribeInput extends RequestInput<'describe', DescribedTransaction> {
  readonly transactionalId: string
}

export interface ListInput extends RequestInput<'list', readonly ListedTransaction[]> {
  readonly filters: Pick<ListTransactionsRequest, 'stateFilters' | 'producerIdFilters' | 'durationFilter'>
  readonly matchesId: (transactionalId: string) => boolean
}

export type TransactionInput =
  | InitInput
  | AddPartitionsInput
  | VerifyPartitionsInput
  | EndInput
  | DescribeInput
  | ListInput
  | RelocationInput<TransactionRecord>
  /** The marker has been written to every partition that still exists. */
  | { readonly type: 'markers-written'; readonly task: MarkerTask }
  /** The log did not confirm the completion record, so the record must be appended again. */
  | { readonly type: 'complete-timer'; readonly task: MarkerTask }
  /** The log did not confirm the outcome, so the outcome must be appended again. */
  | { readonly type: 'confirm-timer'; readonly transactionalId: string }
  | { readonly type: 'timeouts-timer' }
  /** Supplies the producer id needed to abort a timed-out transaction. */
  | { readonly type: 'abort-timed-out'; readonly transactionalId: string; readonly freshProducerId: number }
  | { readonly type: 'expiry-timer' }
