import { err, type LeaderEpoch, yieldToEventLoop, ok, type Result, type Timer } from '@gregor/base'
import type { SharePartitionKey } from '@gregor/coordinator'
import { batchBytesOf, ErrorCode, errorInfo, recordCountOf } from '@gregor/protocol'
import type { FetchMemory, LedLog, LogWatcher } from '@gregor/replication'
import { type Acknowledgement, AcknowledgeType, type Refusal } from './core/acknowledgements.ts'
import { admitRead, deliver, type Delivered, fetchOffsetOf, recordsToRead, windowStallOf } from './core/deliver.ts'
import type { Delivery } from './core/delivery.ts'
import { type Now, nowOf } from './core/now.ts'
import { type GroupRules, readsCommitted, savesDeliveries, skipsDeleted } from './core/rules.ts'
import { notHeld, ShareState } from './core/share-state.ts'
import { DeadLetterWriter } from './dead-letters/dead-letter-writer.ts'
import type { QueueMeters } from './metrics/queue-meters.ts'
import { Backoff } from './backoff.ts'
import type { SharePorts } from './ports.ts'
import { readLog } from './read-log.ts'
import type { Holder } from './reports.ts'
import { type Fencing, StatePersister } from './state-persister.ts'
import type { WindowMemory } from './window-memory.ts'

export interface Waiter {
  /** Returns whether the fetch resumed. */
  wake(): boolean
}

export interface SharePartitionOptions {
  readonly ports: SharePorts
  readonly key: SharePartitionKey
  readonly rules: () => GroupRules
  readonly meters: QueueMeters
  readonly memory: WindowMemory
  readonly onClosed: (partition: SharePartition) => void
}

export interface TakeOptions {
  readonly delivery: Delivery
  readonly delivered: Delivered
  readonly maxBytes: number
  /** A batch larger than `maxBytes` is delivered only if it is the first in the response (KIP-74). */
  readonly isFirst: boolean
  readonly waitsForTier: boolean
  readonly room: FetchMemory | undefined
  /** Whether the member is still connected when the read completes. */
  readonly isWanted: () => boolean
  /** Called if the next batch does not fit into the response. */
  readonly onFull: () => void
}

/** How long a partition stays loaded after its last session ends. The delay allows for a worker restart. */
const IDLE_MS = 300_000
/** The minimum and maximum size of a read. Within these limits, the size depends on how many records were requested. */
const READ_BYTES = { min: 64 * 1024, max: 1024 * 1024 }

const notLeader = (errorMessage: string): Refusal => ({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage })

const deleted = (offset: number, logStartOffset: number): Refusal => ({
  errorCode: ErrorCode.OFFSET_OUT_OF_RANGE,
  errorMessage: `Offsets ${offset} to ${logStartOffset - 1} were deleted before all of them were processed. The next offset is ${logStartOffset}`
})

const stillLoading: Refusal = {
  errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  errorMessage: "The partition leader is still loading the group's locks. Try again"
}

/**
 * The error that a fetch returns for each kind of fencing. If an entry is undefined, the fetch reloads the state
 * instead.
 */
const FETCH_REFUSALS: Readonly<Record<Fencing, Refusal | undefined>> = {
  'other-leader': notLeader('This broker no longer leads the partition'),
  'state-replaced': undefined,
  'no-state': {
    errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    errorMessage: 'The share group does not consume this partition. Join the group and fetch the assigned partitions'
  }
}

/** A share partition on the leader. This class connects the record states to the log, coordinator and timers. */
export class SharePartition implements LogWatcher {
  readonly key: SharePartitionKey
  readonly topic: string
  readonly log: LedLog
  readonly persister: StatePersister
  readonly deadLetters: DeadLetterWriter
  readonly meters: QueueMeters
  /** The waiting fetches, oldest first. */
  readonly waiters = new Set<Waiter>()
  /** Undefined until the state is loaded. */
  state: ShareState | undefined
  /** Set once the partition is closed. Contains the error to return to subsequent fetches. */
  closed: { readonly refusal: Refusal | undefined } | undefined
  readonly #options: SharePartitionOptions
  readonly #backoffs: Backoff
  #sessions = 0
  /** The number of sessions that have joined since the coordinator last confirmed the state. */
  #unconfirmed = 0
  #isReading = false
  #isInheriting = false
  #bytesPerRecord = 256
  #ranges = 0
  #timer: { readonly timer: Timer; readonly atMs: number } | undefined
  #idleTimer: Timer | undefined

  constructor(options: SharePartitionOptions, log: LedLog) {
    const { ports, key, meters } = options
    const { topic } = log
    this.#options = options
    this.key = key
    this.topic = topic
    this.log = log
    this.meters = meters
    const backoffs = new Backoff(ports.scheduler)
    this.#backoffs = backoffs
    const onChange = (): void => this.#changed()
    const onFenced = (fencing: Fencing): void => this.close(FETCH_REFUSALS[fencing])
    this.persister = new StatePersister({
      ports,
      key,
      leaderEpoch: log.leaderEpoch,
      log,
      backoffs,
      onSaved: onChange,
      onFenced
    })
    this.deadLetters = new DeadLetterWriter({ ports, key, topic, meters, backoffs, onArchived: onChange })
    log.watch(this)
    void this.#load()
  }

  get sessions(): number {
    return this.#sessions
  }

  get leaderEpoch(): LeaderEpoch {
    return this.log.leaderEpoch
  }

  get endOffset(): number {
    return this.log.readableEnd(readsCommitted(this.#options.rules()))
  }

  get isLowOnMemory(): boolean {
    return this.#options.memory.isShort
  }

  get isLoaded(): boolean {
    return this.state !== undefined && this.#unconfirmed === 0
  }

  /** The offset that a fetch would read from, or undefined if there is nothing to fetch right now. */
  get fetchOffset(): number | undefined {
    if (!this.isLoaded || this.closed !== undefined || this.#isReading) return undefined
    return fetchOffsetOf(this.state!, this.endOffset, this.isLowOnMemory)
  }

  // --- sessions

  /** Rechecks the state with the coordinator, because the offsets may have been altered while the group was empty. */
  join(): void {
    this.#sessions++
    this.#idleTimer?.cancel()
    if (this.state !== undefined && ++this.#unconfirmed === 1) void this.#confirm()
  }

  leave(): void {
    if (--this.#sessions === 0 && this.closed === undefined) this.#closeWhenIdle()
  }

  releaseAll(memberId: string, end: { readonly isOrderly: boolean }): void {
    if (this.state === undefined || this.closed !== undefined) return
    this.state.releaseAll(memberId, end)
    this.#changed()
  }

  // --- records

  advance(now: Now): void {
    const { state } = this
    if (state === undefined || this.closed !== undefined) return
    state.rules = this.#options.rules()
    const logStartOffset = Math.min(this.log.logStartOffset, skipsDeleted(state.rules) ? Infinity : state.startOffset)
    state.setRetention(this.log.retentionMs)
    if (state.idleMs(now) > 0 && logStartOffset <= state.logStartOffset) return
    const records = state.advance(now, logStartOffset)
    if (records > 0) {
      this.#options.ports.logger.warn(
        { group: this.key.groupId, topic: this.topic, partition: this.key.partition, records, logStartOffset },
        'records were deleted before a share group finished processing them. If this was unintended, raise retention.ms or retention.bytes of the topic'
      )
    }
    this.#changed()
  }

  /** Reads at `fetchOffset` and acquires the records that it finds. Returns whether another read could yield more. */
  async take(fetchOffset: number, taking: TakeOptions): Promise<Result<boolean, Refusal>> {
    const { ports } = this.#options
    const { delivery, delivered, room, waitsForTier } = taking
    const state = this.state!
    const readCommitted = readsCommitted(state.rules)
    const wantedBytes = Math.ceil(recordsToRead(state, fetchOffset, delivery) * this.#bytesPerRecord * 1.25)
    const maxBytes = Math.min(taking.maxBytes, Math.max(READ_BYTES.min, Math.min(READ_BYTES.max, wantedBytes)))
    const beganMs = ports.clock.monotonicMs()
    this.#isReading = true
    const { errorCode, records, aborted } = await readLog(ports.replicas, this.key, {
      fetchOffset,
      maxBytes,
      readCommitted,
      waitsForTier,
      room
    })
    this.#isReading = false
    const now = nowOf(ports.clock)
    this.meters.readTimeMs.observe(now.monotonicMs - beganMs)
    if (this.closed !== undefined) return ok(false)
    this.advance(now)
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      const isDeleted = fetchOffset < this.log.logStartOffset
      return isDeleted && !skipsDeleted(state.rules)
        ? err(deleted(fetchOffset, this.log.logStartOffset))
        : ok(isDeleted)
    }
    if (errorCode !== ErrorCode.NONE) return err({ errorCode, errorMessage: errorInfo(errorCode).message })
    const fits = records.length <= taking.maxBytes || taking.isFirst
    if (!fits) taking.onFull()
    if (!taking.isWanted() || records.length === 0 || !fits) return ok(false)
    const before = delivery.records
    const read = { fetchOffset, records, aborted }
    deliver(state, read, { delivery, delivered, now, isLowOnMemory: this.isLowOnMemory })
    this.#bytesPerRecord = batchBytesOf(records) / Math.max(1, recordCountOf(records))
    if (delivery.records > before && savesDeliveries(state.rules)) delivered.saved = this.persister.saved(state)
    this.#changed()
    return ok(delivery.records > before || this.fetchOffset !== fetchOffset)
  }

  /**
   * Decides whether the member gets the records that `take` acquired. If the delivery could not be saved, it is undone,
   * because the next leader would not know about the lock.
   */
  async confirmDelivery(holder: Holder, { saved, acquired }: Delivered): Promise<'deliver' | 'withhold' | 'fenced'> {
    const refusal = await saved
    if (refusal === undefined) return 'deliver'
    if (refusal.errorCode !== ErrorCode.COORDINATOR_NOT_AVAILABLE || this.closed !== undefined) return 'fenced'
    for (const offsets of acquired) this.state!.undoDelivery(holder.memberId, offsets)
    this.#changed()
    return 'withhold'
  }

  /** Resolves once the acknowledgements are saved. */
  acknowledge(holder: Holder, acknowledgements: readonly Acknowledgement[]): Promise<Refusal | undefined> {
    const now = nowOf(this.#options.ports.clock)
    this.advance(now)
    const { state } = this
    if (state === undefined)
      return Promise.resolve(
        savesDeliveries(this.#options.rules()) ? stillLoading : notHeld(acknowledgements[0]!.firstOffset)
      )
    if (this.#isInheriting && state.mayInheritLocks(now, acknowledgements.at(-1)!.lastOffset))
      return Promise.resolve(stillLoading)
    const refusal = state.acknowledge(holder, acknowledgements, now)
    if (refusal !== undefined) return Promise.resolve(refusal)
    this.meters.acknowledged(acknowledgements)
    const onlyRenews = acknowledgements.every(({ type }) => type === AcknowledgeType.renew)
    const saved = onlyRenews ? Promise.resolve(undefined) : this.persister.saved(state)
    this.#changed()
    return saved
  }

  /** Wakes one fetch at a time. When that fetch finishes, it wakes the next one. */
  wakeNext(): void {
    if (this.waiters.size === 0 || this.fetchOffset === undefined) return
    for (const waiter of this.waiters) if (waiter.wake()) return
  }

  // --- the log

  moved(): void {
    this.wakeNext()
  }

  lost(): void {
    this.close(FETCH_REFUSALS['other-leader'])
  }

  // --- lifecycle

  /** Releases all locks. If `refusal` is set, fetches fail with that error. Otherwise, they reload the state. */
  close(refusal: Refusal | undefined): void {
    if (this.closed !== undefined) return
    this.closed = { refusal }
    // The next leader reports the locks that it inherits. It does not learn of the others.
    const locked = this.state === undefined || savesDeliveries(this.state.rules) ? 0 : this.state.window.counts.acquired
    if (locked > 0 && refusal !== undefined) this.meters.unanswered('leader-changed', locked)
    this.log.unwatch(this)
    this.persister.close(refusal ?? notLeader("The group's offsets were changed"))
    this.deadLetters.close()
    this.#backoffs.close()
    this.#timer?.timer.cancel()
    this.#idleTimer?.cancel()
    this.#options.memory.change(-this.#ranges)
    this.#options.onClosed(this)
    this.#wakeAll()
  }

  #wakeAll(): void {
    for (const waiter of this.waiters) waiter.wake()
  }

  async #load(): Promise<void> {
    const { ports, rules, meters } = this.#options
    const beganMs = ports.clock.monotonicMs()
    const loaded = await this.persister.load(rules)
    if (loaded === undefined || this.closed !== undefined) return
    const state = new ShareState({ ...loaded, rules: rules(), observer: meters, now: nowOf(ports.clock) })
    // Save the start offset first. Otherwise the next leader would resolve `latest` again and skip the records written
    // in the meantime.
    while (state.needsSave && this.closed === undefined) await this.persister.saved(state)
    if (this.closed !== undefined) return
    if (state.startOffset > this.log.logEndOffset) {
      const fields = { ...this.key, startOffset: state.startOffset, logEndOffset: this.log.logEndOffset }
      ports.logger.warn(
        fields,
        "a share group's start offset is beyond the end of the log, so the group will skip all records up to that offset. Use `gregor groups reset-offsets` to move the offset"
      )
    }
    const skipped = loaded.saved.startOffset < 0 ? loaded.startOffset - this.log.logStartOffset : 0
    if (skipped > 0) {
      ports.logger.warn(
        { group: this.key.groupId, topic: this.topic, partition: this.key.partition, skipped },
        'a share group starts after the existing records of a partition, as its share.auto.offset.reset says. To deliver them, stop the workers and run `gregor groups reset-offsets`'
      )
    }
    this.state = state
    meters.loadTimeMs.observe(ports.clock.monotonicMs() - beganMs)
    this.advance(nowOf(ports.clock))
    this.#changed()
    this.#wakeAll()
    await this.#inheritLocks(state)
  }

  /** Reads the records that a previous leader may have locked. Workers can renew those locks without fetching first. */
  async #inheritLocks(state: ShareState): Promise<void> {
    const { replicas, clock } = this.#options.ports
    this.#isInheriting = true
    let failures = 0
    while (state.mayInheritLocks(nowOf(clock)) && windowStallOf(state, this.isLowOnMemory) === undefined) {
      const fetchOffset = state.position.offset
      const wanted = { fetchOffset, maxBytes: READ_BYTES.max, readCommitted: readsCommitted(state.rules) }
      const { records, aborted } = await readLog(replicas, this.key, wanted)
      this.advance(nowOf(clock))
      if (this.closed !== undefined) return
      admitRead(state, { fetchOffset, records, aborted }, { now: nowOf(clock), isLowOnMemory: this.isLowOnMemory })
      this.#changed()
      // A new leader does not know the high watermark immediately.
      if (state.position.offset > fetchOffset) await yieldToEventLoop(this.#options.ports)
      else if (!(await this.#backoffs.after(++failures))) return
    }
    this.#isInheriting = false
  }

  async #confirm(): Promise<void> {
    while (this.#unconfirmed > 0) {
      const requested = this.#unconfirmed
      if (!(await this.persister.confirm())) return
      this.#unconfirmed -= requested
    }
    this.#wakeAll()
  }

  #changed(): void {
    const { state } = this
    if (state === undefined || this.closed !== undefined) return
    this.#options.memory.change(state.window.open.size - this.#ranges)
    this.#ranges = state.window.open.size
    this.persister.save(state)
    this.deadLetters.write(state)
    this.#setTimer(state)
    this.wakeNext()
  }

  /** Leave an obsolete timer running, because a spurious wakeup is cheaper than resetting the timer for every lock. */
  #setTimer(state: ShareState): void {
    const { clock, scheduler } = this.#options.ports
    const now = nowOf(clock)
    const delayMs = Math.max(1, Math.ceil(state.idleMs(now)))
    if (now.monotonicMs + delayMs >= (this.#timer?.atMs ?? Infinity) - 1) return
    this.#timer?.timer.cancel()
    const timer = scheduler.after(delayMs, () => {
      this.#timer = undefined
      this.advance(nowOf(clock))
      if (this.closed === undefined) this.#setTimer(state)
    })
    this.#timer = { timer, atMs: now.monotonicMs + delayMs }
  }

  #closeWhenIdle(): void {
    this.#idleTimer = this.#options.ports.scheduler.after(IDLE_MS, () => {
      const { acquired = 0, backoff = 0, archiving = 0 } = this.state?.window.counts ?? {}
      const awaitsLoss = (this.state?.retention.nextWallMs ?? Infinity) < Infinity
      if (this.persister.isSaving || awaitsLoss || acquired + backoff + archiving > 0) this.#closeWhenIdle()
      else this.close(undefined)
    })
  }
}
