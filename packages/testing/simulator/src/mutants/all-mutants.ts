import { brokerMutants } from './broker.ts'
import { consumerGroupMutants } from './consumer-groups.ts'
import { controllerMutants } from './controller.ts'
import { controllerRaftMutants } from './controller-raft.ts'
import { coordinatorMutants } from './coordinator.ts'
import { failureDetectorMutants } from './failure-detector.ts'
import { largeClusterMutants } from './large-clusters.ts'
import { linkMutants } from './links.ts'
import { logCompactionMutants } from './log-compaction.ts'
import { logJournalMutants } from './log-journal.ts'
import { logRecoveryMutants } from './log-recovery.ts'
import { logWriteMutants } from './log-writes.ts'
import { moveMutants } from './moves.ts'
import type { Mutant } from './mutant.ts'
import { quorumMembershipMutants } from './quorum-membership.ts'
import { raftElectionMutants } from './raft-elections.ts'
import { raftReplicationMutants } from './raft-replication.ts'
import { replicationFollowerMutants } from './replication-follower.ts'
import { replicationLeaderMutants } from './replication-leader.ts'
import { replicationRequestMutants } from './replication-requests.ts'
import { returningReplicaMutants } from './returning-replicas.ts'
import { shareGroupMutants } from './share-groups.ts'
import { siteMutants } from './sites.ts'
import { streamsGroupMutants } from './streams-groups.ts'
import { tierMutants } from './tier.ts'
import { transactionMutants } from './transactions.ts'

/** All injected bugs, starting with the lowest layer. Includes the bugs that the simulator does not catch. */
export const allMutants: readonly Mutant[] = [
  ...raftElectionMutants,
  ...raftReplicationMutants,
  ...failureDetectorMutants,
  ...siteMutants,
  ...quorumMembershipMutants,
  ...controllerRaftMutants,
  ...largeClusterMutants,
  ...controllerMutants,
  ...moveMutants,
  ...logWriteMutants,
  ...logJournalMutants,
  ...logRecoveryMutants,
  ...logCompactionMutants,
  ...returningReplicaMutants,
  ...replicationLeaderMutants,
  ...replicationFollowerMutants,
  ...replicationRequestMutants,
  ...coordinatorMutants,
  ...consumerGroupMutants,
  ...streamsGroupMutants,
  ...transactionMutants,
  ...shareGroupMutants,
  ...tierMutants,
  ...brokerMutants,
  ...linkMutants
]
