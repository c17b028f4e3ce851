import { describe, expect, test } from '@jest/globals'
import {
  formatCleanShutdown,
  formatEpochCheckpoint,
  formatOffsetCheckpoint,
  formatPartitionMetadata,
  parseCleanShutdown,
  parseEpochCheckpoint,
  parseOffsetCheckpoint,
  parsePartitionMetadata
} from '../src/checkpoint.ts'
import { at, epoch } from './support/logs.ts'

describe('checkpoint files', () => {
  test('store one topic, partition and offset per line', () => {
    const text = '0\n3\norders 0 15\nmy-topic.v2_x 12 9007199254740991\n#checksum 0 2439192103\n'
    const offsets = new Map([
      ['orders-0', at(15)],
      ['my-topic.v2_x-12', at(Number.MAX_SAFE_INTEGER)]
    ])
    expect(formatOffsetCheckpoint(offsets)).toBe(text)
    expect(parseOffsetCheckpoint(text)).toEqual(offsets)
  })

  test('are accepted without a checksum, because Kafka and earlier versions write none', () => {
    expect(parseOffsetCheckpoint('0\n1\norders 0 15\n')).toEqual(new Map([['orders-0', at(15)]]))
  })

  test('never yield wrong offsets after a bit flip or truncation', () => {
    const offsets = new Map(['orders-0', 'orders-1', 'clicks-0'].map((name, index) => [name, at(1234 * index)]))
    const whole = Buffer.from(formatOffsetCheckpoint(offsets), 'latin1')
    const damaged = Array.from(whole, (byte, index) => {
      const changed = Buffer.from(whole)
      changed[index] = byte ^ (1 << (index % 7))
      return [changed, whole.subarray(0, index)]
    }).flat()
    for (const content of damaged) {
      const found = parseOffsetCheckpoint(content.toString('latin1'))
      if (found === undefined) continue
      for (const [name, offset] of offsets) expect([name, found.get(name)]).toEqual([name, offset])
    }
  })

  test('store one leader epoch and its start offset per line', () => {
    const entries = [
      { epoch: epoch(0), startOffset: at(0) },
      { epoch: epoch(7), startOffset: at(120) }
    ]
    expect(formatEpochCheckpoint(entries)).toBe('0\n2\n0 0\n7 120\n')
    expect(parseEpochCheckpoint('0\n2\n0 0\n7 120\n')).toEqual(entries)
    expect(parseEpochCheckpoint('0\n0\n')).toEqual([])
  })

  test.each([
    ['', 'nothing'],
    ['1\n0\n', 'a later version'],
    ['0\n2\norders 0 15\n', 'fewer lines than counted'],
    ['0\n1\norders 0\n', 'a missing column'],
    ['0\n1\norders 0 x\n', 'no number'],
    ['0\n1\norders 0 -1\n', 'a negative offset'],
    ['0\n1\norders 0 99999999999999999999\n', 'an offset out of range']
  ])('are ignored if they contain %j (%s)', (text) => {
    expect(parseOffsetCheckpoint(text)).toBeUndefined()
  })
})

test('partition.metadata holds the topic id', () => {
  expect(formatPartitionMetadata('MkU3OEVBNTcwNTJENDM2Qg')).toBe('version: 0\ntopic_id: MkU3OEVBNTcwNTJENDM2Qg')
  expect(parsePartitionMetadata('version: 0\ntopic_id: MkU3OEVBNTcwNTJENDM2Qg\n')).toBe('MkU3OEVBNTcwNTJENDM2Qg')
  expect(parsePartitionMetadata('version: 1\ntopic_id: MkU3OEVBNTcwNTJENDM2Qg')).toBeUndefined()
})

test('the clean-shutdown marker holds the broker epoch, and an empty marker from an older version is read as -1', () => {
  expect(formatCleanShutdown(42)).toBe('{"version":0,"brokerEpoch":42}')
  expect(parseCleanShutdown('{"version":0,"brokerEpoch":42}')).toBe(42)
  expect(parseCleanShutdown('')).toBe(-1)
})
