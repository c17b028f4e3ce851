import type { Session } from '@gregor/admin'
import {
  type Assignment,
  type CommittedOffset,
  type FetchPosition,
  GroupMember,
  type MemberOptions,
  sendCommit,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { type Begin, GroupOffsets, without } from './offsets.ts'
import type { RecordReader } from './record-reader.ts'

/** How often a member without partitions asks for some while its client waits. */
const HURRY_EVERY_MS = 500

type NamedTopic = Assignment['topics'][number] & { readonly name: string }

export interface SubscriptionOptions extends MemberOptions {
  /** For partitions in which the group has no offset. */
  readonly begin: Begin
  /** The last chance to commit partitions that go to another member. */
  readonly onRevoke?: (positions: readonly FetchPosition[]) => Promise<void>
}

/** Keeps the partitions of a reader at what a consumer group assigns to it. */
export class Subscription {
  readonly #session: Session
  readonly #reader: RecordReader
  readonly #options: SubscriptionOptions
  readonly #member: GroupMember
  /** What the reader has. */
  #followed: Assignment
  #hurriedAtMs = -Infinity

  constructor(session: Session, reader: RecordReader, options: SubscriptionOptions) {
    this.#session = session
    this.#reader = reader
    this.#options = options
    this.#member = new GroupMember(session, {
      ...options,
      outlastsCoordinator: true,
      onAssignment() {
        reader.wake()
        options.onAssignment?.()
      }
    })
    this.#followed = this.#member.assignment
  }

  get member(): { readonly id: string; readonly group: string } {
    return { id: this.#member.id, group: this.#options.group }
  }

  get topics(): MemberOptions['subscription'] {
    return this.#options.subscription
  }

  join(): Promise<void> {
    return this.#member.join()
  }

  leave(): Promise<void> {
    return this.#member.leave()
  }

  /** To be called before records are taken from the reader. */
  async follow(): Promise<void> {
    await this.#member.awake()
    this.#member.check()
    const { assignment } = this.#member
    if (assignment.topics.length === 0) this.#hurry()
    if (assignment === this.#followed) return
    const topics = await this.#named(assignment)
    if (topics === undefined) return
    await this.#revoke(assignment, topics)
    const given = without(placesIn(topics), this.#reader.positions)
    this.#reader.seek(await new GroupOffsets(this.#session, this.#options.group).orElse(given, this.#options.begin))
    this.#member.own(assignment)
    this.#followed = assignment
  }

  /** Resolves with false when the group has removed the member, whose positions then count no more. */
  async commit(offsets: readonly CommittedOffset[]): Promise<boolean> {
    const { group } = this.#options
    const question = { what: `Group ${group} did not commit`, incarnation: this.#followed.incarnation }
    const done = await this.#member.ask(question, async (connection, { memberId, memberEpoch }) => {
      const identity = { memberId, generationIdOrMemberEpoch: memberEpoch }
      const refused = await sendCommit(connection, group, { offsets, identity })
      // A deleted topic needs no offsets.
      const failed = refused.find(({ errorCode }) => errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      return { errorCode: failed?.errorCode ?? ErrorCode.NONE, answer: true }
    })
    return done === true
  }

  async #revoke({ incarnation }: Assignment, topics: readonly NamedTopic[]): Promise<void> {
    // Positions in a deleted topic mean nothing in a new one of its name.
    const knownIds = new Set(this.#followed.topics.map(({ topicId }) => topicId))
    const newNames = new Set(topics.filter(({ topicId }) => !knownIds.has(topicId)).map(({ name }) => name))
    this.#reader.remove(this.#reader.positions.filter(({ topic }) => newNames.has(topic)))
    // Others may have read on while the member was out.
    const kept = incarnation === this.#followed.incarnation ? placesIn(topics) : []
    const revoked = without(this.#reader.positions, kept)
    await this.#options.onRevoke?.(revoked)
    this.#reader.remove(revoked)
  }

  #hurry(): void {
    const nowMs = this.#session.clock.monotonicMs()
    if (nowMs - this.#hurriedAtMs < HURRY_EVERY_MS) return
    this.#hurriedAtMs = nowMs
    this.#member.hurry()
  }

  /** Undefined while this broker does not know all topics that the coordinator has assigned. */
  async #named({ topics }: Assignment): Promise<NamedTopic[] | undefined> {
    const { subscription } = this.#options
    const known = await this.#session.cluster.metadata(
      'subscribedTopicNames' in subscription ? subscription.subscribedTopicNames : null
    )
    const names = new Map<string, string | null>(known.topics.map(({ topicId, name }) => [topicId, name]))
    if (!topics.every(({ topicId }) => names.has(topicId))) return undefined
    return topics.map((topic) => ({ ...topic, name: names.get(topic.topicId)! }))
  }
}

const placesIn = (topics: readonly NamedTopic[]): TopicPartition[] =>
  topics.flatMap(({ name, partitions }) => partitions.map((partition) => ({ topic: name, partition })))
