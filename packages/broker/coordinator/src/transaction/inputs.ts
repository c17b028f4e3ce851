import type { ListTransactionsRequest } from '@gregor/protocol/messages/list-transactions'
import type { TransactionState as ListedTransaction } from '@gregor/protocol/messages/list-transactions'
import type { TransactionState as DescribedTransaction } from '@gregor/protocol/messages/describe-transactions'
import type { RelocationInput } from '../relocation/inputs.ts'
import type { RequestId } from '../runtime/core.ts'
import type { NeedsProducerId, ProducerResponse } from './responses.ts'
import type { MarkerTask } from './marker-task.ts'
import type { TransactionVersion } from './metadata.ts'
import type { TopicPartitions } from './partitions.ts'
import type { TransactionRecord } from './record-codec.ts'

/** The producer that a request names as its sender. */
export interface ProducerClaim {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
}

export interface InitInput {
  readonly type: 'init'
  readonly requestId: RequestId<ProducerResponse | NeedsProducerId>
  readonly transactionalId: string
  readonly timeoutMs: number
  /** The id and epoch that the producer has and continues with (KIP-360). */
  readonly expected: { readonly producerId: number; readonly producerEpoch: number } | undefined
  /** A new producer id, if the core asked for one. */
  readonly freshProducerId: number | undefined
}

export interface AddPartitionsInput extends ProducerClaim {
  readonly type: 'add-partitions'
  readonly requestId: RequestId<number>
  readonly topics: readonly TopicPartitions[]
  readonly clientVersion: TransactionVersion
}

/** Asks whether partitions are part of the current transaction. Their leaders send it before they append (KIP-890). */
export interface VerifyPartitionsInput extends ProducerClaim {
  readonly type: 'verify-partitions'
  /** Answered with a function that returns the error code of a partition. */
  readonly requestId: RequestId<(topic: string, partition: number) => number>
}

export interface EndInput extends ProducerClaim {
  readonly type: 'end'
  readonly requestId: RequestId<ProducerResponse | NeedsProducerId>
  readonly commit: boolean
  readonly clientVersion: TransactionVersion
  readonly freshProducerId: number | undefined
}

export interface DescribeInput {
  readonly type: 'describe'
  readonly requestId: RequestId<DescribedTransaction>
  readonly transactionalId: string
}

export interface ListInput {
  readonly type: 'list'
  readonly requestId: RequestId<readonly ListedTransaction[]>
  readonly filters: Pick<ListTransactionsRequest, 'stateFilters' | 'producerIdFilters' | 'durationFilter'>
  readonly matchesId: (transactionalId: string) => boolean
}

/** Requests, expired timers, and reports about markers. */
export type TransactionInput =
  | InitInput
  | AddPartitionsInput
  | VerifyPartitionsInput
  | EndInput
  | DescribeInput
  | ListInput
  | RelocationInput<TransactionRecord>
  /** All partitions that still exist have the marker. */
  | { readonly type: 'markers-written'; readonly task: MarkerTask }
  /** The log did not confirm that the transaction is complete: write it again. */
  | { readonly type: 'complete-timer'; readonly task: MarkerTask }
  /** The log did not confirm the outcome: write it again. */
  | { readonly type: 'confirm-timer'; readonly transactionalId: string }
  | { readonly type: 'timeouts-timer' }
  /** The producer id for the end of a transaction that timed out. */
  | { readonly type: 'abort-timed-out'; readonly transactionalId: string; readonly freshProducerId: number }
  | { readonly type: 'expiry-timer' }
