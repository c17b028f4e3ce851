import { keepsEveryLock } from '@gregor/config'
import { DeliveryState, type SavedState, type StateChange } from '@gregor/coordinator'
import { ErrorCode, HTTP_MEMBER_CLIENT_PREFIX } from '@gregor/protocol'
import type { Holder } from '../reports.ts'
import { AcknowledgeType, type Acknowledgement, type Refusal } from './acknowledgements.ts'
import type { AcquiredRange, Delivery } from './delivery.ts'
import type { Now } from './now.ts'
import { ReadPosition } from './read-position.ts'
import { RecordNotes, withoutUndelivered } from './record-notes.ts'
import { type Lock, type OffsetRange, RecordRange, sizeOf } from './record-range.ts'
import type { Unreadable } from './record-traits.ts'
import { RecordWindow } from './record-window.ts'
import { RetentionWatch } from './retention-watch.ts'
import { recordsPerAttempt, redeliveryDelayMs } from './retry-rules.ts'
import { type GroupRules, ordersByKey, savesDeliveries } from './rules.ts'
import { UnsavedChanges } from './unsaved-changes.ts'

/** Why the group gave up on a record. */
export type Cause = 'rejected' | 'delivery-limit' | 'expired' | 'unreadable-time' | 'beyond-retention' | 'deleted'

export interface DeadRange extends AcquiredRange {
  readonly cause: Cause
}

/** Why a delivery ended without a result. The worker may have processed the record, or may still be processing it. */
export type Silence = 'lock-expired' | 'disconnected' | 'leader-changed'

const SILENCES: Readonly<Record<Silence, string>> = {
  'lock-expired': 'the lock expired before the worker reported a result',
  disconnected: 'the worker disconnected before it reported a result',
  'leader-changed': 'the leader changed, and no worker reported a result'
}

export interface ShareObserver {
  unanswered(silence: Silence, records: number): void
  /** The group has no dead-letter topic for records that it gave up on. */
  discarded(cause: Cause, records: number): void
  /** The time headers of the batch at this offset cannot be read. */
  uninspected(cause: Unreadable, offset: number): void
  /** A group without an isolation level of its own has received the transactional batch at this offset. */
  transactional(offset: number): void
  lastAttempt(records: number): void
  givenUp(cause: Cause, records: number): void
}

/** A write to the share coordinator. */
export interface Save {
  readonly changes: UnsavedChanges
  readonly state: Omit<StateChange, 'stateEpoch' | 'leaderEpoch' | 'logEpochs'>
}

/**
 * The maximum number of due ranges that are processed in one step. Without this limit, the broker would stall if
 * 100,000 ranges became due at the same time.
 */
const DUE_RANGES_MAX = 2000

/**
 * How long a new leader waits for workers to reclaim their locks. It does not apply to records that are ordered by key.
 * The wait is short because it also delays records that no worker holds.
 */
const TAKEOVER_MS = 15_000

/** How long a record waits after a member has returned it as unreadable. Later records are delivered meanwhile. */
const UNREADABLE_PAUSE_MS = 30_000

/** The placeholder owner of locks that a previous leader may have granted. Lock owners are not persisted. */
const UNKNOWN_HOLDER: Holder = { memberId: '', clientId: 'a worker of the previous leader', host: 'unknown' }

/**
 * The state of one partition's records in one share group (KIP-932).
 *
 * A change is saved only if it ends a lock. Such changes are never undone. The next step (a retry, the next record with
 * the same key, or the dead letter) waits until the change is saved. As a result, a new leader is missing at most one
 * delivery from the history of each record.
 *
 * If the group orders records by key, the start of a delivery is saved too. A new leader then keeps the record locked
 * for one more lock duration. Otherwise the key's next record could be delivered while a worker is still processing the
 * previous one. The worker reclaims the lock by acknowledging or renewing the record. The same applies to all records
 * of a group with a delivery limit of 1 or a long lock duration, but the worker then has only `TAKEOVER_MS`.
 */
export class ShareState {
  rules: GroupRules
  /** Whether records of a transaction were delivered while the group had no isolation level of its own. */
  hasDeliveredTransactions = false
  /** The last batch that was too large to search for time headers, and the limit at that time. */
  largeBatch: { readonly lastOffset: number; readonly bytesMax: number } | undefined
  readonly window = new RecordWindow()
  readonly retention = new RetentionWatch()
  readonly notes: RecordNotes
  readonly position: ReadPosition
  readonly observer: ShareObserver
  readonly #causes = new WeakMap<RecordRange, Cause>()
  #unsaved = new UnsavedChanges()
  #savedStartOffset: number
  #logStartOffset = 0
  /** No lock expires before this time. */
  #lockEndMs = Infinity
  /** The time at which this leader inherited the locks of previous leaders, and the last offset that may be locked. */
  readonly #inherited: { readonly sinceMs: number; readonly lastOffset: number }

  /** `startOffset` is the saved start offset. If none was saved, the caller chooses one. */
  constructor(options: {
    readonly saved: Pick<SavedState, 'startOffset' | 'stateBatches' | 'notes'>
    readonly startOffset: number
    readonly rules: GroupRules
    readonly observer: ShareObserver
    readonly now: Now
  }) {
    const { saved, rules } = options
    this.rules = rules
    this.observer = options.observer
    this.#savedStartOffset = saved.startOffset
    this.notes = new RecordNotes(saved.notes)
    const batches = withoutUndelivered(saved.stateBatches, saved.notes)
    this.position = new ReadPosition(options.startOffset, batches)
    const tried = batches.findLast((one) => one.deliveryState === DeliveryState.available)
    this.#inherited = { sinceMs: options.now.monotonicMs, lastOffset: tried?.lastOffset ?? -1 }
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of batches) {
      if (deliveryState !== DeliveryState.archiving) continue
      this.window.move(new RecordRange(firstOffset, lastOffset, deliveryCount), 'archiving')
    }
  }

  /** The share-partition start offset (SPSO). All records below it are complete. */
  get startOffset(): number {
    return Math.min(this.window.open.first?.firstOffset ?? Infinity, this.position.offset)
  }

  get logStartOffset(): number {
    return this.#logStartOffset
  }

  get locksLeft(): number {
    return this.rules.config['share.partition.max.record.locks'] - this.window.counts.acquired
  }

  /** Handles expired locks and delays. Drops deleted records and returns how many of them were in flight. */
  advance(now: Now, logStartOffset: number): number {
    const deleted = logStartOffset > this.#logStartOffset ? this.#dropBelow(logStartOffset) : 0
    if (now.monotonicMs >= this.#lockEndMs) this.#expireLocks(now)
    this.window.offerDue(now, DUE_RANGES_MAX)
    if (now.wallMs >= this.retention.nextWallMs) {
      this.retention.nextWallMs = Infinity
      const isLost = (range: RecordRange, dueWallMs: number): boolean =>
        dueWallMs > now.wallMs && this.retention.isLost(range, dueWallMs, now.wallMs)
      this.#giveUpScheduled('beyond-retention', isLost)
    }
    return deleted
  }

  /**
   * If a record was scheduled when it was deleted, it gets an empty dead letter. Other deleted records are only
   * counted, because there may be millions of them.
   */
  #dropBelow(logStartOffset: number): number {
    const { window, position } = this
    this.#logStartOffset = logStartOffset
    const scheduled = this.#giveUpScheduled('deleted', ({ firstOffset }) => firstOffset < logStartOffset)
    const read = window.dropBelow(logStartOffset, (range) => range.state === 'archiving' || this.#causes.has(range))
    const passed = (): number => position.offset + position.settledRecords
    const before = passed()
    position.advance(logStartOffset)
    const others = read + passed() - before
    this.observer.givenUp('deleted', others)
    return scheduled + others
  }

  /** If there is no dead-letter topic, a scheduled record keeps waiting, because retention might never delete it. */
  setRetention(retentionMs: number): void {
    this.retention.setRetention(this.rules.deadLetterTopic === undefined ? Infinity : retentionMs)
  }

  #giveUpScheduled(cause: Cause, isLost: (range: RecordRange, dueWallMs: number) => boolean): number {
    const { counts, scheduled } = this.window
    const before = counts.scheduled
    scheduled.keep((range, dueWallMs) => {
      if (isLost(range, dueWallMs)) this.giveUp(range, cause)
      return range.state === 'scheduled'
    })
    return before - counts.scheduled
  }

  /** Returns how long it will be until `advance` has work to do. */
  idleMs({ monotonicMs, wallMs }: Now): number {
    const { backoff, scheduled } = this.window
    return Math.min(
      Math.min(this.#lockEndMs, backoff.nextMs) - monotonicMs,
      Math.min(scheduled.nextMs, this.retention.nextWallMs) - wallMs
    )
  }

  #expireLocks({ monotonicMs }: Now): void {
    this.#lockEndMs = Infinity
    for (const range of this.window.acquired.toArray()) {
      const { endMs, holder } = range.lock!
      if (endMs > monotonicMs) {
        this.#lockEndMs = Math.min(this.#lockEndMs, endMs)
        continue
      }
      this.#takeBack(range, holder === UNKNOWN_HOLDER ? 'leader-changed' : 'lock-expired')
    }
  }

  // --- deliveries

  newLock({ holder }: Delivery, now: Now): Lock {
    return { holder, sinceWallMs: now.wallMs, endMs: this.#endOfLock(now), records: 0 }
  }

  /** Whether an unread record at or after `offset` may still have a lock that a previous leader granted. */
  mayInheritLocks(now: Now, offset = this.position.offset): boolean {
    const isUnread = offset >= this.position.offset && offset <= this.#inherited.lastOffset
    return isUnread && savesDeliveries(this.rules) && now.monotonicMs < this.#endOfInherited(ordersByKey(this.rules))
  }

  #endOfInherited(isOrdered: boolean): number {
    const lockMs = this.rules.config['share.record.lock.duration.ms']
    return this.#inherited.sinceMs + (isOrdered ? lockMs : Math.min(lockMs, TAKEOVER_MS))
  }

  /** If a member may still hold a previous leader's lock on a newly read range, locks the range and returns true. */
  inheritLock(range: RecordRange, now: Now): boolean {
    if (range.deliveryCount === 0) return false
    const { key } = range
    const endMs = this.#endOfInherited(key !== undefined)
    const mayBeHeld = key === undefined ? keepsEveryLock(this.rules.config) : this.window.keys.oldest(key) === range
    if (!mayBeHeld || now.monotonicMs >= endMs) return false
    this.window.move(range, 'acquired')
    range.lock = { holder: UNKNOWN_HOLDER, sinceWallMs: now.wallMs, endMs, records: sizeOf(range) }
    this.#lockEndMs = Math.min(this.#lockEndMs, endMs)
    return true
  }

  /** Acquires the available records up to the end of a batch. Returns whether the delivery may continue. */
  acquire(lastOffset: number, take: { delivery: Delivery; lock: Lock; acquired: AcquiredRange[] }): boolean {
    const { delivery, lock, acquired } = take
    const limit = this.rules.config['share.delivery.count.limit']
    for (const candidate of this.window.available.between(0, lastOffset)) {
      const isExpired = (candidate.expiresWallMs ?? Infinity) <= lock.sinceWallMs
      if (isExpired || candidate.deliveryCount >= limit) {
        this.giveUp(candidate, isExpired ? 'expired' : 'delivery-limit')
        continue
      }
      const space = Math.min(this.locksLeft, delivery.capacityFor(candidate, recordsPerAttempt(candidate, limit)))
      if (space <= 0) return false
      const { firstOffset } = candidate
      const range = this.window.carve(candidate, {
        firstOffset,
        lastOffset: Math.min(lastOffset, firstOffset + space - 1)
      })
      this.window.move(range, 'acquired')
      range.lock = lock
      lock.records += sizeOf(range)
      this.#lockEndMs = Math.min(this.#lockEndMs, lock.endMs)
      if (++range.deliveryCount === limit) this.observer.lastAttempt(sizeOf(range))
      if (this.#savesDeliveryOf(range)) {
        this.#unsaved.add(range, DeliveryState.available, range.deliveryCount)
        this.notes.setDelivered(range)
      }
      delivery.take(range, acquired)
    }
    return delivery.recordsLeft > 0 && this.locksLeft > 0
  }

  /** Takes back records that were acquired but never sent to the member. The attempt does not count. */
  undoDelivery(memberId: string, offsets: OffsetRange): void {
    for (const held of this.window.acquired.between(offsets.firstOffset, offsets.lastOffset)) {
      if (held.lock!.holder.memberId !== memberId) continue
      const range = this.window.carve(held, offsets)
      // Older coordinators drop notes, so the retried write should not contain this delivery.
      this.#unsaved.discard(range)
      this.#undo(range, 'offer')
    }
  }

  #undo(range: RecordRange, next: 'offer' | 'pause'): void {
    if (this.#savesDeliveryOf(range)) this.notes.setUndelivered(range)
    range.deliveryCount--
    this.#release(range, next)
  }

  #savesDeliveryOf({ key }: RecordRange): boolean {
    return key !== undefined || keepsEveryLock(this.rules.config)
  }

  /** Skips offsets that were compacted away, or that hold markers or aborted records. */
  skip(offsets: OffsetRange): void {
    for (const candidate of this.window.available.between(offsets.firstOffset, offsets.lastOffset)) {
      this.#finish(this.window.carve(candidate, offsets), DeliveryState.archived)
    }
    const { position } = this
    while (position.offset <= offsets.lastOffset) {
      const lastOffset = Math.min(offsets.lastOffset, position.lastAlike)
      this.#unsaved.add({ firstOffset: position.offset, lastOffset }, DeliveryState.archived, position.deliveryCount)
      position.advance(lastOffset + 1)
    }
  }

  // --- acknowledgements

  /** Applies all of the acknowledgements, or none of them. */
  acknowledge(holder: Holder, acknowledgements: readonly Acknowledgement[], now: Now): Refusal | undefined {
    for (const acknowledgement of acknowledgements) {
      const refusal = this.#check(holder.memberId, acknowledgement)
      if (refusal !== undefined) return refusal
    }
    for (const acknowledgement of acknowledgements) {
      for (const held of this.window.acquired.between(acknowledgement.firstOffset, acknowledgement.lastOffset)) {
        const range = this.window.carve(held, acknowledgement)
        if (range.lock!.holder === UNKNOWN_HOLDER) range.lock = { ...range.lock!, holder }
        this.#apply(range, acknowledgement, now)
      }
    }
    return undefined
  }

  /**
   * Called when the member's session ends. No backoff is applied, because the records have not necessarily failed. A
   * record that is ordered by key stays locked if its worker may still be processing it, or the next record with that
   * key could overtake it. That is so if the connection was lost, and for an HTTP worker, which outlives its member.
   */
  releaseAll(memberId: string, { isOrderly }: { readonly isOrderly: boolean }): void {
    for (const range of this.window.acquired.toArray()) {
      const { holder } = range.lock!
      const hasStopped = isOrderly && !holder.clientId.startsWith(HTTP_MEMBER_CLIENT_PREFIX)
      if (holder.memberId === memberId && (hasStopped || range.key === undefined)) this.#takeBack(range, 'disconnected')
    }
  }

  #check(memberId: string, { firstOffset, lastOffset, type }: Acknowledgement): Refusal | undefined {
    const mayOnlyClaim = type === AcknowledgeType.renew && !this.rules.config['share.renew.acknowledge.enable']
    // Ignore records that were deleted from the log, because the member cannot know about the deletion.
    let offset = Math.max(firstOffset, this.#logStartOffset)
    while (offset <= lastOffset) {
      const held = this.window.acquired.from(offset)
      if (held === undefined || held.firstOffset > offset || !mayAcknowledge(memberId, held.lock!))
        return notHeld(offset)
      // After a leader change, a worker reclaims its lock by renewing it. That first renewal is therefore always
      // allowed.
      if (mayOnlyClaim && held.lock!.holder !== UNKNOWN_HOLDER) return renewalsDisabled
      offset = held.lastOffset + 1
    }
    return undefined
  }

  #apply(range: RecordRange, { type, errorText, isUndelivered }: Acknowledgement, now: Now): void {
    if (isUndelivered) return this.#undo(range, errorText === undefined ? 'offer' : 'pause')
    if (errorText !== undefined) this.notes.setError(range, errorText)
    if (type === AcknowledgeType.accept) this.#finish(range, DeliveryState.acknowledged)
    else if (type === AcknowledgeType.gap) this.#finish(range, DeliveryState.archived)
    else if (type === AcknowledgeType.release) this.#release(range, 'backoff')
    else if (type === AcknowledgeType.reject) this.giveUp(range, 'rejected')
    else {
      range.lock = { ...range.lock!, endMs: this.#endOfLock(now) }
      this.#lockEndMs = Math.min(this.#lockEndMs, range.lock.endMs)
    }
  }

  #endOfLock({ monotonicMs }: Now): number {
    return monotonicMs + this.rules.config['share.record.lock.duration.ms']
  }

  /**
   * Ends a delivery that was not acknowledged. If that was the last attempt, the dead letter records why the delivery
   * ended.
   */
  #takeBack(range: RecordRange, silence: Silence): void {
    this.observer.unanswered(silence, sizeOf(range))
    if (range.deliveryCount >= this.rules.config['share.delivery.count.limit'])
      this.notes.setUnacknowledged(range, SILENCES[silence])
    this.#release(range, silence === 'lock-expired' ? 'backoff' : 'offer')
  }

  #release(range: RecordRange, next: 'offer' | 'backoff' | 'pause'): void {
    if (range.deliveryCount >= this.rules.config['share.delivery.count.limit'])
      return this.giveUp(range, 'delivery-limit')
    this.window.move(range, 'saving')
    this.#unsaved.add(range, DeliveryState.available, range.deliveryCount)
    this.#unsaved.whenSaved(range, next)
  }

  giveUp(range: RecordRange, cause: Cause): void {
    this.observer.givenUp(cause, sizeOf(range))
    if (this.rules.deadLetterTopic === undefined) {
      this.observer.discarded(cause, sizeOf(range))
      return this.#finish(range, DeliveryState.archived)
    }
    if (cause !== this.#causeOf(range)) this.notes.setCause(range, cause)
    this.#causes.set(range, cause)
    this.window.move(range, 'saving')
    this.#unsaved.add(range, DeliveryState.archiving, range.deliveryCount)
    this.#unsaved.whenSaved(range, 'dead-letter')
  }

  #finish(range: RecordRange, deliveryState: number): void {
    this.window.move(range, 'done')
    this.notes.forget(range)
    this.#unsaved.add(range, deliveryState, range.deliveryCount)
    if (range.key !== undefined) this.#unsaved.whenSaved(range, 'end-turn')
  }

  // --- dead letters (KIP-1191)

  /** Returns the oldest records that are waiting to be written to the dead-letter topic. */
  deadRanges(recordsMax: number): DeadRange[] {
    const dead: DeadRange[] = []
    let left = recordsMax
    for (const range of this.window.archiving.between(0, Infinity)) {
      const { firstOffset, deliveryCount } = range
      const lastOffset = Math.min(range.lastOffset, firstOffset + left - 1)
      dead.push({ firstOffset, lastOffset, deliveryCount, cause: this.#causeOf(range) })
      left -= lastOffset - firstOffset + 1
      if (left === 0) break
    }
    return dead
  }

  /** Called once these records have been written to the dead-letter topic or the write has failed permanently. */
  archive(offsets: OffsetRange): void {
    for (const range of this.window.archiving.between(offsets.firstOffset, offsets.lastOffset)) {
      const cause = this.#causeOf(range)
      const rest = range.lastOffset > offsets.lastOffset
      this.#finish(this.window.carve(range, offsets), DeliveryState.archived)
      if (rest) this.#causes.set(this.window.archiving.from(offsets.lastOffset + 1)!, cause)
    }
  }

  /** A new leader infers the cause from the delivery count. If that would be wrong, the record has a note. */
  #causeOf(range: RecordRange): Cause {
    const known = this.#causes.get(range)
    if (known !== undefined) return known
    if (range.deliveryCount >= this.rules.config['share.delivery.count.limit']) return 'delivery-limit'
    return range.deliveryCount === 0 ? 'expired' : 'rejected'
  }

  // --- saving

  get needsSave(): boolean {
    return !this.#unsaved.isEmpty || this.startOffset > this.#savedStartOffset
  }

  /** Returns all unsaved changes. Call `saved` or `notSaved` before calling this again. */
  beginSave(): Save {
    const { startOffset, position, window } = this
    const changes = this.#unsaved
    this.#unsaved = new UnsavedChanges()
    const done = position.offset - startOffset + position.settledRecords - window.openRecords
    const deliveryCompleteCount = Math.min(done, 2 ** 31 - 1)
    const stateBatches = changes.batchesFrom(startOffset)
    return { changes, state: { startOffset, deliveryCompleteCount, stateBatches, notes: this.notes.takeUnsaved() } }
  }

  saved({ changes, state }: Save, now: Now): void {
    const { window } = this
    this.#savedStartOffset = state.startOffset
    for (const { range, next } of changes.afterwards) {
      if (next === 'end-turn' || next === 'dead-letter') window.endTurn(range)
      if (range.state !== 'saving') continue
      const pauseMs =
        next === 'backoff' ? redeliveryDelayMs(range, this.rules.config) : next === 'pause' ? UNREADABLE_PAUSE_MS : 0
      if (next === 'dead-letter') window.move(range, 'archiving')
      else if (pauseMs === 0) window.offer(range)
      else {
        window.move(range, 'backoff')
        window.backoff.add(range, now.monotonicMs + pauseMs)
      }
    }
  }

  notSaved({ changes, state }: Save): void {
    this.notes.notSaved(state.notes)
    this.#unsaved.takeBack(changes)
  }
}

const mayAcknowledge = (memberId: string, { holder }: Lock): boolean =>
  holder.memberId === memberId || holder === UNKNOWN_HOLDER

const renewalsDisabled: Refusal = {
  errorCode: ErrorCode.INVALID_RECORD_STATE,
  errorMessage: 'The group does not allow members to renew locks. Set its config share.renew.acknowledge.enable=true'
}

export const notHeld = (offset: number): Refusal => ({
  errorCode: ErrorCode.INVALID_RECORD_STATE,
  errorMessage: `The member does not hold the record at offset ${offset}. A lock is released when the session closes, when the leader changes, or after share.record.lock.duration.ms`
})
