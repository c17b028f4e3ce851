import { invariant } from '@gregor/base'

/** A map that keeps both the committed and the latest values. It can roll back to the committed ones. */
interface Versioned {
  commitOldest(key: unknown): void
  rollbackNewest(key: unknown): void
}

interface Change {
  readonly map: Versioned
  readonly key: unknown
}

/**
 * The changes to a coordinator's state that are not committed to the log yet, oldest first. A position is the number of
 * changes that have been made so far. Each append stores the positions before and after its changes. The append either
 * commits up to the end position or rolls back to the start position. (Kafka uses a SnapshotRegistry for this.)
 *
 * Invariant: for each change in the undo log, the affected map holds exactly one previous value of the key. The map
 * keeps these values in the same order as the changes.
 */
export class UndoLog {
  private readonly changes: Change[] = []
  private first = 0
  private recording = false

  get position(): number {
    return this.first + this.changes.length
  }

  /** Called after loading. From now on, changes are uncommitted until `commit` is called. */
  startRecording(): void {
    this.recording = true
  }

  /** Adds a change to the undo log. Returns true if the map must keep the previous value. */
  note(map: Versioned, key: unknown): boolean {
    if (this.recording) this.changes.push({ map, key })
    return this.recording
  }

  /** Makes all changes before `position` final. */
  commit(position: number): void {
    invariant(position <= this.position, 'the commit position must not exceed the end of the undo log', {
      position,
      end: this.position
    })
    if (position <= this.first) return
    for (const { map, key } of this.changes.splice(0, position - this.first)) map.commitOldest(key)
    this.first = position
  }

  /** Undoes all changes at or after `position`, newest first. */
  rollback(position: number): void {
    invariant(position >= this.first, 'only uncommitted changes can be rolled back', { position, first: this.first })
    while (this.position > position) {
      const { map, key } = this.changes.pop()!
      map.rollbackNewest(key)
    }
  }
}
