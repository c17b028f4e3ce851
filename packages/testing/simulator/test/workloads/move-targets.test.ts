import { expect, test } from '@jest/globals'
import { MoveTargets } from '../../src/workloads/moves/move-targets.ts'

const allowed = (targets: MoveTargets, ...replicas: number[][]): boolean[] =>
  replicas.map((each) => targets.allows(each))

test('a reassigned partition must end up on exactly the requested replicas', () => {
  const targets = new MoveTargets([1, 2, 3])
  expect(allowed(targets, [1, 2, 3], [3, 2, 1])).toEqual([true, false])
  targets.accepted([[4, 2, 3]])
  expect(allowed(targets, [1, 2, 3], [4, 2, 3], [2, 3, 4])).toEqual([false, true, false])
  targets.accepted([[4, 1]])
  expect(allowed(targets, [4, 2, 3], [4, 1])).toEqual([false, true])
})

test('either of two concurrent requests may take effect last', () => {
  const targets = new MoveTargets([1, 2, 3])
  targets.accepted([[4], [5]])
  expect(allowed(targets, [1, 2, 3], [4], [5])).toEqual([false, true, true])
})

test('a cancellation restores one of the earlier replica sets', () => {
  const targets = new MoveTargets([1, 2, 3])
  targets.accepted([[4, 2, 3]])
  targets.accepted([null])
  expect(allowed(targets, [1, 2, 3], [4, 2, 3], [1])).toEqual([true, true, false])
})

test('a request that got no response may take effect late, even after other requests', () => {
  const targets = new MoveTargets([1, 2, 3])
  targets.unanswered([4])
  expect(allowed(targets, [1, 2, 3], [4], [5])).toEqual([true, true, false])
  targets.accepted([[5]])
  expect(allowed(targets, [1, 2, 3], [4], [5])).toEqual([false, true, true])
  targets.unanswered(null)
  expect(allowed(targets, [1, 2, 3], [4], [5], [6])).toEqual([true, true, true, false])
})
