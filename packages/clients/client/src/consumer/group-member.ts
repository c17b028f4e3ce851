import { isDeepStrictEqual } from 'node:util'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import {
  ConsumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatResponse
} from '@gregor/protocol/messages/consumer-group-heartbeat'
import { Alarm } from '../alarm.ts'
import { responseText } from '../checked.ts'
import type { Connection } from '../connection.ts'
import { CoordinatorLink, isRemoved, HEARTBEAT_BACKOFF_MS } from '../coordinator-link.ts'
import { KafkaError } from '../errors.ts'
import type { ClientContext } from '../context.ts'
import { neverAborted, retry } from '../retry.ts'

/** How long this member may take to release partitions before the coordinator removes it. */
const REBALANCE_TIMEOUT_MS = 60_000
/** After the user stops the command, requests to an unavailable coordinator are retried for at most this long. */
const STOP_TIMEOUT_MS = 5000
const LEAVE_TIMEOUT_MS = 1000

/** Special values of the member epoch (KIP-848). */
const JOINING = 0
const LEAVING = -1

export interface Assignment {
  /** Incremented each time the member is removed from the group, after which others may consume its partitions. */
  readonly incarnation: number
  /** Sorted by topic id. Topics without assigned partitions are omitted. */
  readonly topics: readonly { readonly topicId: string; readonly partitions: readonly number[] }[]
}

export interface MemberOptions {
  readonly group: string
  readonly subscription:
    | { readonly subscribedTopicNames: readonly string[] }
    | { readonly subscribedTopicRegex: string }
  /** If true, a member that has joined the group keeps waiting for as long as the coordinator is unavailable. */
  readonly outlastsCoordinator?: boolean
  readonly onAssignment?: () => void
}

export interface MemberIdentity {
  readonly memberId: string
  readonly memberEpoch: number
}

/**
 * A consumer group member (KIP-848). It sends heartbeats in the background, regardless of how long processing takes.
 * `assignment` holds the target assignment. Call `own` to acknowledge it.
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
  #reportedOwned: Assignment['topics'] | undefined
  #failure: unknown
  #ended = false
  #heartbeatLoop: Promise<unknown> = Promise.resolve()
  /** The first heartbeat after the process was suspended and resumed. Undefined if it was never suspended. */
  #heartbeatAfterSuspension: Promise<unknown> | undefined
  readonly #alarm: Alarm

  constructor(session: ClientContext, options: MemberOptions) {
    this.#session = session
    this.#group = options.group
    this.#options = options
    this.#alarm = new Alarm(session.pause)
    this.#coordinator = new CoordinatorLink(session, options.group, {
      apiKey: ConsumerGroupHeartbeatApi.key,
      unsupported: 'does not support KIP-848 consumer groups; they require Gregor or Kafka 4.0'
    })
    this.id = session.newId()
    session.stopping.addEventListener('abort', this.#alarm.ring, { once: true })
  }

  /**
   * Joins the group and starts sending heartbeats. Resolves early if the context is stopped. Throws if the member is
   * rejected.
   */
  async join(): Promise<void> {
    const delayMs = await this.#runHeartbeats(() => this.#epoch !== JOINING || this.#session.stopping.aborted)
    this.check()
    this.#heartbeatLoop = this.#runHeartbeats(() => this.#ended, delayMs)
  }

  get assignment(): Assignment {
    return this.#assignment
  }

  heartbeatNow(): void {
    this.#alarm.ring()
  }

  check(): void {
    if (this.#failure !== undefined) throw this.#failure
  }

  /**
   * Await this before returning records. If the process was suspended (Ctrl-Z, laptop sleep), the group may have
   * reassigned the member's partitions. In that case, this method waits for the next heartbeat response.
   */
  async awake(): Promise<void> {
    await this.#heartbeatAfterSuspension
  }

  /** Reports that the member is reading these partitions and has released all others. */
  own({ incarnation, topics }: Assignment): void {
    if (incarnation !== this.#assignment.incarnation) return
    this.#owned = topics
    this.#alarm.ring()
  }

  /**
   * Sends a request to the coordinator on behalf of the member, and retries on transient errors. Returns undefined if
   * the member was removed from the group after `incarnation` began. In that case, the heartbeat loop rejoins the
   * group. `what` is the prefix for error messages.
   */
  async request<Value>(
    { what, incarnation }: { readonly what: string; readonly incarnation: number },
    send: (
      connection: Connection,
      identity: MemberIdentity
    ) => Promise<{ readonly errorCode: number; readonly value: Value }>
  ): Promise<Value | undefined> {
    const { clock, stopping } = this.#session
    const attempt = async (): Promise<Value | undefined> => {
      this.check()
      if (incarnation !== this.#assignment.incarnation) return undefined
      const identity = { memberId: this.id, memberEpoch: this.#epoch }
      const { errorCode: code, value } = await send(await this.#coordinator.connection(), identity)
      if (code === ErrorCode.NONE) return value
      if (isRemoved(code) || code === ErrorCode.STALE_MEMBER_EPOCH) this.#alarm.ring()
      else this.#coordinator.forget()
      if (isRemoved(code)) return undefined
      const retriable = errorInfo(code).retriable || code === ErrorCode.STALE_MEMBER_EPOCH
      throw new KafkaError(responseText(code), { code, retriable })
    }
    const startMs = clock.monotonicMs()
    const retryIf = (error: unknown): boolean =>
      error instanceof KafkaError &&
      error.retriable &&
      error !== this.#failure &&
      !(stopping.aborted && clock.monotonicMs() - startMs > STOP_TIMEOUT_MS)
    try {
      return await retry(this.#session, attempt, { signal: neverAborted, retryIf })
    } catch (error) {
      if (!(error instanceof KafkaError) || error === this.#failure) throw error
      throw new KafkaError(`${what}: ${error.message}`, { code: error.code ?? ErrorCode.NETWORK_EXCEPTION })
    }
  }

  /** Frees the partitions immediately. A failure is not fatal, because the session timeout frees them anyway. */
  async leave(): Promise<void> {
    this.#ended = true
    this.#session.stopping.removeEventListener('abort', this.#alarm.ring)
    this.#alarm.ring()
    await this.#heartbeatLoop
    if (this.#epoch === JOINING) return
    const message = { groupId: this.#group, memberId: this.id, memberEpoch: LEAVING }
    const attempt = async (): Promise<void> => {
      const { errorCode } = await (await this.#coordinator.connection()).request(ConsumerGroupHeartbeatApi, message)
      this.#coordinator.forget()
      if (errorCode !== ErrorCode.NONE && !isRemoved(errorCode))
        throw new KafkaError(responseText(errorCode), { code: errorCode })
    }
    try {
      await retry({ ...this.#session, retryTimeoutMs: LEAVE_TIMEOUT_MS }, attempt, { signal: neverAborted })
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.#session.remark(
        `group ${this.#group}: could not notify the coordinator that this member is leaving (${error.message}); its partitions will be reassigned after the session timeout`
      )
    }
  }

  /** After `delayMs`, sends heartbeats until `done` returns true. Returns the delay until the next heartbeat. */
  async #runHeartbeats(done: () => boolean, delayMs = 0): Promise<number> {
    const isOver = (): boolean => done() || this.#failure !== undefined
    while (!isOver()) {
      const dueMs = this.#session.clock.monotonicMs() + delayMs
      await this.#alarm.sleep(delayMs)
      if (isOver()) break
      this.#alarm.reset()
      const wasSuspended = delayMs > 0 && this.#session.clock.monotonicMs() - dueMs > delayMs
      const heartbeat = this.#heartbeat().catch((error: unknown) => {
        this.#failure = error
        return 0
      })
      this.#heartbeatAfterSuspension = wasSuspended ? heartbeat : undefined
      delayMs = await heartbeat
    }
    return delayMs
  }

  /** Returns the delay until the next heartbeat, in milliseconds. */
  async #heartbeat(): Promise<number> {
    const owned = this.#owned
    const joins = this.#epoch === JOINING
    // Send all fields after a failure, because the coordinator may have moved or may have missed a request.
    const all = joins || this.#reportedOwned === undefined
    const message = {
      groupId: this.#group,
      memberId: this.id,
      memberEpoch: this.#epoch,
      ...(all ? { rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS, ...this.#options.subscription } : {}),
      topicPartitions: !all && this.#reportedOwned === owned ? null : owned
    }
    let response: ConsumerGroupHeartbeatResponse
    try {
      response = await (await this.#coordinator.connection()).request(ConsumerGroupHeartbeatApi, message)
    } catch (error) {
      if (!(error instanceof KafkaError) || !error.retriable) throw error
      return this.#onCoordinatorUnavailable(error.message)
    }
    if (response.errorCode !== ErrorCode.NONE) return this.#onHeartbeatError(response, { joins })
    this.#reportedOwned = owned
    this.#coordinator.succeeded()
    this.#epoch = response.memberEpoch
    this.#takeAssignment(response)
    return response.heartbeatIntervalMs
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

  #onHeartbeatError(
    { errorCode, errorMessage }: ConsumerGroupHeartbeatResponse,
    { joins }: { joins: boolean }
  ): number {
    const why = responseText(errorCode, errorMessage)
    if (isRemoved(errorCode) && !joins) return this.#onRemoved(why)
    if (errorInfo(errorCode).retriable) return this.#onCoordinatorUnavailable(why)
    throw new KafkaError(`cannot join group ${this.#group}: ${why}`, { code: errorCode })
  }

  /** The group removes a member that misses heartbeats or is too slow to release partitions. */
  #onRemoved(why: string): number {
    this.#session.remark(
      `this member was removed from group ${this.#group}: ${why}; rejoining, so records since its last commit may be delivered again`
    )
    this.#epoch = JOINING
    this.#owned = []
    this.#reportedOwned = undefined
    this.#assign({ incarnation: this.#assignment.incarnation + 1, topics: [] })
    return 0
  }

  #onCoordinatorUnavailable(why: string): number {
    this.#reportedOwned = undefined
    const hasJoined = this.#epoch !== JOINING || this.#assignment.incarnation > 0
    this.#coordinator.failed(why, { waitsForever: hasJoined && this.#options.outlastsCoordinator === true })
    return HEARTBEAT_BACKOFF_MS
  }
}
