export { type Address, parseBootstrap } from './address.ts'
export { Alarm } from './alarm.ts'
export { atBrokers } from './at-brokers.ts'
export { atLeaders } from './at-leaders.ts'
export { BrokerConnection, type Encode, handshake, type Wire } from './broker-connection.ts'
export { checked, ifAllowed, responseText, unlessCode, unlessFailed } from './checked.ts'
export { Cluster, unknownTopic } from './cluster.ts'
export type { Connection, Dial } from './connection.ts'
export {
  Consumer,
  type ConsumerOptions,
  type ConsumerRecord,
  type PollOptions,
  recordSize,
  StorageError
} from './consumer/consumer.ts'
export { type Fetched, UndecodableBatchError } from './consumer/cursor.ts'
export { type MemberOptions } from './consumer/group-member.ts'
export {
  type CommittedOffset,
  fetchCommitted,
  type GroupIdentity,
  noMember,
  sendCommit
} from './consumer/group-offsets.ts'
export type { Subscription } from './consumer/subscription.ts'
export type { ClientContext } from './context.ts'
export {
  BrokerTooOldError,
  ClusterUnreachableError,
  type InputNames,
  type FailureOptions,
  InvalidInputError,
  KafkaError,
  LoginError,
  type Wording
} from './errors.ts'
export { DECOMPRESSED_BYTES_MAX, FETCH_BY_NAME_MAX, FetchedRecords, fetchAt, fetchRecords } from './fetch.ts'
export { type ClientSecurity, dialFromClientFile, readClientFile } from './io/client-file.ts'
export { type DialOptions, dialWith, openSocket } from './io/dial.ts'
export { getFromRegistry } from './io/registry-get.ts'
export { byLeader, leadersIn, leadersOf } from './leaders.ts'
export {
  endOffsets,
  failedLeaderLogs,
  type Isolation,
  listOffsets,
  listOffsetsAt,
  logPlace,
  type OffsetResponse,
  offsetsAt,
  requireOffsets
} from './offsets.ts'
export * from './partitions.ts'
export type { RecordMetadata } from './producer/batch.ts'
export { holdBack } from './producer/hold-back.ts'
export { inUtf8, linesOf, LongLineError, splitLines } from './producer/lines.ts'
export { partitionOfKey } from './producer/partitioner.ts'
export { RecordRejectedError } from './producer/produce-request.ts'
export { ProducerIdPool } from './producer/producer-ids.ts'
export { DEFAULT_BATCH_BYTES_MAX, Producer, type ProducerRecord } from './producer/producer.ts'
export { isTransient, neverAborted, retry, type RetryContext, RETRY_BACKOFF_MS } from './retry.ts'
export type { SaslLogin } from './sasl/log-in.ts'
export type { Delivery, Outcome, Verdict } from './share/deliveries.ts'
export { takeByPriority } from './share/priority.ts'
export { Unpacker } from './share/unpacker.ts'
export { ShareConsumer, type TakeOptions } from './share/share-consumer.ts'
