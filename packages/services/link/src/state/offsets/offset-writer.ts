import { type Connection, KafkaError, partitionText } from '@gregor/client'
import { defaultBrokerConfig } from '@gregor/config'
import { isReadOnly, type LinkChange } from '@gregor/metadata'
import type { ListedGroup } from '@gregor/protocol/messages/list-groups'
import type { LinkPorts } from '../../ports.ts'
import { readBrokerSettings } from '../local-config.ts'
import type { QueueCopy } from '../queues/queue-copy.ts'
import { type MirrorTopic } from '../task.ts'
import { atCoordinators, commitAsLink, listLocalGroups } from './local-groups.ts'
import type { GroupOffsets } from './read-offsets.ts'

type Offset = GroupOffsets['offsets'][number]
type RaisedEpoch = (LinkChange & { readonly kind: 'raise-epochs' })['partitions'][number]

const RETENTION = 'offsets.retention.minutes'
/** An unchanged offset is committed again after this fraction of its retention time. */
const REFRESH_FRACTION = 1 / 4

/** Stores the source's offsets in this cluster's groups, except in those that have had members here. */
export class OffsetWriter {
  readonly #ports: LinkPorts
  readonly #queues: QueueCopy
  /** The offsets that were last stored, keyed by group and then by `partitionText`. */
  readonly #stored = new Map<string, Map<string, Offset & { readonly atMs: number }>>()
  /** The groups whose coordinator has rejected the link's commit. */
  readonly #rejected = new Set<string>()
  #listed: ReadonlyMap<string, ListedGroup> = new Map()
  #adoptedAtMs: number | undefined
  #refreshMs: number | undefined

  constructor(ports: LinkPorts, queues: QueueCopy) {
    this.#ports = ports
    this.#queues = queues
  }

  /** Refreshes the list of this cluster's groups. Call this at the start of each round. */
  async survey(mirrors: ReadonlyMap<string, MirrorTopic>): Promise<void> {
    if (this.#refreshMs === undefined) {
      const minutes = (await readBrokerSettings(this.#ports)).get(RETENTION) ?? defaultBrokerConfig[RETENTION]
      this.#refreshMs = Number(minutes) * 60_000 * REFRESH_FRACTION
    }
    const adoptedAtMs = [...mirrors.values()].reduce((most, { mirror }) => Math.max(most, mirror.adoptedAtMs ?? 0), 0)
    if (adoptedAtMs !== (this.#adoptedAtMs ?? 0)) {
      // The groups have committed their own offsets since this link last copied in the same direction.
      this.#rejected.clear()
      this.#stored.clear()
    }
    this.#adoptedAtMs = adoptedAtMs === 0 ? undefined : adoptedAtMs
    const { groups, isComplete } = await listLocalGroups(this.#ports)
    if (!isComplete) return
    this.#listed = groups
    // If an operator has deleted a group in this cluster, resume copying its offsets from the source.
    for (const group of this.#rejected) if ((groups.get(group)?.protocolType ?? '') === '') this.#rejected.delete(group)
    for (const group of this.#stored.keys()) if (!groups.has(group)) this.#stored.delete(group)
  }

  /**
   * Whether the group is known to have had members here. For any other group, the coordinator may still reject the
   * link's commit.
   */
  isLocal({ group, isShareGroup }: GroupOffsets): boolean {
    const listed = this.#listed.get(group)
    if (isShareGroup) return this.#queues.isLocal(group)
    if (this.#rejected.has(group)) return true
    if (listed === undefined || listed.protocolType === '') return false
    return this.#adoptedAtMs === undefined || listed.groupState !== 'Empty'
  }

  isCopied = (offsets: GroupOffsets): boolean =>
    offsets.isShareGroup
      ? this.#queues.isCopied(offsets.group)
      : this.#stored.has(offsets.group) && !this.isLocal(offsets)

  /** Returns the offsets that have changed since they were stored, or that must be stored again before they expire. */
  dueOf(found: GroupOffsets): Offset[] {
    if (found.isShareGroup) return this.#queues.dueOf(found)
    if (this.isLocal(found)) return []
    const stored = this.#stored.get(found.group)
    const oldestMs = this.#ports.clock.monotonicMs() - this.#refreshMs!
    return found.offsets.filter((offset) => {
      const old = stored?.get(partitionText(offset))
      if (old === undefined || old.atMs < oldestMs) return true
      return old.offset !== offset.offset || old.leaderEpoch !== offset.leaderEpoch || old.metadata !== offset.metadata
    })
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
      const { group, isShareGroup } = found
      const current = { ...found, offsets: found.offsets.filter(({ topic }) => this.#isMirror(topic)) }
      if (stopping.aborted) throw new KafkaError('the link has stopped on this broker', { retriable: false })
      if (current.offsets.length === 0) return
      if (isShareGroup) return this.#queues.write(coordinator, current)
      if (await commitAsLink(coordinator, current, this.#adoptedAtMs)) this.#remember(current)
      else this.#rejected.add(group)
    }
    await atCoordinators(this.#ports, due, store)
  }

  /** Deleting a topic deletes its offsets, and the link may then create the mirror again. */
  forget(topics: ReadonlySet<string>): void {
    for (const stored of this.#stored.values())
      for (const [name, { topic }] of stored) if (topics.has(topic)) stored.delete(name)
  }

  /** A topic may have been promoted since the round began. */
  #isMirror(name: string): boolean {
    const topic = this.#ports.image.topicByName(name)
    return topic !== undefined && isReadOnly(this.#ports.image.mirrors.get(topic.id))
  }

  #remember({ group, offsets }: GroupOffsets): void {
    const atMs = this.#ports.clock.monotonicMs()
    if (!this.#stored.has(group)) this.#stored.set(group, new Map())
    for (const offset of offsets) this.#stored.get(group)!.set(partitionText(offset), { ...offset, atMs })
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
