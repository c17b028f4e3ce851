import type { BrokerEpoch, BrokerId, Clock, Scheduler } from '@gregor/base'
import type { PartitionImage } from '@gregor/metadata'
import type { MetadataSource } from '../ports.ts'
import { awaitImage } from './await-image.ts'

/**
 * A broker is expected to start serving and leading partitions within this time after it registers. For a peer that was
 * running when this broker went down, the time is measured from this broker's registration instead. Such peers may be
 * restarting too, and on a busy machine some of them start seconds later than this broker.
 */
const STARTING_MS = 5_000

export interface StartingBrokersPorts {
  readonly nodeId: BrokerId
  readonly metadata: MetadataSource
  readonly clock: Clock
  readonly scheduler: Scheduler
}

/**
 * Tracks brokers that are expected to start serving shortly. When all brokers restart, partitions have no leader for
 * about 100 ms. A client that sees a leaderless partition may take a long time to recover. For example, librdkafka
 * fails to fetch committed offsets for 45 s. To avoid this, responses that include such partitions are delayed, up to a
 * time limit for each broker. A partition whose replicas are gone does not cause a delay.
 */
export class StartingBrokers {
  readonly #ports: StartingBrokersPorts
  readonly #epochs = new Map<BrokerId, BrokerEpoch>()
  readonly #expectedUntilMs = new Map<BrokerId, number>()
  /** The epochs of the brokers that were alive according to the metadata on disk. Undefined until it is loaded. */
  #aliveBefore: ReadonlyMap<BrokerId, BrokerEpoch> | undefined
  #loading = false

  constructor(ports: StartingBrokersPorts) {
    this.#ports = ports
    const { metadata, scheduler } = ports
    if (metadata.image.appliedIndex > 0) this.#loaded()
    metadata.onDelta(({ brokers }) => {
      if (this.#aliveBefore !== undefined) for (const broker of brokers) this.#update(broker)
      else if (!this.#loading) {
        this.#loading = true
        // The metadata on disk is applied within one event-loop iteration. Changes from other nodes arrive later.
        scheduler.defer(() => this.#loaded())
      }
    })
  }

  /** Resolves once this broker is serving and none of the partitions is still waiting for a leader. */
  async awaitLeaders(partitions: () => Iterable<PartitionImage>): Promise<void> {
    // More partitions may lose their leaders during the wait.
    while (await this.#awaitMissing(partitions));
  }

  /** Returns false if there was nothing to wait for. */
  async #awaitMissing(partitions: () => Iterable<PartitionImage>): Promise<boolean> {
    const nowMs = this.#ports.clock.monotonicMs()
    // Most of the time, no brokers are starting. Check for that case first, so that the partitions do not have to be
    // looked up.
    if (Math.max(0, ...this.#expectedUntilMs.values()) <= nowMs) return false
    const leaderless = Array.from(partitions()).filter((partition) => this.#leaderExpectedUntilMs(partition) > nowMs)
    const untilMs = leaderless.reduce(
      (most, partition) => Math.max(most, this.#leaderExpectedUntilMs(partition)),
      this.#selfExpectedUntilMs
    )
    if (untilMs <= nowMs) return false
    const haveLeaders = (): boolean => {
      const laterMs = this.#ports.clock.monotonicMs()
      if (this.#selfExpectedUntilMs > laterMs) return false
      for (let last = leaderless.at(-1); last !== undefined; last = leaderless.at(-1)) {
        if (this.#leaderExpectedUntilMs(last) > laterMs) return false
        leaderless.pop()
      }
      return true
    }
    await awaitImage(this.#ports, haveLeaders, untilMs - nowMs)
    return true
  }

  #loaded(): void {
    const { brokers } = this.#ports.metadata.image
    for (const { id, epoch } of brokers.values()) this.#epochs.set(id, epoch)
    const alive = Array.from(brokers.values()).filter(({ fenced }) => !fenced)
    this.#aliveBefore = new Map(alive.map(({ id, epoch }) => [id, epoch]))
  }

  #update(broker: BrokerId): void {
    const registration = this.#ports.metadata.image.brokers.get(broker)
    if (registration === undefined) {
      this.#expectedUntilMs.delete(broker)
      return
    }
    const { epoch, fenced } = registration
    if (epoch !== this.#epochs.get(broker)) {
      this.#epochs.set(broker, epoch)
      this.#expect(broker)
      if (broker === this.#ports.nodeId) this.#expectRestarts()
    } else if (fenced && this.#aliveBefore?.get(broker) !== epoch) this.#expectedUntilMs.delete(broker)
  }

  #expectRestarts(): void {
    for (const [broker, epoch] of this.#aliveBefore ?? []) {
      if (this.#epochs.get(broker) === epoch) this.#expect(broker)
    }
  }

  #expect(broker: BrokerId): void {
    this.#expectedUntilMs.set(broker, this.#ports.clock.monotonicMs() + STARTING_MS)
  }

  /** The time by which this broker is expected to be serving, or 0 if it is already serving. */
  get #selfExpectedUntilMs(): number {
    const { metadata, nodeId } = this.#ports
    return metadata.image.brokers.get(nodeId)?.fenced === true ? (this.#expectedUntilMs.get(nodeId) ?? 0) : 0
  }

  /**
   * Returns the time by which a broker that could lead the partition is expected to be serving. Returns 0 if the
   * partition has a leader or if no such broker is expected. Looks up the partition again, because the caller's copy
   * may be stale after a wait.
   */
  #leaderExpectedUntilMs({ topicId, partition }: PartitionImage): number {
    const { image } = this.#ports.metadata
    const now = image.partition(topicId, partition)
    if (now === undefined || image.brokers.get(now.leader)?.fenced === false) return 0
    const eligible = [...now.isr, ...now.elr, ...now.lastKnownElr]
    return Math.max(0, ...eligible.map((broker) => this.#expectedUntilMs.get(broker) ?? 0))
  }
}
