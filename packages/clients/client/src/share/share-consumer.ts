import { invariant } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { KafkaError } from '../errors.ts'
import { Alarm } from '../alarm.ts'
import { unlessFailed } from '../checked.ts'
import { DECOMPRESSED_BYTES_MAX } from '../fetch.ts'
import { leadersOf } from '../leaders.ts'
import { partitionText, type TopicPartition } from '../partitions.ts'
import { neverAborted } from '../retry.ts'
import { TakeBudget } from './acquired.ts'
import { hidesRecords, worseOf } from './hold-up.ts'
import type { ConsumerSession, Delivery, Outcome, Verdict } from './deliveries.ts'
import { LeaderLink, lockIsGone } from './leader-link.ts'
import { Locks } from './locks.ts'
import { type Routes, routesOf } from './routes.ts'
import { ShareMember, type ShareSubscription } from './share-member.ts'
import { Unpacker } from './unpacker.ts'

/** The polling interval for each leader while there are no records. */
const ROUND_MS = 250
/** The metadata refresh interval, which bounds how long it takes to discover new partitions. */
const ROUTES_MS = 10_000
const NEW_LEADER_BACKOFF_MS = 100
const DEFAULT_BYTES_MAX = 8 << 20
/** Outages shorter than this are not reported. A new reason for an outage is reported after the same delay. */
const QUIET_MS = 5000

const UNPACKER_LIMITS = {
  batchBytesMax: DECOMPRESSED_BYTES_MAX,
  recordBytesMax: Infinity,
  heldBytesMax: Infinity,
  headersMax: Infinity
}

const finalCodes: ReadonlySet<number | undefined> = new Set([
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  // Returned if the group is configured not to skip deleted records (share.skip.deleted.records).
  ErrorCode.OFFSET_OUT_OF_RANGE,
  ErrorCode.SASL_AUTHENTICATION_FAILED,
  ErrorCode.UNSUPPORTED_VERSION
])

export interface ConsumerOptions extends ShareSubscription {
  /**
   * If true, the consumer fetches from every partition of the topics, regardless of its subscription and assignment.
   * Partition leaders accept such fetches.
   */
  readonly everyPartition?: boolean
  /** How long an acknowledgement waits for a new partition leader that may honor the lock. 0 disables the wait. */
  readonly newLeaderWaitMs?: () => number
  /** Whether a new leader may honor the locks on all records. By default, this applies only to records with a key. */
  readonly keepsEveryLock?: () => boolean
  /** Lets several consumers share a memory limit. Records that exceed its limits are returned to the leader. */
  readonly unpacker?: Unpacker
}

export interface TakeOptions {
  readonly topics?: readonly string[]
  readonly recordsMax: number
  readonly waitMs: number
  /** The size limit of a fetch from one leader. A leader always returns at least one batch. */
  readonly bytesMax?: number
  /** Cancels the wait for records. Records that were already acquired are still returned. */
  readonly signal?: AbortSignal
}

interface Sent {
  readonly lock: number
  readonly verdict: Verdict
  readonly errorText: string | undefined
}

/**
 * A share group consumer. It acquires only as many records as the caller requests, because each acquisition counts as a
 * delivery attempt. It therefore fetches from one leader at a time, and never prefetches between calls to `take`.
 */
export class ShareConsumer {
  readonly #session: ConsumerSession
  readonly #options: ConsumerOptions
  readonly #member: ShareMember
  readonly #locks: Locks
  readonly #unpacker: Unpacker
  readonly #links = new Map<number, LeaderLink>()
  /** The metadata requests in flight, by topic. */
  readonly #leaderLookups = new Map<string, Promise<ReadonlyMap<string, number>>>()
  readonly #alarm: Alarm
  #routes: Routes | undefined
  #routesEndMs = 0
  /** Incremented each round, so that a different leader is polled first each time. */
  #round = 0
  #faults: KafkaError[] = []
  #holdUp: string | undefined
  /** True if the last poll reached a range of offsets whose records are gone or cannot be read. */
  #isInGaps = false
  #outage: { sinceMs: number; reported?: string } | undefined
  #taking: Promise<unknown> | undefined
  #isClosed = false

  constructor(session: ConsumerSession, options: ConsumerOptions) {
    this.#session = session
    this.#options = options
    this.#alarm = new Alarm(session.pause)
    this.#locks = new Locks(session.clock)
    this.#unpacker = options.unpacker ?? new Unpacker(session.clock, UNPACKER_LIMITS)
    this.#member = new ShareMember(session, options, this.#reroute)
  }

  get memberId(): string {
    return this.#member.id
  }

  get isAssigned(): boolean {
    return this.#member.assignment.length > 0
  }

  /** Whether the last poll fetched from every assigned partition and saw all available records. */
  get seesAll(): boolean {
    return this.isAssigned && this.obstacle === undefined && !hidesRecords(this.holdUp) && !this.#isInGaps
  }

  /** Why the last poll did not reach every partition. */
  get obstacle(): string | undefined {
    const unrouted = this.#routes === undefined ? 'the leaders are not known yet' : this.#routes.problem
    return this.#member.problem ?? this.#faults[0]?.message ?? unrouted
  }

  /** Why a leader withheld its records in the last poll, for example because a limit is reached. */
  get holdUp(): string | undefined {
    return this.#holdUp
  }

  get locksHeld(): number {
    this.#locks.removeExpired()
    return this.#locks.size
  }

  /** Throws if the group rejects the member. */
  join(): Promise<void> {
    return this.#member.join()
  }

  /** Changes the subscription. Records that were already acquired from other topics can still be acknowledged. */
  subscribe(topics: readonly string[]): void {
    this.#member.subscribe(topics)
    this.#reroute()
  }

  /** Acquires up to `recordsMax` records. Calls must not overlap. Throws only for errors that are not retriable. */
  async take(options: TakeOptions): Promise<Delivery[]> {
    invariant(this.#taking === undefined, 'a share consumer does not support concurrent calls to take()')
    const signals = [this.#session.stopping, ...(options.signal === undefined ? [] : [options.signal])]
    for (const signal of signals) signal.addEventListener('abort', this.#alarm.ring)
    const taking = this.#take(options, () => this.#isClosed || signals.some(({ aborted }) => aborted))
    this.#taking = taking.catch(() => {})
    try {
      return await taking
    } finally {
      this.#taking = undefined
      for (const signal of signals) signal.removeEventListener('abort', this.#alarm.ring)
    }
  }

  /** Concurrent calls are batched into one request. `errorText` is the failure reason for the record's dead letter. */
  async acknowledge(lock: number, verdict: Verdict, errorText?: string): Promise<Outcome> {
    const link = this.#links.get(this.#locks.get(lock)?.leader ?? -1)
    const first = (await link?.acknowledge(lock, verdict, errorText)) ?? lockIsGone
    const outcome = first.status === 'done' ? first : await this.#followLeader({ lock, verdict, errorText }, first)
    // The acknowledgement may have unblocked this record or the next record with the same key.
    if (verdict !== 'renew') this.#alarm.ring()
    return outcome
  }

  /**
   * Keeps long-held locks valid. A lock is renewed only if its partition has a new leader. Callers that do not renew
   * their locks regularly must call this every few seconds.
   */
  async maintainLocks(): Promise<void> {
    await Promise.all(Array.from(this.#links.values(), (link) => link.keepAlive()))
    const places = Array.from(this.#locks.all.values(), ({ place }) => place)
    const leaders = await unlessFailed(leadersOf(this.#session.cluster, places))
    const moved = [...this.#locks.all].filter(([, { place, leader }]) => {
      const current = leaders?.get(partitionText(place))
      return current !== undefined && current !== leader
    })
    await Promise.all(
      moved.map(async ([lock]) => {
        this.#locks.detach(lock)
        if ((await this.acknowledge(lock, 'renew')).status === 'lost') this.#locks.remove(lock)
      })
    )
  }

  /** Leaves the group after releasing any records that are still acquired. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#alarm.ring()
    await this.#taking
    await Promise.all(Array.from(this.#links.values(), (link) => link.close()))
    this.#unpacker.dropUnused()
    await this.#member.leave()
  }

  /** Resends the acknowledgement to a new leader. Whether that leader honors the worker's lock depends on the group. */
  async #followLeader(sent: Sent, first: Outcome): Promise<Outcome> {
    const { lock, verdict } = sent
    const { clock, pause } = this.#session
    const timeoutMs = this.#options.newLeaderWaitMs?.() ?? 0
    if (timeoutMs === 0 && this.#isDetached(lock)) this.#locks.remove(lock)
    const endMs = clock.monotonicMs() + timeoutMs
    let outcome = first
    for (let attempt = 0; this.#isDetached(lock); attempt++) {
      // The backoff ignores `stopping`, because a stopping worker must still acknowledge its last messages.
      if (attempt > 0) await pause(NEW_LEADER_BACKOFF_MS, neverAborted)
      if (this.#isClosed || clock.monotonicMs() >= endMs) {
        const why = outcome.status === 'done' ? lockIsGone.why : outcome.why
        return { status: 'failed', why, errorCode: ErrorCode.LEADER_NOT_AVAILABLE }
      }
      // The new leader restarts the lock timer when it takes over.
      this.#locks.renew(lock)
      const next = await this.#acknowledgeAtCurrentLeader(sent)
      // An earlier attempt that got no response may already have acknowledged the record.
      if (next.status !== 'lost' || first.status !== 'failed' || verdict === 'renew') outcome = next
      else outcome = first
    }
    return outcome
  }

  #isDetached(lock: number): boolean {
    const known = this.#locks.get(lock)
    return known !== undefined && known.leader === undefined
  }

  async #acknowledgeAtCurrentLeader({ lock, verdict, errorText }: Sent): Promise<Outcome> {
    const place = this.#locks.get(lock)?.place
    if (place === undefined) return lockIsGone
    try {
      const leader = await this.#leaderOf(place)
      if (leader === undefined) throw new KafkaError(`${partitionText(place)} has no leader`)
      const link = this.#linkTo(leader)
      await link.adopt(lock)
      return await link.acknowledge(lock, verdict, errorText)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return { status: 'failed', why: error.message, errorCode: error.code }
    }
  }

  /** During a failover, the acknowledgements of hundreds of records need the leader at once, so they share a request. */
  async #leaderOf(place: TopicPartition): Promise<number | undefined> {
    const lookups = this.#leaderLookups
    const lookup =
      lookups.get(place.topic) ?? leadersOf(this.#session.cluster, [place]).finally(() => lookups.delete(place.topic))
    lookups.set(place.topic, lookup)
    return (await lookup).get(partitionText(place))
  }

  readonly #reroute = (): void => {
    this.#routesEndMs = -Infinity
    this.#alarm.ring()
  }

  async #take(options: TakeOptions, isOver: () => boolean): Promise<Delivery[]> {
    const { clock } = this.#session
    const endMs = clock.monotonicMs() + options.waitMs
    while (!isOver()) {
      this.#member.check()
      this.#alarm.reset()
      const roundEndMs = Math.min(endMs, clock.monotonicMs() + ROUND_MS)
      const budget = new TakeBudget(this.#unpacker, options.recordsMax)
      const deliveries = await this.#pollLeaders(options, budget, roundEndMs).finally(() => budget.close())
      this.#handleFaults({ isEmpty: deliveries.length === 0, hasPolledAll: options.topics === undefined })
      if (deliveries.length > 0) return deliveries
      if (this.#isInGaps && clock.monotonicMs() < endMs + ROUND_MS) continue
      await this.#alarm.sleep(roundEndMs - clock.monotonicMs())
      if (clock.monotonicMs() >= endMs) break
    }
    return []
  }

  /** Each round fetches from the leaders in turn. Only the last fetch waits for records, and never past `endMs`. */
  async #pollLeaders(options: TakeOptions, budget: TakeBudget, endMs: number): Promise<Delivery[]> {
    const { topics, bytesMax = DEFAULT_BYTES_MAX } = options
    const routes = Array.from(await this.#currentRoutes(), ([leader, all]) => ({
      leader,
      partitions: topics === undefined ? all : all.filter(({ topic }) => topics.includes(topic))
    })).filter(({ partitions }) => partitions.length > 0)
    const first = this.#round++ % Math.max(routes.length, 1)
    const rotated = [...routes.slice(first), ...routes.slice(0, first)]
    let deliveries: Delivery[] = []
    for (const [index, { leader, partitions }] of rotated.entries()) {
      if (budget.recordsLeft === 0 || budget.isFull) break
      // Responses on a connection arrive in order, so a fetch that waits for records would delay acknowledgements.
      const mayWait = index === rotated.length - 1 && !this.#isInGaps && !this.#alarm.hasRung && this.locksHeld === 0
      const waitMs = mayWait ? Math.max(0, Math.floor(endMs - this.#session.clock.monotonicMs())) : 0
      const fetched = await this.#recordingFailure(this.#linkTo(leader).fetch(partitions, { bytesMax, waitMs }, budget))
      deliveries = deliveries.concat(fetched?.deliveries ?? [])
      this.#faults.push(...(fetched?.faults ?? []))
      this.#holdUp = worseOf(this.#holdUp, fetched?.holdUp)
      this.#isInGaps ||= fetched?.hasGaps === true
    }
    return deliveries
  }

  async #currentRoutes(): Promise<Routes['byLeader']> {
    const { cluster, clock } = this.#session
    const isStale = this.obstacle !== undefined || clock.monotonicMs() >= this.#routesEndMs
    this.#faults = []
    this.#holdUp = undefined
    this.#isInGaps = false
    if (isStale) {
      this.#routesEndMs = clock.monotonicMs() + ROUTES_MS
      const assignment = this.#options.everyPartition === true ? undefined : this.#member.assignment
      const metadata = await this.#recordingFailure(
        cluster.metadata(assignment === undefined ? this.#options.topics : this.#member.topics)
      )
      if (metadata !== undefined) this.#routes = routesOf(metadata, assignment)
    }
    const byLeader = this.#routes?.byLeader ?? new Map<number, never>()
    for (const [leader, link] of this.#links) {
      if (byLeader.has(leader) || this.#locks.anyAt(leader)) continue
      this.#links.delete(leader)
      await link.close()
    }
    return byLeader
  }

  #linkTo(leader: number): LeaderLink {
    const member = { groupId: this.#options.group, memberId: this.#member.id }
    const { keepsEveryLock } = this.#options
    const options = { leader, member, locks: this.#locks, keepsEveryLock }
    const link = this.#links.get(leader) ?? new LeaderLink(this.#session, options)
    this.#links.set(leader, link)
    return link
  }

  /** Stores the error instead of throwing it, so that one failed broker does not block the others. */
  #recordingFailure<Result>(pending: Promise<Result>): Promise<Result | undefined> {
    return pending.catch((error: unknown) => {
      if (!(error instanceof KafkaError)) throw error
      this.#faults.push(error)
      return undefined
    })
  }

  #handleFaults({ isEmpty, hasPolledAll }: { readonly isEmpty: boolean; readonly hasPolledAll: boolean }): void {
    const final = this.#faults.find(({ code }) => finalCodes.has(code))
    if (final !== undefined && isEmpty) throw final
    const why = final?.message ?? this.obstacle ?? (isEmpty ? this.#holdUp : undefined)
    if (why === undefined) {
      if (hasPolledAll) this.#outage = undefined
      return
    }
    const nowMs = this.#session.clock.monotonicMs()
    this.#outage ??= { sinceMs: nowMs }
    const mayPass = why !== this.#holdUp || hidesRecords(why)
    if (this.#outage.reported === why || (mayPass && nowMs - this.#outage.sinceMs < QUIET_MS)) return
    this.#outage = { sinceMs: nowMs, reported: why }
    this.#session.remark(`cannot fetch records (${why}); retrying`)
  }
}
