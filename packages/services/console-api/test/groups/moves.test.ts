import { expect, test } from '@jest/globals'
import { movesIn, requireUnmoved } from '../../src/groups/moves.ts'

const place = { topic: 'orders', partition: 0 }

test.each([
  [5, [6], 'was 5 and is now 6'],
  [null, [0], 'was none and is now 0'],
  [0, [], 'was 0 and is now none']
])("moving an offset from %j is rejected if the group's committed offset is now %j", (from, offsets, message) => {
  const committed = offsets.map((offset) => ({ ...place, offset }))
  expect(() => requireUnmoved([{ ...place, from, to: 1 }], committed)).toThrow(message)
})

test('a move is still allowed if the offsets of other partitions changed after the preview', () => {
  const committed = [
    { ...place, offset: 5 },
    { ...place, partition: 1, offset: 9 }
  ]
  expect(() => requireUnmoved([{ ...place, from: 5, to: 1 }], committed)).not.toThrow()
})

test('rejects two moves for the same partition', () => {
  const moves = [
    { ...place, to: 1 },
    { ...place, to: 2 }
  ]
  expect(() => movesIn({ moves })).toThrow('must not list a partition twice')
})
