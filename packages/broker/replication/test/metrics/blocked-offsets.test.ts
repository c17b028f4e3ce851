import { expect, test } from '@jest/globals'
import type { HostedPartitions } from '../../src/hosted-partitions.ts'
import { keepBlockedOffsets } from '../../src/metrics/blocked-offsets.ts'
import { recordingMetrics } from '../support/recording-metrics.ts'

function leaderOf(count: number) {
  const { metrics, values, scrape } = recordingMetrics()
  const partitions = Array.from({ length: count }, (_, index) => ({
    identity: { topic: 'orders' },
    index,
    leader: {} as object | undefined,
    log: { lastStableOffset: 5, highWatermark: 9 }
  }))
  keepBlockedOffsets(metrics, { all: () => partitions } as unknown as HostedPartitions)
  const offsets = () => {
    scrape()
    return Object.fromEntries([...values].map(([series, offset]) => [series.split(' ').at(-1)!, offset]))
  }
  return { partitions, offsets }
}

test('a partition has a series only while this broker leads it and a transaction blocks it', () => {
  const { partitions, offsets } = leaderOf(4)
  expect(offsets()).toEqual({ 0: 5, 1: 5, 2: 5, 3: 5 })
  partitions[0]!.log.lastStableOffset = 7
  partitions[1]!.log.lastStableOffset = 9
  partitions[2]!.leader = undefined
  partitions.pop()
  expect(offsets()).toEqual({ 0: 7 })
})

test('a hanging transaction is reported even if thousands of other partitions have healthy open transactions', () => {
  const { partitions, offsets } = leaderOf(3000)
  offsets()
  for (const next of [6, 7, 8]) {
    for (const { log } of partitions.slice(0, -1)) log.lastStableOffset = next
    const reported = offsets()
    expect(reported).toMatchObject({ 2999: 5 })
    expect(Object.keys(reported)).toHaveLength(100)
  }
})
