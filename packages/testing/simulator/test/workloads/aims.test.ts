import { expect, test } from '@jest/globals'
import { Aims } from '../../src/workloads/moves/aims.ts'

const allowed = (aims: Aims, ...replicas: number[][]): boolean[] => replicas.map((each) => aims.allows(each))

test('a partition that was asked to move is there in the end, and nowhere else', () => {
  const aims = new Aims([1, 2, 3])
  expect(allowed(aims, [1, 2, 3], [3, 2, 1])).toEqual([true, false])
  aims.accepted([[4, 2, 3]])
  expect(allowed(aims, [1, 2, 3], [4, 2, 3], [2, 3, 4])).toEqual([false, true, false])
  aims.accepted([[4, 1]])
  expect(allowed(aims, [4, 2, 3], [4, 1])).toEqual([false, true])
})

test('of two requests at the same time, either may be the last', () => {
  const aims = new Aims([1, 2, 3])
  aims.accepted([[4], [5]])
  expect(allowed(aims, [1, 2, 3], [4], [5])).toEqual([false, true, true])
})

test('a cancellation returns to one of the earlier places', () => {
  const aims = new Aims([1, 2, 3])
  aims.accepted([[4, 2, 3]])
  aims.accepted([null])
  expect(allowed(aims, [1, 2, 3], [4, 2, 3], [1])).toEqual([true, true, false])
})

test('a request without an answer may be carried out later, also after others', () => {
  const aims = new Aims([1, 2, 3])
  aims.unanswered([4])
  expect(allowed(aims, [1, 2, 3], [4], [5])).toEqual([true, true, false])
  aims.accepted([[5]])
  expect(allowed(aims, [1, 2, 3], [4], [5])).toEqual([false, true, true])
  aims.unanswered(null)
  expect(allowed(aims, [1, 2, 3], [4], [5], [6])).toEqual([true, true, true, false])
})
