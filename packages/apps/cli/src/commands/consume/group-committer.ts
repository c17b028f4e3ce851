import {
  byPlace,
  type ClientContext,
  type Consumer,
  type FetchPosition,
  logPlace,
  offsetsAt,
  partitionText,
  type Subscription,
  type TopicPartition,
  without
} from '@gregor/client'
import { CommandError } from '../../errors.ts'

const COMMIT_INTERVAL_MS = 1000

interface GroupOptions {
  readonly group: string
  readonly topics: readonly { readonly name: string; readonly id: string }[]
  /** The start positions for partitions that have no committed offset. */
  readonly start: readonly FetchPosition[]
}

/** Subscribes to the topics for `gregor consume --group`, and commits the offsets of the printed records. */
export class GroupCommitter {
  readonly #context: ClientContext
  readonly #consumer: Consumer
  readonly #options: GroupOptions
  readonly #known = new Map<string, number>()
  readonly #uncommitted = new Map<string, FetchPosition>()
  #subscription: Subscription | undefined
  #committedAtMs = -Infinity
  #wasAssigned = false

  constructor(context: ClientContext, consumer: Consumer, options: GroupOptions) {
    this.#context = context
    this.#consumer = consumer
    this.#options = options
  }

  async join(): Promise<void> {
    this.#subscription = await this.#consumer.subscribe({
      group: this.#options.group,
      subscription: { subscribedTopicNames: this.#options.topics.map(({ name }) => name) },
      startOf: (places) => this.#startOf(places),
      onRevoke: async (positions) => {
        await this.#commit()
        for (const name of positions.map(partitionText)) {
          this.#known.delete(name)
          this.#uncommitted.delete(name)
        }
      },
      onAssigned: (topics, committed) => {
        for (const position of committed) this.#known.set(partitionText(position), position.offset)
        this.#checkAndReport(topics.map(({ topicId }) => topicId))
      }
    })
  }

  /** Handles rebalances and any pending commit. Returns false once all assigned partitions have been fully read. */
  async sync(): Promise<boolean> {
    await this.#subscription!.sync()
    if (this.#context.clock.monotonicMs() - this.#committedAtMs >= COMMIT_INTERVAL_MS) await this.#commit()
    const consumer = this.#consumer
    return consumer.positions.length === 0 || !consumer.isFinished || !(await this.#subscription!.isCurrent())
  }

  printed(position: FetchPosition): void {
    const name = partitionText(position)
    if (this.#known.get(name) === position.offset) return
    this.#known.set(name, position.offset)
    this.#uncommitted.set(name, position)
  }

  async finish(): Promise<void> {
    await this.#commit()
    if (this.#uncommitted.size === 0) return
    const { group } = this.#options
    this.#context.remark(
      `this member was removed from group ${group}: records since its last commit will be delivered again`
    )
  }

  /** Partitions that were added after the command started are read from the beginning. */
  async #startOf(places: readonly TopicPartition[]): Promise<FetchPosition[]> {
    const { start } = this.#options
    const added = await offsetsAt(this.#context.cluster, without(places, start), logPlace.earliest)
    const positions = [...without(start, without(start, places)), ...added]
    // Commit the start offsets first. Otherwise, the next member could start at a later offset and skip records.
    for (const position of positions) this.printed(position)
    return positions
  }

  async #commit(): Promise<void> {
    if (this.#uncommitted.size === 0 || !(await this.#subscription!.commit([...this.#uncommitted.values()]))) return
    this.#committedAtMs = this.#context.clock.monotonicMs()
    this.#uncommitted.clear()
  }

  /** Reports rebalances, so that the user knows why records stop arriving or start to come from other partitions. */
  #checkAndReport(topicIds: readonly string[]): void {
    const { group, topics } = this.#options
    const topicNames = topics.map(({ name }) => name)
    if (topicIds.some((id) => !topics.some((topic) => topic.id === id))) {
      this.#uncommitted.clear()
      throw new CommandError(
        `topic ${topicNames.join(' or ')} was deleted and recreated while it was being read; run the command again`
      )
    }
    const names = this.#consumer.positions.toSorted(byPlace).map(partitionText)
    const { remark } = this.#context
    if (names.length === 0)
      remark(`group ${group}: all partitions of ${topicNames.join(', ')} are assigned to other members; waiting`)
    else if (this.#wasAssigned) remark(`group ${group}: now reading ${names.join(', ')}`)
    this.#wasAssigned = true
  }
}
