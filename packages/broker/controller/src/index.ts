export {
  ControllerUnavailableError,
  type BrokerLifecycle,
  type ControllerClient,
  type ControllerNode,
  type DeltaListener,
  type ForwardedFrom,
  type IsrChange,
  type IsrChangeOutcome,
  type IsrMember,
  type TierChange
} from './types.ts'
export { createControllerNode, type BrokerDescription, type ControllerNodeOptions } from './node/controller-node.ts'
export { createLevelRaftStorage, type LevelRaftStorageOptions } from './io/level-raft-storage.ts'
export {
  RaftStorageError,
  type QuorumOrigin,
  type RaftStorage,
  type RaftWrite,
  type StoredRaft
} from './raft/raft-storage.ts'
export type { BalanceReport, PlannedMove } from './balance/report.ts'
export type { ReportedDir } from './core/balance/replica-loads.ts'
export { planRecovery, type RecoveryPlan } from './quorum/recover-quorum.ts'
export type { TakenOver } from './quorum/kafka-metadata.ts'
export { controllerMetrics } from './metrics.ts'
