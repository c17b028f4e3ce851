import type { PartitionLag, UnreadTimes } from '@gregor/admin/groups'
import { LruMap } from '@gregor/base'

const ENTRIES_MAX = 20_000

/** Caches the timestamps of the oldest unread records. They never change, so an idle group needs only one read. */
export class RecordTimes implements UnreadTimes {
  readonly #times = new LruMap<{ readonly timeMs: number; readonly endOffset: number | null }>(ENTRIES_MAX)
  readonly #idOf: (topic: string) => string | undefined

  /** Entries are keyed by topic id, because a topic name can be reused. */
  constructor(idOf: (topic: string) => string | undefined) {
    this.#idOf = idOf
  }

  get(lag: PartitionLag): number | undefined {
    const known = this.#times.get(this.#keyOf(lag))
    // If the only unread records were transaction markers, the cache entry becomes invalid as soon as the log grows.
    return known?.timeMs === Infinity && known.endOffset !== lag.endOffset ? undefined : known?.timeMs
  }

  set(lag: PartitionLag, timeMs: number): void {
    this.#times.set(this.#keyOf(lag), { timeMs, endOffset: lag.endOffset })
  }

  #keyOf({ topic, partition, committedOffset }: PartitionLag): string {
    return `${this.#idOf(topic)} ${partition} ${committedOffset}`
  }
}
