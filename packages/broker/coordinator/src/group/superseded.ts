import type { UndoLog } from '../runtime/undo-log.ts'
import { VersionedMap } from '../runtime/versioned-map.ts'
import type { OffsetStore } from './offsets/offset-store.ts'
import type { GroupRecord, OffsetKey } from './records.ts'
import { topicsWithState } from './share/state-partitions.ts'

/** Selects either all records or only the committed ones. */
export type View = 'newest' | 'committed'

/** Tracks which keys were deleted or replaced, so that older state from another partition cannot undo those changes. */
export class Superseded {
  readonly #facts: VersionedMap<string, true>
  readonly #offsets: OffsetStore
  /** The group that most recently had an offset deleted. Any record other than a tombstone clears this field. */
  #deletingGroup: string | undefined

  constructor(undoLog: UndoLog, offsets: OffsetStore) {
    this.#facts = new VersionedMap(undoLog)
    this.#offsets = offsets
  }

  /** Called with each record before it is applied. */
  note(record: GroupRecord): void {
    if (record.value !== null) this.#deletingGroup = undefined
    if (record.type === 'share-states' && record.value !== null) {
      for (const topicId of topicsWithState(record.value)) this.#add(`topic ${topicId} ${record.group}`)
    }
    if (record.value !== null) return
    if (record.type === 'offset') {
      this.#deletingGroup = record.key.group
      this.#add(offsetFact(record.key))
    } else if (record.type === 'share-group') this.#add(`group ${record.group}`)
    else if (record.type === 'group' || record.type === 'consumer-group' || record.type === 'streams-group') {
      // If a group's tombstone is not accompanied by offset tombstones, then either the group changed type, or it
      // expired before committing any offsets. In both cases, the offsets that Kafka stored for the group may still be
      // needed.
      const isDeletion = this.#deletingGroup === record.group && !this.#offsets.hasAny(record.group)
      this.#add(`${isDeletion ? 'group' : 'record'} ${record.group}`)
    }
  }

  /** Whether the group was deleted together with all its offsets. */
  hasGroup(group: string, view: View): boolean {
    return this.#has(`group ${group}`, view)
  }

  /** Whether the group's own record was deleted. */
  hasGroupRecord(group: string, view: View): boolean {
    return this.#has(`record ${group}`, view)
  }

  hasOffset(key: OffsetKey, view: View): boolean {
    return this.#has(offsetFact(key), view)
  }

  /** Whether the share group has ever had state for the topic. */
  hasShareTopic(group: string, topicId: string, view: View): boolean {
    return this.#has(`topic ${topicId} ${group}`, view)
  }

  #add(fact: string): void {
    if (!this.#facts.has(fact)) this.#facts.set(fact, true)
  }

  #has(fact: string, view: View): boolean {
    return view === 'newest' ? this.#facts.has(fact) : this.#facts.committed(fact) === true
  }
}

const offsetFact = ({ group, topic, partition }: OffsetKey): string => `offset ${partition} ${topic} ${group}`
