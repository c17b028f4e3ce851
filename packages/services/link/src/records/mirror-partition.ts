import { backoffMs, Offset, type PartitionIndex, type TopicId } from '@gregor/base'
import { partitionText } from '@gregor/client'
import {
  isRepartitionTopic,
  type LinkProblem,
  type Mirror,
  type MirrorState,
  type PartitionImage,
  storedRecoveryPointOf
} from '@gregor/metadata'
import type { ActiveProducer, LogWatcher, MirrorLog } from '@gregor/replication'
import type { PartitionReport } from '../reports.ts'
import { HeldStarts } from './core/held-starts.ts'
import { PartitionCopy } from './core/partition-copy.ts'
import { Suspicion } from './core/suspicion.ts'
import type { CopyContext } from './copy-context.ts'
import { openTransactionsOf } from './open-transactions.ts'
import type { SourceQueries } from './source-queries.ts'

/** A partition's leader at the source. */
export interface SourceLeader {
  readonly queries: SourceQueries
  verify(partitions: readonly MirrorPartition[]): void
  attach(partition: MirrorPartition): void
}

/** The connection on which a partition is fetched. */
interface PartitionFetcher {
  readonly confirmedMs: number
  remove(partition: MirrorPartition): void
  bottleneck(nowMs: number): LinkProblem | undefined
}

/** The location of a partition, according to the source's metadata. */
export interface Route {
  readonly broker: SourceLeader
  /** -1 if the source does not report leader epochs. */
  readonly epoch: number
  /** ZERO_TOPIC_ID if the source has no topic ids. */
  readonly topicId: string
}

const backoff = { minMs: 50, maxMs: 1000 }
/** Errors caused by a leader change are reported only if they last this long. */
const TRANSIENT_MS = 2000
/** A bottleneck is reported only while the recovery point is older than this. */
const SLOW_MS = 2000

/** A read-only mirror partition that this broker leads. The object survives changes of the leader epoch. */
export class MirrorPartition implements LogWatcher {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: PartitionIndex
  readonly ledSinceMs: number
  readonly copy = new PartitionCopy()
  /** Evidence that the source's log is not the one that was copied. */
  readonly suspicion = new Suspicion()
  readonly heldStarts = new HeldStarts()
  mirror: Mirror
  route: Route | undefined
  /** The highest leader epoch that was seen at the source. */
  sourceEpochMax = -1
  isVerified = false
  /** Whether a position in the source's log has ever been established. */
  hasStarted = false
  /** True while the log is being compared or repaired. */
  isBusy = false
  /** True if the partition cannot continue without an operator. */
  isBlocked = false
  retryAtMs = 0
  /** When this leader last skipped records that the source had purged after a commit. */
  skippedPurgedMs: number | undefined
  fetcher: PartitionFetcher | undefined
  /**
   * Whether `fetcher` has received this partition's high watermark, so that a response that omits the partition means
   * that nothing has changed.
   */
  hasResponse = false
  /** Selects the connection that this partition uses while it is up to date. */
  slot: number | undefined
  /** The records that have been saved to the `.diverged` topic but not yet truncated from the log. */
  saved: { readonly range: string; readonly count: number } | undefined
  /** The same for the records that a failover removes. */
  removing: { readonly key: string; readonly count: Promise<number> } | undefined
  /** Open transactions whose markers compaction may have removed at the source. They are aborted at the next gap. */
  unended: readonly ActiveProducer[] = []
  readonly #context: CopyContext
  /** Schedules a lookup of the partition's leader, which runs no earlier than `retryAtMs`. */
  readonly schedule: () => void
  #log: MirrorLog | undefined
  #attempt = 0
  #failures = 0
  #failure: { readonly problem: LinkProblem; readonly fromMs: number } | undefined
  /** The log start offset that the mirror should move to, following the source. */
  #wantedStartOffset = 0
  #isMovingStart = false
  #isClosed = false

  constructor(
    context: CopyContext,
    { topicId, topic, partition }: PartitionImage,
    mirror: Mirror,
    schedule: (partition: MirrorPartition) => void
  ) {
    this.#context = context
    this.schedule = () => schedule(this)
    this.topicId = topicId
    this.topic = topic
    this.partition = partition
    this.mirror = mirror
    this.ledSinceMs = context.ports.clock.monotonicMs()
  }

  get linkName(): string {
    return this.mirror.link
  }

  get state(): MirrorState {
    if (this.mirror.state !== 'copying') return this.mirror.state
    if (this.#context.link.state === 'paused') return 'paused'
    return this.isBlocked ? 'stopped' : 'copying'
  }

  get isActive(): boolean {
    const { state } = this.mirror
    return !this.#isClosed && (state === 'promoting' || (state === 'copying' && this.#context.link.state !== 'paused'))
  }

  /** The log in the current leader epoch, or undefined if this broker has not become the leader yet. */
  get log(): MirrorLog | undefined {
    if (this.#log?.isCurrent === true) return this.#log
    if (this.#log !== undefined) this.lost()
    if (this.#isClosed) return undefined
    const found = this.#context.ports.replicas.mirrorLog(this.topicId, this.partition)
    if (!found.ok) return undefined
    const log = (this.#log = found.value)
    log.watch(this)
    if (log.isNew) this.copy.isCopiedAgain = true
    if (log.logEndOffset !== this.copy.nextOffset) this.copy.moveTo(log.logEndOffset)
    this.moved()
    return log
  }

  get committedOffset(): number {
    return this.#readableEnd(false)
  }

  /**
   * The send time of the newest fetch whose high watermark has been committed here, by this leader or an earlier one,
   * and is not past the topic's cut.
   */
  recoveryMs(): number | undefined {
    this.catchUpWithFetcher()
    this.copy.keep(this.#cutEnd)
    if (this.copy.keptMs !== undefined || this.copy.isCopiedAgain) return this.copy.keptMs
    const { image, clock } = this.#context.ports
    const stored = storedRecoveryPointOf(image, this.linkName, this.topicId)
    if (stored === undefined || this.partition >= stored.partitions) return undefined
    // Even if the clock is far behind, the recovery point must not be later than the time when this broker became the
    // leader.
    return Math.min(this.ledSinceMs, clock.monotonicMs() - (clock.wallMs() - stored.atMs))
  }

  /** The offset to which a failover truncates the partition. */
  get #cutEnd(): number {
    const cut = this.#context.ports.image.cuts.get(this.linkName, this.topicId)
    return cut === undefined ? Infinity : (cut.ends[this.partition] ?? 0)
  }

  /** The fallback for an unknown recovery point. For an adopted topic, the lag is measured from the takeover. */
  get behindSinceMs(): number {
    const { clock } = this.#context.ports
    return Math.min(this.ledSinceMs, clock.monotonicMs() - (clock.wallMs() - (this.mirror.takeoverAtMs ?? Infinity)))
  }

  /**
   * Applies the fetch responses that omitted this partition. This is done lazily, so that idle partitions cost nothing.
   */
  catchUpWithFetcher(): void {
    const { fetcher, copy } = this
    if (this.hasResponse && fetcher !== undefined) copy.observe(copy.sourceEndOffset!, fetcher.confirmedMs)
  }

  /** Applies the topic's metadata. Once this has returned, an inactive partition appends nothing. */
  update(mirror: Mirror, leaderEpoch: number): void {
    const wasActive = this.isActive
    this.mirror = mirror
    if (this.#log !== undefined && this.#log.leaderEpoch !== leaderEpoch) this.lost()
    if (this.isActive === wasActive) return
    this.clearFailure()
    this.suspicion.clear()
    this.restart()
  }

  /** Returns a check that is true until the partition is restarted, paused or closed. */
  beginAttempt(): () => boolean {
    const attempt = this.#attempt
    return () => this.#attempt === attempt && this.isActive && this.#log?.isCurrent === true
  }

  detach(): void {
    this.catchUpWithFetcher()
    this.fetcher?.remove(this)
    this.fetcher = undefined
    this.hasResponse = false
  }

  /** Stops fetching. If the partition is active, its leader is looked up and the logs are compared again. */
  restart(): void {
    this.detach()
    this.#attempt++
    this.route = undefined
    if (this.mirror.state !== 'closing') this.isVerified = false
    if (this.isActive) this.schedule()
  }

  /** Restarts after a delay that grows with each failure. */
  fail(problem: LinkProblem, { isTransient = false, delayMs = 0 } = {}): void {
    const nowMs = this.#context.ports.clock.monotonicMs()
    const fromMs = Math.min(this.#failure?.fromMs ?? Infinity, nowMs + (isTransient ? TRANSIENT_MS : 0))
    this.#failure = { problem, fromMs }
    const earlier = this.#failures++
    this.retryAtMs = nowMs + Math.max(delayMs, earlier === 0 ? 0 : backoffMs(earlier - 1, backoff))
    this.restart()
  }

  clearFailure(): void {
    this.#failure = undefined
    this.#failures = this.retryAtMs = 0
    this.isBlocked = false
  }

  /** Whether changes to the log start offset are held back until newer group offsets have been copied. */
  get holdsStart(): boolean {
    return isRepartitionTopic(this.topic) && this.#context.link.groups.length > 0
  }

  /** Records the source's log start offset. `moved` later applies it to the local log. */
  followStart(offset: number): void {
    if (this.#context.link.keepsRecords) return
    if (!this.holdsStart) this.#wantedStartOffset = offset
    else if (offset > this.#wantedStartOffset) this.heldStarts.hold(offset, this.#context.ports.clock.monotonicMs())
  }

  /** Call this when the group offsets that were read at `offsetsReadMs` have been applied. */
  releaseStart(offsetsReadMs: number): void {
    this.#wantedStartOffset = Math.max(this.#wantedStartOffset, this.heldStarts.release(offsetsReadMs))
    this.moved()
  }

  forgetStart(): void {
    this.#wantedStartOffset = 0
    this.heldStarts.clear()
  }

  /** Called when the high watermark has moved. */
  moved(): void {
    const log = this.#log
    if (log === undefined) return
    const { memory } = this.#context
    const wasFull = this.isFull
    memory.release(this.copy.commit(this.committedOffset))
    this.copy.keep(this.#cutEnd)
    if (wasFull && !this.isFull && this.fetcher === undefined) this.route?.broker.attach(this)
    // The log start offset must not pass the high watermark, or the log would start with uncommitted records.
    const start = Math.min(this.#wantedStartOffset, log.readableEnd(false))
    if (start > log.logStartOffset && !this.#isMovingStart && this.isActive) void this.#moveStart(log, start)
  }

  /** Called when the log's leader epoch has ended. */
  lost(): void {
    this.#log?.unwatch(this)
    this.#log = undefined
    this.releaseMemory()
    this.restart()
  }

  /** Whether fetching must wait until the followers have caught up. */
  get isFull(): boolean {
    return this.copy.heldBytes > this.#context.memory.partitionBytes
  }

  releaseMemory(): void {
    this.#context.memory.release(this.copy.releaseAll())
  }

  close(): void {
    this.#isClosed = true
    this.lost()
  }

  report(nowMs: number): PartitionReport | undefined {
    const { log, copy, topicId, topic, partition, state } = this
    if (log === undefined) return undefined
    const recoveryMs = this.recoveryMs()
    const failure = this.isActive && nowMs >= (this.#failure?.fromMs ?? Infinity) ? this.#failure?.problem : undefined
    return {
      topicId,
      topic,
      partition,
      state,
      startOffset: log.logStartOffset,
      endOffset: Math.max(copy.endOffset, log.logEndOffset),
      gapOffset: log.logEndOffset < copy.endOffset ? log.logEndOffset : undefined,
      committedOffset: this.committedOffset,
      stableOffset: this.#readableEnd(true),
      sourceEpoch: log.lastEpoch,
      isVerified: this.isVerified,
      sourceEndOffset: copy.sourceEndOffset,
      recoveryPointMs: recoveryMs === undefined ? undefined : Math.ceil(nowMs - recoveryMs),
      isRecoveryPointStored: (recoveryMs !== undefined && copy.keptMs === undefined) || undefined,
      skippedPurgedAgeMs: this.skippedPurgedMs && nowMs - this.skippedPurgedMs,
      hasTransactions: log.producers().some(({ coordinatorEpoch }) => coordinatorEpoch >= 0) || undefined,
      openTransactions: openTransactionsOf(log).map(
        ({ producerId, producerEpoch, currentTransactionStartOffset: firstOffset }) => ({
          producerId: String(producerId),
          producerEpoch,
          firstOffset
        })
      ),
      problem:
        this.mirror.problem ??
        failure ??
        (nowMs - (copy.recoveryMs ?? recoveryMs ?? this.ledSinceMs) > SLOW_MS
          ? this.fetcher?.bottleneck(nowMs)
          : undefined)
    }
  }

  /** A gap at the end of the source's log counts as readable once everything before the gap is readable. */
  #readableEnd(readCommitted: boolean): number {
    const log = this.#log
    if (log === undefined) return 0
    const end = log.readableEnd(readCommitted)
    return end < log.logEndOffset ? end : Math.max(end, this.copy.endOffset)
  }

  async #moveStart(log: MirrorLog, offset: number): Promise<void> {
    this.#isMovingStart = true
    try {
      await log.setLogStart(Offset(offset))
    } catch (error) {
      const fields = { partition: partitionText(this), offset, error }
      this.#context.logger.error(fields, "Cannot follow the source's log start offset")
    }
    this.#isMovingStart = false
    if (log.logStartOffset >= offset) this.moved()
  }
}
