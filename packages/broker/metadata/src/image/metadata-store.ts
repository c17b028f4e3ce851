import { invariant, unreachable, type BrokerId, type PartitionIndex, type TopicId } from '@gregor/base'
import { ConfigResourceType, type ConfigResourceImage } from '@gregor/config'
import { type Acl, aclText } from '../acls/acl.ts'
import { finish, type InSlices } from '../balance/in-slices.ts'
import type { ConfigRecord } from '../config-record.ts'
import { WithKindViews } from '../kinds/views.ts'
import { completeRecord } from '../partition-changes.ts'
import type { BrokerFencingRecord, MetadataRecord, PartitionRecord, RemoveTopicRecord } from '../records.ts'
import type {
  BrokerRegistration,
  MetadataDelta,
  MetadataImage,
  PartitionImage,
  QuorumMember,
  TopicImage
} from '../types.ts'
import type { Reassignment } from '../reassignment.ts'
import { collisionKey } from '../topic-name.ts'
import { DeltaBuilder } from './delta-builder.ts'
import { diffImages } from './diff.ts'
import { imageRecords } from './image-records.ts'
import { Reassignments } from './reassignments.ts'
import { ReplicaIndex } from './replica-index.ts'

interface MutableTopic extends TopicImage {
  readonly partitions: PartitionImage[]
}

const noConfigs: ReadonlyMap<string, string> = new Map()

/**
 * The metadata image. Only `replay` changes it, and every node replays the same committed records. Partition and broker
 * states are replaced rather than mutated, so a reference to one is a stable snapshot.
 */
export class MetadataStore extends WithKindViews implements MetadataImage {
  #appliedIndex = 0
  #clusterId: string | undefined
  #nextProducerId = 0
  #brokers = new Map<BrokerId, BrokerRegistration>()
  #topics = new Map<TopicId, MutableTopic>()
  #topicsByName = new Map<string, MutableTopic>()
  #namesByCollisionKey = new Map<string, string>()
  #configs = new Map<string, Map<string, string>>()
  #replicas = new ReplicaIndex()
  #reassignments = new Reassignments()
  #quorumMembers = new Map<BrokerId, QuorumMember>()
  #acls = new Map<string, Acl>()

  get appliedIndex(): number {
    return this.#appliedIndex
  }

  get clusterId(): string | undefined {
    return this.#clusterId
  }

  get nextProducerId(): number {
    return this.#nextProducerId
  }

  get quorumMembers(): ReadonlyMap<BrokerId, QuorumMember> {
    return this.#quorumMembers
  }

  get acls(): ReadonlyMap<string, Acl> {
    return this.#acls
  }

  get brokers(): ReadonlyMap<BrokerId, BrokerRegistration> {
    return this.#brokers
  }

  get topics(): ReadonlyMap<TopicId, TopicImage> {
    return this.#topics
  }

  topicByName(name: string): TopicImage | undefined {
    return this.#topicsByName.get(name)
  }

  partition(topicId: TopicId, partition: PartitionIndex): PartitionImage | undefined {
    return this.#topics.get(topicId)?.partitions[partition]
  }

  get reassignments(): ReadonlyMap<TopicId, ReadonlyMap<PartitionIndex, Reassignment>> {
    return this.#reassignments.all
  }

  reassignment(topicId: TopicId, partition: PartitionIndex): Reassignment | undefined {
    return this.#reassignments.all.get(topicId)?.get(partition)
  }

  *partitionsOf(broker: BrokerId): Generator<PartitionImage> {
    for (const [topicId, partition] of this.#replicas.of(broker)) {
      const image = this.partition(topicId, partition)
      invariant(image !== undefined, 'the replica index refers to an unknown partition', { topicId, partition })
      yield image
    }
  }

  /** Returns an existing topic whose name equals `name` if '.' and '_' count as the same character. */
  collidingTopic(name: string): string | undefined {
    return this.#namesByCollisionKey.get(collisionKey(name))
  }

  configOverrides(type: number, name: string): ReadonlyMap<string, string> {
    return this.#configs.get(configResource(type, name)) ?? noConfigs
  }

  /** Applies the records of the entry at `index`. The entry must come after all entries applied so far. */
  replay(index: number, records: readonly MetadataRecord[]): MetadataDelta {
    const applied = this.#appliedIndex
    invariant(index > applied, 'metadata entries must be applied in order', { index, applied })
    const delta = new DeltaBuilder()
    for (const record of records) this.#apply(record, delta)
    this.#appliedIndex = index
    return delta.build()
  }

  /** Replaces the image with a snapshot taken at `index`. Returns the difference from the previous state. */
  restore(index: number, records: readonly MetadataRecord[]): MetadataDelta {
    return finish(this.prepareRestore(index, [records]))()
  }

  /**
   * Like `restore`, but builds the new state next to this image, which stays readable. Returns a function that switches
   * to the new state. No entry may be applied in the meantime.
   */
  *prepareRestore(index: number, slices: Iterable<readonly MetadataRecord[]>): InSlices<() => MetadataDelta> {
    const applied = this.#appliedIndex
    const next = new MetadataStore()
    for (const records of slices) {
      const unused = new DeltaBuilder()
      for (const record of records) next.#apply(record, unused)
      yield
    }
    next.#appliedIndex = index
    const delta = yield* diffImages(this, next)
    return () => {
      invariant(this.#appliedIndex === applied, 'the metadata changed while a snapshot was being loaded', { index })
      this.#adopt(next)
      return delta
    }
  }

  /** Converts the image to records. Replaying them into an empty store builds an equal image. */
  toRecords(): MetadataRecord[] {
    return [...imageRecords(this)]
  }

  /**
   * Returns an independent copy, to which the active controller applies uncommitted records. The copy shares all
   * immutable state, because rebuilding a large image would leave a new controller unresponsive.
   */
  clone(): MetadataStore {
    const copy = new MetadataStore()
    copy.#appliedIndex = this.#appliedIndex
    copy.#clusterId = this.#clusterId
    copy.#nextProducerId = this.#nextProducerId
    copy.#brokers = new Map(this.#brokers)
    for (const { id, name, partitions } of this.#topics.values()) copy.#addTopic(id, name, partitions.slice())
    copy.#configs = new Map(this.#configs)
    copy.#replicas = this.#replicas.clone()
    for (const [topicId, moving] of this.reassignments) {
      for (const [partition, reassignment] of moving) {
        copy.#reassignments.apply({ type: 'reassignment', topicId, partition, reassignment })
      }
    }
    copy.#quorumMembers = new Map(this.#quorumMembers)
    copy.#acls = new Map(this.#acls)
    return copy
  }

  /** Takes over the content of another store, which must not be used afterwards. */
  #adopt(other: MetadataStore): void {
    this.#appliedIndex = other.#appliedIndex
    this.#clusterId = other.#clusterId
    this.#nextProducerId = other.#nextProducerId
    this.#brokers = other.#brokers
    this.#topics = other.#topics
    this.#topicsByName = other.#topicsByName
    this.#namesByCollisionKey = other.#namesByCollisionKey
    this.#configs = other.#configs
    this.#replicas = other.#replicas
    this.#reassignments = other.#reassignments
    this.#quorumMembers = other.#quorumMembers
    this.#acls = other.#acls
  }

  #apply(record: MetadataRecord, delta: DeltaBuilder): void {
    switch (record.type) {
      case 'cluster':
        this.#clusterId = record.clusterId
        return delta.clusterId()
      case 'registerBroker':
        this.#brokers.set(record.registration.id, record.registration)
        return delta.broker(record.registration.id)
      case 'brokerFencing':
        return this.#applyFencing(record, delta)
      case 'unregisterBroker':
        if (this.#brokers.get(record.brokerId)?.epoch !== record.brokerEpoch) return undefined
        this.#brokers.delete(record.brokerId)
        return delta.broker(record.brokerId)
      case 'topic':
        return this.#addTopic(record.topicId, record.name, [])
      case 'removeTopic':
        return this.#applyRemoveTopic(record, delta)
      case 'partition':
        return this.#applyPartition(record, delta)
      case 'partitionChanges':
        for (const change of record.changes) {
          this.#applyPartition(completeRecord(this.partition(record.topicId, change.partition), change), delta)
        }
        return undefined
      case 'config':
        return this.#applyConfig(record, delta)
      case 'producerIds':
        this.#nextProducerId = record.nextProducerId
        return undefined
      case 'quorumMember':
        this.#quorumMembers.set(record.member.nodeId, record.member)
        return delta.quorumMember(record.member.nodeId)
      case 'removeQuorumMember':
        if (this.#quorumMembers.delete(record.nodeId)) delta.quorumMember(record.nodeId)
        return undefined
      case 'reassignment':
        // The topic may have been deleted by 0.1.0, which left the topic's reassignments behind.
        if (this.#topics.has(record.topicId)) this.#reassignments.apply(record)
        return undefined
      case 'acl':
        this.#acls.set(aclText(record.acl), record.acl)
        return delta.acls()
      case 'removeAcl':
        this.#acls.delete(aclText(record.acl))
        return delta.acls()
      default:
        return unreachable(record)
    }
  }

  #addTopic(id: TopicId, name: string, partitions: PartitionImage[]): void {
    invariant(!this.#topicsByName.has(name), 'a new topic has the name of an existing one', { name })
    const topic = { id, name, partitions }
    this.#topics.set(id, topic)
    this.#topicsByName.set(name, topic)
    this.#namesByCollisionKey.set(collisionKey(name), name)
  }

  #applyFencing(record: BrokerFencingRecord, delta: DeltaBuilder): void {
    const { brokerId, brokerEpoch, fenced, inControlledShutdown } = record
    const registration = this.#brokers.get(brokerId)
    if (registration?.epoch !== brokerEpoch) return
    this.#brokers.set(brokerId, { ...registration, fenced, inControlledShutdown })
    delta.broker(brokerId)
  }

  #applyPartition(record: PartitionRecord, delta: DeltaBuilder): void {
    const topic = this.#topics.get(record.topicId)
    const details = { topicId: record.topicId, partition: record.partition }
    invariant(topic !== undefined, 'a partition record refers to a topic that does not exist', details)
    invariant(record.partition <= topic.partitions.length, 'partitions must be created in order', details)
    const before = topic.partitions[record.partition]
    // Copy field by field. A spread would give each object its own hidden class and triple its size.
    const after: PartitionImage = {
      topicId: topic.id,
      topic: topic.name,
      partition: record.partition,
      replicas: record.replicas,
      isr: record.isr,
      elr: record.elr,
      lastKnownElr: record.lastKnownElr,
      leader: record.leader,
      leaderEpoch: record.leaderEpoch,
      partitionEpoch: record.partitionEpoch
    }
    topic.partitions[record.partition] = after
    this.#replicas.update(before, after)
    delta.partition(before, after)
  }

  #applyRemoveTopic(record: RemoveTopicRecord, delta: DeltaBuilder): void {
    const topic = this.#topics.get(record.topicId)
    invariant(topic !== undefined, 'a record removes a topic that does not exist', { ...record })
    this.#topics.delete(topic.id)
    this.#reassignments.removeTopic(topic.id)
    this.#topicsByName.delete(topic.name)
    this.#namesByCollisionKey.delete(collisionKey(topic.name))
    for (const partition of topic.partitions) this.#replicas.remove(partition)
    this.#configs.delete(configResource(ConfigResourceType.topic, topic.name))
    delta.removedTopic(topic)
  }

  #applyConfig(record: ConfigRecord, delta: DeltaBuilder): void {
    const resource = configResource(record.resourceType, record.resourceName)
    const before = this.#configs.get(resource)
    // Readers and clones share the existing map of values, so copy it the first time that this entry changes the
    // resource.
    const values =
      before !== undefined && delta.hasConfig(record.resourceType, record.resourceName) ? before : new Map(before)
    if (record.value === undefined) values.delete(record.key)
    else values.set(record.key, record.value)
    if (values.size === 0) this.#configs.delete(resource)
    else this.#configs.set(resource, values)
    delta.config(record.resourceType, record.resourceName)
  }

  *configResources(): Generator<ConfigResourceImage> {
    for (const [resource, values] of this.#configs) {
      const space = resource.indexOf(' ')
      yield { type: Number(resource.slice(0, space)), name: resource.slice(space + 1), values }
    }
  }
}

function configResource(type: number, name: string): string {
  return `${type} ${name}`
}
