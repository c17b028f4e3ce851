import type { UndoLog } from '../../runtime/undo-log.ts'
import { VersionedMap } from '../../runtime/versioned-map.ts'
import type { GroupRecord, OffsetKey } from '../records.ts'

type OffsetRecord = Extract<GroupRecord, { readonly type: 'offset' }>

interface PendingOffset {
  readonly record: OffsetRecord
  /** The position relative to other pending offsets in the log. */
  readonly order: number
}

/**
 * The offsets in open transactions, by producer. Clients do not see them until the transaction is committed.
 *
 * Invariant: a partition's pending offsets come later in the log than its committed offset. Any earlier pending offset
 * is dropped, because it would have no effect even if its transaction committed.
 */
export class PendingOffsets {
  private readonly byProducer: VersionedMap<number, readonly PendingOffset[]>
  /** The number of pending offsets by group and partition. Most offset commits only need to check this map. */
  private readonly counts: VersionedMap<string, ReadonlyMap<string, number>>
  private nextOrder = 1

  constructor(undoLog: UndoLog) {
    this.byProducer = new VersionedMap(undoLog)
    this.counts = new VersionedMap(undoLog)
  }

  get producerCount(): number {
    return this.byProducer.size
  }

  groupIds(): MapIterator<string> {
    return this.counts.keys()
  }

  hasAny(group: string): boolean {
    return this.counts.has(group)
  }

  /** Whether an open transaction has a pending commit that might change this offset. */
  has(key: OffsetKey): boolean {
    return this.counts.get(key.group)?.has(partitionText(key)) === true
  }

  /**
   * Whether a partition's committed offset may still change. It may change from the time an offset becomes pending
   * until the transaction marker is committed to the log. The producer may learn that its transaction succeeded even
   * though the marker has not been committed yet.
   */
  isUndecided(key: OffsetKey): boolean {
    return this.has(key) || this.counts.committed(key.group)?.has(partitionText(key)) === true
  }

  /** Like `isUndecided`, for any offset of a group. */
  isAnyUndecided(group: string): boolean {
    return this.counts.has(group) || this.counts.committed(group) !== undefined
  }

  /** Returns the group's partitions that have pending offsets. Each partition is listed once. */
  keysOf(group: string): readonly OffsetKey[] {
    return Array.from(this.counts.get(group)?.keys() ?? [], (text) => {
      const end = text.lastIndexOf(' ')
      return { group, topic: text.slice(0, end), partition: Number(text.slice(end + 1)) }
    })
  }

  add(producerId: number, record: OffsetRecord): void {
    const pending = { record, order: this.nextOrder++ }
    this.byProducer.set(producerId, [...(this.byProducer.get(producerId) ?? []), pending])
    this.count(record.key, 1)
  }

  /** Removes and returns a producer's pending offsets, in order, when its transaction ends. */
  take(producerId: number): readonly OffsetRecord[] {
    const pending = this.byProducer.get(producerId)
    if (pending === undefined) return []
    this.byProducer.delete(producerId)
    for (const { record } of pending) this.count(record.key, -1)
    return pending.map(({ record }) => record)
  }

  /** Like `take`, but for a committed transaction. Also drops older pending offsets of other producers. */
  takeCommitted(producerId: number): readonly OffsetRecord[] {
    const orders = new Map(this.byProducer.get(producerId)?.map(({ record, order }) => [record, order]))
    const records = this.take(producerId)
    for (const record of records) this.dropBefore(record.key, orders.get(record)!)
    return records
  }

  /** Drops a partition's pending offsets. Called on an offset deletion or a non-transactional offset commit. */
  drop(key: OffsetKey): void {
    this.dropBefore(key, this.nextOrder)
  }

  private dropBefore(key: OffsetKey, before: number): void {
    if (!this.has(key)) return
    const isDropped = ({ record, order }: PendingOffset): boolean => order < before && sameKey(record.key, key)
    for (const [producerId, pending] of this.byProducer.entries()) {
      const kept = pending.filter((each) => !isDropped(each))
      if (kept.length === pending.length) continue
      this.count(key, kept.length - pending.length)
      if (kept.length === 0) this.byProducer.delete(producerId)
      else this.byProducer.set(producerId, kept)
    }
  }

  private count(key: OffsetKey, by: number): void {
    const partitions = new Map(this.counts.get(key.group))
    const text = partitionText(key)
    const count = (partitions.get(text) ?? 0) + by
    if (count === 0) partitions.delete(text)
    else partitions.set(text, count)
    if (partitions.size === 0) this.counts.delete(key.group)
    else this.counts.set(key.group, partitions)
  }
}

const partitionText = ({ topic, partition }: OffsetKey): string => `${topic} ${partition}`

const sameKey = (left: OffsetKey, right: OffsetKey): boolean =>
  left.partition === right.partition && left.topic === right.topic && left.group === right.group
