import { expect, test } from '@jest/globals'
import { noMetrics, PartitionIndex, type Metrics } from '@gregor/base'
import { memoryFileSystem } from '../src/index.ts'
import { append, openLogs, orders, smallLog } from './support/logs.ts'

function recordedGauges(): { metrics: Metrics; values: Map<string, number>; scrape: () => void } {
  const values = new Map<string, number>()
  const collectors: (() => void)[] = []
  const key = (name: string, labels: object = {}): string => [name, ...Object.values(labels)].join(' ')
  const metrics: Metrics = {
    ...noMetrics,
    gauge: ({ name }, labels) => ({ set: (value) => void values.set(key(name, labels), value) }),
    remove: ({ name }, labels) => void values.delete(key(name, labels)),
    onScrape: (collect) => void collectors.push(collect)
  }
  const scrape = (): void => {
    for (const collect of collectors) collect()
  }
  return { metrics, values, scrape }
}

test('metrics.partitions.max: only this many logs get their own series, and the rest are only counted', async () => {
  const { metrics, values, scrape } = recordedGauges()
  const logs = await openLogs(memoryFileSystem(), { metrics, 'metrics.partitions.max': 2 })
  const identities = [0, 1, 2].map((index) => ({ ...orders, partition: PartitionIndex(index) }))
  for (const identity of identities) append(await logs.open(identity, smallLog), ['a', 'b'])
  const look = (): string[] => {
    scrape()
    return [...values.keys()].filter((series) => series.startsWith('kafka_log_log_logendoffset')).sort()
  }
  const series = (index: number): string => `kafka_log_log_logendoffset ${orders.topic} ${index}`
  expect(look()).toEqual([series(0), series(1)])
  expect(values.get(series(0))).toBe(2)
  expect(values.get('gregor_log_partitions_without_series')).toBe(1)
  // Free a slot for the next log.
  await logs.delete(orders.topicId, PartitionIndex(0))
  expect(look()).toEqual([series(1), series(2)])
  expect(values.get('gregor_log_partitions_without_series')).toBe(0)
  await logs.close()
})

test('a log that is rejected at startup counts as failed until it is replaced or deleted', async () => {
  const disk = memoryFileSystem()
  await disk.makeDirectory('/data/orders-0')
  await disk.replaceFile('/data/orders-0/damaged.txt', 'a flipped bit')
  const { metrics, values, scrape } = recordedGauges()
  const logs = await openLogs(disk, { metrics })
  const failed = (): number | undefined => {
    scrape()
    return values.get('gregor_log_failed')
  }
  const removed = { ...orders, partition: PartitionIndex(1) }
  await expect(logs.open(orders, smallLog)).rejects.toThrow('a flipped bit')
  await expect(logs.open(removed, smallLog, { mustBeComplete: true })).rejects.toThrow('is missing')
  expect(failed()).toBe(2)
  await logs.open(removed, smallLog)
  expect(failed()).toBe(1)
  await logs.delete(orders.topicId, orders.partition)
  expect(failed()).toBe(0)
})
