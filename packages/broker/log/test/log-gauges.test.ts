import { describe, expect, test } from '@jest/globals'
import { noMetrics, PartitionIndex, type Metrics } from '@gregor/base'
import { memoryFileSystem } from '../src/index.ts'
import { append, at, openLogs, orders, smallLog } from './support/logs.ts'
import { pass } from './support/pass-time.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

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

describe('gregor_log_with_missing_records', () => {
  const directory = '/data/orders-0'
  const config = { ...smallLog, 'segment.bytes': 700 }

  /** Writes a log with several segments, and reopens it. `isRemoved` removes the second segment in between. */
  async function reopened({ isRemoved = false, policy = 'delete' as 'delete' | 'compact' }) {
    const disk = memoryFileSystem()
    const before = await openLogs(disk)
    const written = await before.open(orders, config)
    for (let index = 0; index < 30; index++) append(written, [`value ${index}`])
    await before.close()
    const [, second, third] = (await disk.list(directory)).filter((name) => name.endsWith('.log'))
    if (isRemoved) {
      for (const name of await disk.list(directory))
        if (name.startsWith(second!.slice(0, 20)) || name === 'manifest.tmp') await disk.remove(`${directory}/${name}`)
    }
    const { metrics, values, scrape } = recordedGauges()
    const time = new ManualTime()
    const logs = await openLogs(disk, { metrics, time, 'log.scrub.bytes.per.second': 1 << 20 })
    const log = await logs.open(orders, { ...config, 'cleanup.policy': [policy] })
    const gauge = (): number | undefined => {
      scrape()
      return values.get('gregor_log_with_missing_records')
    }
    const scrub = (): Promise<void> => pass(time, 30_000)
    const [from, end] = [Number.parseInt(second!, 10), Number.parseInt(third!, 10)]
    return { disk, log, gauge, scrub, second: { path: `${directory}/${second}`, from, end } }
  }

  test.each([
    ['an intact log', 0, {}],
    ['a log without its second segment', 1, { isRemoved: true }],
    ['a compacted log with a gap', 0, { isRemoved: true, policy: 'compact' }]
  ] as const)('after a scrub of %s, the value is %i', async (_, expected, options) => {
    const { gauge, scrub } = await reopened(options)
    await scrub()
    expect(gauge()).toBe(expected)
  })

  test.each([
    ['EIO', 1],
    ['ENOMEM', 0]
  ])('after the scrubber gets %s for a segment, the value is %i', async (code, expected) => {
    const { disk, gauge, scrub, second } = await reopened({})
    let failures = 0
    disk.intercept(({ kind, path }) => {
      if (kind === 'read' && path === second.path && failures++ === 0) throw Object.assign(new Error(code), { code })
    })
    await scrub()
    expect(failures).toBeGreaterThan(0)
    expect(gauge()).toBe(expected)
  })

  test('does not count a segment that is removed while the log is open, because the log fails', async () => {
    const { disk, log, gauge, scrub, second } = await reopened({})
    await disk.remove(second.path)
    await scrub()
    expect(log.failure?.message).toContain(`${second.path} is missing`)
    expect(gauge()).toBe(0)
  })

  test('counts a removed segment that a read for a follower reaches before the scrubber does', async () => {
    const { log, gauge, scrub, second } = await reopened({ isRemoved: true })
    await log.read(at(second.from), { upTo: at(30), maxBytes: 1 << 20, minOneBatch: true, checkCrc: true })
    await scrub()
    expect(gauge()).toBe(1)
  })

  test('counts a log until its start offset has passed the last missing record', async () => {
    const { log, gauge, scrub, second } = await reopened({ isRemoved: true })
    await scrub()
    await log.setLogStartOffset(at(second.end - 1))
    expect(gauge()).toBe(1)
    await log.setLogStartOffset(at(second.end))
    expect(gauge()).toBe(0)
  })

  test('counts a log until it is truncated to an offset before the gap', async () => {
    const { log, gauge, scrub, second } = await reopened({ isRemoved: true })
    await scrub()
    await log.truncateTo(at(second.end + 1))
    expect(gauge()).toBe(1)
    await log.truncateTo(at(second.from - 1))
    expect(gauge()).toBe(0)
  })
})
