import type { NodeId } from './types.ts'

export interface Write {
  readonly ready: number
  /** The index of this write's last valid entry, or 0 if there is none. It is lowered when entries are overwritten. */
  stableTo: number
  /** Index of the snapshot that the write installs, or 0 if there is none. */
  readonly snapshotIndex: number
  readonly hardState: { readonly term: number; readonly vote: NodeId } | undefined
}

/**
 * The writes that the driver has started but not yet acknowledged, in order.
 *
 * Entries can be overwritten while they are being written. They can even reappear with the same index and term if a
 * later leader restores them. In that case, the acknowledgement of the first write must not mark the restored entries
 * as durable. For this reason, overwritten entries are removed from the pending writes. When a write is acknowledged,
 * only its remaining entries become durable.
 */
export class Writes {
  private pending: Write[] = []

  begin(write: Write): void {
    this.pending.push(write)
  }

  /** Notes that the entries from `index` onward were overwritten or were replaced by a snapshot. */
  overwrittenFrom(index: number): void {
    for (const write of this.pending) write.stableTo = Math.min(write.stableTo, index - 1)
  }

  /** Removes and returns the writes up to Ready number `ready`, which are now durable. */
  end(ready: number): readonly Write[] {
    const count = this.pending.filter((write) => write.ready <= ready).length
    return this.pending.splice(0, count)
  }
}
