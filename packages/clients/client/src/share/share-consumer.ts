import { invariant } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { KafkaError } from '../errors.ts'
import { Alarm } from '../alarm.ts'
import { leadersOf } from '../leaders.ts'
import { partitionText } from '../partitions.ts'
import type { UnpackLimits } from './acquired.ts'
import type { ConsumerSession, Delivery, Outcome, Verdict } from './deliveries.ts'
import { LeaderLink, lockIsGone } from './leader-link.ts'
import { Locks } from './locks.ts'
import { type Routes, routesOf } from './routes.ts'
import { ShareMember, type ShareSubscription } from './share-member.ts'

/** While there are no records, each leader is asked this often. */
const ROUND_MS = 250
/** New partitions are noticed after this time at the latest. */
const ROUTES_MS = 10_000
const NEW_LEADER_PAUSE_MS = 100
const DEFAULT_BYTES_MAX = 8 << 20
/** Shorter interruptions are not reported. */
const QUIET_MS = 5000

/** Trying again does not help against these. */
const finalCodes: ReadonlySet<number | undefined> = new Set([
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.SASL_AUTHENTICATION_FAILED,
  ErrorCode.UNSUPPORTED_VERSION
])

export interface ConsumerOptions extends ShareSubscription {
  /** Fetch from all partitions of these topics, whatever is subscribed or assigned. Leaders allow that. */
  readonly everyPartition?: boolean
  /** How long the acknowledgement of a record with a key looks for a partition's new leader. 0 = not at all. */
  readonly newLeaderWaitMs?: () => number
  /** Records beyond these limits are released. */
  readonly unpack?: UnpackLimits
}

export interface TakeOptions {
  /** Only from these of its topics. */
  readonly topics?: readonly string[]
  readonly recordsMax: number
  /** How long to wait for the first record. */
  readonly waitMs: number
  /** For each leader, which sends at least one batch. */
  readonly bytesMax?: number
  /** Ends the wait. Records that are acquired by then are returned. */
  readonly signal?: AbortSignal
}

/**
 * A consumer in a share group that acquires only what it is asked for, because each record that is acquired uses up a delivery. So
 * it asks one leader at a time, and no fetch is under way between two calls of `take`.
 */
export class ShareConsumer {
  readonly #session: ConsumerSession
  readonly #options: ConsumerOptions
  readonly #member: ShareMember
  readonly #locks: Locks
  readonly #links = new Map<number, LeaderLink>()
  /** Rings when another look may find records. */
  readonly #alarm: Alarm
  #routes: Routes | undefined
  #routesEndMs = 0
  /** Counts up, so that each leader is the first in its turn. */
  #round = 0
  #faults: KafkaError[] = []
  /** The last look for records has met offsets that compaction has emptied. */
  #isInGaps = false
  #trouble: { readonly sinceMs: number; told: boolean } | undefined
  #taking: Promise<unknown> | undefined
  #isClosed = false

  constructor(session: ConsumerSession, options: ConsumerOptions) {
    this.#session = session
    this.#options = options
    this.#alarm = new Alarm(session.pause)
    this.#locks = new Locks(session.clock)
    this.#member = new ShareMember(session, options, this.#reroute)
  }

  get memberId(): string {
    return this.#member.id
  }

  get isAssigned(): boolean {
    return this.#member.assignment.length > 0
  }

  /** Whether the last look for records reached all partitions of an assignment, and all their records. */
  get seesAll(): boolean {
    return this.isAssigned && this.#routes?.areComplete === true && this.#faults.length === 0 && !this.#isInGaps
  }

  /** What kept the last look for records from a partition. */
  get obstacle(): string | undefined {
    return this.#faults[0]?.message ?? (this.#routes?.areComplete === true ? undefined : 'a partition has no leader')
  }

  get locksHeld(): number {
    this.#locks.removeExpired()
    return this.#locks.size
  }

  /** Rejects when the group refuses the member. */
  join(): Promise<void> {
    return this.#member.join()
  }

  /** Changes the topics. Records that it has of other topics can still be acknowledged. */
  subscribe(topics: readonly string[]): void {
    this.#member.subscribe(topics)
    this.#reroute()
  }

  /** Acquires up to `recordsMax` records. One call at a time. Rejects only with faults that do not pass. */
  async take(options: TakeOptions): Promise<Delivery[]> {
    invariant(this.#taking === undefined, 'a share consumer takes for one caller at a time')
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

  /** Calls that are made together travel in one request. */
  async acknowledge(lock: number, verdict: Verdict): Promise<Outcome> {
    const link = this.#links.get(this.#locks.get(lock)?.leader ?? -1)
    const first = (await link?.acknowledge(lock, verdict)) ?? lockIsGone
    const outcome = first.status === 'done' ? first : await this.#followLeader(lock, verdict, first)
    // The record itself may be available now, or the next of its key.
    if (verdict !== 'renew') this.#alarm.ring()
    return outcome
  }

  /** Releases the records that it still has, and leaves the group. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#alarm.ring()
    await this.#taking
    await Promise.all(Array.from(this.#links.values(), (link) => link.close()))
    await this.#member.leave()
  }

  /** With order by key a new leader keeps a record locked for the worker that has it, so the verdict is taken there. */
  async #followLeader(lock: number, verdict: Verdict, first: Outcome): Promise<Outcome> {
    const { clock, pause } = this.#session
    const patienceMs = this.#options.newLeaderWaitMs?.() ?? 0
    if (patienceMs === 0 && this.#isDetached(lock)) this.#locks.remove(lock)
    const endMs = clock.monotonicMs() + patienceMs
    let outcome = first
    for (let attempt = 0; this.#isDetached(lock); attempt++) {
      // A worker that is stopping still reports its last jobs.
      if (attempt > 0) await pause(NEW_LEADER_PAUSE_MS, new AbortController().signal)
      if (this.#isClosed || clock.monotonicMs() >= endMs) {
        const why = outcome.status === 'done' ? lockIsGone.why : outcome.why
        return { status: 'failed', why, errorCode: ErrorCode.LEADER_NOT_AVAILABLE }
      }
      // The new leader counts the lock from when it took over.
      this.#locks.renew(lock)
      const next = await this.#askPresentLeader(lock, verdict)
      // An attempt that was not answered may have settled the record.
      if (next.status !== 'lost' || first.status !== 'failed' || verdict === 'renew') outcome = next
      else outcome = first
    }
    return outcome
  }

  #isDetached(lock: number): boolean {
    const known = this.#locks.get(lock)
    return known !== undefined && known.leader === undefined
  }

  async #askPresentLeader(lock: number, verdict: Verdict): Promise<Outcome> {
    const place = this.#locks.get(lock)?.place
    if (place === undefined) return lockIsGone
    try {
      const leader = (await leadersOf(this.#session.cluster, [place])).get(partitionText(place))
      if (leader === undefined) throw new KafkaError(`${partitionText(place)} has no leader`)
      const link = this.#linkTo(leader)
      await link.adopt(lock)
      return await link.acknowledge(lock, verdict)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return { status: 'failed', why: error.message, errorCode: error.code }
    }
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
      const deliveries = await this.#askLeaders(options, roundEndMs)
      this.#judgeFaults({ mayThrow: deliveries.length === 0, hasAskedAll: options.topics === undefined })
      if (deliveries.length > 0) return deliveries
      if (this.#isInGaps && clock.monotonicMs() < endMs + ROUND_MS) continue
      await this.#alarm.sleep(roundEndMs - clock.monotonicMs())
      if (clock.monotonicMs() >= endMs) break
    }
    return []
  }

  /** The last leader of a round may wait for records until `endMs`. */
  async #askLeaders(options: TakeOptions, endMs: number): Promise<Delivery[]> {
    const { topics, bytesMax = DEFAULT_BYTES_MAX } = options
    const routes = Array.from(await this.#currentRoutes(), ([leader, all]) => ({
      leader,
      partitions: topics === undefined ? all : all.filter(({ topic }) => topics.includes(topic))
    })).filter(({ partitions }) => partitions.length > 0)
    const first = this.#round++ % Math.max(routes.length, 1)
    const inTurn = [...routes.slice(first), ...routes.slice(0, first)]
    let deliveries: Delivery[] = []
    for (const [index, { leader, partitions }] of inTurn.entries()) {
      const recordsMax = options.recordsMax - deliveries.length
      if (recordsMax === 0) break
      // A connection answers in order: an acknowledgement would have to wait for the fetch.
      const mayWait = index === inTurn.length - 1 && !this.#isInGaps && !this.#alarm.hasRung && this.locksHeld === 0
      const waitMs = mayWait ? Math.max(0, Math.floor(endMs - this.#session.clock.monotonicMs())) : 0
      const fetched = await this.#noting(this.#linkTo(leader).fetch(partitions, { recordsMax, bytesMax, waitMs }))
      deliveries = deliveries.concat(fetched?.deliveries ?? [])
      this.#faults.push(...(fetched?.faults ?? []))
      this.#isInGaps ||= fetched?.hasGaps === true
    }
    return deliveries
  }

  async #currentRoutes(): Promise<Routes['byLeader']> {
    const { cluster, clock } = this.#session
    const isStale = !this.#routes?.areComplete || this.#faults.length > 0 || clock.monotonicMs() >= this.#routesEndMs
    this.#faults = []
    this.#isInGaps = false
    if (isStale) {
      this.#routesEndMs = clock.monotonicMs() + ROUTES_MS
      const assignment = this.#options.everyPartition === true ? undefined : this.#member.assignment
      const metadata = await this.#noting(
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
    const link =
      this.#links.get(leader) ??
      new LeaderLink(this.#session, {
        leader,
        member,
        locks: this.#locks,
        unpack: this.#options.unpack
      })
    this.#links.set(leader, link)
    return link
  }

  /** One broker that fails does not keep the member from the others. */
  async #noting<Answer>(asked: Promise<Answer>): Promise<Answer | undefined> {
    try {
      return await asked
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#faults.push(error)
      return undefined
    }
  }

  #judgeFaults({ mayThrow, hasAskedAll }: { readonly mayThrow: boolean; readonly hasAskedAll: boolean }): void {
    const final = this.#faults.find(({ code }) => finalCodes.has(code))
    if (final !== undefined && mayThrow) throw final
    const fault = final ?? this.#faults[0]
    if (fault === undefined) {
      if (hasAskedAll) this.#trouble = undefined
      return
    }
    const nowMs = this.#session.clock.monotonicMs()
    this.#trouble ??= { sinceMs: nowMs, told: false }
    if (this.#trouble.told || nowMs - this.#trouble.sinceMs < QUIET_MS) return
    this.#trouble.told = true
    this.#session.remark(`cannot fetch records (${fault.message}); retrying`)
  }
}
