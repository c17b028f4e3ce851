import { type Connection, KafkaError } from '@gregor/client'
import { defaultBrokerConfig } from '@gregor/config'
import { isReadOnly, type Link, type LinkChange } from '@gregor/metadata'
import type { LinkPorts } from '../../ports.ts'
import { readBrokerSettings } from '../local-config.ts'
import type { QueueCopy } from '../queues/queue-copy.ts'
import { atCoordinators } from './local-groups.ts'
import { OffsetOwners } from './offset-owners.ts'
import type { GroupOffsets } from './read-offsets.ts'

type Offset = GroupOffsets['offsets'][number]
type RaisedEpoch = (LinkChange & { readonly kind: 'raise-epochs' })['partitions'][number]

const RETENTION = 'offsets.retention.minutes'
/** An unchanged offset is committed again after this fraction of its retention time. */
const REFRESH_FRACTION = 1 / 4

/** Stores the source's offsets in this cluster's groups, unless this cluster owns them. */
export class OffsetWriter {
  readonly owners: OffsetOwners
  readonly #ports: LinkPorts
  readonly #queues: QueueCopy
  #link = ''
  #refreshMs: number | undefined

  constructor(ports: LinkPorts, queues: QueueCopy) {
    this.#ports = ports
    this.owners = new OffsetOwners(ports)
    this.#queues = queues
  }

  /** Reads this cluster's offsets. Call this at the start of each round. */
  async survey(link: Link): Promise<void> {
    if (this.#refreshMs === undefined) {
      const minutes = (await readBrokerSettings(this.#ports)).get(RETENTION) ?? defaultBrokerConfig[RETENTION]
      this.#refreshMs = Number(minutes) * 60_000 * REFRESH_FRACTION
    }
    this.#link = link.name
    await this.owners.survey(link)
  }

  /** Whether this cluster owns some of the group's offsets. */
  isLocal = ({ group, isShareGroup }: GroupOffsets): boolean =>
    isShareGroup ? this.#queues.isLocal(group) : this.owners.isLocal(this.#link, group)

  isCopied = ({ group, isShareGroup }: GroupOffsets): boolean =>
    isShareGroup ? this.#queues.isCopied(group) : this.owners.isCopied(this.#link, group)

  /** Returns the offsets that have changed since they were stored, or that must be stored again before they expire. */
  dueOf(found: GroupOffsets): Offset[] {
    return found.isShareGroup ? this.#queues.dueOf(found) : this.owners.dueOf(found, this.#refreshMs!)
  }

  /**
   * Stores the offsets that need to be written. If the write fails for one group, the other groups are still attempted
   * before the promise rejects.
   */
  async write(groups: readonly GroupOffsets[], stopping: AbortSignal): Promise<void> {
    const due = groups
      .map((group) => ({ ...group, offsets: this.dueOf(group) }))
      .filter(({ offsets }) => offsets.length > 0)
    if (due.length === 0) return
    await this.#raiseEpochs(due)
    const store = async (coordinator: Connection, found: GroupOffsets): Promise<void> => {
      const current = { ...found, offsets: found.offsets.filter(({ topic }) => this.#isMirror(topic)) }
      if (stopping.aborted) throw new KafkaError('the link has stopped on this broker', { retriable: false })
      if (current.offsets.length === 0) return
      await (found.isShareGroup ? this.#queues.write(coordinator, current) : this.owners.store(coordinator, current))
    }
    await atCoordinators(this.#ports, due, store)
  }

  /** A topic may have been promoted since the round began. */
  #isMirror(name: string): boolean {
    const topic = this.#ports.image.topicByName(name)
    return topic !== undefined && isReadOnly(this.#ports.image.mirrors.get(topic.id))
  }

  /** A Java consumer ignores metadata whose leader epoch is below that of its committed offset, and hangs (KIP-320). */
  async #raiseEpochs(groups: readonly GroupOffsets[]): Promise<void> {
    const partitions: RaisedEpoch[] = []
    for (const { topic, partition, leaderEpoch: sourceEpoch } of groups.flatMap(({ offsets }) => offsets)) {
      const local = this.#ports.image.topicByName(topic)?.partitions[partition]
      if (local !== undefined && sourceEpoch > local.leaderEpoch)
        partitions.push({ topicId: local.topicId, partition, sourceEpoch })
    }
    if (partitions.length > 0) await this.#ports.change({ kind: 'raise-epochs', partitions })
  }
}
