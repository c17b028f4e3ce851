// A cluster that uses every feature, so that every response is fully populated.
import { silentLogger, ZERO_TOPIC_ID } from '@gregor/base'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { AddOffsetsToTxnApi } from '@gregor/protocol/messages/add-offsets-to-txn'
import { AddPartitionsToTxnApi } from '@gregor/protocol/messages/add-partitions-to-txn'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { AlterUserScramCredentialsApi } from '@gregor/protocol/messages/alter-user-scram-credentials'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { DescribeLogDirsApi } from '@gregor/protocol/messages/describe-log-dirs'
import { EndTxnApi } from '@gregor/protocol/messages/end-txn'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { JoinGroupApi } from '@gregor/protocol/messages/join-group'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { ShareGroupHeartbeatApi } from '@gregor/protocol/messages/share-group-heartbeat'
import { SyncGroupApi } from '@gregor/protocol/messages/sync-group'
import { drainMicrotasks, inCallback } from '../../src/io/microtasks.ts'
import { Client } from '../../src/workloads/client/client.ts'
import { SimCluster } from '../../src/world/sim-cluster.ts'
import { perfectClock } from '../../src/world/sim-process.ts'
import { Trace } from '../../src/world/trace.ts'
import { fillStreamsGroup } from './full-streams.ts'
import type { Link } from './link.ts'

export interface Producer {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
}

export interface Member {
  readonly groupId: string
  readonly memberId: string
  readonly generationId: number
}

/** A partition with a non-zero index. */
const partition = 1
const startMsMax = 60_000
/** The broker that dies is the partition's first leader, so a second leader is elected. */
const assignments = [
  [1, 2, 3],
  [3, 1, 2],
  [2, 3, 1]
].map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }))
const firstRecordMs = 1_700_000_000_000
/** A timestamp before the second leader's first record. */
export const laterRecordMs = firstRecordMs + 1500

/**
 * A cluster of three brokers, one of which is dead. It has topics, transactions in every state, and groups of every
 * type.
 */
export class FullCluster {
  readonly links = new Map<number, Link>()
  topicId: string = ZERO_TOPIC_ID
  member: Member = { groupId: 'classic', memberId: '', generationId: -1 }
  readonly cluster = new SimCluster({
    seed: 1,
    nodeCount: 3,
    network: {
      delayMs: { least: 1, most: 2 },
      raftLoss: 0,
      raftDuplication: 0,
      raftReordering: 0,
      windowBytes: 8 << 20
    },
    disk: { syncMs: { least: 1, most: 2 }, writeMs: { least: 0, most: 0 } },
    clockError: perfectClock,
    properties: [
      'default.replication.factor=3',
      'offsets.topic.num.partitions=3',
      'transaction.state.log.num.partitions=3',
      'share.coordinator.state.topic.num.partitions=3',
      'group.share.session.timeout.ms=3600000',
      'group.initial.rebalance.delay.ms=0',
      'group.streams.max.session.timeout.ms=3600000',
      'group.streams.session.timeout.ms=3600000',
      'group.streams.initial.rebalance.delay.ms=0',
      'group.streams.assignment.interval.ms=0',
      'group.streams.num.standby.replicas=1',
      'broker.rack=rack',
      'replica.alter.log.dirs.io.max.bytes.per.second=1'
    ],
    toleratesLoss: true,
    logDirs: ['/data', '/more'],
    logger: () => silentLogger,
    trace: new Trace(),
    drain: drainMicrotasks,
    inCallback
  })
  readonly #world = this.cluster.clientWorld('client')
  readonly #client = new Client(this.#world, { name: 'client', topics: [] })
  #names = 0
  #records = 0

  static async start(): Promise<FullCluster> {
    const full = new FullCluster()
    const cluster = full.cluster
    for (const node of cluster.nodes) node.boot()
    if (!(await cluster.run(startMsMax, () => cluster.allServe))) throw new Error('the cluster does not start')
    await full.live(() => full.#fill())
    return full
  }

  /** Runs a task while advancing simulated time. */
  async live<Value>(task: () => Promise<Value>, limitMs = startMsMax): Promise<Value> {
    let over = false
    const outcome = task().finally(() => {
      over = true
    })
    outcome.catch(() => {})
    if (!(await this.cluster.run(limitMs, () => over))) throw new Error(`nothing came of it within ${limitMs} ms`)
    return outcome
  }

  fresh(what: string): string {
    return `${what}-${++this.#names}`
  }

  /** Returns a new group id (key type 0) or transactional id (key type 1) that this broker coordinates. */
  async keyOf(broker: number, keyType: 0 | 1): Promise<string> {
    for (;;) {
      const key = this.fresh('key')
      if ((await this.coordinator(key, keyType)) === this.links.get(broker)) return key
    }
  }

  async topic(name: string, configs: Readonly<Record<string, string>> = {}): Promise<string> {
    const given = Object.entries(configs).map(([key, value]) => ({ name: key, value }))
    const { topics } = await this.#any.request(CreateTopicsApi, 7, {
      topics: [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: given }],
      timeoutMs: 10_000
    })
    return topics[0]!.topicId
  }

  async produce(name: string, producer?: Producer): Promise<void> {
    const identity = producer === undefined ? {} : { ...producer, transactional: true, baseSequence: 0 }
    const record = () => ({ key: null, value: Buffer.from('v'), timestamp: firstRecordMs + 1000 * this.#records++ })
    const records = buildRecordBatch({ records: [record(), record()], ...identity })
    await this.#until(`records are in ${name}`, async () => {
      const leader = await this.leaderOf(name)
      const { responses } = await this.links.get(leader)!.request(ProduceApi, 12, {
        transactionalId: producer?.transactionalId ?? null,
        acks: -1,
        timeoutMs: 5_000,
        topicData: [{ name, topicId: ZERO_TOPIC_ID, partitionData: [{ index: partition, records }] }]
      })
      return responses[0]!.partitionResponses[0]!.errorCode === ErrorCode.NONE
    })
  }

  /** Returns the log directory on this broker that does not contain partition 1 of the topic. */
  async otherDirOf(topic: string, broker: number): Promise<string> {
    const request = { topics: [{ topic, partitions: [partition] }] }
    const { results } = await this.links.get(broker)!.request(DescribeLogDirsApi, 4, request)
    const isHere = (dir: (typeof results)[number]): boolean =>
      dir.topics.some(({ partitions }) => partitions.some(({ isFutureKey }) => !isFutureKey))
    return results.find((dir) => !isHere(dir))!.logDir
  }

  leaderOf(name: string): Promise<number> {
    return this.#until(`${name} has a leader that lives`, async () => {
      const { topics } = await this.#any.request(MetadataApi, 12, { topics: [{ name, topicId: ZERO_TOPIC_ID }] })
      const found = topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === partition)?.leaderId
      return found !== undefined && this.links.has(found) ? found : undefined
    })
  }

  /** Returns the coordinator of a group (key type 0) or transactional id (key type 1). */
  coordinator(key: string, keyType: 0 | 1): Promise<Link> {
    return this.#until(`${key} has a coordinator`, async () => {
      const request = { key: '', keyType, coordinatorKeys: [key] }
      const { coordinators } = await this.#any.request(FindCoordinatorApi, 4, request)
      return this.links.get(coordinators[0]!.nodeId)
    })
  }

  producer(transactionalId: string): Promise<Producer> {
    return this.#until(`${transactionalId} has an id`, async () => {
      const coordinator = await this.coordinator(transactionalId, 1)
      const request = { transactionalId, transactionTimeoutMs: 600_000, producerId: -1, producerEpoch: -1 }
      const { errorCode, producerId, producerEpoch } = await coordinator.request(InitProducerIdApi, 5, request)
      return errorCode === ErrorCode.NONE ? { transactionalId, producerId, producerEpoch } : undefined
    })
  }

  /** Creates a transactional producer that has an open transaction. */
  async transaction(transactionalId: string): Promise<Producer> {
    const producer = await this.producer(transactionalId)
    await this.#until(`${transactionalId} has a transaction`, async () => {
      const coordinator = await this.coordinator(transactionalId, 1)
      const { resultsByTopicV3AndBelow: results } = await coordinator.request(AddPartitionsToTxnApi, 3, {
        v3AndBelowTransactionalId: transactionalId,
        v3AndBelowProducerId: producer.producerId,
        v3AndBelowProducerEpoch: producer.producerEpoch,
        v3AndBelowTopics: [{ name: 'full', partitions: [partition] }]
      })
      return results[0]!.resultsByPartition[0]!.partitionErrorCode === ErrorCode.NONE
    })
    return producer
  }

  /** Creates a transactional producer with an open transaction that includes a group's offsets. */
  async offsetsTransaction(transactionalId: string, groupId: string): Promise<Producer> {
    const producer = await this.producer(transactionalId)
    await this.#until(`${transactionalId} may commit offsets`, async () => {
      const coordinator = await this.coordinator(transactionalId, 1)
      const { errorCode } = await coordinator.request(AddOffsetsToTxnApi, 3, { ...producer, groupId })
      return errorCode === ErrorCode.NONE
    })
    return producer
  }

  async end({ transactionalId, ...identity }: Producer, committed: boolean): Promise<void> {
    const coordinator = await this.coordinator(transactionalId, 1)
    await coordinator.request(EndTxnApi, 4, { transactionalId, ...identity, committed })
  }

  /** Returns the id of a member that is about to join a classic group. */
  async memberId(groupId: string): Promise<string> {
    return (await this.#join(groupId, '')).memberId
  }

  /** The only member of a classic group, with its assignment. */
  async joined(groupId: string, more: { readonly groupInstanceId?: string; readonly assigned?: false } = {}) {
    const { groupInstanceId = null, assigned = true } = more
    const id = groupInstanceId === null ? await this.memberId(groupId) : ''
    const { memberId, generationId } = await this.#join(groupId, id, groupInstanceId)
    const member: Member = { groupId, memberId, generationId }
    if (assigned) {
      const assignments = [{ memberId, assignment: Buffer.from('all') }]
      await (await this.coordinator(groupId, 0)).request(SyncGroupApi, 4, { ...member, groupInstanceId, assignments })
    }
    return member
  }

  async commit(groupId: string, claim: { readonly memberId: string; readonly generationId: number }): Promise<void> {
    const partitions = [
      { partitionIndex: partition, committedOffset: 1, committedLeaderEpoch: 1, committedMetadata: 'm' }
    ]
    await (
      await this.coordinator(groupId, 0)
    ).request(OffsetCommitApi, 9, {
      groupId,
      memberId: claim.memberId,
      generationIdOrMemberEpoch: claim.generationId,
      topics: [{ name: 'full', topicId: ZERO_TOPIC_ID, partitions }]
    })
  }

  /** Creates a share group that has no members. Its start offset is 1. */
  async placeShareGroup(groupId: string): Promise<string> {
    const topics = [{ topicName: 'full', partitions: [{ partitionIndex: partition, startOffset: 1 }] }]
    await this.#until(`${groupId} has an offset`, async () => {
      const coordinator = await this.coordinator(groupId, 0)
      const { responses } = await coordinator.request(AlterShareGroupOffsetsApi, 0, { groupId, topics })
      return responses[0]?.partitions[0]?.errorCode === ErrorCode.NONE
    })
    return groupId
  }

  get #any(): Link {
    return [...this.links.values()][0]!
  }

  async #join(groupId: string, memberId: string, groupInstanceId: string | null = null) {
    return (await this.coordinator(groupId, 0)).request(JoinGroupApi, 9, {
      groupId,
      sessionTimeoutMs: 300_000,
      rebalanceTimeoutMs: 300_000,
      memberId,
      groupInstanceId,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: Buffer.from('metadata') }]
    })
  }

  async #until<Value>(what: string, condition: () => Promise<Value>): Promise<NonNullable<Value>> {
    for (let attempt = 0; attempt < 200; attempt++) {
      const value = await condition()
      if (value) return value
      await new Promise<void>((resolve) => this.#world.scheduler.after(50, resolve))
    }
    throw new Error(`it does not come to it that ${what}`)
  }

  #linkTo(broker: number): Link {
    return {
      request: (api, version, message) =>
        new Promise((resolve, reject) => {
          this.#client.request(broker, { api, version, message, timeoutMs: 20_000 }, (response) => {
            if (response === undefined)
              reject(new Error(`broker ${broker} gives no response to ${api.name} v${version}`))
            else resolve(response)
          })
        })
    }
  }

  async #fill(): Promise<void> {
    for (const { id } of this.cluster.nodes) this.links.set(id, this.#linkTo(id))
    this.topicId = await this.topic('full', { 'retention.ms': '-1' })
    // This topic's ISR is one replica short of min.insync.replicas, so the topic has an eligible leader replica
    // (KIP-966).
    await this.topic('thin', { 'min.insync.replicas': '3' })
    const subscription = { name: 'metrics', configOperation: 0, value: '*' }
    await this.#any.request(IncrementalAlterConfigsApi, 1, {
      resources: [{ resourceType: 16, resourceName: 'all', configs: [subscription] }],
      validateOnly: false
    })
    const secrets = { salt: Buffer.from('salt'), saltedPassword: Buffer.from('salted') }
    await this.#any.request(AlterUserScramCredentialsApi, 0, {
      deletions: [],
      upsertions: [{ name: 'alice', mechanism: 1, iterations: 4096, ...secrets }]
    })
    await this.#any.request(AlterClientQuotasApi, 1, {
      entries: [
        {
          entity: [{ entityType: 'user', entityName: 'alice' }],
          ops: [{ key: 'producer_byte_rate', value: 1000, remove: false }]
        }
      ],
      validateOnly: false
    })
    await this.produce('full')
    for (const type of [0, 1] as const) await this.coordinator('any', type)
    await this.placeShareGroup('workers')
    this.cluster.node(3).kill()
    this.links.delete(3)
    for (const [id, committed] of [
      ['committed', true],
      ['aborted', false]
    ] as const) {
      const producer = await this.transaction(id)
      await this.produce('full', producer)
      await this.end(producer, committed)
    }
    // Initialize the producer again, so that it is in its second epoch.
    await this.producer('open')
    await this.produce('full', await this.transaction('open'))
    this.member = await this.joined('classic', { groupInstanceId: 'instance' })
    await this.commit('classic', this.member)
    await this.#until('a consumer has partitions', async () => {
      const { memberEpoch, assignment } = await (
        await this.coordinator('listeners', 0)
      ).request(ConsumerGroupHeartbeatApi, 1, {
        groupId: 'listeners',
        memberId: 'consumer',
        memberEpoch: 0,
        instanceId: 'instance',
        rackId: 'rack',
        rebalanceTimeoutMs: 300_000,
        subscribedTopicNames: ['full'],
        topicPartitions: []
      })
      if ((assignment?.topicPartitions.length ?? 0) === 0) return false
      await this.commit('listeners', { memberId: 'consumer', generationId: memberEpoch })
      return true
    })
    await fillStreamsGroup((groupId) => this.coordinator(groupId, 0))
    await this.#until('a worker has partitions', async () => {
      const worker = { groupId: 'workers', memberId: 'worker', memberEpoch: 0, rackId: 'rack' }
      const coordinator = await this.coordinator('workers', 0)
      const { assignment } = await coordinator.request(ShareGroupHeartbeatApi, 1, {
        ...worker,
        subscribedTopicNames: ['full']
      })
      return assignment?.topicPartitions[0]?.partitions.length === assignments.length
    })
  }
}
