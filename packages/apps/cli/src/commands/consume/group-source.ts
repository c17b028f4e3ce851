import type { Session } from '@gregor/admin'
import { startOffsets } from '@gregor/admin/consume'
import {
  type Assignment,
  fetchCommitted,
  type Fetched,
  type FetchPosition,
  GroupMember,
  KafkaError,
  PartitionReader,
  partitionText,
  sendCommit
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { RecordSource } from './source.ts'

/** The shortest interval between two commits while records arrive. */
const COMMIT_INTERVAL_MS = 1000
/** How often a member without partitions checks for new ones. */
const IDLE_MS = 100

export interface GroupSourceOptions {
  readonly group: string
  readonly topic: { readonly name: string; readonly id: string }
  /** Where to begin in the partitions for which the group has no offset. */
  readonly start: readonly FetchPosition[]
  readonly readCommitted: boolean
}

/** Reads the partitions that a group assigns to this member, from the committed offsets, and commits what was printed. */
export class GroupSource implements RecordSource {
  readonly #session: Session
  readonly #options: GroupSourceOptions
  readonly #member: GroupMember
  readonly #reader: PartitionReader
  readonly #startOf: ReadonlyMap<string, FetchPosition>
  /** The incarnation of the member that the reader's partitions belong to. */
  #current: Assignment | undefined
  /** The committed positions, including those in `#moved` that are about to be committed. */
  readonly #noted = new Map<string, number>()
  /** Positions that are not committed yet. */
  readonly #moved = new Map<string, FetchPosition>()
  #committedAt = -Infinity

  constructor(session: Session, options: GroupSourceOptions) {
    this.#session = session
    this.#options = options
    this.#member = new GroupMember(session, {
      group: options.group,
      subscription: { subscribedTopicNames: [options.topic.name] }
    })
    this.#reader = new PartitionReader(session, [], options)
    this.#startOf = new Map(options.start.map((position) => [partitionText(position), position]))
  }

  /** Joins the group; the caller has to call `close`. */
  open(): Promise<void> {
    return this.#member.join()
  }

  /** Without partitions it waits for some. */
  pending(unfinished: (position: FetchPosition) => boolean): boolean {
    const { positions } = this.#reader
    return this.#member.assignment !== this.#current || positions.length === 0 || positions.some(unfinished)
  }

  async next(unfinished: (position: FetchPosition) => boolean): Promise<readonly Fetched[]> {
    await this.#member.awake()
    this.#member.check()
    if (this.#member.assignment !== this.#current) await this.#follow(this.#member.assignment)
    if (this.#session.clock.monotonicMs() - this.#committedAt >= COMMIT_INTERVAL_MS) await this.#commit()
    if (this.#reader.positions.some(unfinished)) return this.#reader.next(unfinished)
    await this.#session.pause(IDLE_MS)
    return []
  }

  printed(position: FetchPosition): void {
    const name = partitionText(position)
    if (this.#noted.get(name) === position.offset) return
    this.#noted.set(name, position.offset)
    this.#moved.set(name, position)
  }

  /** Commits and leaves. */
  async close(): Promise<void> {
    const { group } = this.#options
    try {
      await this.#commit()
      if (this.#moved.size > 0)
        this.#session.remark(`group ${group} had removed this member: records since its last commit will be repeated`)
    } finally {
      await this.#member.leave()
    }
  }

  /** Lets go of what was taken away, and begins with what was given. */
  async #follow(assignment: Assignment): Promise<void> {
    const { name: topic, id } = this.#options.topic
    if (assignment.topics.some(({ topicId }) => topicId !== id))
      throw new KafkaError(`topic ${topic} was deleted and created again while it was read; run the command again`)
    const partitions = assignment.topics[0]?.partitions ?? []
    const before = this.#current
    if (before !== undefined && before.incarnation !== assignment.incarnation) {
      this.#moved.clear()
      this.#noted.clear()
      this.#reader.remove(this.#reader.positions)
    }
    const wanted = new Set(partitions)
    const taken = this.#reader.positions.filter(({ partition }) => !wanted.has(partition))
    if (taken.length > 0) {
      await this.#commit()
      this.#reader.remove(taken)
      for (const place of taken) this.#noted.delete(partitionText(place))
    }
    const has = new Set(this.#reader.positions.map(({ partition }) => partition))
    const given = partitions.filter((partition) => !has.has(partition))
    const committed = await this.#committed(given, assignment)
    if (committed === undefined) return
    const goesOn = Array.from(committed, ([partition, offset]) => ({ topic, partition, offset }))
    for (const position of goesOn) this.#noted.set(partitionText(position), position.offset)
    const begins = await this.#begin(given.filter((partition) => !committed.has(partition)))
    // Committed before anything is read: the next member then begins here, not at the end at that time.
    for (const position of begins) this.printed(position)
    this.#reader.add([...goesOn, ...begins])
    this.#member.own(assignment)
    this.#current = assignment
    this.#tell(before, partitions)
  }

  /** Where to begin without a committed offset; partitions added since the start are read from their beginning. */
  async #begin(partitions: readonly number[]): Promise<readonly FetchPosition[]> {
    const { name: topic } = this.#options.topic
    const places = partitions.map((partition) => ({ topic, partition }))
    const known = places.flatMap((place) => this.#startOf.get(partitionText(place)) ?? [])
    const grown = places.filter((place) => !this.#startOf.has(partitionText(place)))
    return grown.length === 0 ? known : [...known, ...(await startOffsets(this.#session, grown, 'beginning'))]
  }

  /** The committed offsets of the partitions that have one. Undefined when the member was removed. */
  async #committed(
    partitionIndexes: readonly number[],
    { incarnation }: Assignment
  ): Promise<ReadonlyMap<number, number> | undefined> {
    if (partitionIndexes.length === 0) return new Map()
    const { group, topic } = this.#options
    const what = `cannot read the offsets of group ${group}`
    return this.#member.ask({ what, incarnation }, async (connection, identity) => {
      const partitions = partitionIndexes.map((partition) => ({ topic: topic.name, partition }))
      const { errorCode, offsets } = await fetchCommitted(connection, group, { partitions, identity })
      return {
        errorCode,
        answer: new Map(offsets.map(({ partition, offset }) => [partition, offset]))
      }
    })
  }

  async #commit(): Promise<void> {
    if (this.#moved.size === 0 || this.#current === undefined) return
    const { group } = this.#options
    const positions = [...this.#moved.values()]
    const { incarnation } = this.#current
    const done = await this.#member.ask(
      { what: `cannot commit offsets of group ${group}`, incarnation },
      async (connection, { memberId, memberEpoch }) => {
        const identity = { memberId, generationIdOrMemberEpoch: memberEpoch }
        const refused = await sendCommit(connection, group, { offsets: positions, identity })
        return { errorCode: refused[0]?.errorCode ?? ErrorCode.NONE, answer: true }
      }
    )
    if (done !== true) return
    this.#committedAt = this.#session.clock.monotonicMs()
    this.#moved.clear()
  }

  /** Reports later changes, which explain why records stop or others arrive. */
  #tell(before: Assignment | undefined, partitions: readonly number[]): void {
    const { group, topic } = this.#options
    const { remark } = this.#session
    if (partitions.length === 0)
      remark(`group ${group}: all partitions of ${topic.name} are assigned to other members; waiting`)
    else if (before !== undefined)
      remark(
        `group ${group}: now reading ${partitions.map((partition) => partitionText({ topic: topic.name, partition })).join(', ')}`
      )
  }
}
