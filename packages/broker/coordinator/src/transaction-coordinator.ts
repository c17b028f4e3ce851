import type { Metrics } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
  TransactionState as DescribedTransaction
} from '@gregor/protocol/messages/describe-transactions'
import type {
  ListTransactionsRequest,
  ListTransactionsResponse,
  TransactionState as ListedTransaction
} from '@gregor/protocol/messages/list-transactions'
import { CommitHold } from './markers/commit-hold.ts'
import { MarkerWaits } from './markers/marker-waits.ts'
import { type MarkerPorts, MarkerWriter } from './markers/marker-writer.ts'
import type { RelocationPorts } from './relocation/ports.ts'
import { Relocation } from './relocation/relocation.ts'
import type { RequestId } from './runtime/core.ts'
import { partitionIn, type TopicLayout } from './runtime/partition-for.ts'
import type { RuntimePorts } from './runtime/ports.ts'
import { CoordinatorRuntime } from './runtime/runtime.ts'
import type { ShardRequest } from './runtime/shard.ts'
import {
  NEEDS_PRODUCER_ID,
  type NeedsProducerId,
  type ProducerResponse,
  producerFailure
} from './transaction/responses.ts'
import { describeFailure, idFilter } from './transaction/describe.ts'
import type { ProducerClaim, TransactionInput } from './transaction/inputs.ts'
import { measureTransactions, type TransactionRuntime } from './transaction/measure.ts'
import type { TransactionVersion } from './transaction/metadata.ts'
import type { TopicPartitions } from './transaction/partitions.ts'
import { type TransactionRecord, transactionRecordCodec } from './transaction/record-codec.ts'
import { checkExpected, checkTransactionalId } from './transaction/request-checks.ts'
import type { TransactionSettings } from './transaction/settings.ts'
import { stateOfName } from './transaction/states.ts'
import { TransactionCore } from './transaction/transaction-core.ts'
import { transactionCoordinatorMetrics } from './transaction/transaction-metrics.ts'
import { createTransactionObserver } from './transaction/transaction-observer.ts'

const UNKNOWN_PRODUCER: number = ErrorCode.INVALID_PRODUCER_ID_MAPPING

interface TransactionCoordinatorOptions extends TopicLayout, RuntimePorts {
  readonly settings: TransactionSettings
  /** Returns an unused producer id. Rejects if the controller cannot be reached. */
  readonly takeProducerId: () => Promise<number>
  readonly markers: MarkerPorts
  /** If undefined, the coordinator does not relocate state that is in the wrong partition after a migration. */
  readonly relocation?: RelocationPorts
  readonly metrics: Metrics
}

/** A producer sends the id and epoch that it wants to keep using (KIP-360). A new producer sends -1. */
interface InitTransactionalProducer extends ProducerClaim {
  readonly timeoutMs: number
}

interface AddPartitions extends ProducerClaim {
  readonly topics: readonly TopicPartitions[]
  readonly clientVersion: TransactionVersion
}

interface EndTransaction extends ProducerClaim {
  readonly commit: boolean
  readonly clientVersion: TransactionVersion
}

/**
 * Coordinates transactions. This broker coordinates a transaction if it leads the transaction's partition of
 * __transaction_state. The methods never return a rejected promise. Failures are returned as error codes
 * (NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE …). Callers must check that partitions
 * exist. They must also translate errors that older request versions do not support.
 */
export class TransactionCoordinator {
  readonly relocation: Relocation<TransactionRecord>
  private readonly options: TransactionCoordinatorOptions
  private readonly runtime: TransactionRuntime
  private readonly writer: MarkerWriter
  private readonly markerWaits: MarkerWaits
  private readonly commitHold: CommitHold
  private closed = false

  constructor(options: TransactionCoordinatorOptions) {
    const { settings, logger, metrics } = options
    this.options = options
    this.markerWaits = new MarkerWaits(options.scheduler)
    this.commitHold = new CommitHold({ ...options, hasUnwrittenCommits: () => this.writer.hasCommits })
    this.writer = new MarkerWriter({
      ...options,
      ports: options.markers,
      onWritten: (task, partition) => {
        this.runtime.inject(partition, { type: 'markers-written', task })
        this.markerWaits.end(task.transactionalId)
        this.commitHold.onProgress()
      },
      onFailure: (error) => metrics.counter(transactionCoordinatorMetrics.markerFailures, { error }).inc()
    })
    this.relocation = new Relocation({
      ...options,
      topic: '__transaction_state',
      codec: transactionRecordCodec,
      writesMarkers: true,
      submit: (partition, request) => this.runtime.submit(partition, request),
      inject: (partition, input) => this.runtime.inject(partition, input)
    })
    this.runtime = new CoordinatorRuntime({
      ...options,
      createCore: (partition, epoch) => {
        // The new core will schedule all pending markers again once it has loaded.
        this.writer.forget(partition)
        return new TransactionCore({
          settings,
          coordinatorEpoch: epoch,
          mayAdopt: this.relocation.begin(partition, epoch),
          isOffered: (transactionalId) => this.relocation.isOffered(partition, transactionalId)
        })
      },
      codec: transactionRecordCodec,
      observer: createTransactionObserver({
        logger,
        metrics,
        onMarkersDue: (task, partition) => {
          if (task.commit) this.commitHold.onCommit()
          this.markerWaits.begin(task.transactionalId)
          this.writer.write(task, partition)
        },
        onProducerIdDue: (transactionalId, partition) => void this.abortWithProducerId(transactionalId, partition)
      })
    })
    measureTransactions(metrics, { runtime: this.runtime, writer: this.writer })
  }

  /** Returns the id's partition of __transaction_state, or undefined if the topic does not exist. */
  partitionOf(transactionalId: string): number | undefined {
    return partitionIn(this.options, transactionalId)
  }

  onLeadership(partition: number, leading: boolean, epoch: number): void {
    this.commitHold.end()
    if (!leading) {
      this.writer.forget(partition)
      this.relocation.end(partition)
    }
    this.runtime.onLeadership(partition, leading, epoch)
  }

  /** Called when the metadata changes, because partitions may have new leaders. */
  onMetadata(): void {
    this.writer.leadersChanged()
  }

  /** Fails all pending requests and rejects new ones. */
  close(): void {
    this.closed = true
    this.commitHold.end()
    this.markerWaits.close()
    this.writer.close()
    this.relocation.close()
    this.runtime.close()
  }

  async initProducer({ transactionalId, timeoutMs, ...claimed }: InitTransactionalProducer): Promise<ProducerResponse> {
    const rejection = checkTransactionalId(transactionalId) || checkExpected(claimed)
    if (rejection !== ErrorCode.NONE) return producerFailure(rejection)
    const timeoutMsMax = this.options.settings['transaction.max.timeout.ms']
    if (timeoutMs <= 0 || timeoutMs > timeoutMsMax) return producerFailure(ErrorCode.INVALID_TRANSACTION_TIMEOUT)
    const expected = claimed.producerId < 0 ? undefined : claimed
    return this.submitWithId(transactionalId, (requestId, freshProducerId) => ({
      type: 'init',
      requestId,
      transactionalId,
      timeoutMs,
      expected,
      freshProducerId
    }))
  }

  /**
   * Adds partitions to the current transaction, or starts a new transaction. Resolves with an error code. Unless
   * `mayWait` is false, the request first waits briefly for the markers of the previous transaction.
   */
  addPartitions(request: AddPartitions, { mayWait = true } = {}): Promise<number> {
    const add = (): Promise<number> =>
      this.submit<number>(request.transactionalId, {
        input: (requestId) => ({ type: 'add-partitions', requestId, ...request }),
        failure: (errorCode) => errorCode,
        isUnknownProducer: (errorCode) => errorCode === UNKNOWN_PRODUCER
      })
    return mayWait ? this.markerWaits.after(request.transactionalId, add) : add()
  }

  /**
   * Resolves with the error code for each partition. The code is TRANSACTION_ABORTABLE if the partition is not part of
   * the transaction.
   */
  verifyPartitions(claim: ProducerClaim): Promise<(topic: string, partition: number) => number> {
    return this.submit<(topic: string, partition: number) => number>(claim.transactionalId, {
      input: (requestId) => ({ type: 'verify-partitions', requestId, ...claim }),
      failure: (errorCode) => () => errorCode,
      isUnknownProducer: (codeOf) => codeOf('', 0) === UNKNOWN_PRODUCER
    })
  }

  /** Commits or aborts a transaction. Resolves when the outcome is final. */
  endTransaction(request: EndTransaction): Promise<ProducerResponse> {
    const end = (): Promise<ProducerResponse> =>
      this.submitWithId(request.transactionalId, (requestId, freshProducerId) => ({
        type: 'end',
        requestId,
        freshProducerId,
        ...request
      }))
    return request.commit ? this.commitHold.decide(end) : end()
  }

  /**
   * Delays new commits, and resolves with an id for `releaseCommits` once the earlier ones have all their markers.
   * Resolves with undefined if that is not possible now.
   */
  async holdCommits(): Promise<number | undefined> {
    return this.knowsAllCommits && this.writer.strandedCount === 0 ? this.commitHold.begin() : undefined
  }

  /** Returns whether no commit marker has been written since `holdCommits` resolved. */
  releaseCommits(hold: number): boolean {
    return this.commitHold.release(hold) && this.knowsAllCommits
  }

  private get knowsAllCommits(): boolean {
    return !this.closed && !this.runtime.isLoading && !this.relocation.isLoading
  }

  async describeTransactions({ transactionalIds }: DescribeTransactionsRequest): Promise<DescribeTransactionsResponse> {
    const transactionStates = await Promise.all(
      transactionalIds.map((transactionalId) =>
        this.submit<DescribedTransaction>(transactionalId, {
          input: (requestId) => ({ type: 'describe', requestId, transactionalId }),
          failure: (errorCode) => describeFailure(transactionalId, errorCode)
        })
      )
    )
    return { throttleTimeMs: 0, transactionStates }
  }

  /** ListTransactions (key 66), v0-2. Lists the transactions that this broker coordinates. */
  async listTransactions(request: ListTransactionsRequest): Promise<ListTransactionsResponse> {
    const unknownStateFilters = request.stateFilters.filter((name) => stateOfName(name) === undefined)
    const response = (errorCode: number, transactionStates: ListedTransaction[] = []): ListTransactionsResponse => ({
      throttleTimeMs: 0,
      errorCode,
      unknownStateFilters,
      transactionStates
    })
    if (this.closed) return response(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    if (this.runtime.isLoading || this.relocation.isLoading) return response(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
    const matchesId = idFilter(request.transactionalIdPattern)
    if (matchesId === undefined) return response(ErrorCode.INVALID_REGULAR_EXPRESSION)
    const lists = await Promise.all(
      Array.from(this.runtime.activePartitions(), (partition) =>
        this.runtime.submit<readonly ListedTransaction[]>(partition, {
          input: (requestId) => ({ type: 'list', requestId, filters: request, matchesId }),
          failure: () => []
        })
      )
    )
    return response(ErrorCode.NONE, lists.flat())
  }

  /** Passes a request to the core. If the core needs a new producer id (rare), gets one and resubmits the request. */
  private async submitWithId(
    transactionalId: string,
    input: (
      requestId: RequestId<ProducerResponse | NeedsProducerId>,
      freshProducerId: number | undefined
    ) => TransactionInput
  ): Promise<ProducerResponse> {
    const submitOnce = (freshProducerId: number | undefined) =>
      this.submit<ProducerResponse | NeedsProducerId>(transactionalId, {
        input: (requestId) => input(requestId, freshProducerId),
        failure: producerFailure,
        isUnknownProducer: (response) => response !== NEEDS_PRODUCER_ID && response.errorCode === UNKNOWN_PRODUCER
      })
    const first = await submitOnce(undefined)
    if (first !== NEEDS_PRODUCER_ID) return first
    const freshProducerId = await this.takeProducerId()
    if (freshProducerId === undefined) return producerFailure(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    const second = await submitOnce(freshProducerId)
    return second === NEEDS_PRODUCER_ID ? producerFailure(ErrorCode.COORDINATOR_NOT_AVAILABLE) : second
  }

  /** If no producer id is available, the abort is retried at the next timeout check. */
  private async abortWithProducerId(transactionalId: string, partition: number): Promise<void> {
    const freshProducerId = await this.takeProducerId()
    if (freshProducerId === undefined) return
    this.runtime.inject(partition, { type: 'abort-timed-out', transactionalId, freshProducerId })
  }

  /** Returns undefined if the controller cannot be reached. */
  private async takeProducerId(): Promise<number | undefined> {
    try {
      return await this.options.takeProducerId()
    } catch (error) {
      this.options.logger.debug({ err: error }, 'Cannot get producer ids: the controller is unreachable')
      return undefined
    }
  }

  private submit<Response>(
    transactionalId: string,
    request: ShardRequest<TransactionInput, Response> & { readonly isUnknownProducer?: (response: Response) => boolean }
  ): Promise<Response> {
    if (this.closed) return Promise.resolve(request.failure(ErrorCode.COORDINATOR_NOT_AVAILABLE))
    const rejection = checkTransactionalId(transactionalId)
    if (rejection !== ErrorCode.NONE) return Promise.resolve(request.failure(rejection))
    const partition = this.partitionOf(transactionalId)
    if (partition === undefined) return Promise.resolve(request.failure(ErrorCode.COORDINATOR_NOT_AVAILABLE))
    if (
      this.relocation.isLoadingKey(partition, transactionalId) ||
      this.relocation.awaits(partition, transactionalId)
    ) {
      return Promise.resolve(request.failure(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS))
    }
    const pending = this.runtime.submit(partition, request)
    if (!this.runtime.mayBeDeposed(partition)) return pending
    // The producer may have been initialized by a new coordinator. An unknown-producer error would be fatal for the
    // producer, so return NOT_COORDINATOR instead.
    return pending.then((response) =>
      request.isUnknownProducer?.(response) === true ? request.failure(ErrorCode.NOT_COORDINATOR) : response
    )
  }
}
