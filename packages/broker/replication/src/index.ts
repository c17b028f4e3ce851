export type * from './types.ts'
export { OffsetSpec } from './types.ts'
export { defaultReplicationLimits, selectsByRack, type ReplicationConfig, type ReplicationLimits } from './config.ts'
export { replicationMetrics } from './metrics/replication-metrics.ts'
export type {
  FollowStream,
  IsrAuthority,
  LeadStream,
  OpenFollowStream,
  OwnRegistration,
  PrepareBatch
} from './ports.ts'
export { ReplicaManager, type ReplicaManagerOptions } from './replica-manager.ts'
export type {
  ColdRecords,
  ColdRecordsOf,
  CutTransaction,
  RemainsLookup,
  SaveTierStart,
  TierRemains,
  TierRemainsOf
} from './requests/cold-records.ts'
export { NotLeaderError } from './requests/scan.ts'
export type * from './mirror-types.ts'
export { OPEN_EPOCH_END } from './mirror/consumers.ts'
