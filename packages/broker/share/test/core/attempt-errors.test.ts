import { expect, test } from '@jest/globals'
import { AttemptErrors } from '../../src/core/attempt-errors.ts'

const at = (offset: number) => ({ firstOffset: offset, lastOffset: offset, deliveryCount: 1 })

test('truncates a text to 4 KiB without splitting a character', () => {
  const errors = new AttemptErrors()
  errors.set(at(0), '€'.repeat(5000))
  expect(errors.textOf(0, 1)).toBe(`${'€'.repeat(1364)}…`)
})

test('forgets the oldest errors when the budget is used up, and finished records do not count toward the budget', () => {
  const errors = new AttemptErrors()
  const text = 'x'.repeat(4096)
  errors.set(at(0), 'oldest')
  for (let offset = 1; offset < 2000; offset++) {
    errors.set(at(offset), text)
    errors.forget(at(offset))
  }
  expect(errors.textOf(0, 1)).toBe('oldest')
  errors.set({ ...at(1), lastOffset: 2000 }, text)
  expect([errors.textOf(0, 1), errors.textOf(2000, 1)]).toEqual([undefined, text])
})
