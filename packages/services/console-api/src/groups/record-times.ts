import { type PartitionLag, unreadOffset, type UnreadTimes } from '@gregor/admin/groups'
import { LruMap } from '@gregor/base'

const ENTRIES_MAX = 20_000
const COMPACTED_FRESH_MS = 15_000

interface Sources {
  /** Entries are keyed by topic id, because a topic name can be reused. */
  readonly idOf: (topic: string) => string | undefined
  readonly isCompacted: (topic: string) => boolean
  readonly nowMs: () => number
}

/**
 * Caches the timestamps of the oldest unread records. An idle group needs only one read, unless its topic is compacted.
 */
export class RecordTimes implements UnreadTimes {
  readonly #times = new LruMap<{ readonly timeMs: number; readonly ends: string; readonly staleAtMs: number }>(
    ENTRIES_MAX
  )
  readonly #sources: Sources

  constructor(sources: Sources) {
    this.#sources = sources
  }

  isStale(lag: PartitionLag): boolean {
    return (this.#times.get(this.#keyOf(lag))?.staleAtMs ?? Infinity) <= this.#sources.nowMs()
  }

  get(lag: PartitionLag): number | undefined {
    const known = this.#times.get(this.#keyOf(lag))
    // If no unread record was found, the cache entry becomes invalid as soon as more of the log can be read.
    return known?.timeMs === Infinity && known.ends !== endsOf(lag) ? undefined : known?.timeMs
  }

  set(lag: PartitionLag, timeMs: number): void {
    const { isCompacted, nowMs } = this.#sources
    const staleAtMs = isCompacted(lag.topic) ? nowMs() + COMPACTED_FRESH_MS : Infinity
    this.#times.set(this.#keyOf(lag), { timeMs, ends: endsOf(lag), staleAtMs })
  }

  #keyOf(lag: PartitionLag): string {
    return `${this.#sources.idOf(lag.topic)} ${lag.partition} ${unreadOffset(lag)}`
  }
}

const endsOf = ({ stableOffset, endOffset }: PartitionLag): string => `${stableOffset} ${endOffset}`
