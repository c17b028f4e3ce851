import { Semaphore, groupBy } from '@gregor/base'
import { ErrorCode, prepareZstd } from '@gregor/protocol'
import type { ShareFetchResponse } from '@gregor/protocol/messages/share-fetch'
import { KafkaError } from '../errors.ts'
import { responseText, unlessFailed } from '../checked.ts'
import { partitionText } from '../partitions.ts'
import { readAcquired, type Skipped, type TakeBudget } from './acquired.ts'
import { worseOf } from './hold-up.ts'
import type { ConsumerSession, Delivery, Outcome, SharePartition, Verdict } from './deliveries.ts'
import type { Locks } from './locks.ts'
import { type Acknowledgement, type FetchLimits, type MemberName, ShareSession } from './share-session.ts'

export interface Fetched {
  readonly deliveries: readonly Delivery[]
  /** One error for each partition that could not be read. */
  readonly faults: readonly KafkaError[]
  /** Why a partition that reported no error cannot deliver its records. */
  readonly holdUp: string | undefined
  /** True if some acquired offsets had no record that can be read. In that case, more records may be available. */
  readonly hasGaps: boolean
}

interface Waiting {
  readonly lock: number
  readonly type: Verdict
  readonly errorText: string | undefined
  readonly resolve: (outcome: Outcome) => void
}

type Sendable = Waiting & Acknowledgement

export const lockIsGone: Extract<Outcome, { status: 'lost' }> = {
  status: 'lost',
  why: 'the record was already acknowledged, its lock expired, or the lock was lost when the connection to the leader closed'
}

/** These errors mean that the member does not hold the lock on this broker. */
const lostCodes: ReadonlySet<number | undefined> = new Set([
  ErrorCode.INVALID_RECORD_STATE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.FENCED_STATE_EPOCH,
  ErrorCode.SHARE_SESSION_NOT_FOUND,
  ErrorCode.INVALID_SHARE_SESSION_EPOCH
])

/** After these errors, the lock may still be valid. A retry may succeed on a new leader, or later on the same one. */
const movedCodes: ReadonlySet<number | undefined> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.SHARE_SESSION_NOT_FOUND,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
])

const outcomeOf = (errorCode: number | undefined, why: string): Outcome =>
  lostCodes.has(errorCode) ? { status: 'lost', why, errorCode } : { status: 'failed', why, errorCode }

/** Another client may be able to read a record that is too large for this one, so it must not lose an attempt. */
const SKIPS: Readonly<Record<Skipped['kind'], Acknowledgement['type']>> = {
  gap: 'gap',
  deferred: 'return',
  'too-large': 'return',
  corrupt: 'release'
}

/** How long records that were too large are reported. The leader offers them again after 30 s. */
const TOO_LARGE_MS = 35_000
/** How many records a fetch acquires in order to get past those that are too large. The surplus is returned. */
const SKIPPING_RECORDS = 500

interface LinkOptions {
  readonly leader: number
  readonly member: MemberName
  readonly locks: Locks
  readonly keepsEveryLock: (() => boolean) | undefined
}

export class LeaderLink {
  readonly #session: ConsumerSession
  readonly #leader: number
  readonly #member: MemberName
  readonly #locks: Locks
  readonly #keepsEveryLock: LinkOptions['keepsEveryLock']
  readonly #requests = new Semaphore(1)
  #share: ShareSession | undefined
  #waiting: Waiting[] = []
  #tooLarge: { readonly why: string; readonly untilMs: number } | undefined
  #isSkipping = false

  constructor(session: ConsumerSession, options: LinkOptions) {
    this.#session = session
    this.#leader = options.leader
    this.#member = options.member
    this.#locks = options.locks
    this.#keepsEveryLock = options.keepsEveryLock
  }

  fetch(
    partitions: readonly SharePartition[],
    limits: Omit<FetchLimits, 'recordsMax'>,
    budget: TakeBudget
  ): Promise<Fetched> {
    return this.#requests.run(async () => {
      await prepareZstd()
      const share = await this.#connect()
      const recordsMax = Math.max(budget.recordsLeft, this.#isSkipping ? SKIPPING_RECORDS : 0)
      const response = await share.fetch(partitions, { ...limits, recordsMax })
      const { skipped, ...fetched } = this.#read(response, partitions, budget)
      if (skipped.length > 0) await share.acknowledge(skipped)
      return fetched
    })
  }

  /** Acknowledgements that arrive while a request is in flight are batched into the next request. */
  acknowledge(lock: number, type: Verdict, errorText?: string): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ lock, type, errorText, resolve })
      this.#requests.run(() => this.#sendWaiting()).catch(reject)
    })
  }

  /** Takes over a lock that a previous leader granted, so that acknowledgements for it are sent to this leader. */
  adopt(lock: number): Promise<void> {
    return this.#requests.run(async () => {
      const isOpen = this.#openSession() !== undefined
      const share = await this.#connect()
      // Only a ShareFetch request can open a session.
      if (!isOpen) await share.fetch([], { recordsMax: 0, bytesMax: 0, waitMs: 0 })
      this.#locks.attach(lock, this.#leader)
    })
  }

  /** Sends an empty request, because brokers close idle connections. Detaches the locks if the session has ended. */
  keepAlive(): Promise<void> {
    return this.#requests.run(async () => {
      await unlessFailed(Promise.resolve(this.#openSession()?.acknowledge([])))
      this.#openSession()
    })
  }

  close(): Promise<void> {
    return this.#requests.run(async () => {
      await this.#share?.close()
      this.#locks.detachAt(this.#leader)
    })
  }

  async #connect(): Promise<ShareSession> {
    this.#share =
      this.#openSession() ?? new ShareSession(await this.#session.cluster.separate(this.#leader), this.#member)
    return this.#share
  }

  #openSession(): ShareSession | undefined {
    if (this.#share?.open === true) return this.#share
    this.#locks.detachAt(this.#leader)
    return undefined
  }

  /** `skipped` contains the acquired offsets that cannot be delivered. */
  #read(
    { responses, acquisitionLockTimeoutMs: lockMs }: ShareFetchResponse,
    pending: readonly SharePartition[],
    budget: TakeBudget
  ): Fetched & { readonly skipped: readonly Acknowledgement[] } {
    const deliveries: Delivery[] = []
    const faults: KafkaError[] = []
    const skipped: Acknowledgement[] = []
    let holdUp: string | undefined
    const keepsEveryLock = this.#keepsEveryLock?.() === true
    const kinds = new Set<Skipped['kind']>()
    for (const { topicId, partitions } of responses) {
      const topic = pending.find((known) => known.topicId === topicId)?.topic ?? topicId
      for (const response of partitions) {
        const { partitionIndex: partition, errorCode: code, errorMessage, records: bytes, acquiredRecords } = response
        const at = { topicId, topic, partition }
        if (code !== ErrorCode.NONE)
          faults.push(new KafkaError(`${partitionText(at)}: ${responseText(code, errorMessage)}`, { code }))
        else if (errorMessage) holdUp = worseOf(holdUp, `${partitionText(at)}: ${errorMessage}`)
        const { records, skipped: own } = readAcquired(bytes, acquiredRecords, budget)
        for (const record of records) {
          const maySurvive = keepsEveryLock || record.key !== null
          const lock = this.#locks.add({ ...at, offset: record.offset }, this.#leader, { lockMs, maySurvive })
          deliveries.push({ ...record, topicId, topic, partition, lock, lockMs })
        }
        for (const { offset, kind, why } of own) {
          skipped.push({ ...at, offset, type: SKIPS[kind], errorText: why })
          if (why !== undefined && !kinds.has(kind)) this.#report(kind, `${partitionText(at)}: ${why}`)
          kinds.add(kind)
        }
      }
    }
    this.#isSkipping = kinds.has('too-large') && deliveries.length === 0
    if (this.#session.clock.monotonicMs() < (this.#tooLarge?.untilMs ?? -Infinity))
      holdUp = worseOf(holdUp, this.#tooLarge!.why)
    if (kinds.has('deferred') && deliveries.length === 0)
      holdUp = worseOf(holdUp, 'there is no memory left to decompress records')
    return { deliveries, faults, holdUp, skipped, hasGaps: kinds.has('gap') || kinds.has('too-large') }
  }

  #report(kind: Skipped['kind'], problem: string): void {
    const { clock, remark } = this.#session
    if (kind === 'corrupt') return remark(problem)
    const why = `${problem}, which is too much for this kind of worker. Another client must take those messages`
    if (why !== this.#tooLarge?.why) remark(why)
    this.#tooLarge = { why, untilMs: clock.monotonicMs() + TOO_LARGE_MS }
  }

  /** Sends at most one acknowledgement per lock. Any other acknowledgement for that lock goes in a later request. */
  async #sendWaiting(): Promise<void> {
    const ofLocks = [...groupBy(this.#waiting, ({ lock }) => lock).values()]
    this.#waiting = ofLocks.flatMap((all) => all.slice(1))
    await this.#send(ofLocks.map((all) => all[0]!))
  }

  async #send(waiting: readonly Waiting[]): Promise<void> {
    const share = this.#openSession()
    const sent: Sendable[] = []
    for (const one of waiting) {
      const known = this.#locks.get(one.lock)
      if (known?.leader !== this.#leader) one.resolve(lockIsGone)
      else sent.push({ ...one, ...known.place })
    }
    if (share === undefined || sent.length === 0) return
    const outcomeAt = await query(share, sent)
    if (!share.open)
      for (const { lock } of sent) if (this.#locks.get(lock)?.maySurvive === true) this.#locks.detach(lock)
    for (const own of groupBy(sent, ({ topicId, partition }) => `${topicId}:${partition}`).values()) {
      const outcome = outcomeAt(own[0]!)
      // If even one lock has been lost, all acknowledgements for the partition fail. Bisect the list to find the lost
      // lock.
      if (outcome.status === 'lost' && own.length > 1) await this.#sendHalves(own)
      else for (const one of own) this.#settle(one, outcome)
    }
  }

  async #sendHalves(waiting: readonly Waiting[]): Promise<void> {
    const half = waiting.length >> 1
    await this.#send(waiting.slice(0, half))
    await this.#send(waiting.slice(half))
  }

  #settle({ lock, type, resolve }: Waiting, outcome: Outcome): void {
    // Keep the lock if a renewal fails. If renewals are disabled on the broker, it returns the same error that it would
    // return for a lost lock.
    if (type === 'renew' && outcome.status === 'done') this.#locks.renew(lock, outcome.lockMs)
    if (outcome.status !== 'done' && movedCodes.has(outcome.errorCode)) this.#locks.detach(lock)
    else if (type !== 'renew' && outcome.status !== 'failed') this.#locks.remove(lock)
    resolve(outcome)
  }
}

/** Sends the acknowledgements, and returns a function that gives the outcome for a partition. */
async function query(
  share: ShareSession,
  acknowledgements: readonly Acknowledgement[]
): Promise<(place: SharePartition) => Outcome> {
  try {
    const { responses, acquisitionLockTimeoutMs: lockMs } = await share.acknowledge(acknowledgements)
    return ({ topicId, partition }) => {
      const response = responses
        .find((topic) => topic.topicId === topicId)
        ?.partitions.find(({ partitionIndex }) => partitionIndex === partition)
      if (response === undefined) return outcomeOf(undefined, 'the leader returned no result for this partition')
      const { errorCode, errorMessage } = response
      if (errorCode === ErrorCode.NONE) return { status: 'done', lockMs }
      return outcomeOf(errorCode, responseText(errorCode, errorMessage))
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return () => outcomeOf(error.code, error.message)
  }
}
