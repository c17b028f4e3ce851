import type { UndoLog } from '../../runtime/undo-log.ts'
import { VersionedMap } from '../../runtime/versioned-map.ts'
import type { GroupRecord, OffsetKey } from '../records.ts'

type OffsetRecord = Extract<GroupRecord, { readonly type: 'offset' }>

interface PendingOffset {
  readonly producerId: number
  readonly record: OffsetRecord
}

/** A linked list, newest first. Its versions share their tails, so adding a key copies nothing. */
interface KeyList {
  readonly key: OffsetKey
  readonly older: KeyList | undefined
}

/**
 * The offsets in open transactions, by producer. Clients do not see them until the transaction is committed.
 *
 * Invariant: a partition's pending offsets come later in the log than its committed offset. Any earlier pending offset
 * is dropped, because it would have no effect even if its transaction committed.
 */
export class PendingOffsets {
  /** Each producer's latest offset for a group and partition, in log order. */
  private readonly byKey: VersionedMap<string, readonly PendingOffset[]>
  /** The keys that each open transaction has written, including those whose offsets were dropped since. */
  private readonly byProducer: VersionedMap<number, KeyList>
  /** The number of keys with pending offsets, by group. */
  private readonly counts: VersionedMap<string, number>

  constructor(undoLog: UndoLog) {
    this.byKey = new VersionedMap(undoLog)
    this.byProducer = new VersionedMap(undoLog)
    this.counts = new VersionedMap(undoLog)
  }

  groupIds(): MapIterator<string> {
    return this.counts.keys()
  }

  hasAny(group: string): boolean {
    return this.counts.has(group)
  }

  /** Whether an open transaction has a pending commit that might change this offset. */
  has(key: OffsetKey): boolean {
    return this.hasAny(key.group) && this.byKey.has(keyText(key))
  }

  /**
   * Whether a partition's committed offset may still change. It may change from the time an offset becomes pending
   * until the transaction marker is committed to the log. The producer may learn that its transaction succeeded even
   * though the marker has not been committed yet.
   */
  isUndecided(key: OffsetKey): boolean {
    return this.isAnyUndecided(key.group) && (this.has(key) || this.byKey.committed(keyText(key)) !== undefined)
  }

  /** Like `isUndecided`, for any offset of a group. */
  isAnyUndecided(group: string): boolean {
    return this.counts.has(group) || this.counts.committed(group) !== undefined
  }

  /** Returns the group's partitions that have pending offsets. Each partition is listed once. */
  keysOf(group: string): readonly OffsetKey[] {
    if (!this.hasAny(group)) return []
    return Array.from(this.byKey.entries(), ([, [first]]) => first!.record.key).filter((key) => key.group === group)
  }

  add(producerId: number, record: OffsetRecord): void {
    const { key } = record
    const pending = this.pendingFor(key)
    const others = pending.filter((offset) => offset.producerId !== producerId)
    if (others.length === pending.length)
      this.byProducer.set(producerId, { key, older: this.byProducer.get(producerId) })
    this.replace(key, [...others, { producerId, record }])
  }

  /** Removes the offsets of an aborted transaction. */
  discard(producerId: number): void {
    for (const key of this.takeKeys(producerId)) {
      const others = this.pendingFor(key).filter((offset) => offset.producerId !== producerId)
      this.replace(key, others)
    }
  }

  /** Removes and returns the offsets of a committed transaction. Also drops older pending offsets of other producers. */
  takeCommitted(producerId: number): readonly OffsetRecord[] {
    const records: OffsetRecord[] = []
    for (const key of this.takeKeys(producerId)) {
      const pending = this.pendingFor(key)
      const index = pending.findIndex((offset) => offset.producerId === producerId)
      if (index < 0) continue
      records.push(pending[index]!.record)
      this.replace(key, pending.slice(index + 1))
    }
    return records
  }

  /** Drops a partition's pending offsets. Called on an offset deletion or a non-transactional offset commit. */
  drop(key: OffsetKey): void {
    if (this.has(key)) this.replace(key, [])
  }

  private pendingFor(key: OffsetKey): readonly PendingOffset[] {
    return this.byKey.get(keyText(key)) ?? []
  }

  /** Removes and returns the keys of a producer's transaction, oldest first. */
  private takeKeys(producerId: number): OffsetKey[] {
    const keys: OffsetKey[] = []
    for (let list = this.byProducer.get(producerId); list !== undefined; list = list.older) keys.push(list.key)
    if (keys.length > 0) this.byProducer.delete(producerId)
    return keys.toReversed()
  }

  private replace(key: OffsetKey, pending: readonly PendingOffset[]): void {
    const sizeBefore = this.byKey.size
    if (pending.length === 0) this.byKey.delete(keyText(key))
    else this.byKey.set(keyText(key), pending)
    const count = (this.counts.get(key.group) ?? 0) + this.byKey.size - sizeBefore
    if (count === 0) this.counts.delete(key.group)
    else this.counts.set(key.group, count)
  }
}

/** The group comes last, because it is the only part that can contain spaces. */
const keyText = ({ group, topic, partition }: OffsetKey): string => `${topic} ${partition} ${group}`
