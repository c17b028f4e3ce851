import { afterEach, expect, jest, test } from '@jest/globals'
import { allocateHugePage } from '../../src/io/huge-pages.ts'

afterEach(() => void jest.restoreAllMocks())

test('allocateHugePage returns undefined if node:ffi has changed its API', () => {
  const functions = { aligned_alloc: () => 1n << 21n, madvise: () => 0 }
  const withoutToBuffer = { dlopen: () => ({ functions }) }
  jest.spyOn(process, 'getBuiltinModule').mockReturnValue(withoutToBuffer)
  expect(allocateHugePage()).toBeUndefined()
})
