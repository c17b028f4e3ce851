import { asError, ByteRate, groupBy, NO_LIMIT, Semaphore, type TopicId, ZERO_TOPIC_ID } from '@gregor/base'
import { Alarm, KafkaError } from '@gregor/client'
import type { Link, Mirror, TopicImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import type { LinkContext } from '../parts.ts'
import { hasSameSource, openSource, type Source, sourceProblem } from '../source.ts'
import { presenceOf, vanishedProblem } from '../state/vanished-topics.ts'
import { failWithCode } from './apply-fetched.ts'
import type { CopyContext } from './copy-context.ts'
import { needsHigherEpoch } from './core/verdict.ts'
import type { FetchMemory } from './fetch-memory.ts'
import { LinkMeters } from './link-meters.ts'
import { MirrorPartition } from './mirror-partition.ts'
import { localFailure, noSourceLeader, notWritable } from './problems.ts'
import { storeRecoveryPoints } from './recovery-point-writer.ts'
import type { Removed, Saved } from './core/removed.ts'
import { saveRemoved } from './repairs.ts'
import { SourceBroker } from './source-broker.ts'

const TICK_MS = 50
/** A leader that is cut off from its cluster still responds to fetches, so only the metadata reveals its successor. */
const METADATA_MS = 5000
const EPOCHS_AT_ONCE_MAX = 1000
const SAVES_AT_ONCE_MAX = 4

/**
 * For one link, copies the partitions that this broker leads. This class finds each partition's leader at the source.
 */
export class LinkCopier {
  readonly meters: LinkMeters
  readonly #context: CopyContext
  readonly #topics = new Map<TopicId, Map<number, MirrorPartition>>()
  /** The active partitions that are not being fetched or compared. */
  readonly #waiting = new Set<MirrorPartition>()
  readonly #brokers = new Map<string, SourceBroker>()
  readonly #alarm: Alarm
  #source: Source | undefined
  #metadataMs = 0
  #isRaisingEpochs = false
  readonly #stopping = new AbortController()

  constructor(ports: LinkContext, memory: FetchMemory, link: Link) {
    this.meters = new LinkMeters(ports.metrics, link.name)
    this.#alarm = new Alarm(ports.local.pause)
    this.#context = {
      ports,
      memory,
      link,
      logger: ports.logger.child({ link: link.name }),
      meters: this.meters,
      saves: new Semaphore(SAVES_AT_ONCE_MAX),
      largeSaves: new Semaphore(1),
      rate: new ByteRate(link.bytesPerSecond ?? NO_LIMIT, ports.clock.monotonicMs())
    }
    void this.#run()
    void storeRecoveryPoints(ports, link.name, this.#stopping.signal)
  }

  *partitions(): Generator<MirrorPartition> {
    for (const partitions of this.#topics.values()) yield* partitions.values()
  }

  setLink(link: Link): void {
    const context = this.#context
    const before = context.link
    context.link = link
    context.rate.setRate(link.bytesPerSecond ?? NO_LIMIT, context.ports.clock.monotonicMs())
    if (!hasSameSource(before, link)) {
      this.#closeSource()
      for (const partition of this.#waiting) partition.retryAtMs = 0
    }
    if (before.state === link.state) return
    for (const partition of this.partitions()) if (partition.mirror.state === 'copying') partition.restart()
  }

  /** Makes the partitions match the topic's metadata. */
  setTopic(topic: TopicImage, mirror: Mirror): void {
    const partitions = this.#topics.get(topic.id) ?? new Map<number, MirrorPartition>()
    this.#topics.set(topic.id, partitions)
    for (const image of topic.partitions) {
      const known = partitions.get(image.partition)
      if (image.leader !== this.#context.ports.nodeId) {
        known?.close()
        partitions.delete(image.partition)
      } else if (known === undefined) {
        const partition = new MirrorPartition(this.#context, image, mirror, this.#schedule)
        partitions.set(image.partition, partition)
        partition.restart()
      } else known.update(mirror, image.leaderEpoch)
    }
  }

  async saveRemoved(removed: Removed): Promise<Saved> {
    const partition = this.#topics.get(removed.topicId)?.get(removed.partition)
    if (partition === undefined) throw new KafkaError('this broker does not lead the partition')
    return saveRemoved(this.#context, partition, removed)
  }

  removeTopic(topicId: TopicId): void {
    for (const partition of this.#topics.get(topicId)?.values() ?? []) partition.close()
    this.#topics.delete(topicId)
  }

  stop(): void {
    this.#stopping.abort()
    for (const topicId of this.#topics.keys()) this.removeTopic(topicId)
    this.#closeSource()
    this.#alarm.ring()
    this.meters.remove()
  }

  readonly #schedule = (partition: MirrorPartition): void => {
    if (this.#waiting.size === 0) this.#alarm.ring()
    this.#waiting.add(partition)
  }

  #closeSource(): void {
    this.#source?.close()
    this.#source = undefined
    this.#brokers.clear()
    for (const partition of this.partitions()) if (partition.route !== undefined) partition.restart()
  }

  async #run(): Promise<void> {
    while (!this.#stopping.signal.aborted && !this.#context.ports.local.stopping.aborted) {
      this.#alarm.reset()
      // Wait briefly, because partitions usually fail or are added in groups, and one request can serve the whole
      // group.
      await this.#context.ports.local.pause(TICK_MS)
      if (!this.#stopping.signal.aborted) await this.#lookUpLeaders()
      if (this.#waiting.size === 0) await this.#alarm.sleep(METADATA_MS)
    }
  }

  async #lookUpLeaders(): Promise<void> {
    const nowMs = this.#context.ports.clock.monotonicMs()
    const due = [...this.#waiting].filter((partition) => this.#isDue(partition, nowMs))
    const isPeriodic = nowMs - this.#metadataMs >= METADATA_MS
    if (isPeriodic) this.#metadataMs = nowMs
    if (isPeriodic) void this.#releaseStarts(nowMs)
    const routed = isPeriodic ? [...this.partitions()].filter(({ route }) => route !== undefined) : []
    if (isPeriodic && routed.length === 0 && this.#waiting.size === 0) this.#closeSource()
    const attempts = [...due, ...routed].map((partition) => ({ partition, isCurrent: partition.beginAttempt() }))
    if (attempts.length === 0) return
    try {
      const source = await this.#openSource()
      const { topics } = await source.cluster.metadata([...new Set(attempts.map(({ partition }) => partition.topic))])
      if (source !== this.#source) return
      const byName = new Map(topics.map((topic) => [topic.name, indexed(topic)]))
      const ready = attempts
        .filter(
          ({ partition, isCurrent }) => isCurrent() && this.#route(source, partition, byName.get(partition.topic))
        )
        .map(({ partition }) => partition)
      for (const [broker, partitions] of groupBy(ready, ({ route }) => route!.broker)) broker.verify(partitions)
      void this.#raiseEpochs(attempts.map(({ partition }) => partition))
    } catch (error) {
      const problem = sourceProblem(error, this.#context.link)
      for (const partition of due) partition.fail(problem)
      // Reopening the source also rereads the client file, which the operator may have corrected.
      if (![...this.partitions()].some(({ route }) => route !== undefined)) this.#closeSource()
    }
  }

  async #releaseStarts(askedMs: number): Promise<void> {
    const holding = [...this.partitions()].filter(({ heldStarts }) => !heldStarts.isEmpty)
    const { ports, link } = this.#context
    const ageMs = holding.length === 0 ? undefined : await ports.offsetsAgeMs(link.name)
    if (ageMs !== undefined) for (const partition of holding) partition.releaseStart(askedMs - ageMs)
  }

  #isDue(partition: MirrorPartition, nowMs: number): boolean {
    if (!partition.isActive || partition.fetcher !== undefined) this.#waiting.delete(partition)
    if (!this.#waiting.has(partition) || partition.isBusy || nowMs < partition.retryAtMs) return false
    const { log } = partition
    if (log === undefined) return false
    if (!log.acceptsRecords) {
      partition.releaseMemory()
      partition.fail(notWritable(partition), { isTransient: true })
    }
    // The comparison reads the last batch, which must therefore be committed.
    return log.acceptsRecords && partition.route === undefined && log.readableEnd(false) === log.logEndOffset
  }

  async #openSource(): Promise<Source> {
    if (this.#source !== undefined) return this.#source
    const { ports, link } = this.#context
    const source = await openSource(ports, link)
    if (this.#stopping.signal.aborted || !hasSameSource(link, this.#context.link)) source.close()
    else this.#source = source
    return source
  }

  /** Returns true if the partition has a new route, and is ready to be compared. */
  #route(source: Source, partition: MirrorPartition, topic: IndexedTopic | undefined): boolean {
    const context = this.#context

    const found = topic?.partitions.get(partition.partition)
    const presence = presenceOf(
      { mirror: partition.mirror, topic: context.ports.image.topics.get(partition.topicId)! },
      topic?.metadata
    )
    // The broker that manages links stops the mirror once all of the source's brokers confirm that the topic is gone.
    if (presence === 'deleted' || presence === 'recreated')
      partition.fail(vanishedProblem(partition.linkName, partition.topic, presence), { isTransient: true })
    else if (topic === undefined || found === undefined || presence !== 'present')
      failWithCode(context, partition, topic?.metadata.errorCode || ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    else if (partition.route !== undefined) {
      if (found.leaderEpoch > partition.route.epoch) partition.restart()
    } else if (found.leaderId < 0) partition.fail(noSourceLeader(partition), { isTransient: true })
    else {
      partition.sourceEpochMax = Math.max(partition.sourceEpochMax, found.leaderEpoch)
      // Clients ignore metadata whose leader epoch is lower than one that they have already seen in a batch.
      if (partition.sourceEpochMax >= (partition.log?.leaderEpoch ?? 0) || partition.log?.needsNewEpoch === true)
        return false
      const broker = this.#broker(source, found.leaderId, topic.metadata.topicId !== ZERO_TOPIC_ID)
      partition.route = { broker, epoch: found.leaderEpoch, topicId: topic.metadata.topicId }
      this.#waiting.delete(partition)
      return true
    }
    return false
  }

  /**
   * A fetch request identifies its topics either all by id or all by name, so topics without an id need separate
   * connections.
   */
  #broker(source: Source, id: number, hasTopicIds: boolean): SourceBroker {
    const key = `${id} ${hasTopicIds}`
    const broker = this.#brokers.get(key) ?? new SourceBroker(this.#context, source, id, hasTopicIds)
    this.#brokers.set(key, broker)
    return broker
  }

  async #raiseEpochs(candidates: readonly MirrorPartition[]): Promise<void> {
    if (this.#isRaisingEpochs) return
    const { image, change } = this.#context.ports
    const low = candidates.filter(({ topicId, partition, sourceEpochMax, isActive, log }) => {
      const ownEpoch = image.partition(topicId, partition)?.leaderEpoch ?? Infinity
      return isActive && (needsHigherEpoch(ownEpoch, sourceEpochMax) || log?.needsNewEpoch === true)
    })
    this.#isRaisingEpochs = true
    try {
      for (let at = 0; at < low.length; at += EPOCHS_AT_ONCE_MAX) {
        const partitions = low
          .slice(at, at + EPOCHS_AT_ONCE_MAX)
          .map(({ topicId, partition, sourceEpochMax }) => ({ topicId, partition, sourceEpoch: sourceEpochMax }))
        await change({ kind: 'raise-epochs', partitions })
      }
    } catch (error) {
      const problem = localFailure("cannot raise the leader epoch above the source's", asError(error).message)
      for (const partition of low) if (partition.route === undefined) partition.fail(problem, { isTransient: true })
    }
    this.#isRaisingEpochs = false
  }
}

type IndexedTopic = ReturnType<typeof indexed>

const indexed = (metadata: MetadataResponseTopic) => ({
  metadata,
  partitions: new Map(metadata.partitions.map((partition) => [partition.partitionIndex, partition]))
})
