import { noteBytes, NOTES_BYTES_MAX, type RecordNote } from '../share-states.ts'
import { isDoneAt, type Ranges } from './ranges.ts'

/** Returns the current note of each unfinished record, oldest first. The notes may be in any order. */
export function mergeNotes(notes: readonly RecordNote[], ranges: Ranges, startOffset: number): readonly RecordNote[] {
  if (notes.length === 0) return notes
  const kept = new Map<number, RecordNote>()
  let bytes = 0
  for (const note of notes.toSorted((one, other) => other.revision - one.revision)) {
    const { offset } = note
    if (offset < startOffset || kept.has(offset) || isDoneAt(ranges, offset)) continue
    bytes += noteBytes(note)
    if (bytes > NOTES_BYTES_MAX) break
    kept.set(offset, note)
  }
  return [...kept.values()].toReversed()
}
