import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { UndoLog } from '../../src/runtime/undo-log.ts'
import { VersionedMap } from '../../src/runtime/versioned-map.ts'

function recordingMap(): { undoLog: UndoLog; map: VersionedMap<string, number> } {
  const undoLog = new UndoLog()
  const map = new VersionedMap<string, number>(undoLog)
  undoLog.startRecording()
  return { undoLog, map }
}

const asObject = (entries: Iterable<[string, number]>): Record<string, number> =>
  Object.fromEntries([...entries].sort(([left], [right]) => left.localeCompare(right)))

describe('a versioned map', () => {
  test('shows new values immediately and keeps the committed ones readable', () => {
    const { undoLog, map } = recordingMap()
    map.set('a', 1)
    expect(map.get('a')).toBe(1)
    expect(map.committed('a')).toBeUndefined()
    undoLog.commit(undoLog.position)
    map.set('a', 2)
    expect(map.get('a')).toBe(2)
    expect(map.committed('a')).toBe(1)
    map.delete('a')
    expect(map.has('a')).toBe(false)
    expect(asObject(map.committedEntries())).toEqual({ a: 1 })
  })

  test('treats a write as committed if it happened before recording started', () => {
    const undoLog = new UndoLog()
    const map = new VersionedMap<string, number>(undoLog)
    map.set('a', 1)
    undoLog.startRecording()
    expect(map.committed('a')).toBe(1)
    expect(undoLog.position).toBe(0)
  })

  test('can roll back to the start of an append, and can commit only up to the end of an append', () => {
    const { undoLog, map } = recordingMap()
    map.set('a', 1)
    const afterFirst = undoLog.position
    map.set('a', 2)
    map.set('b', 3)
    undoLog.commit(afterFirst)
    expect(map.committed('a')).toBe(1)
    undoLog.rollback(afterFirst)
    expect(asObject(map.entries())).toEqual({ a: 1 })
    expect(map.isVacant).toBe(false)
  })

  test('is vacant only if no rollback can restore an entry', () => {
    const { undoLog, map } = recordingMap()
    map.set('a', 1)
    undoLog.commit(undoLog.position)
    map.delete('a')
    expect(map.size).toBe(0)
    expect(map.isVacant).toBe(false)
    undoLog.commit(undoLog.position)
    expect(map.isVacant).toBe(true)
  })

  test('keeps the latest and the committed values separate for any sequence of operations', () => {
    const change = fc.record({
      key: fc.constantFrom('a', 'b', 'c'),
      value: fc.option(fc.nat(9)),
      outcome: fc.constantFrom('nothing', 'nothing', 'commit oldest', 'roll newest back')
    })
    fc.assert(
      fc.property(fc.array(change, { maxLength: 60 }), (history) => {
        const { undoLog, map } = recordingMap()
        let committed: Record<string, number> = {}
        /** The state after each uncommitted append, oldest first. */
        let pending: { end: number; state: Record<string, number> }[] = []
        for (const { key, value, outcome } of history) {
          if (value === null) map.delete(key)
          else map.set(key, value)
          pending.push({ end: undoLog.position, state: asObject(map.entries()) })
          if (outcome === 'commit oldest') {
            const oldest = pending.shift()!
            undoLog.commit(oldest.end)
            committed = oldest.state
          } else if (outcome === 'roll newest back') {
            pending = pending.slice(0, -1)
            undoLog.rollback(pending.at(-1)?.end ?? undoLog.position - 1)
          }
          expect(asObject(map.entries())).toEqual(pending.at(-1)?.state ?? committed)
          expect(asObject(map.committedEntries())).toEqual(committed)
          for (const name of ['a', 'b', 'c']) expect(map.committed(name)).toBe(committed[name])
        }
      })
    )
  })
})
