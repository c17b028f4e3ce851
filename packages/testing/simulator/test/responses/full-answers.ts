// For each API, a request whose response is fully populated. Fields that the API version lacks are removed from the
// request.
import { ZERO_TOPIC_ID } from '@gregor/base'
import { buildRecordBatch, type ErrorCode } from '@gregor/protocol'
import { ShareFetchApi } from '@gregor/protocol/messages/share-fetch'
import { type FullCluster, type Producer, laterRecordMs } from './full-cluster.ts'
import { descriptionUpdate, streamsJoin } from './full-streams.ts'
import type { Message } from './message-fields.ts'

export interface Question {
  readonly ask: (full: FullCluster, version: number, broker: number) => Message | Promise<Message>
  /** Errors that this request is expected to cause. */
  readonly errors?: readonly (keyof typeof ErrorCode)[]
  /** Response fields that are expected to stay empty, in schema order. */
  readonly empty?: readonly string[]
}

const partition = 1
const name = 'full'
const partitions = [partition]
const timeoutMs = 10_000
const acl = { resourceType: 2, resourceName: name, principal: 'User:a', host: '*', operation: 3, permissionType: 3 }
const anyAcl = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1
}
const directory = 'uuuuuuuuuuuuuuuuuuuuug'

const byIds = ({ topicId }: FullCluster, version: number, from: number) =>
  version >= from ? { topicId } : { name, topicId: ZERO_TOPIC_ID }
const claimOf = ({ transactionalId, producerId, producerEpoch }: Producer) => ({
  transactionalId,
  producerId,
  producerEpoch
})
const newClaim = async (full: FullCluster, broker: number) =>
  claimOf(await full.transaction(await full.keyOf(broker, 1)))
const configs = (more: Message) => ({
  resources: [{ resourceType: 2, resourceName: name, configs: [{ name: 'retention.ms', value: '-1', ...more }] }],
  validateOnly: false
})

const firstShareFetch = async (full: FullCluster, broker: number) => ({
  groupId: await full.placeShareGroup(await full.keyOf(broker, 0)),
  memberId: 'worker',
  shareSessionEpoch: 0,
  maxWaitMs: 1000,
  minBytes: 1,
  maxRecords: 10,
  batchSize: 10,
  topics: [{ topicId: full.topicId, partitions: [{ partitionIndex: partition, acknowledgementBatches: [] }] }],
  forgottenTopicsData: []
})

export const questions: Readonly<Record<string, Question>> = {
  Produce: {
    ask: (full, version) => ({
      acks: -1,
      timeoutMs,
      transactionalId: null,
      topicData: [
        {
          ...byIds(full, version, 13),
          partitionData: [
            {
              index: partition,
              records: buildRecordBatch({ records: [{ key: null, value: Buffer.from('v'), timestamp: 1 }] })
            }
          ]
        }
      ]
    }),
    // These fields are empty because the topics use producer timestamps, and because no record is deleted or rejected.
    empty: [
      'responses.partitionResponses.logAppendTimeMs',
      'responses.partitionResponses.logStartOffset',
      'responses.partitionResponses.recordErrors'
    ]
  },
  Fetch: {
    ask: (full, version) => ({
      replicaId: -1,
      maxWaitMs: 100,
      minBytes: 1,
      maxBytes: 1_000_000,
      isolationLevel: 1,
      sessionEpoch: 0,
      rackId: '',
      topics: [
        {
          topic: name,
          ...byIds(full, version, 13),
          partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 1_000_000 }]
        }
      ]
    }),
    // Some of these fields apply only to followers and snapshots, which do not use this API. The rest are set only
    // after records are deleted.
    empty: [
      'responses.partitions.logStartOffset',
      'responses.partitions.divergingEpoch.epoch',
      'responses.partitions.divergingEpoch.endOffset',
      'responses.partitions.snapshotId.endOffset',
      'responses.partitions.snapshotId.epoch',
      'responses.partitions.preferredReadReplica'
    ]
  },
  ListOffsets: {
    ask: () => ({
      replicaId: -1,
      isolationLevel: 0,
      timeoutMs,
      topics: [{ name, partitions: [{ partitionIndex: partition, timestamp: laterRecordMs }] }]
    })
  },
  Metadata: {
    ask: () => ({
      topics: [name, 'thin', '__consumer_offsets'].map((topic) => ({ name: topic, topicId: ZERO_TOPIC_ID })),
      includeClusterAuthorizedOperations: true,
      includeTopicAuthorizedOperations: true
    })
  },
  OffsetCommit: {
    ask: (full, version) => ({
      groupId: 'simple',
      memberId: '',
      retentionTimeMs: -1,
      topics: [
        {
          ...byIds(full, version, 10),
          partitions: [
            { partitionIndex: partition, committedOffset: 1, committedLeaderEpoch: 1, committedMetadata: 'm' }
          ]
        }
      ]
    })
  },
  OffsetFetch: {
    ask: (full, version) => ({
      groupId: 'classic',
      topics: [{ name, partitionIndexes: partitions }],
      // These groups have the same coordinator, so one broker can respond without an error.
      groups: ['classic', 'listeners'].map((groupId) => ({
        groupId,
        topics: [{ ...byIds(full, version, 10), partitionIndexes: partitions }]
      })),
      requireStable: true
    }),
    // Only a link gets this field.
    empty: ['groups.heldOffsets']
  },
  FindCoordinator: { ask: () => ({ key: 'classic', keyType: 0, coordinatorKeys: ['classic', 'listeners'] }) },
  JoinGroup: {
    ask: async (full, version, broker) => {
      const groupId = await full.keyOf(broker, 0)
      return {
        groupId,
        // A static member does not need a member id.
        memberId: version >= 5 ? '' : await full.memberId(groupId),
        groupInstanceId: 'instance',
        sessionTimeoutMs: 300_000,
        rebalanceTimeoutMs: 300_000,
        protocolType: 'consumer',
        protocols: [{ name: 'range', metadata: Buffer.from('metadata') }]
      }
    },
    // This field is set only for a static group leader that rejoins.
    empty: ['skipAssignment']
  },
  Heartbeat: { ask: ({ member }) => ({ ...member }) },
  LeaveGroup: {
    ask: async (full, _, broker) => {
      const groupId = await full.keyOf(broker, 0)
      const { memberId } = await full.joined(groupId, { groupInstanceId: 'instance' })
      return { groupId, memberId, members: [{ memberId, groupInstanceId: 'instance' }] }
    }
  },
  SyncGroup: {
    ask: async (full, _, broker) => {
      const member = await full.joined(await full.keyOf(broker, 0), { assigned: false })
      const assignments = [{ memberId: member.memberId, assignment: Buffer.from('all') }]
      return { ...member, protocolType: 'consumer', protocolName: 'range', assignments }
    }
  },
  DescribeGroups: { ask: () => ({ groups: ['classic'], includeAuthorizedOperations: true }) },
  ListGroups: { ask: () => ({ statesFilter: [], typesFilter: [] }) },
  ApiVersions: {
    ask: () => ({ clientSoftwareName: 'test', clientSoftwareVersion: '1' }),
    // This field applies only to ZooKeeper migrations.
    empty: ['zkMigrationReady']
  },
  CreateTopics: {
    ask: (full) => ({
      topics: [{ name: full.fresh('created'), numPartitions: 2, replicationFactor: 2, assignments: [], configs: [] }],
      timeoutMs,
      validateOnly: false
    }),
    // No topic config is read-only or sensitive.
    empty: ['topics.configs.readOnly', 'topics.configs.isSensitive']
  },
  DeleteTopics: {
    ask: async (full) => {
      const topic = full.fresh('deleted')
      await full.topic(topic)
      return { topicNames: [topic], topics: [{ name: topic, topicId: ZERO_TOPIC_ID }], timeoutMs }
    }
  },
  DeleteRecords: {
    ask: () => ({ topics: [{ name, partitions: [{ partitionIndex: partition, offset: 1 }] }], timeoutMs })
  },
  InitProducerId: {
    ask: async (full, _, broker) => ({
      transactionalId: await full.keyOf(broker, 1),
      transactionTimeoutMs: 60_000,
      producerId: -1,
      producerEpoch: -1
    }),
    // A new producer id starts at epoch 0.
    empty: ['producerEpoch']
  },
  OffsetForLeaderEpoch: {
    ask: () => ({ replicaId: -1, topics: [{ topic: name, partitions: [{ partition, leaderEpoch: 1 }] }] })
  },
  AddPartitionsToTxn: {
    ask: async (full, _, broker) => {
      const claim = await newClaim(full, broker)
      const topics = [{ name, partitions }]
      return {
        transactions: [{ ...claim, topics }],
        v3AndBelowTransactionalId: claim.transactionalId,
        v3AndBelowProducerId: claim.producerId,
        v3AndBelowProducerEpoch: claim.producerEpoch,
        v3AndBelowTopics: topics
      }
    }
  },
  AddOffsetsToTxn: { ask: async (full, _, broker) => ({ ...(await newClaim(full, broker)), groupId: 'simple' }) },
  EndTxn: { ask: async (full, _, broker) => ({ ...(await newClaim(full, broker)), committed: true }) },
  WriteTxnMarkers: {
    ask: async (full) => {
      const { producerId, producerEpoch } = await full.producer(full.fresh('id'))
      const marker = { producerId, producerEpoch, transactionResult: false, coordinatorEpoch: 0, transactionVersion: 1 }
      return { markers: [{ ...marker, topics: [{ name, partitionIndexes: partitions }] }] }
    }
  },
  TxnOffsetCommit: {
    ask: async (full, version, broker) => ({
      ...claimOf(await full.offsetsTransaction(await full.keyOf(broker, 1), 'simple')),
      groupId: 'simple',
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [
        {
          ...byIds(full, version, 6),
          partitions: [
            { partitionIndex: partition, committedOffset: 1, committedLeaderEpoch: 1, committedMetadata: 'm' }
          ]
        }
      ]
    })
  },
  // These clients do not use SASL.
  SaslHandshake: { ask: () => ({ mechanism: 'PLAIN' }), errors: ['ILLEGAL_SASL_STATE'], empty: ['mechanisms'] },
  SaslAuthenticate: {
    ask: () => ({ authBytes: Buffer.from('token') }),
    errors: ['ILLEGAL_SASL_STATE'],
    empty: ['authBytes', 'sessionLifetimeMs']
  },
  DescribeAcls: {
    ask: () => anyAcl,
    errors: ['SECURITY_DISABLED'],
    // There are no ACLs.
    empty: ['resources']
  },
  CreateAcls: { ask: () => ({ creations: [acl] }), errors: ['SECURITY_DISABLED'] },
  DeleteAcls: {
    ask: () => ({ filters: [anyAcl] }),
    errors: ['SECURITY_DISABLED'],
    // There are no ACLs.
    empty: ['filterResults.matchingAcls']
  },
  DescribeConfigs: {
    ask: (_, __, broker) => ({
      includeSynonyms: true,
      includeDocumentation: true,
      resources: [
        { resourceType: 2, resourceName: name, configurationKeys: null },
        { resourceType: 4, resourceName: String(broker), configurationKeys: null }
      ]
    })
  },
  AlterConfigs: { ask: () => configs({}) },
  AlterReplicaLogDirs: {
    ask: async (full, _, broker) => ({
      dirs: [{ path: await full.otherDirOf(name, broker), topics: [{ name, partitions }] }]
    })
  },
  DescribeLogDirs: {
    ask: () => ({ topics: null }),
    // Simulated disks have no size limit, and none is cordoned. `usedBytes` is returned only to other brokers.
    // No disk is full, and no records are missing.
    empty: [
      'results.topics.partitions.hasMissingRecords',
      'results.totalBytes',
      'results.usableBytes',
      'results.isCordoned',
      'results.usedBytes',
      'results.isShort'
    ]
  },
  CreatePartitions: { ask: () => ({ topics: [{ name, count: 6, assignments: null }], timeoutMs, validateOnly: true }) },
  CreateDelegationToken: {
    ask: () => ({ renewers: [], maxLifetimeMs: -1 }),
    errors: ['DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'],
    // There are no tokens.
    empty: ['issueTimestampMs', 'expiryTimestampMs', 'maxTimestampMs', 'tokenId', 'hmac']
  },
  RenewDelegationToken: {
    ask: () => ({ hmac: Buffer.from('token'), renewPeriodMs: -1 }),
    errors: ['DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'],
    // There are no tokens.
    empty: ['expiryTimestampMs']
  },
  ExpireDelegationToken: {
    ask: () => ({ hmac: Buffer.from('token'), expiryTimePeriodMs: -1 }),
    errors: ['DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'],
    // There are no tokens.
    empty: ['expiryTimestampMs']
  },
  DescribeDelegationToken: {
    ask: () => ({ owners: null }),
    errors: ['DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'],
    // There are no tokens.
    empty: ['tokens']
  },
  DeleteGroups: {
    ask: async (full, _, broker) => {
      const groupId = await full.keyOf(broker, 0)
      await full.commit(groupId, { memberId: '', generationId: -1 })
      return { groupsNames: [groupId] }
    }
  },
  ElectLeaders: {
    ask: () => ({ electionType: 0, topicPartitions: [{ topic: name, partitions: [0, 1, 2] }], timeoutMs }),
    errors: ['ELECTION_NOT_NEEDED', 'PREFERRED_LEADER_NOT_AVAILABLE']
  },
  IncrementalAlterConfigs: { ask: () => configs({ configOperation: 0 }) },
  AlterPartitionReassignments: {
    ask: () => ({ timeoutMs, topics: [{ name, partitions: [{ partitionIndex: partition, replicas: null }] }] }),
    errors: ['NO_REASSIGNMENT_IN_PROGRESS'],
    // The value is true, which is the field's default.
    empty: ['allowReplicationFactorChange']
  },
  ListPartitionReassignments: {
    ask: () => ({ timeoutMs, topics: null }),
    // No reassignment is in progress.
    empty: ['topics']
  },
  OffsetDelete: { ask: () => ({ groupId: 'simple', topics: [{ name, partitions: [{ partitionIndex: partition }] }] }) },
  DescribeClientQuotas: {
    ask: () => ({ components: [], strict: false })
  },
  AlterClientQuotas: {
    ask: () => ({
      entries: [
        {
          entity: [{ entityType: 'user', entityName: 'a' }],
          ops: [{ key: 'producer_byte_rate', value: 1, remove: false }]
        }
      ],
      validateOnly: false
    })
  },
  DescribeUserScramCredentials: { ask: () => ({ users: [{ name: 'alice' }] }) },
  AlterUserScramCredentials: {
    ask: (full) => {
      const secrets = { salt: Buffer.from('salt'), saltedPassword: Buffer.from('salted') }
      return { deletions: [], upsertions: [{ name: full.fresh('user'), mechanism: 2, iterations: 4096, ...secrets }] }
    }
  },
  DescribeQuorum: {
    ask: () => ({ topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] }),
    // There is one partition, and all members are voters.
    empty: ['topics.partitions.partitionIndex', 'topics.partitions.observers']
  },
  UpdateFeatures: {
    ask: () => ({ timeoutMs, featureUpdates: [{ feature: 'transaction.version', maxVersionLevel: 2 }] })
  },
  DescribeCluster: {
    ask: () => ({ includeClusterAuthorizedOperations: true, endpointType: 1, includeFencedBrokers: true }),
    // The endpoint type is "broker", which is the field's default. The request carries no call of a link.
    empty: ['endpointType', 'callStatus', 'callReply']
  },
  DescribeProducers: { ask: () => ({ topics: [{ name, partitionIndexes: partitions }] }) },
  UnregisterBroker: { ask: () => ({ brokerId: 77 }), errors: ['BROKER_ID_NOT_REGISTERED'] },
  UnregisterController: { ask: () => ({ controllerId: 77 }), errors: ['CONTROLLER_ID_NOT_REGISTERED'] },
  DescribeTransactions: { ask: () => ({ transactionalIds: ['open'] }) },
  ListTransactions: {
    ask: () => ({ stateFilters: [], producerIdFilters: [], durationFilter: -1 }),
    // The request has no state filter.
    empty: ['unknownStateFilters']
  },
  ConsumerGroupHeartbeat: {
    ask: async (full, _, broker) => ({
      groupId: await full.keyOf(broker, 0),
      memberId: 'consumer',
      memberEpoch: 0,
      rebalanceTimeoutMs: 300_000,
      subscribedTopicNames: [name],
      topicPartitions: []
    })
  },
  ConsumerGroupDescribe: {
    ask: () => ({ groupIds: ['listeners'], includeAuthorizedOperations: true }),
    // The consumer subscribes by name.
    empty: ['groups.members.subscribedTopicRegex']
  },
  GetTelemetrySubscriptions: { ask: () => ({ clientInstanceId: ZERO_TOPIC_ID }) },
  PushTelemetry: {
    ask: () => ({
      clientInstanceId: directory,
      subscriptionId: 1,
      terminating: false,
      compressionType: 0,
      metrics: Buffer.alloc(0)
    }),
    errors: ['UNKNOWN_SUBSCRIPTION_ID']
  },
  ListConfigResources: { ask: () => ({ resourceTypes: [] }) },
  DescribeTopicPartitions: {
    ask: () => ({
      topics: [{ name: '__consumer_offsets' }, { name: 'thin' }],
      responsePartitionLimit: 5,
      cursor: null
    }),
    // This field stays unset while there are eligible leader replicas.
    empty: ['topics.partitions.lastKnownElr']
  },
  ShareGroupHeartbeat: {
    ask: async (full, _, broker) => ({
      groupId: await full.keyOf(broker, 0),
      memberId: 'worker',
      memberEpoch: 0,
      subscribedTopicNames: [name]
    })
  },
  ShareGroupDescribe: { ask: () => ({ groupIds: ['workers'], includeAuthorizedOperations: true }) },
  ShareFetch: {
    ask: (full, _, broker) => firstShareFetch(full, broker)
  },
  ShareAcknowledge: {
    ask: async (full, _, broker) => {
      const fetch = await firstShareFetch(full, broker)
      await full.links.get(broker)!.request(ShareFetchApi, 1, fetch)
      const acknowledgementBatches = [{ firstOffset: 1, lastOffset: 1, acknowledgeTypes: [1] }]
      const topics = [{ topicId: full.topicId, partitions: [{ partitionIndex: partition, acknowledgementBatches }] }]
      return { ...fetch, shareSessionEpoch: 1, topics }
    }
  },
  DescribeShareGroupOffsets: {
    ask: () => ({ groups: [{ groupId: 'workers', topics: null }] }),
    // No leader has read the share state yet, and only a link asks for the other fields.
    empty: ['leaderEpoch', 'notes', 'seenEndOffset', 'revision', 'stateBatches'].map(
      (field) => `groups.topics.partitions.${field}`
    )
  },
  AlterShareGroupOffsets: {
    ask: async (full, _, broker) => ({
      groupId: await full.keyOf(broker, 0),
      topics: [{ topicName: name, partitions: [{ partitionIndex: partition, startOffset: 1 }] }]
    })
  },
  DeleteShareGroupOffsets: {
    ask: async (full, _, broker) => ({
      groupId: await full.placeShareGroup(await full.keyOf(broker, 0)),
      topics: [{ topicName: name }]
    })
  },
  StreamsGroupHeartbeat: {
    ask: () => ({ ...streamsJoin }),
    // The group has no status to report, its topology description is already stored, and another member has the warm-up
    // task.
    empty: ['acceptableRecoveryLagLegacy', 'status', 'warmupTasks', 'topologyDescriptionRequired']
  },
  StreamsGroupDescribe: {
    ask: () => ({ groupIds: ['streams'], includeAuthorizedOperations: true, includeTopologyDescription: true }),
    // Classic members cannot join a streams group.
    empty: ['groups.members.isClassic', 'groups.notReadyReason']
  },
  StreamsGroupTopologyDescriptionUpdate: { ask: () => descriptionUpdate },
  AddRaftVoter: {
    ask: () => ({
      clusterId: null,
      timeoutMs,
      voterId: 77,
      voterDirectoryId: directory,
      listeners: [{ name: 'CONTROLLER', host: 'localhost', port: 1 }]
    }),
    errors: ['VOTER_NOT_FOUND']
  },
  RemoveRaftVoter: {
    ask: () => ({ clusterId: null, voterId: 77, voterDirectoryId: directory }),
    errors: ['VOTER_NOT_FOUND']
  }
}
