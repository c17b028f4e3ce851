import { Semaphore, groupBy } from '@gregor/base'
import { ErrorCode, prepareZstd } from '@gregor/protocol'
import type { ShareFetchResponse } from '@gregor/protocol/messages/share-fetch'
import { KafkaError } from '../errors.ts'
import { answerText } from '../checked.ts'
import { partitionText } from '../partitions.ts'
import { readAcquired, UnpackBudget, type UnpackLimits } from './acquired.ts'
import type { ConsumerSession, Delivery, Outcome, SharePartition, Verdict } from './deliveries.ts'
import type { Locks } from './locks.ts'
import { type Acknowledgement, type FetchLimits, type MemberName, ShareSession } from './share-session.ts'

/** What a leader has answered. */
export interface Fetched {
  readonly deliveries: readonly Delivery[]
  /** One for each partition that was not read. */
  readonly faults: readonly KafkaError[]
  /** Some acquired offsets had no record, so there may be more records than it has brought. */
  readonly hasGaps: boolean
}

interface Waiting {
  readonly lock: number
  readonly type: Verdict
  readonly resolve: (outcome: Outcome) => void
}

type Sendable = Waiting & Acknowledgement

export const lockIsGone: Extract<Outcome, { status: 'lost' }> = {
  status: 'lost',
  why: 'it was acknowledged already, or the lock has run out or ended with the connection to the leader'
}

/** With these errors the member has no such lock at this broker. */
const lostCodes: ReadonlySet<number | undefined> = new Set([
  ErrorCode.INVALID_RECORD_STATE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.FENCED_STATE_EPOCH,
  ErrorCode.SHARE_SESSION_NOT_FOUND,
  ErrorCode.INVALID_SHARE_SESSION_EPOCH
])

/** With these errors another leader, or this one a moment later, may still honor the lock. */
const movedCodes: ReadonlySet<number | undefined> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.SHARE_SESSION_NOT_FOUND,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
])

const outcomeOf = (errorCode: number | undefined, why: string): Outcome =>
  lostCodes.has(errorCode) ? { status: 'lost', why, errorCode } : { status: 'failed', why, errorCode }

interface LinkOptions {
  readonly leader: number
  readonly member: MemberName
  readonly locks: Locks
  readonly unpack: UnpackLimits | undefined
}

/** Fetches and acknowledges at one leader, over as many share sessions as it takes. */
export class LeaderLink {
  readonly #session: ConsumerSession
  readonly #leader: number
  readonly #member: MemberName
  readonly #locks: Locks
  readonly #unpack: UnpackLimits | undefined
  readonly #turn = new Semaphore(1)
  #share: ShareSession | undefined
  #waiting: Waiting[] = []

  constructor(session: ConsumerSession, options: LinkOptions) {
    this.#session = session
    this.#leader = options.leader
    this.#member = options.member
    this.#locks = options.locks
    this.#unpack = options.unpack
  }

  fetch(partitions: readonly SharePartition[], limits: FetchLimits): Promise<Fetched> {
    return this.#turn.run(async () => {
      await prepareZstd()
      const share = await this.#connect()
      const { skipped, ...fetched } = this.#read(await share.fetch(partitions, limits), partitions)
      if (skipped.length > 0) await share.acknowledge(skipped)
      return fetched
    })
  }

  /** Acknowledgements that come while a request is under way share the next one. */
  acknowledge(lock: number, type: Verdict): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ lock, type, resolve })
      this.#turn.run(() => this.#sendWaiting()).catch(reject)
    })
  }

  /** Makes this leader the one that is asked about a lock of an earlier leader. */
  adopt(lock: number): Promise<void> {
    return this.#turn.run(async () => {
      const isOpen = this.#openSession() !== undefined
      const share = await this.#connect()
      // Only a fetch opens a session.
      if (!isOpen) await share.fetch([], { recordsMax: 0, bytesMax: 0, waitMs: 0 })
      this.#locks.attach(lock, this.#leader)
    })
  }

  close(): Promise<void> {
    return this.#turn.run(async () => {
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

  /** `skipped` has the acquired offsets that nobody can work on. */
  #read(
    { responses, acquisitionLockTimeoutMs: lockMs }: ShareFetchResponse,
    asked: readonly SharePartition[]
  ): Fetched & { readonly skipped: readonly Acknowledgement[] } {
    const deliveries: Delivery[] = []
    const faults: KafkaError[] = []
    const skipped: Acknowledgement[] = []
    const budget = new UnpackBudget(this.#unpack)
    for (const { topicId, partitions } of responses) {
      const topic = asked.find((known) => known.topicId === topicId)?.topic ?? topicId
      for (const {
        partitionIndex: partition,
        errorCode,
        errorMessage,
        records: bytes,
        acquiredRecords
      } of partitions) {
        const at = { topicId, topic, partition }
        if (errorCode !== ErrorCode.NONE)
          faults.push(
            new KafkaError(`${partitionText(at)}: ${answerText(errorCode, errorMessage)}`, { code: errorCode })
          )
        const { records, gaps, unreadable } = readAcquired(bytes, acquiredRecords, budget)
        for (const record of records) {
          const lock = this.#locks.add({ ...at, offset: record.offset }, this.#leader, {
            lockMs,
            isKeyed: record.key !== null
          })
          deliveries.push({ ...record, topic, partition, lock, lockMs })
        }
        for (const offset of gaps) skipped.push({ ...at, offset, type: 'gap' })
        // Another client may be able to read them. If none is, the delivery limit ends it.
        for (const offset of unreadable) skipped.push({ ...at, offset, type: 'release' })
        if (unreadable.length > 0)
          this.#session.remark(`${partitionText(at)}: the batch at offset ${unreadable[0]} cannot be decoded`)
      }
    }
    return { deliveries, faults, skipped, hasGaps: skipped.some(({ type }) => type === 'gap') }
  }

  /** Takes one acknowledgement of each lock. A second one has its own turn coming. */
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
    const outcomeAt = await ask(share, sent)
    if (!share.open) for (const { lock } of sent) if (this.#locks.get(lock)?.isKeyed === true) this.#locks.detach(lock)
    for (const own of groupBy(sent, ({ topicId, partition }) => `${topicId}:${partition}`).values()) {
      const outcome = outcomeAt(own[0]!)
      // One lock that is gone fails all of its partition, and the answer does not say which.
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
    // A group that allows no renewals refuses them like those of a lost lock, so that lock is kept.
    if (type === 'renew' && outcome.status === 'done') this.#locks.renew(lock, outcome.lockMs)
    if (outcome.status !== 'done' && movedCodes.has(outcome.errorCode)) this.#locks.detach(lock)
    else if (type !== 'renew' && outcome.status !== 'failed') this.#locks.remove(lock)
    resolve(outcome)
  }
}

/** Resolves with the outcome for each partition. */
async function ask(
  share: ShareSession,
  acknowledgements: readonly Acknowledgement[]
): Promise<(place: SharePartition) => Outcome> {
  try {
    const { responses, acquisitionLockTimeoutMs: lockMs } = await share.acknowledge(acknowledgements)
    return ({ topicId, partition }) => {
      const answer = responses
        .find((topic) => topic.topicId === topicId)
        ?.partitions.find(({ partitionIndex }) => partitionIndex === partition)
      if (answer === undefined) return outcomeOf(undefined, 'the leader has not answered for this partition')
      const { errorCode, errorMessage } = answer
      if (errorCode === ErrorCode.NONE) return { status: 'done', lockMs }
      return outcomeOf(errorCode, answerText(errorCode, errorMessage))
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return () => outcomeOf(error.code, error.message)
  }
}
