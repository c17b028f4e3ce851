import { describe, expect, test } from '@jest/globals'
import {
  deletedDirectory,
  isDeletedDirectory,
  offsetFileName,
  parseOffsetFileName,
  parsePartitionDirectory,
  partitionDirectory
} from '../src/layout.ts'

describe('directory names', () => {
  test('consist of the topic name and the partition number', () => {
    expect(partitionDirectory('my-topic.v2', 3)).toBe('my-topic.v2-3')
    expect(parsePartitionDirectory('my-topic.v2-3')).toEqual({ topic: 'my-topic.v2', partition: 3 })
    expect(parsePartitionDirectory('a-1-2')).toEqual({ topic: 'a-1', partition: 2 })
  })

  test.each(['', '.', '..', '../x', 'a/b', 'a\0b', 'ä', 'a b', 'x'.repeat(250)])(
    'are never built from the topic name %j',
    (topic) => {
      expect(() => partitionDirectory(topic, 0)).toThrow(/not a valid partition name/)
    }
  )

  test.each(['orders', 'orders-', 'orders-x', '.lock', 'orders-0.abc-delete', 'orders-0.abc-stray'])(
    '%s is not parsed as a partition directory',
    (name) => expect(parsePartitionDirectory(name)).toBeUndefined()
  )

  test('get a suffix when the partition is deleted, but stay within the file name limit', () => {
    const name = deletedDirectory(partitionDirectory('x'.repeat(249), 123), 'MkU3OEVBNTcwNTJENDM2Qg')
    expect(name.length).toBeLessThanOrEqual(255)
    expect(isDeletedDirectory(name)).toBe(true)
    expect(isDeletedDirectory('orders-0')).toBe(false)
  })
})

test('file names sort in offset order', () => {
  expect(offsetFileName(1802, '.log')).toBe('00000000000000001802.log')
  expect(parseOffsetFileName('00000000000000001802.log', '.log')).toBe(1802)
  expect(parseOffsetFileName('00000000000000001802.log.deleted', '.log')).toBeUndefined()
  expect(parseOffsetFileName('leader-epoch-checkpoint', '.log')).toBeUndefined()
})
