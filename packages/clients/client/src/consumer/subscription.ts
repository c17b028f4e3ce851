import { ErrorCode } from '@gregor/protocol'
import type { ClientContext } from '../context.ts'
import { type FetchPosition, type TopicPartition, without } from '../partitions.ts'
import { type Assignment, GroupMember, type MemberOptions } from './group-member.ts'
import { type CommittedOffset, fetchCommitted, sendCommit } from './group-offsets.ts'

/** The heartbeat interval while the consumer is polling but has no partitions. */
const IDLE_HEARTBEAT_MS = 500

type NamedTopic = Assignment['topics'][number] & { readonly name: string }

interface Assignable {
  readonly positions: FetchPosition[]
  assign(positions: readonly FetchPosition[]): void
  unassign(places: readonly TopicPartition[]): void
  wake(): void
}

export interface SubscriptionOptions extends MemberOptions {
  /** Returns the start positions for partitions that have no committed offset. */
  readonly startOf: (places: readonly TopicPartition[]) => Promise<FetchPosition[]> | FetchPosition[]
  /** Gives the caller a last chance to commit offsets for partitions that are moving to another member. */
  readonly onRevoke?: (positions: readonly FetchPosition[]) => Promise<void>
  /** Called after an assignment has been applied. It receives the committed offsets of the newly added partitions. */
  readonly onAssigned?: (topics: Assignment['topics'], committed: readonly CommittedOffset[]) => void
}

export class Subscription {
  readonly #context: ClientContext
  readonly #consumer: Assignable
  readonly #options: SubscriptionOptions
  readonly #member: GroupMember
  /** The assignment that the consumer is reading. Undefined before the first `sync`. */
  #applied: Assignment | undefined
  #heartbeatAtMs = -Infinity

  constructor(context: ClientContext, consumer: Assignable, options: SubscriptionOptions) {
    this.#context = context
    this.#consumer = consumer
    this.#options = options
    this.#member = new GroupMember(context, {
      ...options,
      onAssignment() {
        consumer.wake()
        options.onAssignment?.()
      }
    })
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

  /** Whether the consumer has the latest assignment. If the process was suspended, this waits for a heartbeat. */
  async isCurrent(): Promise<boolean> {
    await this.#member.awake()
    this.#member.check()
    return this.#member.assignment === this.#applied
  }

  /** Applies the latest assignment. Call this before each poll, after processing the records from the previous poll. */
  async sync(): Promise<void> {
    const isCurrent = await this.isCurrent()
    const { assignment } = this.#member
    if (assignment.topics.length === 0) this.#requestAssignment()
    if (isCurrent) return
    const topics = await this.#withNames(assignment)
    if (topics === undefined) return
    await this.#revoke(assignment, topics)
    const added = without(partitionsIn(topics), this.#consumer.positions)
    const committed = await this.#committed(added, assignment)
    if (committed === undefined) return
    this.#consumer.assign([...committed, ...(await this.#options.startOf(without(added, committed)))])
    this.#member.own(assignment)
    this.#applied = assignment
    this.#options.onAssigned?.(assignment.topics, committed)
  }

  /** Returns false if the group has removed the member, in which case nothing was committed. */
  async commit(offsets: readonly CommittedOffset[]): Promise<boolean> {
    const { group } = this.#options
    const request = { what: `cannot commit offsets of group ${group}`, incarnation: this.#applied?.incarnation ?? 0 }
    const done = await this.#member.request(request, async (connection, { memberId, memberEpoch }) => {
      const identity = { memberId, generationIdOrMemberEpoch: memberEpoch }
      const rejected = await sendCommit(connection, group, { offsets, identity })
      // Offsets do not need to be committed for a deleted topic.
      const failed = rejected.find(({ errorCode }) => errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      return { errorCode: failed?.errorCode ?? ErrorCode.NONE, value: true }
    })
    return done === true
  }

  /** Returns undefined if the group has removed the member. */
  async #committed(
    partitions: readonly TopicPartition[],
    { incarnation }: Assignment
  ): Promise<readonly CommittedOffset[] | undefined> {
    if (partitions.length === 0) return []
    const { group } = this.#options
    const request = { what: `cannot read the offsets of group ${group}`, incarnation }
    return this.#member.request(request, async (connection, identity) => {
      const { errorCode, offsets } = await fetchCommitted(connection, group, { partitions, identity })
      return { errorCode, value: offsets }
    })
  }

  async #revoke({ incarnation }: Assignment, topics: readonly NamedTopic[]): Promise<void> {
    // Positions in a deleted topic are not valid in a new topic with the same name.
    const knownIds = new Set(this.#applied?.topics.map(({ topicId }) => topicId))
    const newNames = new Set(topics.filter(({ topicId }) => !knownIds.has(topicId)).map(({ name }) => name))
    this.#consumer.unassign(this.#consumer.positions.filter(({ topic }) => newNames.has(topic)))
    // Other members may have advanced the offsets while this member was not in the group.
    const kept = incarnation === this.#applied?.incarnation ? partitionsIn(topics) : []
    const revoked = without(this.#consumer.positions, kept)
    if (revoked.length > 0) await this.#options.onRevoke?.(revoked)
    this.#consumer.unassign(revoked)
  }

  #requestAssignment(): void {
    const nowMs = this.#context.clock.monotonicMs()
    if (nowMs - this.#heartbeatAtMs < IDLE_HEARTBEAT_MS) return
    this.#heartbeatAtMs = nowMs
    this.#member.heartbeatNow()
  }

  /** Returns undefined if the metadata does not yet contain all assigned topics. */
  async #withNames({ topics }: Assignment): Promise<NamedTopic[] | undefined> {
    if (topics.length === 0) return []
    const { subscription } = this.#options
    const known = await this.#context.cluster.metadata(
      'subscribedTopicNames' in subscription ? subscription.subscribedTopicNames : null
    )
    const names = new Map<string, string | null>(known.topics.map(({ topicId, name }) => [topicId, name]))
    if (!topics.every(({ topicId }) => names.has(topicId))) return undefined
    return topics.map((topic) => ({ ...topic, name: names.get(topic.topicId)! }))
  }
}

const partitionsIn = (topics: readonly NamedTopic[]): TopicPartition[] =>
  topics.flatMap(({ name, partitions }) => partitions.map((partition) => ({ topic: name, partition })))
