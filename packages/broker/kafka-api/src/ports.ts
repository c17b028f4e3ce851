import type {
  Clock,
  Logger,
  LoggerTree,
  Metrics,
  Offset,
  PartitionIndex,
  ProducerEpoch,
  ProducerId,
  Random,
  Scheduler
} from '@gregor/base'
import type { GroupCoordinator, ShareStates, TransactionCoordinator } from '@gregor/coordinator'
import type { MetadataDelta, MetadataImage } from '@gregor/metadata'
import type { Api, RecordsFault } from '@gregor/protocol'
import type { Replicas } from '@gregor/replication'

/** The cluster's metadata as this broker has applied it. */
export interface MetadataSource {
  /** Always the newest; its parts are replaced, never changed in place. */
  readonly image: MetadataImage
  /** The quorum as this member of it knows it; undefined until it does. */
  readonly quorumStatus: { readonly confState: { readonly voters: readonly number[] } } | undefined
  /** Calls `listener` after each batch of records is applied. Returns a function that unsubscribes. */
  onDelta(listener: (delta: MetadataDelta, image: MetadataImage) => void): () => void
}

/** The client on whose behalf a request is forwarded. */
export interface ForwardedFrom {
  readonly principal: string
  readonly clientId: string
}

/** Forwards requests that change metadata to the active controller. */
export interface AdminForwarder {
  /**
   * Resolves with the controller's response. Rejects when no controller answers within `timeoutMs`; the request may have taken
   * effect nevertheless.
   */
  forward<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    request: RequestInput,
    options: {
      readonly timeoutMs: number
      readonly from: ForwardedFrom
      /** The request is sent again: an earlier attempt may have taken effect, and the response is about the last one. */
      readonly onResent?: () => void
    }
  ): Promise<Response>
}

/** Allocates producer ids that are unique in the cluster. */
export interface ProducerIdAllocator {
  /** Reserves a block of ids at the controller: `first` … `first` + `count` - 1. */
  allocateProducerIds(): Promise<{ readonly first: ProducerId; readonly count: number }>
}

/** The partitions to which a producer is about to append in its transaction. */
export interface TransactionWrite {
  readonly transactionalId: string
  readonly producerId: ProducerId
  readonly producerEpoch: ProducerEpoch
  /** Those in which the log has no open transaction of this producer and epoch. */
  readonly partitions: readonly { readonly topic: string; readonly partition: PartitionIndex }[]
  /**
   * Whether the coordinator adds the partitions to the transaction, and begins it if necessary (Produce from v12 on,
   * TxnOffsetCommit from v5 on, KIP-890). Otherwise it only checks that they were added before (AddPartitionsToTxn).
   */
  readonly adds: boolean
}

/**
 * Asks transaction coordinators on any broker before an append. This order prevents a late batch from opening a transaction that
 * nobody ends (KIP-890):
 * 1. Call `Replicas.transactionOf` for each partition. Where a transaction is open, append the batch without asking.
 * 2. `verify` the others, with one call for each transactional id.
 * 3. Append the allowed batches with the `guard` of step 1 as `transactionGuard`. The log refuses them with INVALID_TXN_STATE
 *    when a transaction of the producer ended there in between; then start over with the new guard.
 */
export interface TransactionVerifier {
  /**
   * Resolves with an error code for each partition, in their order; 0 = the transaction includes the partition. Temporary
   * problems (no known coordinator, a loading one, a timeout) have codes that clients retry. Never rejects.
   */
  verify(write: TransactionWrite): Promise<readonly number[]>
}

/** The groups that this broker coordinates. No method rejects. Topics are identified by name. */
export type GroupPort = Pick<
  GroupCoordinator,
  | 'join'
  | 'sync'
  | 'heartbeat'
  | 'consumerHeartbeat'
  | 'describeConsumerGroups'
  | 'leave'
  | 'commitOffsets'
  | 'commitTransactionalOffsets'
  | 'endTransaction'
  | 'partitionOf'
  | 'fetchOffsets'
  | 'describeGroups'
  | 'listGroups'
  | 'deleteGroups'
  | 'deleteOffsets'
  | 'shareGroups'
>

/** The transactions that this broker coordinates. No method rejects. */
export type TransactionPort = Pick<
  TransactionCoordinator,
  'initProducer' | 'addPartitions' | 'verifyPartitions' | 'endTransaction' | 'describeTransactions' | 'listTransactions'
>

/** Sends requests to other brokers and to this one. */
export interface BrokerPort {
  /** Rejects when the broker is unknown, does not answer before the deadline, or refuses. */
  ask<Request, RequestInput, Response, ResponseInput>(
    broker: number,
    api: Api<Request, RequestInput, Response, ResponseInput>,
    call: { readonly version: number; readonly request: RequestInput; readonly deadlineMs: number }
  ): Promise<Response>
}

/** A log dir, and the logs that are open in it. */
export interface LogDirDescription {
  readonly path: string
  /** Why it is offline; undefined = it is online. */
  readonly failure: Error | undefined
  /** Undefined when the operating system does not report it. */
  readonly freeBytes: number | undefined
  readonly totalBytes: number | undefined
  readonly logs: readonly {
    readonly identity: { readonly topic: string; readonly partition: PartitionIndex }
    readonly sizeBytes: number
    readonly highWatermark: Offset
    readonly logEndOffset: Offset
  }[]
  /** Logs that are being moved to it from another log dir. */
  readonly futures: readonly {
    readonly identity: { readonly topic: string; readonly partition: PartitionIndex }
    readonly sizeBytes: number
    /** Number of offsets that are not copied yet. */
    readonly offsetLag: number
  }[]
  /** No new replicas are placed there. */
  readonly isCordoned: boolean
}

/** The log dirs of this broker; the log manager implements it. */
export interface LogDirs {
  /** `log.dirs`: absolute paths. */
  readonly paths: readonly string[]
  describeDirs(): Promise<readonly LogDirDescription[]>
  /** Begins to move a replica to another log dir. Resolves with an error code. */
  moveReplica(place: { readonly topic: string; readonly partition: PartitionIndex }, dir: string): Promise<number>
}

/** A topic's demand that its keys, or its values, name registered schemas. */
export interface SchemaRule {
  readonly topic: string
  readonly field: 'key' | 'value'
  /** How the subject is named: `confluent.value.subject.name.strategy`, or that of keys. */
  readonly strategy: string
}

/** Resolves with the reason to refuse a batch, if there is one. Rejects when the schema registry cannot tell now. */
export type CheckSchemas = (batch: Buffer, rules: readonly SchemaRule[]) => Promise<RecordsFault | undefined>

/** Everything that the broker needs from the rest of the process. A handler receives only the ports that it names. */
export interface BrokerPorts {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  /** All loggers of this process. */
  readonly loggers: LoggerTree
  readonly metrics: Metrics
  readonly metadata: MetadataSource
  readonly replicas: Replicas
  readonly groups: GroupPort
  readonly transactions: TransactionPort
  /** The share coordinators of all brokers. */
  readonly shareStates: ShareStates
  /** The one of this broker, which other brokers ask. */
  readonly shareCoordinator: ShareStates
  readonly brokers: BrokerPort
  readonly logDirs: LogDirs
  readonly checkSchemas: CheckSchemas
  /** The controller client: `forward` and `allocateProducerIds`. */
  readonly controller: AdminForwarder & ProducerIdAllocator
}
