import { expect, test } from '@jest/globals'
import { MoveTargets } from '../../src/workloads/moves/move-targets.ts'

const allowed = (targets: MoveTargets, ...replicas: number[][]): boolean[] =>
  replicas.map((each) => targets.allows(each))

test('a partition that was asked to move is there in the end, and nowhere else', () => {
  const targets = new MoveTargets([1, 2, 3])
  expect(allowed(targets, [1, 2, 3], [3, 2, 1])).toEqual([true, false])
  targets.accepted([[4, 2, 3]])
  expect(allowed(targets, [1, 2, 3], [4, 2, 3], [2, 3, 4])).toEqual([false, true, false])
  targets.accepted([[4, 1]])
  expect(allowed(targets, [4, 2, 3], [4, 1])).toEqual([false, true])
})

test('of two requests at the same time, either may be the last', () => {
  const targets = new MoveTargets([1, 2, 3])
  targets.accepted([[4], [5]])
  expect(allowed(targets, [1, 2, 3], [4], [5])).toEqual([false, true, true])
})

test('a cancellation returns to one of the earlier places', () => {
  const targets = new MoveTargets([1, 2, 3])
  targets.accepted([[4, 2, 3]])
  targets.accepted([null])
  expect(allowed(targets, [1, 2, 3], [4, 2, 3], [1])).toEqual([true, true, false])
})

test('a request without an answer may be carried out later, also after others', () => {
  const targets = new MoveTargets([1, 2, 3])
  targets.unanswered([4])
  expect(allowed(targets, [1, 2, 3], [4], [5])).toEqual([true, true, false])
  targets.accepted([[5]])
  expect(allowed(targets, [1, 2, 3], [4], [5])).toEqual([false, true, true])
  targets.unanswered(null)
  expect(allowed(targets, [1, 2, 3], [4], [5], [6])).toEqual([true, true, true, false])
})
