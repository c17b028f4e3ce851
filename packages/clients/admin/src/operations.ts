import { addAcls, removeAcls } from './acls/alter.ts'
import { checkAccess } from './acls/check.ts'
import { listAcls } from './acls/list.ts'
import { describeDrain, drainBroker, previewDrain, undrainBroker } from './brokers/drain.ts'
import { describeRoundTrips, listBrokers } from './brokers/list.ts'
import { addVoter, describeQuorum, removeVoter } from './brokers/quorum.ts'
import { acceptLoss, previewRemoval, removeBroker } from './brokers/remove.ts'
import { alterConfigs } from './configs/alter.ts'
import { describeConfigs } from './configs/describe.ts'
import { deleteGroup } from './groups/delete.ts'
import { deleteOffsets } from './groups/delete-offsets.ts'
import { describeGroup } from './groups/describe.ts'
import { describeHistory } from './groups/history.ts'
import { listGroups } from './groups/list.ts'
import { describeStarts } from './groups/positions.ts'
import { resetOffsets } from './groups/reset-offsets.ts'
import { describeInternalFacts } from './health/collect.ts'
import { checkHealth } from './health/doctor.ts'
import { deleteJob, describeJob, listJobs, listReaders, pauseJob, restartJob, resumeJob } from './jobs/operations.ts'
import { failOverLink, promoteLink, reverseLink } from './links/change-sides.ts'
import { acknowledgeIncidents, alterLink, createLink, deleteLink, pauseLink, resumeLink } from './links/manage.ts'
import { describeLinks } from './links/status.ts'
import { verifyLink } from './links/verify.ts'
import { describeBalance } from './moves/balance.ts'
import { cancelReassignment, startReassignment } from './moves/reassign.ts'
import type { Operation } from './operation.ts'
import { listDeadLetters } from './queues/dead.ts'
import { enableQueues } from './queues/enable.ts'
import { setUpQueue } from './queues/setup.ts'
import { listDeletedTopics, restoreCluster, undeleteTopic } from './recovery/operations.ts'
import { describeTier } from './tier/tier-reports.ts'
import { alterTopic } from './topics/alter.ts'
import { createTopic } from './topics/create.ts'
import { deleteTopic } from './topics/delete.ts'
import { describeTopic } from './topics/describe.ts'
import { listTopics } from './topics/list.ts'
import { trimTopic } from './topics/trim.ts'
import { abortTransaction } from './transactions/abort.ts'
import { describeTransaction } from './transactions/describe.ts'
import { listTransactions } from './transactions/list.ts'
import { addUser } from './users/add.ts'
import { listUsers } from './users/list.ts'
import { removeUser } from './users/remove.ts'
import { describeDeliveries } from './why/share-reports.ts'
import { explainQueue } from './why/why-queue.ts'
import { explainRecord } from './why/why-record.ts'
import { explainPartition } from './why/why.ts'

/** One row per area, in the same order as the reference documentation. */
export const operations: readonly Operation[] = [
  [listTopics, createTopic, describeTopic, alterTopic, trimTopic, deleteTopic, listDeletedTopics, undeleteTopic],
  [describeConfigs, alterConfigs],
  [listAcls, addAcls, removeAcls, checkAccess],
  [listUsers, addUser, removeUser],
  [describeTier, restoreCluster],
  [createLink, alterLink, describeLinks, pauseLink, resumeLink, acknowledgeIncidents, deleteLink],
  [verifyLink, promoteLink, failOverLink, reverseLink],
  [listGroups, describeGroup, describeHistory, resetOffsets, deleteOffsets, deleteGroup],
  [setUpQueue, enableQueues, listDeadLetters],
  [listJobs, describeJob, pauseJob, resumeJob, restartJob, deleteJob],
  [listBrokers, drainBroker, previewDrain, describeDrain, undrainBroker, removeBroker, previewRemoval, acceptLoss],
  [describeQuorum, addVoter, removeVoter],
  [describeBalance, startReassignment, cancelReassignment],
  [listTransactions, describeTransaction, abortTransaction],
  [explainPartition, explainQueue, explainRecord],
  [checkHealth]
].flat()

/** The parts of operations that the command line cannot do over the Kafka protocol. They have only a route. */
export const privateOperations: readonly Operation[] = [
  describeDeliveries,
  describeStarts,
  describeRoundTrips,
  describeInternalFacts,
  listReaders
]
