import type { PartitionIndex, Result, TopicId } from '@gregor/base'
import type { SharePartitionKey } from '@gregor/coordinator'
import type { Refusal } from './core/acknowledgements.ts'
import type { Holder } from './reports.ts'
import type { SharePartition } from './share-partition.ts'

export interface TopicPartition {
  readonly topicId: TopicId
  readonly partition: PartitionIndex
}

export const nameOf = ({ topicId, partition }: TopicPartition): string => `${topicId}:${partition}`

export interface SessionPartition extends TopicPartition {
  /** The share partition that the session has joined, if this broker could serve it. */
  joined: SharePartition | undefined
}

export type OpenPartition = (key: SharePartitionKey) => Result<SharePartition, Refusal>

/** Tracks the partitions on this broker that a member fetches from or holds locks in (KIP-932). */
export class ShareSession {
  readonly groupId: string
  readonly holder: Holder
  readonly partitions = new Map<string, SessionPartition>()
  readonly holding = new Set<SharePartition>()
  epoch = 1
  /** The number of fetches so far. It is used to start each fetch at a different partition. */
  fetches = 0
  isClosed = false
  /** Called once when the session closes. */
  readonly onClosed = new Set<() => void>()

  constructor(groupId: string, holder: Holder) {
    this.groupId = groupId
    this.holder = holder
  }

  add(partition: TopicPartition): void {
    const name = nameOf(partition)
    if (this.partitions.has(name)) return
    this.partitions.set(name, { topicId: partition.topicId, partition: partition.partition, joined: undefined })
  }

  /** Stops fetching a partition. The member keeps its locks in that partition. */
  forget(partition: TopicPartition): void {
    const name = nameOf(partition)
    const entry = this.partitions.get(name)
    if (entry === undefined) return
    this.partitions.delete(name)
    this.part(entry)
  }

  /** Whether the entry is still in the session. Another request may have removed it. */
  has(entry: SessionPartition): boolean {
    return this.partitions.get(nameOf(entry)) === entry
  }

  join(entry: SessionPartition, partition: SharePartition): void {
    entry.joined = partition
    partition.join()
  }

  /** Notes that the member has locks in a partition. */
  hold(partition: SharePartition): void {
    if (this.holding.has(partition)) return
    // The session is not notified when a partition closes after the member has stopped fetching from it.
    for (const held of this.holding) if (held.closed !== undefined) this.holding.delete(held)
    this.holding.add(partition)
  }

  part(entry: SessionPartition): void {
    const { joined } = entry
    entry.joined = undefined
    joined?.leave()
    if (joined?.closed !== undefined) this.holding.delete(joined)
  }

  /** Releases the session's records, unless `successor` replaces the session. It is orderly if the member ends it. */
  close({ successor, isOrderly = false }: { readonly successor?: ShareSession; readonly isOrderly?: boolean }): void {
    this.isClosed = true
    for (const partition of this.holding) {
      if (successor === undefined) partition.releaseAll(this.holder.memberId, { isOrderly })
      else successor.holding.add(partition)
    }
    for (const entry of this.partitions.values()) this.part(entry)
    for (const task of this.onClosed) task()
  }
}
