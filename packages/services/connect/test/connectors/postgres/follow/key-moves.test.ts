import { expect, test } from '@jest/globals'
import { KeyMoves } from '../../../../src/connectors/postgres/follow/key-moves.ts'
import type { Relation } from '../../../../src/connectors/postgres/pgoutput.ts'

const relation = { columns: [{ name: 'id' }] } as unknown as Relation

test.each([
  ['1>2 2>3', true],
  ['>1 1>', true],
  ['2>3 1>2', false],
  ['1> >1 1>1', false]
])('the moves %s reuse a key: %s', (moves, isReused) => {
  const keyMoves = new KeyMoves()
  const results = moves.split(' ').map((move) => {
    const [before, after] = move.split('>').map((key) => (key ? [key] : null))
    return keyMoves.reusesKey({ tag: 'UPDATE', lsn: 0, oid: 0, before: before!, after: after! }, relation, ['id'])
  })
  expect(results.includes(true)).toBe(isReused)
})
