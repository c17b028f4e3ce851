import { invariant } from '@gregor/base'
import type { UndoLog } from './undo-log.ts'

/**
 * A map that shows uncommitted values to request handlers and committed values to clients, like Kafka's
 * TimelineHashMap. A key uses extra memory only while it has uncommitted changes.
 */
export class VersionedMap<Key, Value> {
  private readonly undoLog: UndoLog
  private readonly newest = new Map<Key, Value>()
  /** For each key with uncommitted changes, holds its value before each change, starting with the committed value. */
  private readonly previous = new Map<Key, (Value | undefined)[]>()

  constructor(undoLog: UndoLog) {
    this.undoLog = undoLog
  }

  get size(): number {
    return this.newest.size
  }

  /** Whether the map is empty and would still be empty after a rollback. */
  get isVacant(): boolean {
    return this.newest.size === 0 && this.previous.size === 0
  }

  has(key: Key): boolean {
    return this.newest.has(key)
  }

  /** Returns the latest value, whether or not it is committed. */
  get(key: Key): Value | undefined {
    return this.newest.get(key)
  }

  committed(key: Key): Value | undefined {
    const previous = this.previous.get(key)
    return previous === undefined ? this.newest.get(key) : previous[0]
  }

  entries(): MapIterator<[Key, Value]> {
    return this.newest.entries()
  }

  keys(): MapIterator<Key> {
    return this.newest.keys()
  }

  /** Iterates over the committed values. Keys with uncommitted changes come last. */
  *committedEntries(): Generator<[Key, Value]> {
    for (const [key, value] of this.newest) if (!this.previous.has(key)) yield [key, value]
    for (const [key, [value]] of this.previous) if (value !== undefined) yield [key, value]
  }

  set(key: Key, value: Value): void {
    this.remember(key)
    this.newest.set(key, value)
  }

  delete(key: Key): void {
    this.remember(key)
    this.newest.delete(key)
  }

  /** Called by the undo log only. */
  commitOldest(key: Key): void {
    const previous = this.previous.get(key)
    invariant(previous !== undefined, 'the previous value must have been saved for a change that is being committed')
    if (previous.length === 1) this.previous.delete(key)
    else previous.shift()
  }

  /** Called by the undo log only. */
  rollbackNewest(key: Key): void {
    const previous = this.previous.get(key)
    invariant(previous !== undefined, 'the previous value must have been saved for a change that is being rolled back')
    const value = previous.pop()
    if (previous.length === 0) this.previous.delete(key)
    if (value === undefined) this.newest.delete(key)
    else this.newest.set(key, value)
  }

  private remember(key: Key): void {
    if (!this.undoLog.note(this, key)) return
    const value = this.newest.get(key)
    const previous = this.previous.get(key)
    if (previous === undefined) this.previous.set(key, [value])
    else previous.push(value)
  }
}
