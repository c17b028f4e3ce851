import { expect, test } from '@jest/globals'
import { RecordNotes } from '../../src/core/record-notes.ts'

const at = (offset: number) => ({ firstOffset: offset, lastOffset: offset, deliveryCount: 1 })

test('truncates a text to 4 KiB without splitting a character', () => {
  const notes = new RecordNotes([])
  notes.setError(at(0), '€'.repeat(5000))
  expect(notes.textOf(0, 1)).toBe(`${'€'.repeat(1364)}…`)
})

test('forgets the oldest errors when the budget is used up, and finished records do not count toward the budget', () => {
  const notes = new RecordNotes([])
  const text = 'x'.repeat(4096)
  notes.setError(at(0), 'oldest')
  for (let offset = 1; offset < 2000; offset++) {
    notes.setError(at(offset), text)
    notes.forget(at(offset))
  }
  expect(notes.textOf(0, 1)).toBe('oldest')
  notes.setError({ ...at(1), lastOffset: 2000 }, text)
  expect([notes.textOf(0, 1), notes.textOf(2000, 1)]).toEqual([undefined, text])
})
