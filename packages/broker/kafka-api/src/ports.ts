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
import type { CreatableTopicInput, CreatableTopicResultInput } from '@gregor/protocol/messages/create-topics'
import type { ForwardWrites, Replicas } from '@gregor/replication'
import type { ClientConnection } from './requests/request-context.ts'

/** The cluster metadata that this broker has applied so far. */
export interface MetadataSource {
  /** Always the latest image. Its parts are replaced, never mutated. */
  readonly image: MetadataImage
  /** This node's view of the quorum, or undefined until it is known. */
  readonly quorumStatus: { readonly confState: { readonly voters: readonly number[] } } | undefined
  /** Calls `listener` after each batch of records is applied. Returns a function that unsubscribes. */
  onDelta(listener: (delta: MetadataDelta, image: MetadataImage) => void): () => void
}

export interface ForwardedFrom {
  readonly principal: string
  readonly clientId: string
}

/** Forwards requests that change metadata to the active controller. */
export interface AdminForwarder {
  /**
   * Resolves with the controller's response. Rejects if no controller responds within `timeoutMs`, in which case the
   * request may still have taken effect.
   */
  forward<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    version: number,
    request: RequestInput,
    options: {
      readonly timeoutMs: number
      readonly from: ForwardedFrom
      /** Called on a retry. An earlier attempt may have taken effect, but the caller sees only the last response. */
      readonly onResent?: () => void
      /** Receives the metadata log index at which the change is complete, if the controller reports it. */
      readonly onIndex?: (index: number) => void
    }
  ): Promise<Response>
}

/** Allocates producer ids that are unique in the cluster. */
export interface ProducerIdAllocator {
  /** Asks the controller to reserve a block of ids, from `first` to `first` + `count` - 1. */
  allocateProducerIds(): Promise<{ readonly first: ProducerId; readonly count: number }>
}

/** The partitions that a producer is about to write to in its transaction. */
export interface TransactionWrite {
  readonly transactionalId: string
  readonly producerId: ProducerId
  readonly producerEpoch: ProducerEpoch
  /** The partitions whose log has no open transaction for this producer and epoch. */
  readonly partitions: readonly { readonly topic: string; readonly partition: PartitionIndex }[]
  /**
   * If true, the coordinator adds the partitions to the transaction, starting the transaction if necessary. This
   * applies to Produce v12+ and TxnOffsetCommit v5+ (KIP-890). If false, the coordinator only checks that
   * AddPartitionsToTxn has already added the partitions.
   */
  readonly adds: boolean
}

/**
 * Asks the transaction coordinator to verify a write before it is appended. The coordinator may be on any broker. These
 * steps prevent a late batch from opening a transaction that never ends (KIP-890):
 * 1. Call `Replicas.transactionOf` for each partition. If a transaction is open, append the batch without verification.
 * 2. `verify` the other partitions, with one call per transactional id.
 * 3. Append the allowed batches, passing the `guard` from step 1 as `transactionGuard`. The log rejects a batch with
 *   INVALID_TXN_STATE if one of the producer's transactions has ended in that partition since step 1. In that case,
 *   start over with the new guard.
 */
export interface TransactionVerifier {
  /**
   * Resolves with an error code for each partition, in order. 0 means that the transaction includes the partition.
   * Temporary problems (an unknown or loading coordinator, a timeout) map to codes that clients retry. Never rejects.
   */
  verify(write: TransactionWrite): Promise<readonly number[]>
}

/**
 * Provides access to the groups that this broker coordinates. Its methods never return a rejected promise. Topics are
 * identified by name.
 *
 * @public The declarations that the compiler emits for `createHandlerPorts` refer to this type.
 */
export type GroupPort = Pick<
  GroupCoordinator,
  | 'offsetLookups'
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
  | 'streamsGroups'
>

/** Provides access to the transactions that this broker coordinates. Its methods never return a rejected promise. */
export type TransactionPort = Pick<
  TransactionCoordinator,
  'initProducer' | 'addPartitions' | 'verifyPartitions' | 'endTransaction' | 'describeTransactions' | 'listTransactions'
>

/** Sends requests to other brokers and to this one. */
export interface BrokerPort {
  /** Fails if the broker is unknown, does not respond before the deadline, or rejects the request. */
  ask<Request, RequestInput, Response, ResponseInput>(
    broker: number,
    api: Api<Request, RequestInput, Response, ResponseInput>,
    call: { readonly version: number; readonly request: RequestInput; readonly deadlineMs: number }
  ): Promise<Response>
}

export interface LogDirDescription {
  readonly path: string
  /** Why the log dir is offline, or undefined if it is online. */
  readonly failure: Error | undefined
  /** Undefined when the operating system does not report it. */
  readonly freeBytes: number | undefined
  readonly usedBytes: number | undefined
  readonly totalBytes: number | undefined
  /** True if produce requests are rejected for lack of disk space. */
  readonly isShort: boolean
  readonly logs: readonly {
    readonly identity: { readonly topic: string; readonly partition: PartitionIndex }
    readonly sizeBytes: number
    readonly highWatermark: Offset
    readonly logEndOffset: Offset
    readonly hasMissingRecords: boolean
  }[]
  /** Logs that are being moved here from another log dir. */
  readonly futures: readonly {
    readonly identity: { readonly topic: string; readonly partition: PartitionIndex }
    readonly sizeBytes: number
    /** The number of offsets that have not been copied yet. */
    readonly offsetLag: number
  }[]
  /** True if no new replicas are placed in this log dir. */
  readonly isCordoned: boolean
}

/** The log dirs of this broker. Implemented by the log manager. */
export interface LogDirs {
  /** The absolute paths from `log.dirs`. */
  readonly paths: readonly string[]
  describeDirs(): Promise<readonly LogDirDescription[]>
  /** Starts moving a replica to another log dir. Resolves with an error code. */
  moveReplica(place: { readonly topic: string; readonly partition: PartitionIndex }, dir: string): Promise<number>
}

/** A topic-level rule that requires keys or values to refer to registered schemas. */
export interface SchemaRule {
  readonly topic: string
  readonly field: 'key' | 'value'
  /** The subject name strategy: `confluent.value.subject.name.strategy`, or its equivalent for keys. */
  readonly strategy: string
}

/** Resolves with a fault if the batch violates the rules. Rejects if the schema registry is unavailable. */
export type CheckSchemas = (batch: Buffer, rules: readonly SchemaRule[]) => Promise<RecordsFault | undefined>

/** Everything that the broker needs from the rest of the process. A handler gets only the ports that it declares. */
export interface BrokerPorts {
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly loggers: LoggerTree
  readonly metrics: Metrics
  readonly metadata: MetadataSource
  readonly replicas: Replicas
  readonly groups: GroupPort
  readonly transactions: TransactionPort
  /** The share coordinators of all brokers. */
  readonly shareStates: ShareStates
  /** This broker's share coordinator, which serves requests from other brokers. */
  readonly shareCoordinator: ShareStates
  readonly brokers: BrokerPort
  readonly logDirs: LogDirs
  readonly checkSchemas: CheckSchemas
  /** Absent if the broker runs no jobs. */
  readonly sinkState?: SinkState | undefined
  readonly forwardWrites: ForwardWrites
  /** Absent if the broker has no links. */
  readonly answerLink?: AnswerLink | undefined
  /** Absent if the broker has no links. */
  readonly linkedTopics?: LinkedTopics | undefined
  readonly controller: AdminForwarder & ProducerIdAllocator
}

/** Passes the new topics that only the source of a link may create on to that source, and returns their results. */
export type LinkedTopics = (creation: {
  readonly topics: readonly CreatableTopicInput[]
  readonly timeoutMs: number
  readonly validateOnly?: boolean | undefined
  readonly isAutomatic?: boolean | undefined
}) => Promise<
  readonly (CreatableTopicResultInput & {
    readonly name: string
    readonly errorCode: number
    readonly errorMessage: string | null
  })[]
>

/** Runs a call that a link makes to its source, with the permissions of the link's user. The input is JSON. */
export type AnswerLink = (
  client: Pick<ClientConnection, 'principal' | 'remoteAddress' | 'remotePort' | 'listener'> & {
    readonly clientId: string
  },
  name: string,
  input: string
) => Promise<{ readonly status: number; readonly body: Buffer }>

/** Looks up a sink connector by name. A paused or stopped sink is `idle`. Rejects if the answer is not known now. */
export type SinkState = (name: string) => Promise<'running' | 'idle' | 'absent'>
