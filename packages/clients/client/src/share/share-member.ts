import { ErrorCode } from '@gregor/protocol'
import {
  ShareGroupHeartbeatApi,
  type ShareGroupHeartbeatResponse
} from '@gregor/protocol/messages/share-group-heartbeat'
import { KafkaError } from '../errors.ts'
import { Alarm } from '../alarm.ts'
import { checked } from '../checked.ts'
import { CoordinatorLink, isRemoved, RETRY_PAUSE_MS } from '../coordinator-link.ts'
import type { ConsumerSession } from './deliveries.ts'

/** Special values of the member epoch. */
const JOINING = 0
const LEAVING = -1
/** The first assignment of a group is empty until its state is made. A member asks again after this time, then ever later. */
const FIRST_HURRY_MS = 50

export type ShareAssignment = readonly { readonly topicId: string; readonly partitions: readonly number[] }[]

export interface ShareSubscription {
  readonly group: string
  readonly topics: readonly string[]
}

/** A member of a share group (KIP-932). Once it has joined, it sends heartbeats on its own and outlasts any coordinator. */
export class ShareMember {
  readonly id: string
  readonly #session: ConsumerSession
  readonly #subscription: ShareSubscription
  #topics: readonly string[]
  readonly #onChange: () => void
  readonly #coordinator: CoordinatorLink
  readonly #alarm: Alarm
  #epoch = JOINING
  #assignment: ShareAssignment = []
  #hurryMs = FIRST_HURRY_MS
  #living: Promise<void> | undefined
  #failure: unknown
  #isLeaving = false

  /** `onChange` is called when there is a new assignment, or a failure. */
  constructor(session: ConsumerSession, subscription: ShareSubscription, onChange: () => void) {
    this.id = session.newId()
    this.#session = session
    this.#subscription = subscription
    this.#topics = subscription.topics
    this.#onChange = onChange
    this.#alarm = new Alarm(session.pause)
    this.#coordinator = new CoordinatorLink(session, subscription.group, {
      apiKey: ShareGroupHeartbeatApi.key,
      lack: 'does not support share groups; they need a later Gregor, or Kafka 4.2'
    })
  }

  /** Another object after each change. */
  get assignment(): ShareAssignment {
    return this.#assignment
  }

  get topics(): readonly string[] {
    return this.#topics
  }

  /** The coordinator is told at once. */
  subscribe(topics: readonly string[]): void {
    this.#topics = topics
    this.#hurryMs = FIRST_HURRY_MS
    this.#alarm.ring()
  }

  /** Resolves early when the session stops. Rejects when the group refuses the member. */
  async join(): Promise<void> {
    const { pause, stopping } = this.#session
    while (!stopping.aborted) {
      const delayMs = await this.#heartbeat()
      if (this.#epoch !== JOINING) {
        this.#living = this.#live(delayMs)
        return
      }
      await pause(delayMs)
    }
  }

  /** Throws the reason when the member cannot continue. */
  check(): void {
    if (this.#failure !== undefined) throw this.#failure
  }

  /** Never rejects: a member that could not say so is removed after its session timeout. */
  async leave(): Promise<void> {
    this.#isLeaving = true
    this.#alarm.ring()
    await this.#living
    for (let triesLeft = 2; triesLeft > 0 && this.#epoch !== JOINING; triesLeft--) {
      try {
        await this.#send(LEAVING)
        this.#epoch = JOINING
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        this.#coordinator.forget()
      }
    }
  }

  async #live(firstDelayMs: number): Promise<void> {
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

  /** Resolves with the time until the next one. */
  async #heartbeat(): Promise<number> {
    try {
      return this.#accept(await this.#send(this.#epoch))
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      if (this.#epoch !== JOINING && isRemoved(error.code ?? ErrorCode.NONE)) {
        // Its locks are not affected: they belong to its sessions with the leaders.
        this.#epoch = JOINING
        return 0
      }
      if (!error.retriable) throw error
      this.#coordinator.failed(error.message, { waitsForEver: this.#living !== undefined })
      return RETRY_PAUSE_MS
    }
  }

  async #send(memberEpoch: number): Promise<ShareGroupHeartbeatResponse> {
    const { group } = this.#subscription
    const connection = await this.#coordinator.connection()
    // Nobody can join without a topic.
    const topics = memberEpoch === JOINING && this.#topics.length === 0 ? this.#subscription.topics : this.#topics
    // With the topics, the answer always has the assignment, so an answer that gets lost does no harm.
    const subscribedTopicNames = memberEpoch === LEAVING ? null : topics
    const message = { groupId: group, memberId: this.id, memberEpoch, subscribedTopicNames }
    const answer = await connection.request(ShareGroupHeartbeatApi, message)
    checked(answer.errorCode, `group ${group} does not take this member`, answer.errorMessage)
    return answer
  }

  #accept({ memberEpoch, assignment, heartbeatIntervalMs }: ShareGroupHeartbeatResponse): number {
    this.#coordinator.answered()
    this.#epoch = memberEpoch
    const topics = assignment?.topicPartitions.filter(({ partitions }) => partitions.length > 0) ?? this.#assignment
    if (JSON.stringify(topics) !== JSON.stringify(this.#assignment)) {
      this.#assignment = topics
      this.#onChange()
    }
    if (topics.length >= this.#topics.length) return heartbeatIntervalMs
    const delayMs = Math.min(this.#hurryMs, heartbeatIntervalMs)
    this.#hurryMs = delayMs * 1.5
    return delayMs
  }
}
