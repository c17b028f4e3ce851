import { expect, test } from '@jest/globals'
import { diskCapacity } from '../../src/health/disk-capacity.ts'

test.each([
  ['excludes reserved blocks', 75, 95],
  ['is the free space if nothing is used', 0, 20],
  ['is the whole disk if the used space is null', null, 100],
  ['is the whole disk if the used space is not reported', undefined, 100],
  ['never exceeds the disk, even if the sizes were measured at different times', 85, 100]
])('the capacity %s', (_, usedBytes, expected) => {
  expect(diskCapacity({ freeBytes: 20, usedBytes, totalBytes: 100 })).toBe(expected)
})
