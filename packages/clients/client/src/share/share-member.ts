import { ErrorCode } from '@gregor/protocol'
import {
  ShareGroupHeartbeatApi,
  type ShareGroupHeartbeatResponse
} from '@gregor/protocol/messages/share-group-heartbeat'
import { KafkaError } from '../errors.ts'
import { Alarm } from '../alarm.ts'
import { checked } from '../checked.ts'
import { CoordinatorLink, isRemoved, HEARTBEAT_BACKOFF_MS } from '../coordinator-link.ts'
import type { ConsumerSession } from './deliveries.ts'

/** Special values of the member epoch. */
const JOINING = 0
const LEAVING = -1
/** The initial backoff when polling for an assignment. A new group has no assignment until its state is initialized. */
const FIRST_ASSIGNMENT_POLL_MS = 50

export type ShareAssignment = readonly { readonly topicId: string; readonly partitions: readonly number[] }[]

export interface ShareSubscription {
  readonly group: string
  readonly topics: readonly string[]
}

/** A share group member (KIP-932). Once it has joined, it sends heartbeats and survives any coordinator outage. */
export class ShareMember {
  readonly id: string
  /** The coordinator's explanation of why some partitions cannot be assigned yet. */
  problem: string | undefined
  readonly #session: ConsumerSession
  readonly #subscription: ShareSubscription
  #topics: readonly string[]
  readonly #onChange: () => void
  readonly #coordinator: CoordinatorLink
  readonly #alarm: Alarm
  #epoch = JOINING
  #assignment: ShareAssignment = []
  #assignmentPollMs = FIRST_ASSIGNMENT_POLL_MS
  #heartbeatLoop: Promise<void> | undefined
  #failure: unknown
  #isLeaving = false

  constructor(session: ConsumerSession, subscription: ShareSubscription, onChange: () => void) {
    this.id = session.newId()
    this.#session = session
    this.#subscription = subscription
    this.#topics = subscription.topics
    this.#onChange = onChange
    this.#alarm = new Alarm(session.pause)
    this.#coordinator = new CoordinatorLink(session, subscription.group, {
      apiKey: ShareGroupHeartbeatApi.key,
      unsupported: 'does not support share groups; they require Gregor, or Kafka 4.2 or later'
    })
  }

  /** Each change produces a new object, so callers can compare by identity. */
  get assignment(): ShareAssignment {
    return this.#assignment
  }

  get topics(): readonly string[] {
    return this.#topics
  }

  subscribe(topics: readonly string[]): void {
    this.#topics = topics
    this.#assignmentPollMs = FIRST_ASSIGNMENT_POLL_MS
    this.#alarm.ring()
  }

  /** Resolves early if the context stops. Throws if the group rejects the member. */
  async join(): Promise<void> {
    const { pause, stopping } = this.#session
    while (!stopping.aborted) {
      const delayMs = await this.#heartbeat()
      if (this.#epoch !== JOINING) {
        this.#heartbeatLoop = this.#runHeartbeats(delayMs)
        return
      }
      await pause(delayMs)
    }
  }

  check(): void {
    if (this.#failure !== undefined) throw this.#failure
  }

  /** Ignores request failures, because the coordinator removes the member after the session timeout anyway. */
  async leave(): Promise<void> {
    this.#isLeaving = true
    this.#alarm.ring()
    await this.#heartbeatLoop
    for (let attemptsLeft = 2; attemptsLeft > 0 && this.#epoch !== JOINING; attemptsLeft--) {
      try {
        await this.#send(LEAVING)
        this.#epoch = JOINING
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        this.#coordinator.forget()
      }
    }
  }

  async #runHeartbeats(firstDelayMs: number): Promise<void> {
    try {
      for (let delayMs = firstDelayMs; ; delayMs = await this.#heartbeat()) {
        await this.#alarm.sleep(delayMs)
        if (this.#isLeaving) return
        this.#alarm.reset()
      }
    } catch (error) {
      this.#failure = error
      this.#onChange()
    }
  }

  /** Returns the delay until the next heartbeat. */
  async #heartbeat(): Promise<number> {
    try {
      return this.#accept(await this.#send(this.#epoch))
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      if (this.#epoch !== JOINING && isRemoved(error.code ?? ErrorCode.NONE)) {
        // Rejoin. The member's locks are unaffected, because they belong to its share sessions with the leaders.
        this.#epoch = JOINING
        return 0
      }
      if (!error.retriable) throw error
      this.#coordinator.failed(error.message, { waitsForever: this.#heartbeatLoop !== undefined })
      return HEARTBEAT_BACKOFF_MS
    }
  }

  async #send(memberEpoch: number): Promise<ShareGroupHeartbeatResponse> {
    const { group } = this.#subscription
    const connection = await this.#coordinator.connection()
    // A member cannot join with an empty subscription.
    const topics = memberEpoch === JOINING && this.#topics.length === 0 ? this.#subscription.topics : this.#topics
    // If the request lists the topics, the response includes the assignment. Losing a response is therefore harmless.
    const subscribedTopicNames = memberEpoch === LEAVING ? null : topics
    const message = { groupId: group, memberId: this.id, memberEpoch, subscribedTopicNames }
    const response = await connection.request(ShareGroupHeartbeatApi, message)
    checked(response.errorCode, `cannot join group ${group}`, response.errorMessage)
    return response
  }

  #accept({ memberEpoch, assignment, heartbeatIntervalMs, errorMessage }: ShareGroupHeartbeatResponse): number {
    this.problem = errorMessage || undefined
    this.#coordinator.succeeded()
    this.#epoch = memberEpoch
    const topics = assignment?.topicPartitions.filter(({ partitions }) => partitions.length > 0) ?? this.#assignment
    if (JSON.stringify(topics) !== JSON.stringify(this.#assignment)) {
      this.#assignment = topics
      this.#onChange()
    }
    if (topics.length >= this.#topics.length) return heartbeatIntervalMs
    const delayMs = Math.min(this.#assignmentPollMs, heartbeatIntervalMs)
    this.#assignmentPollMs = delayMs * 1.5
    return delayMs
  }
}
