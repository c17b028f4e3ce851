import { type BrokerId, NO_BROKER, TopicId } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import type { LogIdentity, LogManager } from '@gregor/log'
import { isUncheckedSinceRecovery, kinds, type MetadataDelta, type PartitionImage } from '@gregor/metadata'
import { isRegistered, type ReplicationContext } from '../context.ts'
import type { FollowerStreams } from '../follower/follower-streams.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { Partition } from '../partition.ts'
import type { PartitionLifecycle } from './partition-lifecycle.ts'

export interface MetadataApplierPorts {
  readonly context: ReplicationContext
  readonly partitions: HostedPartitions
  readonly logs: LogManager
  readonly lifecycle: PartitionLifecycle
  readonly followerStreams: FollowerStreams
}

/** Applies metadata changes to the partitions. Only the partitions that are listed in a delta are touched. */
export class MetadataApplier {
  readonly #ports: MetadataApplierPorts
  #phase: 'new' | 'waiting' | 'running' | 'stopped' = 'new'
  /** The local logs of partitions that have moved to other brokers but currently have no leader. */
  readonly #leftBehind = new Set<LogIdentity>()

  constructor(ports: MetadataApplierPorts) {
    this.#ports = ports
  }

  start(): void {
    this.#phase = 'waiting'
    this.#maybeBegin()
  }

  stop(): void {
    this.#phase = 'stopped'
  }

  apply(delta: MetadataDelta): void {
    if (this.#phase !== 'running') return this.#maybeBegin()
    const { partitions, lifecycle } = this.#ports
    for (const { id } of delta.removedTopics) {
      for (const partition of partitions.ofTopic(id)) lifecycle.remove(partition)
    }
    if (kinds.recoveryIndex.changedIn(delta).length > 0) this.#removeForgotten()
    const linked =
      kinds.links.changedIn(delta).length > 0
        ? [...partitions.all()]
        : kinds.mirrors.changedIn(delta).flatMap((id) => [...partitions.ofTopic(TopicId(id))])
    const switched = linked.filter((one) => lifecycle.applyLinks(one))
    // A delta can cover many entries. The high watermark must not advance with the new ISR and the old
    // min.insync.replicas, nor with the old ISR and the new min.insync.replicas.
    const reconfigured = this.#affectedBy(delta)
    for (const partition of reconfigured) lifecycle.reconfigure(partition)
    for (const { after } of delta.partitions) this.#applyPartition(after)
    for (const partition of switched) lifecycle.changeSides(partition)
    if (this.#leftBehind.size > 0) this.#removeLeftBehind()
    for (const partition of reconfigured) partition.minimumChanged()
    for (const broker of delta.brokers) this.#applyBroker(broker)
  }

  /** Called when this broker's epoch or registration changes. The broker may now be able to lead or follow. */
  registrationChanged(): void {
    if (this.#phase !== 'running') return this.#maybeBegin()
    const { partitions, lifecycle, followerStreams } = this.#ports
    followerStreams.ownEpochChanged()
    for (const partition of partitions.all()) lifecycle.settle(partition)
  }

  /**
   * Starts applying the metadata once the metadata contains this process's registration. Any earlier metadata is
   * outdated. If the broker acted on outdated metadata, it could resume leading a partition that an earlier process had
   * led, or it could delete a replica that was moved away and then moved back. (B1, B8)
   */
  #maybeBegin(): void {
    const { context, lifecycle } = this.#ports
    if (this.#phase !== 'waiting' || !isRegistered(context)) return
    this.#phase = 'running'
    const { image, self } = context
    const hosted = [...image.partitionsOf(self.brokerId)]
    // Start with the partitions that this broker leads, since clients are waiting for them.
    for (const each of hosted) if (each.leader === self.brokerId) lifecycle.host(each, { isNew: false })
    for (const each of hosted) if (each.leader !== self.brokerId) lifecycle.host(each, { isNew: false })
    this.#removeLeftovers()
    this.#handleStrays()
  }

  /** After a quorum recovery, a topic may have fewer partitions than before. A metadata delta cannot express that. */
  #removeForgotten(): void {
    const { context, partitions, lifecycle } = this.#ports
    const forgotten = [...partitions.all()].filter(({ topicId, index }) => !context.image.partition(topicId, index))
    for (const partition of forgotten) lifecycle.remove(partition)
  }

  #applyPartition(metadata: PartitionImage): void {
    const { context, partitions, lifecycle } = this.#ports
    if (metadata.replicas.includes(context.self.brokerId)) return lifecycle.host(metadata, { isNew: true })
    const partition = partitions.get(metadata.topicId, metadata.partition)
    if (partition !== undefined) lifecycle.remove(partition)
  }

  #affectedBy(delta: MetadataDelta): Partition[] {
    const topics = new Set<string>()
    let everyTopic = kinds.sharedMinInsyncRacks.changedIn(delta).length > 0
    for (const { type, name } of delta.configs) {
      if (type === ConfigResourceType.topic) topics.add(name)
      else if (type === ConfigResourceType.broker && this.#concernsUs(name)) everyTopic = true
    }
    return [...this.#partitionsOf(everyTopic ? undefined : topics)]
  }

  /** An empty name refers to the cluster-wide default for brokers. */
  #concernsUs(brokerName: string): boolean {
    return brokerName === '' || brokerName === String(this.#ports.context.self.brokerId)
  }

  *#partitionsOf(topics: ReadonlySet<string> | undefined): Generator<Partition> {
    const { context, partitions } = this.#ports
    if (topics === undefined) yield* partitions.all()
    for (const name of topics ?? []) {
      const topic = context.image.topicByName(name)
      if (topic !== undefined) yield* partitions.ofTopic(topic.id)
    }
  }

  #applyBroker(broker: BrokerId): void {
    const { context, partitions, followerStreams } = this.#ports
    if (broker === context.self.brokerId) return this.registrationChanged()
    followerStreams.brokerChanged(broker)
    const isActive = context.brokers.isActive(broker)
    for (const { topicId, partition: index } of context.image.partitionsOf(broker)) {
      const partition = partitions.get(topicId, index)
      if (partition !== undefined && partition.settings['min.insync.racks'] > 1) partition.minimumChanged()
      if (partition?.leader === undefined) continue
      // DeleteRecords does not wait for inactive brokers.
      if (!isActive) partition.completeDeletions()
      else if (partition.leader.mayWantToJoin(broker)) partition.maybeExpandIsr()
    }
  }

  /** Removes the empty directories and the stale checkpoint entries of partitions that this broker no longer hosts. */
  #removeLeftovers(): void {
    const { partitions, logs, lifecycle } = this.#ports
    const hosted = new Set(Array.from(partitions.all(), ({ name }) => name))
    for (const name of logs.foundUnwritten) if (!hosted.has(name)) lifecycle.removeUnwritten(name)
    logs.forgetMissingExcept(hosted)
  }

  /**
   * Removes the logs of partitions that moved to other brokers while this broker was down. If a log belongs to no known
   * partition, it is kept and a warning is logged, so that an operator can decide what to do. (B8, B9)
   */
  #handleStrays(): void {
    const { context, partitions, logs, lifecycle } = this.#ports
    const strays: LogIdentity[] = []
    const mayBeForgotten = isUncheckedSinceRecovery(context.image, context.self.brokerId)
    const hosted = new Set(Array.from(partitions.all(), ({ name }) => name))
    for (const found of logs.found) {
      // If the directory belongs to another topic with the same name, opening the log renames it.
      if (hosted.has(`${found.topic}-${found.partition}`)) continue
      const elsewhere = context.image.partition(found.topicId, found.partition)
      if (mayBeForgotten) lifecycle.setAsideForgotten(found)
      else if (elsewhere === undefined) strays.push(found)
      else this.#leftBehind.add(found)
    }
    this.#removeLeftBehind()
    if (strays.length === 0) return
    const examples = strays.slice(0, 10).map(({ topic, partition }) => `${topic}-${partition}`)
    context.logger.warn(
      { logs: strays.length, examples },
      'Found logs on disk for partitions that are not assigned to this broker; remove these logs manually'
    )
  }

  /** While a partition has no leader, the local log may be the only remaining copy. */
  #removeLeftBehind(): void {
    const { context, partitions, lifecycle } = this.#ports
    for (const found of this.#leftBehind) {
      const { topicId, partition } = found
      const isBack = partitions.get(topicId, partition) !== undefined
      const elsewhere = context.image.partition(topicId, partition)
      if (!isBack && elsewhere?.leader === NO_BROKER) continue
      this.#leftBehind.delete(found)
      if (!isBack) lifecycle.removeMoved(found)
    }
  }
}
