import type { PartitionLag, UnreadTimes } from '@gregor/admin/groups'

const REMEMBERED_MAX = 20_000

/** The times of oldest unread records. They never change, so a group that stands still is read once. */
export class RecordTimes implements UnreadTimes {
  readonly #times = new Map<string, { readonly timeMs: number; readonly endOffset: number | null }>()
  readonly #idOf: (topic: string) => string | undefined

  /** Topics are told apart by their ids, because a name can be given again. */
  constructor(idOf: (topic: string) => string | undefined) {
    this.#idOf = idOf
  }

  get(lag: PartitionLag): number | undefined {
    const known = this.#times.get(this.#keyOf(lag))
    // That only markers are unread holds until the log grows.
    return known?.timeMs === Infinity && known.endOffset !== lag.endOffset ? undefined : known?.timeMs
  }

  set(lag: PartitionLag, timeMs: number): void {
    this.#times.set(this.#keyOf(lag), { timeMs, endOffset: lag.endOffset })
    if (this.#times.size > REMEMBERED_MAX) this.#times.delete(this.#times.keys().next().value!)
  }

  #keyOf({ topic, partition, committedOffset }: PartitionLag): string {
    return `${this.#idOf(topic)} ${partition} ${committedOffset}`
  }
}
