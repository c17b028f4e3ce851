import { advertisedVersionMin } from '@gregor/protocol'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { HeartbeatApi } from '@gregor/protocol/messages/heartbeat'
import { LeaveGroupApi } from '@gregor/protocol/messages/leave-group'
import { SyncGroupApi } from '@gregor/protocol/messages/sync-group'
import { DeleteRecordsApi } from '@gregor/protocol/messages/delete-records'
import { OffsetForLeaderEpochApi } from '@gregor/protocol/messages/offset-for-leader-epoch'
import { EndTxnApi } from '@gregor/protocol/messages/end-txn'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { DeleteGroupsApi } from '@gregor/protocol/messages/delete-groups'
import { DescribeProducersApi } from '@gregor/protocol/messages/describe-producers'
import { anyone, type Need, onCluster, onEach, onOne } from '../access/access.ts'
import { produceAccess } from '../access/apis/00-produce.ts'
import { fetchAccess } from '../access/apis/01-fetch.ts'
import { metadataAccess } from '../access/apis/03-metadata.ts'
import { offsetCommitAccess } from '../access/apis/08-offset-commit.ts'
import { offsetFetchAccess } from '../access/apis/09-offset-fetch.ts'
import { findCoordinatorAccess } from '../access/apis/10-find-coordinator.ts'
import { joinGroupAccess } from '../access/apis/11-join-group.ts'
import { createTopicsAccess } from '../access/apis/19-create-topics.ts'
import { deleteTopicsAccess } from '../access/apis/20-delete-topics.ts'
import { offsetDeleteAccess } from '../access/apis/47-offset-delete.ts'
import { describeClusterAccess } from '../access/apis/60-describe-cluster.ts'
import { consumerGroupHeartbeatAccess } from '../access/apis/68-consumer-group-heartbeat.ts'
import { describeTopicPartitionsAccess } from '../access/apis/75-describe-topic-partitions.ts'
import { alterConfigsAccess, describeConfigsAccess, incrementalAlterConfigsAccess } from '../access/apis/configs.ts'
import { createDelegationTokenAccess, describeDelegationTokenAccess } from '../access/apis/delegation-tokens.ts'
import {
  consumerGroupDescribeAccess,
  describeGroupsAccess,
  listGroupsAccess,
  shareGroupDescribeAccess,
  streamsGroupDescribeAccess
} from '../access/apis/group-descriptions.ts'
import { shareRecordsAccess } from '../access/apis/share-records.ts'
import {
  alterShareGroupOffsetsAccess,
  deleteShareGroupOffsetsAccess,
  describeShareGroupOffsetsAccess,
  shareGroupHeartbeatAccess
} from '../access/apis/share-groups.ts'
import { streamsGroupHeartbeatAccess, topologyDescriptionAccess } from '../access/apis/streams-groups.ts'
import {
  addOffsetsToTxnAccess,
  addPartitionsToTxnAccess,
  describeTransactionsAccess,
  initProducerIdAccess,
  listTransactionsAccess,
  txnOffsetCommitAccess
} from '../access/apis/transactions.ts'
import { cluster, group, topic, transactionalId } from '../access/permissions.ts'
import { type AdvertisedApi, ApiRegistry, type ApiRow, row } from '../requests/api-registry.ts'
import { createHandlerPorts, type HandlerPortOptions, type HandlerPorts } from '../requests/handler-ports.ts'
import { produceHandler } from './00-produce.ts'
import { fetchHandler } from './01-fetch.ts'
import { listOffsetsHandler } from './02-list-offsets.ts'
import { metadataHandler } from './03-metadata.ts'
import { offsetCommitHandler } from './08-offset-commit.ts'
import { offsetFetchHandler } from './09-offset-fetch.ts'
import { findCoordinatorHandler } from './10-find-coordinator.ts'
import { joinGroupHandler } from './11-join-group.ts'
import { heartbeatHandler } from './12-heartbeat.ts'
import { leaveGroupHandler } from './13-leave-group.ts'
import { syncGroupHandler } from './14-sync-group.ts'
import { describeGroupsHandler } from './15-describe-groups.ts'
import { listGroupsHandler } from './16-list-groups.ts'
import { saslHandshakeHandler } from './17-sasl-handshake.ts'
import { apiVersionsHandler } from './18-api-versions.ts'
import { createTopicsHandler } from './19-create-topics.ts'
import { deleteTopicsHandler } from './20-delete-topics.ts'
import { deleteRecordsHandler } from './21-delete-records.ts'
import { initProducerIdHandler } from './22-init-producer-id.ts'
import { offsetForLeaderEpochHandler } from './23-offset-for-leader-epoch.ts'
import { addPartitionsToTxnHandler } from './24-add-partitions-to-txn.ts'
import { addOffsetsToTxnHandler } from './25-add-offsets-to-txn.ts'
import { endTxnHandler } from './26-end-txn.ts'
import { writeTxnMarkersHandler } from './27-write-txn-markers.ts'
import { txnOffsetCommitHandler } from './28-txn-offset-commit.ts'
import { describeAclsHandler } from './29-describe-acls.ts'
import { createAclsHandler } from './30-create-acls.ts'
import { deleteAclsHandler } from './31-delete-acls.ts'
import { describeConfigsHandler } from './32-describe-configs.ts'
import { alterConfigsHandler } from './33-alter-configs.ts'
import { alterReplicaLogDirsHandler } from './34-alter-replica-log-dirs.ts'
import { describeLogDirsHandler } from './35-describe-log-dirs.ts'
import { saslAuthenticateHandler } from './36-sasl-authenticate.ts'
import { createPartitionsHandler } from './37-create-partitions.ts'
import { createDelegationTokenHandler } from './38-create-delegation-token.ts'
import { renewDelegationTokenHandler } from './39-renew-delegation-token.ts'
import { expireDelegationTokenHandler } from './40-expire-delegation-token.ts'
import { describeDelegationTokenHandler } from './41-describe-delegation-token.ts'
import { deleteGroupsHandler } from './42-delete-groups.ts'
import { electLeadersHandler } from './43-elect-leaders.ts'
import { incrementalAlterConfigsHandler } from './44-incremental-alter-configs.ts'
import { alterPartitionReassignmentsHandler } from './45-alter-partition-reassignments.ts'
import { listPartitionReassignmentsHandler } from './46-list-partition-reassignments.ts'
import { offsetDeleteHandler } from './47-offset-delete.ts'
import { describeClientQuotasHandler } from './48-describe-client-quotas.ts'
import { alterClientQuotasHandler } from './49-alter-client-quotas.ts'
import { describeUserScramCredentialsHandler } from './50-describe-user-scram-credentials.ts'
import { alterUserScramCredentialsHandler } from './51-alter-user-scram-credentials.ts'
import { describeQuorumHandler } from './55-describe-quorum.ts'
import { updateFeaturesHandler } from './57-update-features.ts'
import { describeClusterHandler } from './60-describe-cluster.ts'
import { describeProducersHandler } from './61-describe-producers.ts'
import { unregisterBrokerHandler } from './64-unregister-broker.ts'
import { describeTransactionsHandler } from './65-describe-transactions.ts'
import { listTransactionsHandler } from './66-list-transactions.ts'
import { consumerGroupHeartbeatHandler } from './68-consumer-group-heartbeat.ts'
import { consumerGroupDescribeHandler } from './69-consumer-group-describe.ts'
import { getTelemetrySubscriptionsHandler } from './71-get-telemetry-subscriptions.ts'
import { pushTelemetryHandler } from './72-push-telemetry.ts'
import { listConfigResourcesHandler } from './74-list-config-resources.ts'
import { describeTopicPartitionsHandler } from './75-describe-topic-partitions.ts'
import { shareGroupHeartbeatHandler } from './76-share-group-heartbeat.ts'
import { shareGroupDescribeHandler } from './77-share-group-describe.ts'
import { shareFetchHandler } from './78-share-fetch.ts'
import { shareAcknowledgeHandler } from './79-share-acknowledge.ts'
import { addRaftVoterHandler } from './80-add-raft-voter.ts'
import { removeRaftVoterHandler } from './81-remove-raft-voter.ts'
import { streamsGroupHeartbeatHandler } from './88-streams-group-heartbeat.ts'
import { streamsGroupDescribeHandler } from './89-streams-group-describe.ts'
import { describeShareGroupOffsetsHandler } from './90-describe-share-group-offsets.ts'
import { alterShareGroupOffsetsHandler } from './91-alter-share-group-offsets.ts'
import { deleteShareGroupOffsetsHandler } from './92-delete-share-group-offsets.ts'
import { topologyDescriptionHandler } from './93-streams-group-topology-description-update.ts'
import { unregisterControllerHandler } from './94-unregister-controller.ts'

const groupIdOf = ({ groupId }: { readonly groupId: string }): string => groupId

/** The fields that hold the topic names in topic-based requests and responses. */
const topics = {
  items: 'topics',
  answers: 'topics',
  name: ({ name }: { readonly name: string }) => name
} as const

/**
 * Every API that this broker serves, in key order. Each row defines who may call the API. The schema defines the
 * versions.
 */
const apis: readonly ApiRow<HandlerPorts>[] = [
  row(produceHandler, produceAccess, { betweenBrokers: true }),
  row(fetchHandler, fetchAccess, { betweenBrokers: true }),
  row(listOffsetsHandler, onEach(ListOffsetsApi, topic.describe, topics), { betweenBrokers: true }),
  row(metadataHandler, metadataAccess),
  row(offsetCommitHandler, offsetCommitAccess),
  row(offsetFetchHandler, offsetFetchAccess, { betweenBrokers: true }),
  row(findCoordinatorHandler, findCoordinatorAccess),
  row(joinGroupHandler, joinGroupAccess),
  row(heartbeatHandler, onOne(HeartbeatApi, group.read, groupIdOf)),
  row(leaveGroupHandler, onOne(LeaveGroupApi, group.read, groupIdOf)),
  row(syncGroupHandler, onOne(SyncGroupApi, group.read, groupIdOf)),
  row(describeGroupsHandler, describeGroupsAccess, { betweenBrokers: true }),
  row(listGroupsHandler, listGroupsAccess),
  row(saslHandshakeHandler, anyone()),
  row(apiVersionsHandler, anyone()),
  row(createTopicsHandler, createTopicsAccess),
  row(deleteTopicsHandler, deleteTopicsAccess),
  row(deleteRecordsHandler, onEach(DeleteRecordsApi, topic.delete, topics)),
  row(initProducerIdHandler, initProducerIdAccess),
  row(
    offsetForLeaderEpochHandler,
    onEach(OffsetForLeaderEpochApi, topic.describe, {
      ...topics,
      name: (requested) => requested.topic,
      or: cluster.clusterAction
    }),
    { betweenBrokers: true }
  ),
  row(addPartitionsToTxnHandler, addPartitionsToTxnAccess, { betweenBrokers: true }),
  row(addOffsetsToTxnHandler, addOffsetsToTxnAccess),
  row(
    endTxnHandler,
    onOne(EndTxnApi, transactionalId.write, (request) => request.transactionalId)
  ),
  row(writeTxnMarkersHandler, onCluster(cluster.alter, cluster.clusterAction), { betweenBrokers: true }),
  row(txnOffsetCommitHandler, txnOffsetCommitAccess),
  row(describeAclsHandler, onCluster(cluster.describe)),
  row(createAclsHandler, onCluster(cluster.alter)),
  row(deleteAclsHandler, onCluster(cluster.alter)),
  row(describeConfigsHandler, describeConfigsAccess),
  row(alterConfigsHandler, alterConfigsAccess),
  row(alterReplicaLogDirsHandler, onCluster(cluster.alter)),
  row(describeLogDirsHandler, onCluster(cluster.describe), { betweenBrokers: true }),
  row(saslAuthenticateHandler, anyone()),
  row(createPartitionsHandler, onEach(CreatePartitionsApi, topic.alter, { ...topics, answers: 'results' })),
  row(createDelegationTokenHandler, createDelegationTokenAccess),
  row(renewDelegationTokenHandler, anyone()),
  row(expireDelegationTokenHandler, anyone()),
  row(describeDelegationTokenHandler, describeDelegationTokenAccess),
  row(
    deleteGroupsHandler,
    onEach(DeleteGroupsApi, group.delete, { items: 'groupsNames', answers: 'results', name: (groupId) => groupId })
  ),
  row(electLeadersHandler, onCluster(cluster.alter)),
  row(incrementalAlterConfigsHandler, incrementalAlterConfigsAccess),
  row(alterPartitionReassignmentsHandler, onCluster(cluster.alter)),
  row(listPartitionReassignmentsHandler, onCluster(cluster.describe)),
  row(offsetDeleteHandler, offsetDeleteAccess),
  row(describeClientQuotasHandler, onCluster(cluster.describeConfigs)),
  row(alterClientQuotasHandler, onCluster(cluster.alterConfigs)),
  row(describeUserScramCredentialsHandler, onCluster(cluster.describe)),
  row(alterUserScramCredentialsHandler, onCluster(cluster.alter)),
  row(describeQuorumHandler, onCluster(cluster.describe)),
  row(updateFeaturesHandler, onCluster(cluster.alter)),
  row(describeClusterHandler, describeClusterAccess),
  row(describeProducersHandler, onEach(DescribeProducersApi, topic.read, topics)),
  row(unregisterBrokerHandler, onCluster(cluster.alter)),
  row(describeTransactionsHandler, describeTransactionsAccess, { betweenBrokers: true }),
  row(listTransactionsHandler, listTransactionsAccess),
  row(consumerGroupHeartbeatHandler, consumerGroupHeartbeatAccess),
  row(consumerGroupDescribeHandler, consumerGroupDescribeAccess, { betweenBrokers: true }),
  row(getTelemetrySubscriptionsHandler, anyone()),
  row(pushTelemetryHandler, anyone()),
  row(listConfigResourcesHandler, onCluster(cluster.describeConfigs)),
  row(describeTopicPartitionsHandler, describeTopicPartitionsAccess),
  row(shareGroupHeartbeatHandler, shareGroupHeartbeatAccess),
  row(shareGroupDescribeHandler, shareGroupDescribeAccess, { betweenBrokers: true }),
  row(shareFetchHandler, shareRecordsAccess()),
  row(shareAcknowledgeHandler, shareRecordsAccess()),
  row(addRaftVoterHandler, onCluster(cluster.alter)),
  row(removeRaftVoterHandler, onCluster(cluster.alter)),
  row(streamsGroupHeartbeatHandler, streamsGroupHeartbeatAccess),
  row(streamsGroupDescribeHandler, streamsGroupDescribeAccess, { betweenBrokers: true }),
  row(describeShareGroupOffsetsHandler, describeShareGroupOffsetsAccess),
  row(alterShareGroupOffsetsHandler, alterShareGroupOffsetsAccess),
  row(deleteShareGroupOffsetsHandler, deleteShareGroupOffsetsAccess),
  row(topologyDescriptionHandler, topologyDescriptionAccess),
  row(unregisterControllerHandler, onCluster(cluster.alter))
]

/** The permissions that each API requires, by API key. */
export const neededAccess: ReadonlyMap<number, readonly Need[]> = new Map(
  apis.map(({ handler, access }) => [handler.api.key, access.needs])
)

/** The APIs as they appear in ApiVersions responses and in the reference docs. */
export const advertisedApis: readonly AdvertisedApi[] = apis.map(({ handler: { api } }) => ({
  apiKey: api.key,
  name: api.name,
  minVersion: advertisedVersionMin(api),
  maxVersion: api.versions.max
}))

export function createApiRegistry(options: Omit<HandlerPortOptions, 'advertisedApis'>): ApiRegistry {
  const ports = createHandlerPorts({ ...options, advertisedApis })
  return new ApiRegistry(apis.map(({ handler: { api, create }, ...row }) => ({ ...row, api, handler: create(ports) })))
}
