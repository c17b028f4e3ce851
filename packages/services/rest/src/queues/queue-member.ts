import type { Timer } from '@gregor/base'
import { type Delivery, type Outcome, type ShareConsumer, takeByPriority, type Verdict } from '@gregor/client'
import type { HttpNode } from '@gregor/http'
import { errors } from '../errors.ts'
import { type Taker, Takers, type TakeRequest } from './takers.ts'

export const RECORDS_PER_TAKE_MAX = 500
/** The size limit of a fetch from one leader. A larger batch is still returned in full. */
const FETCH_BYTES_MAX = 1 << 20
/**
 * A fetch round serves the requests that were pending when it started. Rounds are short because clients may disconnect.
 */
const ROUND_MS_MAX = 250
/** A member leaves the group after this long without requests or locks, so that the group can be reset or deleted. */
const IDLE_MS_MAX = 5000
/**
 * How long a partition may be unavailable before a `take` request that finds no records fails with an error. This grace
 * period gives new groups time to start.
 */
const UNAVAILABLE_MS_MAX = 5000
const IDLE_CHECK_MS = 1000
/**
 * The lock maintenance interval. It must be well below the time that a new leader waits for members to reclaim their
 * locks.
 */
const MAINTENANCE_MS = 3000

export type Consumer = Pick<
  ShareConsumer,
  'join' | 'subscribe' | 'take' | 'acknowledge' | 'close' | 'obstacle' | 'holdUp' | 'locksHeld' | 'maintainLocks'
>

export interface MemberOptions {
  readonly node: Pick<HttpNode, 'clock' | 'scheduler'>
  readonly topics: readonly string[]
  readonly priority: () => readonly string[]
  /**
   * Whether the group's locks survive a leader change. If so, the member must reclaim them from the new leader in time.
   */
  readonly keepsEveryLock: () => boolean
  /** Called before the member joins. */
  readonly prepare: () => Promise<void>
  /** This consumer must fetch from every partition, regardless of its assignment. */
  readonly consumer: Consumer
  /** Called once, when the member has become idle. */
  readonly onIdle: () => void
}

/**
 * A share group member that serves any number of HTTP workers. It acquires only as many records as the workers are
 * waiting for. As long as this member is subscribed, it takes partition assignments away from other members. To avoid
 * that, it unsubscribes as soon as it knows that the share state of every partition has been initialized.
 */
export class QueueMember {
  readonly #options: MemberOptions
  readonly #takers = new Takers()
  readonly #take: Consumer['take']
  #hasJoined = false
  #isServing = false
  #lastRound = Promise.resolve()
  #isSubscribed = true
  #hasFailed = false
  #busyAtMs: number
  #maintainAtMs = 0
  #obstacle: { readonly why: string; readonly sinceMs: number } | undefined
  #timer: Timer
  /** The number of locks that were held during the last fetch round or idle check. */
  locksHeld = 0

  constructor(options: MemberOptions) {
    this.#options = options
    this.#take = takeByPriority(options.consumer, options.topics, options.priority)
    this.#busyAtMs = this.#nowMs
    this.#timer = options.node.scheduler.after(IDLE_CHECK_MS, this.#checkIdle)
  }

  /** A failed member no longer serves `take` requests, but the receipts that it issued remain valid. */
  get hasFailed(): boolean {
    return this.#hasFailed
  }

  take(takeRequest: TakeRequest): Promise<readonly Delivery[]> {
    const taken = this.#takers.add(takeRequest)
    if (!this.#isServing) void this.#serve()
    return taken
  }

  acknowledge(lock: number, verdict: Verdict, errorText?: string): Promise<Outcome> {
    this.#busyAtMs = this.#nowMs
    return this.#options.consumer.acknowledge(lock, verdict, errorText)
  }

  /** Gives back records that reached no worker. They lose no attempt. */
  async giveBack(deliveries: readonly Delivery[]): Promise<void> {
    await Promise.all(deliveries.map(({ lock }) => this.acknowledge(lock, 'return')))
  }

  async close(): Promise<void> {
    this.#timer.cancel()
    for (const taker of this.#takers.all) taker.resolve([])
    // The current round must give back its records first. Closing the session would count them as attempts.
    await this.#lastRound.catch(() => {})
    await this.#options.consumer.close()
  }

  get #nowMs(): number {
    return this.#options.node.clock.monotonicMs()
  }

  async #serve(): Promise<void> {
    this.#isServing = true
    try {
      if (!this.#hasJoined) await this.#options.prepare().then(() => this.#options.consumer.join())
      this.#hasJoined = true
      while (this.#takers.size > 0) await (this.#lastRound = this.#round(this.#takers.all))
    } catch (error) {
      this.#hasFailed = true
      this.#takers.fail(error)
    }
    this.#isServing = false
    this.#obstacle = undefined
    this.#busyAtMs = this.#nowMs
  }

  /** Requests never time out during a fetch round, because the records fetched for them would have to be given back. */
  async #round(takers: readonly Taker[]): Promise<void> {
    const wanted = takers.reduce((sum, { recordsMax }) => sum + recordsMax, 0)
    const leftMs = this.#obstacle === undefined ? Math.min(...takers.map(({ endMs }) => endMs)) - this.#nowMs : Infinity
    const deliveries = await this.#take({
      recordsMax: Math.min(wanted, RECORDS_PER_TAKE_MAX),
      bytesMax: FETCH_BYTES_MAX,
      waitMs: Math.min(Math.max(leftMs, 0), ROUND_MS_MAX)
    })
    this.locksHeld = this.#options.consumer.locksHeld
    this.#noteObstacle()
    if (deliveries.length > 0) await this.giveBack(this.#takers.handOut(deliveries))
    else for (const taker of takers) if (taker.endMs <= this.#nowMs) this.#respondEmpty(taker)
  }

  #noteObstacle(): void {
    const { obstacle, holdUp } = this.#options.consumer
    const why = obstacle ?? holdUp
    this.#obstacle = why === undefined ? undefined : { why, sinceMs: this.#obstacle?.sinceMs ?? this.#nowMs }
    if (obstacle !== undefined) this.#subscribe(true)
  }

  /** An empty response is sent only if all partitions were polled and none of them withheld records. */
  #respondEmpty(taker: Taker): void {
    if (this.#obstacle === undefined) return taker.resolve([])
    const { why, sinceMs } = this.#obstacle
    if (this.#nowMs - sinceMs < UNAVAILABLE_MS_MAX) return
    taker.reject(errors.unavailable(`Some partitions cannot deliver records (${why}). Try again.`))
  }

  #subscribe(isSubscribed: boolean): void {
    if (isSubscribed === this.#isSubscribed) return
    this.#isSubscribed = isSubscribed
    this.#options.consumer.subscribe(isSubscribed ? this.#options.topics : [])
  }

  readonly #checkIdle = (): void => {
    const { node, consumer, onIdle } = this.#options
    this.locksHeld = consumer.locksHeld
    const isIdle = this.#hasFailed || this.#nowMs - this.#busyAtMs >= IDLE_MS_MAX
    if (isIdle && !this.#isServing && this.locksHeld === 0) return onIdle()
    if (this.#hasJoined && this.#obstacle === undefined) this.#subscribe(false)
    if (this.locksHeld > 0 && this.#nowMs >= this.#maintainAtMs && this.#options.keepsEveryLock()) void this.#maintain()
    this.#timer = node.scheduler.after(IDLE_CHECK_MS, this.#checkIdle)
  }

  async #maintain(): Promise<void> {
    this.#maintainAtMs = Infinity
    await this.#options.consumer.maintainLocks()
    this.#maintainAtMs = this.#nowMs + MAINTENANCE_MS
  }
}
