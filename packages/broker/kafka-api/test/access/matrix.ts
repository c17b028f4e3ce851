// The permissions that each API needs under Kafka's rules. This list is maintained independently of the broker's own
// table.
import { ZERO_TOPIC_ID } from '@gregor/base'
import {
  cluster,
  delegationToken,
  group,
  type Permission,
  topic,
  transactionalId,
  user
} from '../../src/access/permissions.ts'
import { featureRecord, shareVersion } from '@gregor/metadata'
import type { Api } from '@gregor/protocol'
import { neededAccess } from '../../src/handlers/all.ts'
import { topologyOf } from '../../../../../test/support/java/streams.ts'
import type { Harness } from '../support/harness.ts'
import { batchOf } from '../support/records.ts'
import type { Message } from '../support/sample-message.ts'

export interface Case {
  /**
   * The client needs all of these permissions. If an entry is a list, any permission in that list is enough. The first
   * missing permission determines the error.
   */
  readonly needs: readonly (Permission | readonly Permission[])[]
  readonly ask?: (message: Message) => Message
  /** Sets up the state that the request needs in order to reach the topic checks. */
  readonly before?: (harness: Harness) => void | Promise<void>
  readonly versions?: { readonly min?: number; readonly max?: number }
}

const only = (...needs: Case['needs']): readonly Case[] => [{ needs }]
const anyone: readonly Case[] = [{ needs: [] }]

/** Modifies the single element of an array in a request. */
const inFirst = (key: string, change: (element: Message) => Message) => (message: Message) => {
  const [element] = message[key] as readonly Message[]
  return { ...message, [key]: [change(element!)] }
}

const transactionalBatch = batchOf(['v'], { producerId: 1, producerEpoch: 0, baseSequence: 0, transactional: true })
const withTransaction = (message: Message): Message => ({
  ...inFirst(
    'topicData',
    inFirst('partitionData', (partition) => ({ ...partition, records: transactionalBatch }))
  )(message),
  transactionalId: 'a',
  acks: -1
})

const configsOf = (needs: (of: typeof topic) => Permission): readonly Case[] => [
  { needs: [needs(topic)], ask: inFirst('resources', (one) => ({ ...one, resourceType: 2, resourceName: 'flights' })) },
  { needs: [needs(group)], ask: inFirst('resources', (one) => ({ ...one, resourceType: 32 })) },
  { needs: [needs(cluster)], ask: inFirst('resources', (one) => ({ ...one, resourceType: 4, resourceName: '1' })) },
  { needs: [needs(cluster)], ask: inFirst('resources', (one) => ({ ...one, resourceType: 8, resourceName: '1' })) }
]

/** A topic that does not exist and can be auto-created. */
const newTopic = (message: Message): Message => ({
  ...inFirst('topics', (one) => ({ ...one, name: 'new', ...('topicId' in one && { topicId: ZERO_TOPIC_ID }) }))(
    message
  ),
  allowAutoTopicCreation: true
})
const ownedBy = (name: string) => (message: Message) => ({
  ...message,
  ownerPrincipalType: 'User',
  ownerPrincipalName: name
})
const keyType = (type: number) => (message: Message) => ({ ...message, keyType: type })

const inShareSession: readonly Case[] = [
  {
    needs: [group.read, topic.read],
    before: ({ cluster: metadata, shares }) => {
      metadata.replay([featureRecord(shareVersion, 2)])
      const holder = { memberId: 'm', clientId: '', host: '' }
      shares.sessions.open({ groupId: 'g', holder, onGone: () => () => {} }, 1)
    },
    ask: (message) => ({
      ...message,
      groupId: 'g',
      memberId: 'm',
      shareSessionEpoch: 1,
      shareAcquireMode: 0,
      isRenewAck: false
    })
  }
]

async function withShareGroup({ cluster: metadata, groups }: Harness): Promise<void> {
  metadata.replay([featureRecord(shareVersion, 1)])
  await groups.shareGroups.alterOffsets({ groupId: 'a', topics: [] })
}

const readsFlights = topologyOf({ sourceTopics: ['flights'] })

const matrix: Readonly<Record<string, readonly Case[]>> = {
  Produce: [{ needs: [topic.write] }, { needs: [transactionalId.write, topic.write], ask: withTransaction }],
  Fetch: only(topic.read),
  ListOffsets: only(topic.describe),
  Metadata: [{ needs: [topic.describe] }, { needs: [topic.describe, [cluster.create, topic.create]], ask: newTopic }],
  OffsetCommit: only(group.read, topic.read),
  OffsetFetch: only(group.describe, topic.describe),
  FindCoordinator: [
    { needs: [group.describe], ask: keyType(0) },
    { needs: [transactionalId.describe], ask: keyType(1), versions: { min: 1 } },
    { needs: [cluster.clusterAction], ask: keyType(2), versions: { min: 6 } }
  ],
  JoinGroup: only(group.read),
  Heartbeat: only(group.read),
  LeaveGroup: only(group.read),
  SyncGroup: only(group.read),
  DescribeGroups: only(group.describe),
  ListGroups: anyone,
  SaslHandshake: anyone,
  ApiVersions: anyone,
  CreateTopics: only([cluster.create, topic.create]),
  DeleteTopics: only([cluster.delete, topic.delete]),
  DeleteRecords: only(topic.delete),
  InitProducerId: [
    { needs: [[topic.write, cluster.idempotentWrite]], ask: (message) => ({ ...message, transactionalId: null }) },
    { needs: [transactionalId.write], ask: (message) => ({ ...message, transactionalId: 'a' }) }
  ],
  OffsetForLeaderEpoch: only([cluster.clusterAction, topic.describe]),
  AddPartitionsToTxn: [
    { needs: [transactionalId.write, topic.write], versions: { max: 3 } },
    { needs: [cluster.clusterAction], versions: { min: 4 } }
  ],
  AddOffsetsToTxn: only(transactionalId.write, group.read),
  EndTxn: only(transactionalId.write),
  WriteTxnMarkers: only([cluster.alter, cluster.clusterAction]),
  TxnOffsetCommit: only(transactionalId.write, group.read, topic.read),
  DescribeAcls: only(cluster.describe),
  CreateAcls: only(cluster.alter),
  DeleteAcls: only(cluster.alter),
  DescribeConfigs: configsOf(({ describeConfigs }) => describeConfigs),
  AlterConfigs: configsOf(({ alterConfigs }) => alterConfigs),
  // Versions before v3 have no top-level error code. See left-out.test.ts.
  DescribeLogDirs: [{ needs: [cluster.describe], versions: { min: 3 } }],
  SaslAuthenticate: anyone,
  CreatePartitions: only(topic.alter),
  CreateDelegationToken: [
    { needs: [], versions: { max: 2 } },
    { needs: [], ask: ownedBy(''), versions: { min: 3 } },
    { needs: [user.createTokens], ask: ownedBy('alice'), versions: { min: 3 } }
  ],
  RenewDelegationToken: anyone,
  ExpireDelegationToken: anyone,
  DescribeDelegationToken: anyone,
  DeleteGroups: only(group.delete),
  ElectLeaders: only(cluster.alter),
  IncrementalAlterConfigs: configsOf(({ alterConfigs }) => alterConfigs),
  AlterPartitionReassignments: only(cluster.alter),
  ListPartitionReassignments: only(cluster.describe),
  OffsetDelete: only(group.delete, topic.read),
  DescribeClientQuotas: only(cluster.describeConfigs),
  AlterClientQuotas: only(cluster.alterConfigs),
  DescribeUserScramCredentials: only(cluster.describe),
  AlterUserScramCredentials: only(cluster.alter),
  DescribeQuorum: only(cluster.describe),
  UpdateFeatures: only(cluster.alter),
  DescribeCluster: anyone,
  DescribeProducers: only(topic.read),
  UnregisterBroker: only(cluster.alter),
  UnregisterController: only(cluster.alter),
  DescribeTransactions: only(transactionalId.describe),
  ListTransactions: anyone,
  ConsumerGroupHeartbeat: [
    { needs: [group.read], ask: (message) => ({ ...message, subscribedTopicNames: null }) },
    { needs: [group.read, topic.describe], ask: (message) => ({ ...message, subscribedTopicNames: ['flights'] }) }
  ],
  ConsumerGroupDescribe: only(group.describe),
  GetTelemetrySubscriptions: anyone,
  PushTelemetry: anyone,
  ListConfigResources: only(cluster.describeConfigs),
  DescribeTopicPartitions: only(topic.describe),
  ShareGroupHeartbeat: [
    { needs: [group.read], ask: (message) => ({ ...message, subscribedTopicNames: null }) },
    { needs: [group.read, topic.describe], ask: (message) => ({ ...message, subscribedTopicNames: ['flights'] }) }
  ],
  ShareGroupDescribe: only(group.describe),
  ShareFetch: inShareSession,
  ShareAcknowledge: inShareSession,
  StreamsGroupHeartbeat: [
    { needs: [group.read], ask: (message) => ({ ...message, topology: null }) },
    { needs: [group.read, topic.describe], ask: (message) => ({ ...message, topology: readsFlights }) }
  ],
  StreamsGroupDescribe: only(group.describe),
  StreamsGroupTopologyDescriptionUpdate: only(group.read),
  DescribeShareGroupOffsets: only(group.describe, topic.describe),
  AlterShareGroupOffsets: [{ needs: [group.read, topic.read], before: withShareGroup }],
  DeleteShareGroupOffsets: [{ needs: [group.delete, topic.read], before: withShareGroup }],
  AddRaftVoter: only(cluster.alter),
  RemoveRaftVoter: only(cluster.alter)
}

/** If an API is not in the matrix, it needs all the permissions listed for it in `handlers/all.ts`. */
export const casesFor = ({ key, name }: { readonly key: number; readonly name: string }): readonly Case[] =>
  matrix[name] ?? [
    { needs: (neededAccess.get(key) ?? []).filter(({ hides }) => hides !== true).map(({ permissions }) => permissions) }
  ]

/** Yields every combination of permissions that is sufficient for the request. */
export function* waysOf({ needs }: Case): Generator<readonly Permission[]> {
  const alternatives = Math.max(1, ...needs.map((need) => ('name' in need ? 1 : need.length)))
  for (let way = 0; way < alternatives; way++) {
    yield needs.map((need) => ('name' in need ? need : need[Math.min(way, need.length - 1)]!))
  }
}

/**
 * Returns the test cases for an API. Each case is returned once for the oldest version and once for the newest. A case
 * may limit the version range.
 */
export function casesOf(
  api: Pick<Api<unknown, unknown, unknown, unknown>, 'key' | 'name' | 'versions'>,
  versions = api.versions
): readonly { readonly version: number; readonly one: Case }[] {
  return casesFor(api).flatMap((one) => {
    const min = Math.max(versions.min, one.versions?.min ?? 0)
    const max = Math.min(versions.max, one.versions?.max ?? Infinity)
    return min > max ? [] : [...new Set([min, max])].map((version) => ({ version, one }))
  })
}

/** If one of these permissions is missing, part of the response is hidden. Each permission has its own test. */
export const leftOut: Readonly<Record<string, readonly Permission[]>> = {
  Metadata: [cluster.describe],
  ListGroups: [cluster.describe, group.describe],
  CreateTopics: [topic.describeConfigs],
  DescribeCluster: [cluster.describe],
  DescribeTransactions: [topic.describe],
  ListTransactions: [transactionalId.describe],
  ConsumerGroupDescribe: [topic.describe],
  ShareGroupDescribe: [topic.describe],
  StreamsGroupHeartbeat: [cluster.create, topic.create],
  StreamsGroupDescribe: [topic.describe],
  DescribeDelegationToken: [delegationToken.describe, user.describeTokens]
}
