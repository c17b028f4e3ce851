export interface HistoryEvent {
  /** The coordinator's wall-clock time. */
  readonly atMs: number
  readonly what:
    | 'joined'
    | 'left'
    | 'rebalance'
    | 'generation'
    | 'assigned'
    | 'migrated'
    | 'empty'
    | 'refused'
    | 'offsets set'
    | 'offsets removed'
  /** The generation (for a classic group) or the group epoch at that time. */
  readonly epoch: number
  /** A short description of the cause or the result. */
  readonly detail: string
  /** The topics that `detail` may name after its first colon. */
  readonly topics?: readonly string[]
  readonly member?: string
  readonly instance?: string | null
  readonly clientId?: string
  readonly clientHost?: string
  /** The partitions that a member owned when it left, along with their committed offsets at that time. */
  readonly partitions?: readonly HeldPartition[]
  /** The number of partitions omitted from `partitions`. */
  readonly morePartitions?: number
}

export interface HeldPartition {
  readonly topic: string
  readonly partition: number
  /** Null if no offset was committed. */
  readonly committedOffset: number | null
}

/** The maximum total number of events across all groups of a coordinator partition. */
const EVENTS_MAX = 5000

/** Keeps each group's recent events. When full, it drops the events of the least recently active group. */
export class GroupHistories {
  private readonly groupEventsMax: number
  /** The events of each group, with the least recently active group first. */
  private readonly groups = new Map<string, HistoryEvent[]>()
  private count = 0

  constructor(groupEventsMax: number) {
    this.groupEventsMax = groupEventsMax
  }

  of(group: string): readonly HistoryEvent[] {
    return this.groups.get(group) ?? []
  }

  note(group: string, event: HistoryEvent): void {
    if (this.groupEventsMax === 0) return
    const events = this.groups.get(group) ?? []
    events.push(event)
    this.count++
    if (events.length > this.groupEventsMax) {
      events.shift()
      this.count--
    }
    this.groups.delete(group)
    this.groups.set(group, events)
    while (this.count > EVENTS_MAX && this.groups.size > 1) this.forget(this.groups.keys().next().value!)
  }

  forget(group: string): void {
    this.count -= this.groups.get(group)?.length ?? 0
    this.groups.delete(group)
  }
}
