import { describe, expect, test } from '@jest/globals'
import { descriptorWarning, planDescriptors } from '../../src/node/plan-descriptors.ts'

describe('the file descriptor plan', () => {
  test.each([
    [256, 1, 70, 70],
    [1024, 1, 454, 454],
    [1024, 4, 430, 430],
    [65_536, 2, 1024, 63_430],
    [Infinity, 1, 1024, Infinity]
  ])(
    'given %d descriptors and %d log directories, allocates %d to partition files and %d to clients',
    (limit, dirs, logFiles, connections) => {
      expect(planDescriptors(limit, { logDirs: dirs })).toEqual({ limit, logFiles, connections })
    }
  )

  test("reserves descriptors for a bucket's connections and cache", () => {
    expect(planDescriptors(1024, { logDirs: 1, hasTier: true })).toMatchObject({ logFiles: 422, connections: 422 })
  })

  test('warns at startup and suggests a higher limit if the limit is too low for the number of partitions', () => {
    const there = { partitions: 500, logDirs: 1 }
    const warning = descriptorWarning(planDescriptors(256, { logDirs: 1 }), there)
    expect(warning).toMatch(
      /limit of 256 open files .* low for 500 partitions: .* only 70 client connections .* at least 1116,/
    )
    expect(descriptorWarning(planDescriptors(1116, { logDirs: 1 }), there)).toBeUndefined()
    expect(descriptorWarning(planDescriptors(256, { logDirs: 1 }), { partitions: 40, logDirs: 1 })).toBeUndefined()
    expect(
      descriptorWarning(planDescriptors(100_000, { logDirs: 1 }), { partitions: 50_000, logDirs: 1 })
    ).toBeUndefined()
  })
})
