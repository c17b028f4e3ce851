import { expect, test } from '@jest/globals'
import { Fields } from '../../src/fields.ts'
import { movesIn, requireUnmoved } from '../../src/groups/moves.ts'

const place = { topic: 'orders', partition: 0 }

test.each([
  [5, [6], 'was 5 and is 6 now'],
  [null, [0], 'was none and is 0 now'],
  [0, [], 'was 0 and is none now']
])('a move from %j is refused when the group is at %j', (from, offsets, message) => {
  const committed = offsets.map((offset) => ({ ...place, offset }))
  expect(() => requireUnmoved([{ ...place, from, to: 1 }], committed)).toThrow(message)
})

test('other partitions may move meanwhile', () => {
  const committed = [
    { ...place, offset: 5 },
    { ...place, partition: 1, offset: 9 }
  ]
  expect(() => requireUnmoved([{ ...place, from: 5, to: 1 }], committed)).not.toThrow()
})

test('a partition cannot move to two places', () => {
  const moves = [
    { ...place, to: '1' },
    { ...place, to: '2' }
  ]
  expect(() => movesIn(new Fields({ moves }, 'The body'))).toThrow('each partition once')
})
