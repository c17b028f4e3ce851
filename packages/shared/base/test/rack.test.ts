import { expect, test } from '@jest/globals'
import { isBarelyEnough, isEnoughInSync, rankOfRack, siteOfRack, siteRuleOf, staying } from '../src/index.ts'

test.each([
  ['paris/2', 'paris'],
  ['paris/2/row-7', 'paris'],
  ['paris', 'paris'],
  ['paris/', 'paris'],
  ['/paris/2', '/paris'],
  ['/default-rack', '/default-rack']
])('the rack %s is in the site %s', (rack, site) => {
  expect(siteOfRack(rack)).toBe(site)
})

test('ranks a rack by the first entry that names the rack or its site', () => {
  const racks = ['a/2', 'a/1', 'b', 'b/1', 'ab/1', undefined]
  expect(racks.map((rack) => rankOfRack(['a/2', 'b', 'a'], rack))).toEqual([0, 2, 1, 1, 3, 3])
})

const image = { brokers: new Map(['a/1', 'a/2', 'b/1', 'c', undefined].map((rack, index) => [index + 1, { rack }])) }

test('counts sites rather than zones, and does not count a broker without a rack', () => {
  const rule = siteRuleOf(image, 2, staying([1, 2, 3, 4, 5]))
  const isrs = [[1, 2], [1, 5], [1, 3], [4, 2], [], [1, 2, 5]]
  expect(isrs.map((isr) => isEnoughInSync(isr, 1, rule))).toEqual([false, false, true, true, false, false])
  expect(isEnoughInSync([1, 3], 3, rule)).toBe(false)
  expect(
    [
      [1, 2],
      [1, 2, 3],
      [1, 3, 4]
    ].map((isr) => isBarelyEnough(isr, 2, rule))
  ).toEqual([false, true, false])
})

test('caps the minimum at the number of sites with a replica, using the smaller of the counts before and after a reassignment', () => {
  expect(siteRuleOf(image, 3, staying([1, 2, 3]))?.needed).toBe(2)
  expect(siteRuleOf(image, 2, staying([1, 2, 5]))).toBeUndefined()
  expect(siteRuleOf(image, 3, { original: [1, 2, 3], target: [1, 3, 4] })?.needed).toBe(2)
})
