import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { MetadataResponse } from '@gregor/protocol/messages/metadata'
import { Violation } from '../../types.ts'

const E = ErrorCode
const COORDINATOR = [E.COORDINATOR_LOAD_IN_PROGRESS, E.COORDINATOR_NOT_AVAILABLE, E.NOT_COORDINATOR]
const LEADER = [
  E.UNKNOWN_TOPIC_OR_PARTITION,
  E.UNKNOWN_TOPIC_ID,
  E.LEADER_NOT_AVAILABLE,
  E.NOT_LEADER_OR_FOLLOWER,
  E.KAFKA_STORAGE_ERROR
]
const FENCED = [E.PRODUCER_FENCED, E.INVALID_PRODUCER_EPOCH]
const MEMBER = [E.UNKNOWN_MEMBER_ID, E.FENCED_INSTANCE_ID, E.ILLEGAL_GENERATION, E.REBALANCE_IN_PROGRESS]

/**
 * The errors that each API may return to a well-behaved client. Clients can recover from all of these errors, but they
 * mishandle UNKNOWN_SERVER_ERROR and any code that the API does not document (B24).
 */
const EXPECTED_CODES = {
  Metadata: [E.UNKNOWN_TOPIC_OR_PARTITION, E.LEADER_NOT_AVAILABLE],
  MetadataPartition: [E.LEADER_NOT_AVAILABLE, E.REPLICA_NOT_AVAILABLE, E.LISTENER_NOT_FOUND],
  CreateTopics: [E.TOPIC_ALREADY_EXISTS, E.NOT_CONTROLLER, E.REQUEST_TIMED_OUT, E.INVALID_REPLICATION_FACTOR],
  IncrementalAlterConfigs: [E.NOT_CONTROLLER, E.REQUEST_TIMED_OUT],
  AlterPartitionReassignments: [
    E.NOT_CONTROLLER,
    E.REQUEST_TIMED_OUT,
    // This error is returned when a broker is down.
    E.INVALID_REPLICA_ASSIGNMENT,
    E.NO_REASSIGNMENT_IN_PROGRESS
  ],
  Produce: [
    ...LEADER,
    E.REQUEST_TIMED_OUT,
    E.NOT_ENOUGH_REPLICAS,
    E.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
    E.OUT_OF_ORDER_SEQUENCE_NUMBER,
    // This error is returned when the broker's clock has jumped backwards.
    E.INVALID_TIMESTAMP
  ],
  FetchTop: [E.FETCH_SESSION_ID_NOT_FOUND, E.INVALID_FETCH_SESSION_EPOCH, E.KAFKA_STORAGE_ERROR],
  Fetch: [
    ...LEADER,
    E.REPLICA_NOT_AVAILABLE,
    E.FENCED_LEADER_EPOCH,
    E.UNKNOWN_LEADER_EPOCH,
    E.OFFSET_NOT_AVAILABLE,
    E.OFFSET_OUT_OF_RANGE
  ],
  ListOffsets: [...LEADER, E.FENCED_LEADER_EPOCH, E.UNKNOWN_LEADER_EPOCH, E.OFFSET_NOT_AVAILABLE],
  DeleteRecords: [...LEADER, E.REQUEST_TIMED_OUT],
  InitProducerId: [...COORDINATOR, E.REQUEST_TIMED_OUT],
  InitTransactions: [...COORDINATOR, E.CONCURRENT_TRANSACTIONS, E.PRODUCER_FENCED],
  AddPartitionsToTxn: [
    ...COORDINATOR,
    E.CONCURRENT_TRANSACTIONS,
    E.UNKNOWN_TOPIC_OR_PARTITION,
    E.OPERATION_NOT_ATTEMPTED,
    E.PRODUCER_FENCED
  ],
  AddOffsetsToTxn: [...COORDINATOR, E.CONCURRENT_TRANSACTIONS, E.PRODUCER_FENCED],
  ProduceInTransaction: [
    ...LEADER,
    E.REQUEST_TIMED_OUT,
    E.NOT_ENOUGH_REPLICAS,
    E.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
    E.CONCURRENT_TRANSACTIONS,
    E.INVALID_PRODUCER_EPOCH,
    E.TRANSACTION_ABORTABLE,
    // Older clients get this code instead of TRANSACTION_ABORTABLE.
    E.INVALID_TXN_STATE,
    E.OUT_OF_ORDER_SEQUENCE_NUMBER,
    E.INVALID_TIMESTAMP
  ],
  TxnOffsetCommit: [
    ...COORDINATOR,
    ...FENCED,
    E.CONCURRENT_TRANSACTIONS,
    E.TRANSACTION_ABORTABLE,
    E.INVALID_TXN_STATE,
    E.UNKNOWN_TOPIC_OR_PARTITION,
    E.UNKNOWN_TOPIC_ID,
    E.REQUEST_TIMED_OUT
  ],
  EndTxn: [...COORDINATOR, E.CONCURRENT_TRANSACTIONS, E.PRODUCER_FENCED, E.INVALID_TXN_STATE],
  ListTransactions: [E.COORDINATOR_LOAD_IN_PROGRESS, E.COORDINATOR_NOT_AVAILABLE],
  FindCoordinator: [E.COORDINATOR_NOT_AVAILABLE],
  JoinGroup: [...COORDINATOR, E.UNKNOWN_MEMBER_ID, E.FENCED_INSTANCE_ID, E.MEMBER_ID_REQUIRED, E.REBALANCE_IN_PROGRESS],
  SyncGroup: [...COORDINATOR, ...MEMBER],
  Heartbeat: [...COORDINATOR, ...MEMBER],
  LeaveGroup: [...COORDINATOR, E.UNKNOWN_MEMBER_ID],
  OffsetCommit: [...COORDINATOR, ...MEMBER, E.UNKNOWN_TOPIC_OR_PARTITION, E.UNKNOWN_TOPIC_ID, E.REQUEST_TIMED_OUT],
  ConsumerGroupHeartbeat: [
    ...COORDINATOR,
    E.UNKNOWN_MEMBER_ID,
    E.FENCED_MEMBER_EPOCH,
    E.UNRELEASED_INSTANCE_ID,
    E.FENCED_INSTANCE_ID
  ],
  ConsumerGroupDescribe: [...COORDINATOR],
  StreamsGroupHeartbeat: [
    ...COORDINATOR,
    E.UNKNOWN_MEMBER_ID,
    E.FENCED_MEMBER_EPOCH,
    E.UNRELEASED_INSTANCE_ID,
    E.FENCED_INSTANCE_ID
  ],
  StreamsGroupDescribe: [...COORDINATOR, E.GROUP_ID_NOT_FOUND],
  OffsetCommitOfMember: [
    ...COORDINATOR,
    E.UNKNOWN_MEMBER_ID,
    E.STALE_MEMBER_EPOCH,
    E.UNKNOWN_TOPIC_OR_PARTITION,
    E.REQUEST_TIMED_OUT
  ],
  OffsetFetchOfMember: [...COORDINATOR, E.UNKNOWN_MEMBER_ID, E.STALE_MEMBER_EPOCH],
  OffsetFetch: [...COORDINATOR, E.UNKNOWN_TOPIC_ID, E.UNSTABLE_OFFSET_COMMIT],
  ShareGroupHeartbeat: [...COORDINATOR, E.UNKNOWN_MEMBER_ID, E.FENCED_MEMBER_EPOCH],
  ShareSession: [E.SHARE_SESSION_NOT_FOUND, E.INVALID_SHARE_SESSION_EPOCH],
  ShareFetch: [...LEADER],
  // COORDINATOR_NOT_AVAILABLE: the acknowledgements are not saved yet. COORDINATOR_LOAD_IN_PROGRESS: a new leader has
  // inherited the lock on a record in a key-ordered group, but has not read the record yet. The Java share consumer
  // retries both errors, as it does for any retriable error.
  ShareAcknowledge: [...LEADER, E.INVALID_RECORD_STATE, E.COORDINATOR_NOT_AVAILABLE, E.COORDINATOR_LOAD_IN_PROGRESS],
  AlterShareGroupOffsets: [...COORDINATOR, E.NON_EMPTY_GROUP],
  DescribeShareGroupOffsets: [...COORDINATOR]
} satisfies Record<string, readonly number[]>

/** Throws a B24 Violation if a well-behaved client should never receive this code. `where` describes the request. */
export function checkCode(api: keyof typeof EXPECTED_CODES, code: number, where: string): void {
  const expected: readonly number[] = EXPECTED_CODES[api]
  if (code === E.NONE || expected.includes(code)) return
  throw new Violation('B24', `${where}: ${api} returned ${errorInfo(code).name} (${code})`)
}

export function checkMetadataCodes(where: string, { topics }: MetadataResponse): void {
  for (const { name, errorCode, partitions } of topics) {
    checkCode('Metadata', errorCode, `${where}, ${name}`)
    for (const partition of partitions) {
      checkCode('MetadataPartition', partition.errorCode, `${where}, ${name}-${partition.partitionIndex}`)
    }
  }
}
