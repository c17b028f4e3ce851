import type { BrokerConfigValues } from '@gregor/config'
import type { ControllerNode } from '@gregor/controller'
import {
  GroupCoordinator,
  type GroupSettings,
  type MarkerPorts,
  ShareCoordinator,
  TransactionCoordinator
} from '@gregor/coordinator'
import { clusterView, liveSettings, ProducerIdManager, ShareStateClient, topicLayout } from '@gregor/kafka-api'
import { internalTopics, type MetadataDelta, type MetadataImage } from '@gregor/metadata'
import { WriteTxnMarkersApi } from '@gregor/protocol/messages/write-txn-markers'
import type { ReplicaManager } from '@gregor/replication'
import type { NodeConfig } from '../../config/node-config.ts'
import type { BrokerRequests } from '../broker-requests.ts'
import type { Component } from '../component.ts'
import { coordinatorLog } from './coordinator-log.ts'
import { lagPorts } from './lag-ports.ts'
import { type Platform, platformFor } from '../platform.ts'
import { relocationPorts } from './relocation-ports.ts'
import type { topicSettings } from '../storage/topic-settings.ts'

/** The first version that includes the transaction.version level (KIP-1228). */
const MARKERS_VERSION = 2

/** If there is no response within this time, the marker is resent to the same leader or its successor. */
const MARKER_DEADLINE_MS = 5_000

/** Matches the class names of Kafka's assignors. The config may use a class name instead of a short name. */
const ASSIGNOR_CLASS = /^org\.apache\.kafka\.coordinator\.group\.assignor\.(\w+)Assignor$/

export interface Coordinators extends Component {
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
  readonly shareCoordinator: ShareCoordinator
  readonly shareStates: ShareStateClient
  readonly serveMisplacedState: ConstructorParameters<typeof BrokerRequests>[0]['serveMisplacedState']
}

export function createCoordinators(options: {
  readonly config: NodeConfig
  readonly platform: Platform
  readonly controller: ControllerNode
  readonly replicas: ReplicaManager
  readonly brokers: BrokerRequests
  readonly settingsOf: ReturnType<typeof topicSettings>
  readonly wasMigrated: boolean
}): Coordinators {
  const { config, platform, controller, replicas, brokers, settingsOf, wasMigrated } = options
  const { values } = config
  const { image, client } = controller
  const storedIn = (topic: string, timeoutMs: number) => ({
    ...platformFor(platform, 'coordinator'),
    ...topicLayout(image, topic),
    log: coordinatorLog({ topic, nodeId: config.nodeId, image, replicas, timeoutMs }),
    relocation: relocationPorts({ topic, image, brokers, controller: client, wasMigrated })
  })
  const shareCoordinator = new ShareCoordinator({
    ...storedIn(internalTopics.shareGroupState, values['share.coordinator.write.timeout.ms']),
    settings: values,
    leaderEpochOf: ({ topicId, partition }) => image.partition(topicId, partition)?.leaderEpoch
  })
  const shareStates = new ShareStateClient({
    ...platformFor(platform, 'coordinator'),
    metadata: controller,
    controller: client,
    brokers,
    settings: values
  })
  const groups = new GroupCoordinator({
    ...storedIn(internalTopics.consumerOffsets, values['offsets.commit.timeout.ms']),
    settings: groupSettings(values),
    cluster: {
      ...clusterView(image),
      liveSettings: liveSettings({ nodeId: config.nodeId, config: config.broker, metadata: controller })
    },
    lag: lagPorts(image, brokers, settingsOf),
    shareStates
  })
  const producerIds = new ProducerIdManager(client, image)
  const transactions = new TransactionCoordinator({
    ...storedIn(internalTopics.transactionState, values['request.timeout.ms']),
    settings: values,
    takeProducerId: () => producerIds.take(),
    markers: markerPorts(image, brokers)
  })
  const byTopic = new Map<string, GroupCoordinator | TransactionCoordinator | ShareCoordinator>([
    [internalTopics.consumerOffsets, groups],
    [internalTopics.transactionState, transactions],
    [internalTopics.shareGroupState, shareCoordinator]
  ])
  replicas.onLeadership(({ topic, partition, leading, leaderEpoch }) =>
    byTopic.get(topic)?.onLeadership(partition, leading, leaderEpoch)
  )
  return {
    groups,
    transactions,
    shareCoordinator,
    shareStates,
    serveMisplacedState: (request) => byTopic.get(request.topic)!.relocation.serve(request),
    onMetadata(delta) {
      notifyGroups(groups, delta)
      transactions.onMetadata()
      for (const { relocation } of byTopic.values()) relocation.onMetadata()
      if (delta.removedTopics.length > 0) shareCoordinator.onTopicsDeleted()
    },
    stop() {
      for (const part of [groups, transactions, shareStates, shareCoordinator]) part.close()
    }
  }
}

/** Returns the broker's group settings, with assignors converted to unique short names. */
function groupSettings(values: BrokerConfigValues): GroupSettings {
  const names = values['group.consumer.assignors'].map((name) => ASSIGNOR_CLASS.exec(name)?.[1]?.toLowerCase() ?? name)
  return { ...values, 'group.consumer.assignors': [...new Set(names)] }
}

/** Notifies groups when ACLs change, and when a topic is created, expanded or deleted, but not of other changes. */
function notifyGroups(groups: GroupCoordinator, { partitions, removedTopics, aclsChanged }: MetadataDelta): void {
  if (aclsChanged) groups.onAclsChanged()
  const removed = removedTopics.map(({ name }) => name)
  const changed = new Set(removed)
  for (const { before, after } of partitions) if (before === undefined) changed.add(after.topic)
  if (changed.size > 0) groups.onTopicsChanged([...changed])
  if (removed.length > 0) groups.onTopicsDeleted(removed)
}

function markerPorts(image: MetadataImage, brokers: BrokerRequests): MarkerPorts {
  return {
    leaderOf(name, index) {
      const partition = image.topicByName(name)?.partitions[index]
      if (partition === undefined) return 'gone'
      return partition.leader < 0 ? 'none' : partition.leader
    },
    send: (broker, request) =>
      brokers.ask(broker, WriteTxnMarkersApi, { version: MARKERS_VERSION, request, deadlineMs: MARKER_DEADLINE_MS })
  }
}
