import { partitionText } from '@gregor/client'
import type { AssignedPartition, GroupOffset, KafkaOffset, SinkContext } from '../../kit/index.ts'
import type { JdbcUrl } from './config/jdbc-url.ts'
import { digestOf } from './digest.ts'

const keyOf = ({ topic, partition }: Omit<KafkaOffset, 'offset'>): string => `first:${topic}:${partition}`

/**
 * Remembers outside the database where the sink began to write each partition to it. A backup from before that time has
 * no offset for the partition, and the group's offset would skip all that was lost.
 */
export class FirstOffsets {
  readonly #state: SinkContext['state']
  readonly #url: JdbcUrl
  /** The partitions whose start is not known yet, each with a digest of its topic's id and the database. */
  readonly #unknown = new Map<string, string>()

  constructor(state: SinkContext['state'], url: JdbcUrl) {
    this.#state = state
    this.#url = url
  }

  /** Adds the offsets that the database has lost to those that it has stored. */
  complete(
    partitions: readonly AssignedPartition[],
    committed: readonly GroupOffset[],
    stored: readonly KafkaOffset[]
  ): KafkaOffset[] {
    const ofTarget = new Map(stored.map((one) => [partitionText(one), one]))
    const ofTasks = new Set(committed.filter(({ isExternal }) => isExternal !== true).map(partitionText))
    const { hosts, database, schema } = this.#url
    return partitions.flatMap((place) => {
      const identity = digestOf([place.topicId, hosts, database, schema])
      const [known, first] = this.#state.get(keyOf(place))?.split(' ') ?? []
      const isLost = known === identity && ofTasks.has(partitionText(place))
      const start = ofTarget.get(partitionText(place)) ?? (isLost ? { ...place, offset: Number(first) } : undefined)
      if (start === undefined || known !== identity) this.#unknown.set(keyOf(place), identity)
      return start ?? []
    })
  }

  /** Call this with the offsets that have been stored. */
  async note(ends: readonly KafkaOffset[]): Promise<void> {
    if (this.#unknown.size === 0) return
    const firsts = ends.filter((end) => this.#unknown.has(keyOf(end)))
    await this.#state.put(new Map(firsts.map((end) => [keyOf(end), `${this.#unknown.get(keyOf(end))} ${end.offset}`])))
    for (const end of firsts) this.#unknown.delete(keyOf(end))
  }
}
