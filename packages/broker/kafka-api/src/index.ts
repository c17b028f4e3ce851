export { createBroker, type BrokerInside, type BrokerOptions, type KafkaBroker } from './broker.ts'
export type {
  ClientListener,
  ClientListenerOptions,
  CreateClientListener,
  ListenerAddress
} from './network/client-listener.ts'
export { LogLimiter } from './network/log-limiter.ts'
export { createKafkaListener } from './io/kafka-listener.ts'
export { writeInPieces } from './io/write-in-pieces.ts'
export { socketLimitsFor } from './memory/socket-limits.ts'
export { createBrokerMemory, planMemory, type BrokerMemory, type MemoryPlan } from './memory/broker-memory.ts'
export { prepareWithin, type PrepareBatchInWorker } from './memory/prepare-within.ts'
export { ConnectionMemory } from './memory/connection-memory.ts'
export { brokerMetrics } from './metrics.ts'
export type { BrokerRequest, ServeBrokerRequest } from './requests/broker-requests.ts'
export type {
  AnswerLink,
  AdminForwarder,
  BrokerPort,
  BrokerPorts,
  CheckSchemas,
  ForwardedFrom,
  MetadataSource,
  ProducerIdAllocator,
  TransactionPort,
  TransactionVerifier,
  TransactionWrite,
  SinkState
} from './ports.ts'
export { ProducerIdManager } from './transactions/producer-id-manager.ts'
export { ShareStateClient } from './share-state/share-state-client.ts'
export { advertisedApis, neededAccess } from './handlers/all.ts'
export type { Need } from './access/access.ts'
export { resourceWords } from './access/client-permissions.ts'
export { ApiRegistry, type InterceptRequests, type ServedApi } from './requests/api-registry.ts'
export type { Handler } from './requests/handler.ts'
export { CloseConnection, type RequestContext } from './requests/request-context.ts'
export { RequestPipeline } from './requests/request-pipeline.ts'
export { clusterView } from './groups/cluster-view.ts'
export {
  createTxnMarkerWriter,
  type OffsetsMarkers,
  type PartitionMarker,
  type TxnMarkerPorts,
  type WriteTxnMarkers
} from './transactions/txn-marker-writer.ts'
export type { Authorizer } from './access/authorizer.ts'
export * as permissions from './access/permissions.ts'
export type { Permission } from './access/permissions.ts'
export { actor } from './audit/audit-log.ts'
export { coordinatorPartition, topicLayout } from './groups/coordinator-partition.ts'
export { liveSettings } from './configs/live-settings.ts'
