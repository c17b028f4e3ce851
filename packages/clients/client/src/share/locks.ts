import type { Clock } from '@gregor/base'
import type { SharePartition } from './deliveries.ts'

export interface RecordPlace extends SharePartition {
  readonly offset: number
}

interface Lock {
  readonly place: RecordPlace
  /** Undefined if the leader has changed or is unreachable. */
  leader: number | undefined
  /** True if the lock may survive a leader change. */
  readonly maySurvive: boolean
  readonly lockMs: number
  /**
   * The time at which the lock expires. It is measured from the arrival of the leader's response, so the lock is
   * certain to have expired by then.
   */
  endMs: number
}

const keyOf = ({ topicId, partition, offset }: RecordPlace): string => `${topicId}:${partition}:${offset}`

/**
 * The locks that a member may still hold. Leaders identify a lock only by member and offset, so a late acknowledgement
 * for one attempt could apply to the next attempt. To prevent that, each delivery gets its own lock number.
 */
export class Locks {
  readonly #clock: Clock
  readonly #locks = new Map<number, Lock>()
  readonly #byPlace = new Map<string, number>()
  #last = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get size(): number {
    return this.#locks.size
  }

  /** Returns the number that identifies the new lock. This lock replaces any earlier lock on the record. */
  add(place: RecordPlace, leader: number, { lockMs, maySurvive }: Pick<Lock, 'lockMs' | 'maySurvive'>): number {
    const earlier = this.#byPlace.get(keyOf(place))
    if (earlier !== undefined) this.remove(earlier)
    const lock = ++this.#last
    this.#locks.set(lock, { place, leader, maySurvive, lockMs, endMs: this.#clock.monotonicMs() + lockMs })
    this.#byPlace.set(keyOf(place), lock)
    return lock
  }

  get(lock: number): Readonly<Lock> | undefined {
    return this.#locks.get(lock)
  }

  get all(): ReadonlyMap<number, Readonly<Lock>> {
    return this.#locks
  }

  anyAt(leader: number): boolean {
    for (const lock of this.#locks.values()) if (lock.leader === leader) return true
    return false
  }

  renew(lock: number, lockMs?: number): void {
    const known = this.#locks.get(lock)
    if (known !== undefined) known.endMs = this.#clock.monotonicMs() + (lockMs ?? known.lockMs)
  }

  remove(lock: number): void {
    const known = this.#locks.get(lock)
    if (known === undefined) return
    this.#locks.delete(lock)
    this.#byPlace.delete(keyOf(known.place))
  }

  detachAt(leader: number): void {
    for (const [number, lock] of this.#locks) if (lock.leader === leader) this.detach(number)
  }

  /** Detaches the lock from its leader. The lock is kept if another leader may honor it. */
  detach(lock: number): void {
    const known = this.#locks.get(lock)
    if (known?.maySurvive === true) known.leader = undefined
    else this.remove(lock)
  }

  attach(lock: number, leader: number): void {
    const known = this.#locks.get(lock)
    if (known !== undefined) known.leader = leader
  }

  removeExpired(): void {
    const nowMs = this.#clock.monotonicMs()
    for (const [number, { endMs }] of this.#locks) if (endMs < nowMs) this.remove(number)
  }
}
