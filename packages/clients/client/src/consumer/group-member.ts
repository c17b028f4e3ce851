import { isDeepStrictEqual } from 'node:util'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import {
  ConsumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatResponse
} from '@gregor/protocol/messages/consumer-group-heartbeat'
import { answerText } from '../checked.ts'
import type { Connection } from '../connection.ts'
import { CoordinatorLink, COORDINATOR_PATIENCE_MS, isRemoved, RETRY_PAUSE_MS } from '../coordinator-link.ts'
import { KafkaError } from '../errors.ts'
import type { ClientContext } from '../context.ts'

/** How long the other members wait for this one to release partitions; then it is removed. */
const REBALANCE_TIMEOUT_MS = 60_000
/** How long the coordinator may be unavailable after the user has stopped the command. */
const LEAVE_TIMEOUT_MS = 5000

/** Special values of the member epoch (KIP-848). */
const JOINING = 0
const LEAVING = -1

/** Never aborts. */
const never = new AbortController().signal

/** The assignment from the coordinator. */
export interface Assignment {
  /** Changes when the member was removed and joined again, so that others may have read on in between. */
  readonly incarnation: number
  /** Sorted, and without topics of which the member has no partition. */
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly number[] }[]
}

export interface MemberOptions {
  readonly group: string
  readonly subscription:
    | { readonly subscribedTopicNames: readonly string[] }
    | { readonly subscribedTopicRegex: string }
  /** Once it has joined, the member waits for a coordinator however long that takes. */
  readonly outlastsCoordinator?: boolean
  /** Called when `assignment` has changed. */
  readonly onAssignment?: () => void
}

/** The identity of the member at the coordinator. */
export interface MemberIdentity {
  readonly memberId: string
  readonly memberEpoch: number
}

/**
 * A member of a consumer group (KIP-848). It sends heartbeats on its own, however long it takes to deliver the records.
 * `assignment` has the partitions that it is given; `own` confirms those that it reads.
 */
export class GroupMember {
  readonly id: string
  readonly #session: ClientContext
  readonly #group: string
  readonly #options: MemberOptions
  readonly #coordinator: CoordinatorLink
  #epoch = JOINING
  #assignment: Assignment = { incarnation: 0, topics: [] }
  #owned: Assignment['topics'] = []
  /** The partitions that the last heartbeat reported as owned. */
  #toldOwned: Assignment['topics'] | undefined
  #failure: unknown
  #ended = false
  #living: Promise<unknown> = Promise.resolve()
  /** The heartbeat after a suspension; undefined = there was none. */
  #firstAgain: Promise<unknown> | undefined
  /** The next heartbeat is due at once. */
  #heartbeatSoon = false
  #alarm = new AbortController()

  constructor(session: ClientContext, options: MemberOptions) {
    this.#session = session
    this.#group = options.group
    this.#options = options
    this.#coordinator = new CoordinatorLink(session, options.group, {
      apiKey: ConsumerGroupHeartbeatApi.key,
      lack: 'does not support consumer groups of KIP-848; they require Gregor or Kafka 4.0'
    })
    this.id = session.newId()
    session.stopping.addEventListener('abort', this.#wake, { once: true })
  }

  /**
   * Joins, and stays until `leave`. Resolves early when the user stops the command; rejects when the group refuses the member.
   */
  async join(): Promise<void> {
    const delayMs = await this.#live(() => this.#epoch !== JOINING || this.#session.stopping.aborted)
    this.check()
    this.#living = this.#live(() => this.#ended, delayMs)
  }

  get assignment(): Assignment {
    return this.#assignment
  }

  /** Asks for the assignment now, not at the next interval. */
  hurry(): void {
    this.#wake()
  }

  /** Throws the reason when the member cannot continue. */
  check(): void {
    if (this.#failure !== undefined) throw this.#failure
  }

  /**
   * To be awaited before records are read. After a suspension (Ctrl-Z, a closed laptop) the group may have removed the member, and
   * others read its partitions: it resolves when the group has answered.
   */
  async awake(): Promise<void> {
    await this.#firstAgain
  }

  /** The member reads these partitions, and has released all others. */
  own({ incarnation, topics }: Assignment): void {
    if (incarnation !== this.#assignment.incarnation) return
    this.#owned = topics
    this.#wake()
  }

  /**
   * Sends a request in the name of the member, and retries temporary errors. Returns undefined when the member was removed
   * since that incarnation: its heartbeat notices that, and joins again. Rejects with a KafkaError that begins with `what`.
   */
  async ask<Answer>(
    { what, incarnation }: { readonly what: string; readonly incarnation: number },
    request: (
      connection: Connection,
      identity: MemberIdentity
    ) => Promise<{ readonly errorCode: number; readonly answer: Answer }>
  ): Promise<Answer | undefined> {
    const { clock, pause, stopping } = this.#session
    const since = clock.monotonicMs()
    for (;;) {
      this.check()
      if (incarnation !== this.#assignment.incarnation) return undefined
      const said = await this.#try(request)
      if ('answer' in said) return said.answer
      if (isRemoved(said.errorCode)) {
        this.#wake()
        return undefined
      }
      const patienceMs = stopping.aborted ? LEAVE_TIMEOUT_MS : COORDINATOR_PATIENCE_MS
      if (!said.passes || clock.monotonicMs() - since > patienceMs)
        throw new KafkaError(`${what}: ${said.why}`, { code: said.errorCode })
      if (said.errorCode === ErrorCode.STALE_MEMBER_EPOCH) this.#wake()
      else this.#coordinator.forget()
      await pause(RETRY_PAUSE_MS, never)
    }
  }

  async #try<Answer>(
    request: (
      connection: Connection,
      identity: MemberIdentity
    ) => Promise<{ readonly errorCode: number; readonly answer: Answer }>
  ): Promise<
    { readonly answer: Answer } | { readonly errorCode: number; readonly why: string; readonly passes: boolean }
  > {
    try {
      const identity = { memberId: this.id, memberEpoch: this.#epoch }
      const { errorCode, answer } = await request(await this.#coordinator.connection(), identity)
      if (errorCode === ErrorCode.NONE) return { answer }
      const passes = errorInfo(errorCode).retriable || errorCode === ErrorCode.STALE_MEMBER_EPOCH
      return { errorCode, why: answerText(errorCode), passes }
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      return {
        errorCode: error.code ?? ErrorCode.NETWORK_EXCEPTION,
        why: error.message,
        passes: error.retriable
      }
    }
  }

  /** Leaves, so that the others get its partitions at once. Never rejects: nothing is lost when it fails. */
  async leave(): Promise<void> {
    this.#ended = true
    this.#session.stopping.removeEventListener('abort', this.#wake)
    this.#wake()
    await this.#living
    if (this.#epoch === JOINING) return
    let why = ''
    for (let triesLeft = 4; triesLeft > 0; triesLeft--) {
      const said = await this.#try(async (connection, { memberId }) => {
        const message = { groupId: this.#group, memberId, memberEpoch: LEAVING }
        const { errorCode } = await connection.request(ConsumerGroupHeartbeatApi, message)
        return { errorCode, answer: undefined }
      })
      if ('answer' in said || isRemoved(said.errorCode)) return
      why = said.why
      this.#coordinator.forget()
      await this.#session.pause(RETRY_PAUSE_MS, never)
    }
    this.#session.remark(
      `group ${this.#group}: the coordinator was not notified that this member leaves (${why}); the others get its partitions after its session timeout`
    )
  }

  /** Sends heartbeats at the coordinator's interval, the first after `delayMs`; resolves with the time until the next one. */
  async #live(done: () => boolean, delayMs = 0): Promise<number> {
    const isOver = (): boolean => done() || this.#failure !== undefined
    while (!isOver()) {
      const dueMs = this.#session.clock.monotonicMs() + delayMs
      if (delayMs > 0 && !this.#heartbeatSoon) await this.#session.pause(delayMs, this.#alarm.signal)
      if (isOver()) break
      this.#heartbeatSoon = false
      this.#alarm = new AbortController()
      const wasSuspended = delayMs > 0 && this.#session.clock.monotonicMs() - dueMs > delayMs
      const heartbeat = this.#heartbeat().catch((error: unknown) => {
        this.#failure = error
        return 0
      })
      this.#firstAgain = wasSuspended ? heartbeat : undefined
      delayMs = await heartbeat
    }
    return delayMs
  }

  readonly #wake = (): void => {
    this.#heartbeatSoon = true
    this.#alarm.abort()
  }

  /** Resolves with the time until the next one, in milliseconds. */
  async #heartbeat(): Promise<number> {
    const owned = this.#owned
    const joins = this.#epoch === JOINING
    // After a failure there may be another coordinator, or this one may have missed a request.
    const all = joins || this.#toldOwned === undefined
    const message = {
      groupId: this.#group,
      memberId: this.id,
      memberEpoch: this.#epoch,
      ...(all ? { rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS, ...this.#options.subscription } : {}),
      topicPartitions: !all && this.#toldOwned === owned ? null : owned
    }
    let answer: ConsumerGroupHeartbeatResponse
    try {
      answer = await (await this.#coordinator.connection()).request(ConsumerGroupHeartbeatApi, message)
    } catch (error) {
      if (!(error instanceof KafkaError) || !error.retriable) throw error
      return this.#troubled(error.message)
    }
    if (answer.errorCode !== ErrorCode.NONE) return this.#refused(answer, { joins })
    this.#toldOwned = owned
    this.#coordinator.answered()
    this.#epoch = answer.memberEpoch
    this.#takeAssignment(answer)
    return answer.heartbeatIntervalMs
  }

  #takeAssignment({ assignment }: ConsumerGroupHeartbeatResponse): void {
    if (assignment === null) return
    const topics = assignment.topicPartitions
      .filter(({ partitions }) => partitions.length > 0)
      .map(({ topicId, partitions }) => ({ topicId, partitions: partitions.toSorted((a, b) => a - b) }))
      .toSorted((a, b) => (a.topicId < b.topicId ? -1 : 1))
    if (!isDeepStrictEqual(topics, this.#assignment.topics)) this.#assign({ ...this.#assignment, topics })
  }

  #assign(assignment: Assignment): void {
    this.#assignment = assignment
    this.#options.onAssignment?.()
  }

  #refused(
    { errorCode, errorMessage }: ConsumerGroupHeartbeatResponse,
    { joins }: { readonly joins: boolean }
  ): number {
    const why = answerText(errorCode, errorMessage)
    if (isRemoved(errorCode) && !joins) return this.#lost(why)
    if (errorInfo(errorCode).retriable) return this.#troubled(why)
    throw new KafkaError(`group ${this.#group} does not take this member: ${why}`, { code: errorCode })
  }

  /** The coordinator has removed the member: it was silent for too long, or did not release partitions. */
  #lost(why: string): number {
    this.#session.remark(
      `group ${this.#group} has removed this member: ${why}; joining again, records since its last commit may be repeated`
    )
    this.#epoch = JOINING
    this.#owned = []
    this.#toldOwned = undefined
    this.#assign({ incarnation: this.#assignment.incarnation + 1, topics: [] })
    return 0
  }

  /** The coordinator is unavailable or not ready: look it up again. */
  #troubled(why: string): number {
    this.#toldOwned = undefined
    const hasJoined = this.#epoch !== JOINING || this.#assignment.incarnation > 0
    this.#coordinator.failed(why, { waitsForEver: hasJoined && this.#options.outlastsCoordinator === true })
    return RETRY_PAUSE_MS
  }
}
