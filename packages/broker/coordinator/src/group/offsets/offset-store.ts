import type { UndoLog } from '../../runtime/undo-log.ts'
import { VersionedMap } from '../../runtime/versioned-map.ts'
import type { CommittedOffset, OffsetKey } from '../records.ts'

type Partitions = VersionedMap<number, CommittedOffset>
type Topics = Map<string, Partitions>

export class OffsetStore {
  private readonly undoLog: UndoLog
  private readonly groups = new Map<string, Topics>()

  constructor(undoLog: UndoLog) {
    this.undoLog = undoLog
  }

  groupIds(): MapIterator<string> {
    return this.groups.keys()
  }

  /** Returns the latest offset, even if its record is not committed to the log yet. */
  get({ group, topic, partition }: OffsetKey): CommittedOffset | undefined {
    return this.groups.get(group)?.get(topic)?.get(partition)
  }

  committed({ group, topic, partition }: OffsetKey): CommittedOffset | undefined {
    return this.groups.get(group)?.get(topic)?.committed(partition)
  }

  /** Whether the group has any offsets. This includes offsets whose records have not been committed to the log yet. */
  hasAny(group: string): boolean {
    for (const partitions of this.topicsOf(group).values()) if (partitions.size > 0) return true
    return false
  }

  /** Iterates over a group's latest offsets, by topic. */
  *topics(group: string): Generator<[topic: string, partitions: Partitions]> {
    for (const entry of this.topicsOf(group)) if (entry[1].size > 0) yield entry
  }

  /** The committed offsets of a group, by topic. */
  *committedTopics(group: string): Generator<[topic: string, offsets: [number, CommittedOffset][]]> {
    for (const [topic, partitions] of this.topicsOf(group)) {
      const offsets = [...partitions.committedEntries()]
      if (offsets.length > 0) yield [topic, offsets]
    }
  }

  count(): number {
    let count = 0
    for (const topics of this.groups.values()) for (const partitions of topics.values()) count += partitions.size
    return count
  }

  set({ group, topic, partition }: OffsetKey, value: CommittedOffset): void {
    let topics = this.groups.get(group)
    if (topics === undefined) this.groups.set(group, (topics = new Map()))
    let partitions = topics.get(topic)
    if (partitions === undefined) topics.set(topic, (partitions = new VersionedMap(this.undoLog)))
    partitions.set(partition, value)
  }

  delete({ group, topic, partition }: OffsetKey): void {
    this.groups.get(group)?.get(topic)?.delete(partition)
  }

  prune(group: string): void {
    const topics = this.groups.get(group)
    if (topics === undefined) return
    for (const [topic, partitions] of topics) if (partitions.isVacant) topics.delete(topic)
    if (topics.size === 0) this.groups.delete(group)
  }

  private topicsOf(group: string): ReadonlyMap<string, Partitions> {
    return this.groups.get(group) ?? NO_TOPICS
  }
}

const NO_TOPICS: ReadonlyMap<string, Partitions> = new Map()
