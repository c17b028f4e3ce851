import type { Checker, ObservedCluster } from '../types.ts'
import { AllHealed } from './end/all-healed.ts'
import { EqualLogs } from './end/equal-logs.ts'
import { TierAtRest } from './end/tier-at-rest.ts'
import { MoveRules } from './metadata/move-rules.ts'
import { NeedlessElections } from './metadata/needless-elections.ts'
import { PartitionStates } from './metadata/partition-states.ts'
import { SameMetadata } from './metadata/same-metadata.ts'
import { PartitionChecker } from './partitions/partition-checker.ts'
import { QuorumChecker } from './quorum/quorum-checker.ts'

export function allCheckers(cluster: ObservedCluster): Checker[] {
  return [
    new QuorumChecker(),
    new SameMetadata(cluster),
    new PartitionStates(cluster.sites),
    new MoveRules(),
    new NeedlessElections(cluster),
    new PartitionChecker(cluster),
    new AllHealed(cluster),
    new EqualLogs(cluster),
    new TierAtRest(cluster)
  ]
}
