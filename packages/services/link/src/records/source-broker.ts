import { unlessFailed } from '@gregor/client'
import { type Source, sourceProblem } from '../source.ts'
import type { CopyContext } from './copy-context.ts'
import { TransferMeter } from './core/transfer-meter.ts'
import { Fetcher } from './fetcher.ts'
import type { MirrorPartition } from './mirror-partition.ts'
import { SourceQueries } from './source-queries.ts'
import { verifyPartitions } from './verify.ts'

/** The limit applies separately to partitions that are up to date, and to partitions that are behind. */
const CONNECTIONS_MAX = 8
/** A response of twice this size would no longer fit into Kafka's default send buffer. */
const LARGE_RESPONSE_BYTES = 100 << 10
/** After this time without a large response, one connection is enough again. */
const NARROW_AFTER_MS = 60_000
const VERIFIED_AT_ONCE_MAX = 1000

/**
 * The connections to one broker of the source. A partition that is behind gets a separate connection, so that its large
 * responses do not delay the partitions that are up to date. The up-to-date partitions share one connection until that
 * connection can no longer keep up.
 */
export class SourceBroker {
  readonly id: number
  readonly source: Source
  readonly hasTopicIds: boolean
  readonly meter = new TransferMeter()
  readonly queries: SourceQueries
  readonly #context: CopyContext
  readonly #current: Fetcher[] = []
  readonly #catchingUp: Fetcher[] = []
  readonly #unverified = new Set<MirrorPartition>()
  #isVerifying = false
  /** Until this time, the partitions that are up to date use several connections. */
  #wideUntilMs = -Infinity
  #nextSlot = 0

  constructor(context: CopyContext, source: Source, id: number, hasTopicIds: boolean) {
    this.#context = context
    this.source = source
    this.id = id
    this.hasTopicIds = hasTopicIds
    this.queries = new SourceQueries(this)
  }

  /** Compares each partition's log with the log on this source broker, and then starts fetching the partition. */
  verify(partitions: readonly MirrorPartition[]): void {
    for (const partition of partitions) this.#unverified.add(partition)
    if (!this.#isVerifying) void this.#verifyAll()
  }

  /** Assigns a verified partition to the connection that should now fetch it. */
  attach(partition: MirrorPartition): void {
    if (!partition.isVerified || !partition.isActive) return
    if (partition.isFull) {
      if (!partition.mirror.hasSourceId) return partition.restart()
      partition.detach()
      return partition.schedule()
    }
    const fetcher = this.#fetcherFor(partition)
    if (fetcher === partition.fetcher) return
    partition.detach()
    fetcher.add(partition)
  }

  fetched(bytes: number, durationMs: number, nowMs: number): void {
    this.meter.addFetch(bytes, durationMs, nowMs)
    if (this.meter.isFar && bytes >= LARGE_RESPONSE_BYTES) this.#wideUntilMs = nowMs + NARROW_AFTER_MS
  }

  /** Called when a fetch below the high watermark has returned nothing. */
  checkEndGap(partition: MirrorPartition, nowMs: number): void {
    if (partition.hasResponse && !partition.isBusy && partition.copy.suspectsEndGap(nowMs))
      void this.#confirmEndGap(partition)
  }

  /**
   * An empty response does not prove that there is a gap, because a read from tiered storage also returns nothing if it
   * times out.
   */
  async #confirmEndGap(partition: MirrorPartition): Promise<void> {
    const { copy } = partition
    const { nextOffset, sourceEndOffset } = copy
    const isCurrent = partition.beginAttempt()
    partition.isBusy = true
    const queried = { topic: partition.topic, partition: partition.partition, epoch: partition.route?.epoch ?? -1 }
    const localStart = await unlessFailed(this.queries.localStartOffset(queried))
    partition.isBusy = false
    if (!isCurrent() || copy.nextOffset !== nextOffset || (localStart ?? Infinity) > nextOffset) return
    copy.acceptEndGap(sourceEndOffset!)
    partition.moved()
    this.attach(partition)
  }

  #fetcherFor(partition: MirrorPartition): Fetcher {
    const { fetcher, copy } = partition
    if (copy.isBehind) return this.#catchingUp.find((one) => one === fetcher) ?? this.#leastUsed()
    // A partition is assigned a slot when it first receives records, so that the busy partitions are spread evenly.
    if (copy.heldBytes > 0) partition.slot ??= this.#nextSlot++
    const width = this.source.clock.monotonicMs() < this.#wideUntilMs ? CONNECTIONS_MAX : 1
    return (this.#current[(partition.slot ?? 0) % width] ??= new Fetcher(this.#context, this, false))
  }

  #leastUsed(): Fetcher {
    const fetchers = this.#catchingUp
    if (fetchers.length < CONNECTIONS_MAX && fetchers.every(({ size }) => size > 0))
      fetchers.push(new Fetcher(this.#context, this, true))
    return fetchers.reduce((least, fetcher) => (fetcher.size < least.size ? fetcher : least))
  }

  async #verifyAll(): Promise<void> {
    this.#isVerifying = true
    while (this.#unverified.size > 0) {
      const taken = [...this.#unverified].slice(0, VERIFIED_AT_ONCE_MAX)
      for (const partition of taken) this.#unverified.delete(partition)
      const partitions = taken.filter((partition) => partition.route?.broker === this && !partition.isVerified)
      const attempts = partitions.map((partition) => partition.beginAttempt())
      await verifyPartitions(this.#context, this, partitions).catch((error: unknown) => {
        const problem = sourceProblem(error, this.#context.link)
        if (problem.code === 'source-failed')
          this.#context.logger.warn({ error }, 'Cannot compare logs with the source')
        for (const [index, partition] of partitions.entries())
          if (attempts[index]!()) partition.fail(problem, { isTransient: true })
      })
    }
    this.#isVerifying = false
  }
}
