import type { Timer } from '@gregor/base'
import type { Delivery, Outcome, Verdict } from '@gregor/cli/client/share/deliveries'
import type { ShareConsumer } from '@gregor/cli/client/share/share-consumer'
import type { HttpNode } from '@gregor/http'
import { refusal, RestCode } from '../errors.ts'
import { type Taker, Takers, type Wish } from './takers.ts'

export const recordsPerTakeMax = 500
/** From each leader. A larger batch still comes whole. */
const fetchBytesMax = 1 << 20
/** A round asks for what the takers of its beginning want. It is short, because they may go away. */
const roundMsMax = 250
/** Without takers and locks a member leaves after this time, so that its group can be moved or deleted. */
const idleMsMax = 5000
/** How long a partition may be out of reach before an empty take says so. A new group needs a moment for its state. */
const obstacleMsMax = 5000
/** As at the leaders, one round in so many begins with the least urgent topic, so that none starves. */
const roundsPerReversal = 10
const lookEveryMs = 1000

export type Consumer = Pick<
  ShareConsumer,
  'join' | 'subscribe' | 'take' | 'acknowledge' | 'close' | 'obstacle' | 'locksHeld'
>

export interface MemberOptions {
  readonly node: Pick<HttpNode, 'clock' | 'scheduler'>
  readonly topics: readonly string[]
  /** share.topic.priority */
  readonly priority: () => readonly string[]
  /** Called before the member joins. */
  readonly prepare: () => Promise<void>
  /** It fetches from every partition. */
  readonly consumer: Consumer
  /** Called once, when the member has nothing left to do. */
  readonly onIdle: () => void
}

/**
 * One member of a share group that works for any number of HTTP workers. It acquires only what they wait for. It is subscribed
 * only while a partition may lack its state in the group: otherwise it would be assigned partitions that other members then miss.
 */
export class QueueMember {
  readonly #options: MemberOptions
  readonly #takers = new Takers()
  #hasJoined = false
  #isServing = false
  #isSubscribed = true
  #hasFailed = false
  #rounds = 0
  #busyAtMs: number
  #obstacle: { readonly why: string; readonly sinceMs: number } | undefined
  #timer: Timer
  /** As of the last round or look. */
  locksHeld = 0

  constructor(options: MemberOptions) {
    this.#options = options
    this.#busyAtMs = this.#nowMs
    this.#timer = options.node.scheduler.after(lookEveryMs, this.#look)
  }

  /** It serves no more takes, but its receipts still count. */
  get hasFailed(): boolean {
    return this.#hasFailed
  }

  take(wish: Wish): Promise<readonly Delivery[]> {
    const taken = this.#takers.add(wish)
    if (!this.#isServing) void this.#serve()
    return taken
  }

  acknowledge(lock: number, verdict: Verdict): Promise<Outcome> {
    this.#busyAtMs = this.#nowMs
    return this.#options.consumer.acknowledge(lock, verdict)
  }

  async release(deliveries: readonly Delivery[]): Promise<void> {
    await Promise.all(deliveries.map(({ lock }) => this.acknowledge(lock, 'release')))
  }

  close(): Promise<void> {
    this.#timer.cancel()
    for (const taker of this.#takers.all) taker.resolve([])
    return this.#options.consumer.close()
  }

  get #nowMs(): number {
    return this.#options.node.clock.monotonicMs()
  }

  async #serve(): Promise<void> {
    this.#isServing = true
    try {
      if (!this.#hasJoined) await this.#options.prepare().then(() => this.#options.consumer.join())
      this.#hasJoined = true
      while (this.#takers.size > 0) await this.#round(this.#takers.all)
    } catch (error) {
      this.#hasFailed = true
      this.#takers.fail(error)
    }
    this.#isServing = false
    this.#obstacle = undefined
    this.#busyAtMs = this.#nowMs
  }

  /** A taker is not sent away during a round: the records that come for it would have used up a try. */
  async #round(takers: readonly Taker[]): Promise<void> {
    const wanted = takers.reduce((sum, { recordsMax }) => sum + recordsMax, 0)
    const leftMs = this.#obstacle === undefined ? Math.min(...takers.map(({ endMs }) => endMs)) - this.#nowMs : Infinity
    const deliveries = await this.#fetch(Math.min(wanted, recordsPerTakeMax), Math.min(Math.max(leftMs, 0), roundMsMax))
    this.locksHeld = this.#options.consumer.locksHeld
    this.#noteObstacle()
    if (deliveries.length > 0) await this.release(this.#takers.handOut(deliveries))
    else for (const taker of takers) if (taker.endMs <= this.#nowMs) this.#answerEmpty(taker)
  }

  /** A leader ranks only its own partitions, so urgent topics are asked for at all leaders first. */
  async #fetch(recordsMax: number, waitMs: number): Promise<Delivery[]> {
    const { consumer, topics, priority } = this.#options
    const limits = { recordsMax, bytesMax: fetchBytesMax }
    for (const some of ranksOf(topics, priority(), ++this.#rounds % roundsPerReversal === 0).slice(0, -1)) {
      const deliveries = await consumer.take({ ...limits, topics: some, waitMs: 0 })
      if (deliveries.length > 0) return deliveries
    }
    return consumer.take({ ...limits, waitMs })
  }

  #noteObstacle(): void {
    const why = this.#options.consumer.obstacle
    this.#obstacle = why === undefined ? undefined : { why, sinceMs: this.#obstacle?.sinceMs ?? this.#nowMs }
    if (why !== undefined) this.#subscribe(true)
  }

  /** An empty answer means that all partitions were asked. */
  #answerEmpty(taker: Taker): void {
    if (this.#obstacle === undefined) return taker.resolve([])
    const { why, sinceMs } = this.#obstacle
    if (this.#nowMs - sinceMs < obstacleMsMax) return
    taker.reject(refusal(RestCode.unavailable, `Not all partitions can be asked for records (${why}). Try again.`))
  }

  #subscribe(isSubscribed: boolean): void {
    if (isSubscribed === this.#isSubscribed) return
    this.#isSubscribed = isSubscribed
    this.#options.consumer.subscribe(isSubscribed ? this.#options.topics : [])
  }

  readonly #look = (): void => {
    const { node, consumer, onIdle } = this.#options
    this.locksHeld = consumer.locksHeld
    const isIdle = this.#hasFailed || this.#nowMs - this.#busyAtMs >= idleMsMax
    if (isIdle && !this.#isServing && this.locksHeld === 0) return onIdle()
    if (this.#hasJoined && this.#obstacle === undefined) this.#subscribe(false)
    this.#timer = node.scheduler.after(lookEveryMs, this.#look)
  }
}

/** The topics by rank, the most urgent first. Those that the priority leaves out share the last rank. */
function ranksOf(topics: readonly string[], priority: readonly string[], isReversed: boolean): string[][] {
  const named = priority.filter((topic) => topics.includes(topic)).map((topic) => [topic])
  const ranks = [...named, topics.filter((topic) => !priority.includes(topic))].filter(({ length }) => length > 0)
  return isReversed ? ranks.toReversed() : ranks
}
