export type * from './types.ts'
export * from './records.ts'
export type * from './config-record.ts'
export { type AnyKind, kinds } from './kinds/table.ts'
export * from './kinds/values.ts'
export { isAwaitedFromKafka, kafkaIncarnationId } from './from-kafka.ts'
export * from './quorum-recovery.ts'
export { hostOf } from './host-of.ts'
export { MetadataStore } from './image/metadata-store.ts'
export { partitionRecord } from './image/image-records.ts'
export { decodeMetadataBatch, encodeMetadataBatch } from './record-codec.ts'
export { decodeSnapshot, encodeSnapshot } from './snapshot-codec.ts'
export { hasLargeClusterFormats, LARGE_CLUSTER_LEVEL, withOnlyChanges } from './partition-changes.ts'
export { collisionKey, isInternalTopic, internalTopics, TOPIC_NAME_LENGTH_MAX, topicNameProblem } from './topic-name.ts'
export {
  addingReplicas,
  type Reassignment,
  removingReplicas,
  replicasWhileMoving,
  requiredReplicas,
  smallerFactor
} from './reassignment.ts'
export { placeReplicas, type PlacementBroker, type PlacementRequest } from './placement.ts'
export {
  coordinatorVersion,
  featureRecord,
  features,
  finalizedLevel,
  aclVersion,
  gregorVersion,
  levelsOf,
  shareGroupsAreOff,
  shareLimitsVersion,
  shareVersion,
  streamsGroupsAreOff,
  streamsVersion,
  supportedFeatures,
  unsupportedFeature,
  type Feature,
  type LevelRange
} from './features.ts'
export * from './acls/index.ts'
export * from './quotas/client-quotas.ts'
export * from './quotas/quota-rules.ts'
export * from './delegation-tokens.ts'
export * from './scram-credentials.ts'
export * from './console-sessions.ts'
export * from './balance/index.ts'
export * from './tier/index.ts'
export * from './links/index.ts'
export * from './jobs.ts'
export { sameBrokers } from './same-brokers.ts'
