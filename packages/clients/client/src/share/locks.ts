import type { Clock } from '@gregor/base'
import type { SharePartition } from './deliveries.ts'

/** Where a record is. */
export interface RecordPlace extends SharePartition {
  readonly offset: number
}

interface Lock {
  readonly place: RecordPlace
  /** Undefined = its leader has been replaced, or cannot be reached. */
  leader: number | undefined
  /** Its record has a key. In a group with order by key, the next leader honors such a lock. */
  readonly isKeyed: boolean
  readonly lockMs: number
  /** Counted from the leader's answer, so the lock has ended by then at the latest. */
  endMs: number
}

const keyOf = ({ topicId, partition, offset }: RecordPlace): string => `${topicId}:${partition}:${offset}`

/**
 * The locks that a member may still have. A leader knows them only by member and offset: without a number for each delivery, the
 * late answer to one try would settle the next.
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

  /** Returns the number of the new lock. It replaces an earlier one of the record. */
  add(
    place: RecordPlace,
    leader: number,
    { lockMs, isKeyed }: { readonly lockMs: number; readonly isKeyed: boolean }
  ): number {
    const earlier = this.#byPlace.get(keyOf(place))
    if (earlier !== undefined) this.remove(earlier)
    const lock = ++this.#last
    this.#locks.set(lock, { place, leader, isKeyed, lockMs, endMs: this.#clock.monotonicMs() + lockMs })
    this.#byPlace.set(keyOf(place), lock)
    return lock
  }

  get(lock: number): Readonly<Lock> | undefined {
    return this.#locks.get(lock)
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

  /** The session with a leader has ended. */
  detachAt(leader: number): void {
    for (const [number, lock] of this.#locks) if (lock.leader === leader) this.detach(number)
  }

  /** Keeps the lock only if another leader may honor it. */
  detach(lock: number): void {
    const known = this.#locks.get(lock)
    if (known?.isKeyed === true) known.leader = undefined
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
