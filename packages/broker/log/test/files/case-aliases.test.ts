import { type FileSystem, PartitionIndex, TopicId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { caselessFiles } from '../../../../../test/support/disk/caseless-files.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { type LogIdentity, type LogManager, memoryFileSystem } from '../../src/index.ts'
import { append, flushed, openLogs, runPendingWork, smallLog, valuesOf } from '../support/logs.ts'

const identityOf = (topic: string, serial: number): LogIdentity => ({
  topicId: TopicId(String(serial).padEnd(22, 'A')),
  topic,
  partition: PartitionIndex(0)
})
const [lower, upper] = [identityOf('orders', 1), identityOf('Orders', 2)]

async function write(logs: LogManager, identity: LogIdentity, value = identity.topic): Promise<void> {
  const log = await logs.open(identity, smallLog)
  append(log, [value])
  await flushed(log)
}

const read = async (logs: LogManager, identity: LogIdentity): Promise<string[]> =>
  valuesOf(await logs.open(identity, smallLog))

const directories = async (disk: FileSystem, dir = '/data'): Promise<string[]> =>
  (await disk.list(dir)).filter((name) => /^orders-0/i.test(name) && !name.endsWith('-delete'))

test('a disk that distinguishes case stores both topics under their usual names', async () => {
  const disk = memoryFileSystem()
  const logs = await openLogs(disk)
  for (const identity of [lower, upper]) await write(logs, identity)
  await logs.close()
  expect(await read(await openLogs(disk), upper)).toEqual(['0:Orders'])
  expect(await directories(disk)).toEqual(['Orders-0', 'orders-0'])
})

test('the second topic has an alias until its name is free at a startup', async () => {
  const disk = caselessFiles(memoryFileSystem())
  const logs = await openLogs(disk)
  for (const identity of [lower, upper]) await write(logs, identity)
  expect(await directories(disk)).toEqual(['Orders-0.1-case', 'orders-0'])
  await logs.delete(lower.topicId, lower.partition)
  await logs.close()
  expect(await read(await openLogs(disk), upper)).toEqual(['0:Orders'])
  expect(await directories(disk)).toEqual(['Orders-0'])
})

test('tiered storage and operators get the directory of the alias, not that of the other topic', async () => {
  const disk = caselessFiles(memoryFileSystem())
  const logs = await openLogs(disk)
  await write(logs, lower)
  const log = await logs.open(upper, { ...smallLog, 'segment.bytes': 100 })
  for (const value of ['first', 'second']) append(log, [value])
  expect(log.tier.directory).toBe('/data/Orders-0.1-case')
  await logs.close()
  await disk.remove('/data/Orders-0.1-case/00000000000000000000.log')
  await expect(read(await openLogs(disk), upper)).rejects.toThrow('create the file /data/Orders-0.1-case/accept-loss')
})

test('a log dir with an alias can be copied to a disk that distinguishes case', async () => {
  const disk = memoryFileSystem()
  const logs = await openLogs(caselessFiles(disk))
  for (const identity of [upper, lower]) await write(logs, identity)
  await logs.close()
  const again = await openLogs(disk)
  expect([await read(again, upper), await read(again, lower)]).toEqual([['0:Orders'], ['0:orders']])
})

test('if a release without aliases has recreated the directory, the alias is set aside', async () => {
  const disk = memoryFileSystem()
  const logs = await openLogs(disk)
  await write(logs, upper)
  await logs.close()
  await disk.rename('/data/Orders-0', '/data/Orders-0.1-case')
  await disk.makeDirectory('/data/Orders-0')
  const again = await openLogs(caselessFiles(disk))
  await runPendingWork()
  expect(await again.strayLogs()).toMatchObject([{ partition: 'Orders-0', offsets: { first: 0, last: 0 } }])
})

test('a log can move to a log dir in which its name is taken', async () => {
  const disk = caselessFiles(memoryFileSystem())
  const options = { directories: ['/one', '/two'] }
  const logs = await openLogs(disk, options)
  for (const identity of [lower, upper]) await write(logs, identity)
  expect(await logs.moveReplica(upper, '/one')).toBe(0)
  await runPendingWork()
  expect(await directories(disk, '/one')).toEqual(['Orders-0.1-case', 'orders-0'])
  await write(logs, upper, 'moved')
  await logs.close()
  const again = await openLogs(disk, options)
  expect([await read(again, upper), await read(again, lower)]).toEqual([['0:Orders', '1:moved'], ['0:orders']])
})

test('a name that is too long for an alias is refused, and the other topic keeps its records', async () => {
  const disk = caselessFiles(memoryFileSystem())
  const [first, second] = [identityOf('a'.repeat(249), 1), identityOf('A'.repeat(249), 2)]
  const logs = await openLogs(disk)
  await write(logs, first, 'kept')
  await expect(write(logs, second)).rejects.toThrow('the disk ignores case and the name is too long')
  await logs.delete(second.topicId, second.partition)
  await logs.close()
  expect(await read(await openLogs(disk), first)).toEqual(['0:kept'])
})

describe.each([true, false])('on a disk that ignores case (preserves it: %s)', (preservesCase) => {
  test.each([1, 2, 3, 4])('concurrent creations, deletions and restarts keep topics apart (seed %i)', async (seed) => {
    const random = seededRandom(seed)
    let disk = memoryFileSystem()
    const start = (): Promise<LogManager> =>
      openLogs(caselessFiles(disk, { preservesCase }), { random, 'log.journal.partitions.min': 1 })
    let logs = await start()
    let serial = 0
    const model = new Map<string, { readonly identity: LogIdentity; readonly values: string[] }>()
    const change = async (topic: string): Promise<void> => {
      const { identity, values } = model.get(topic) ?? { identity: identityOf(topic, ++serial), values: [] }
      if (model.delete(topic) && random.int(3) === 0) return logs.delete(identity.topicId, identity.partition)
      model.set(topic, { identity, values: [...values, `${values.length}:${identity.topicId}`] })
      await write(logs, identity, identity.topicId)
    }
    for (let round = 0; round < 20; round++) {
      await Promise.all(['ORDERS', 'orders', 'Orders'].filter(() => random.int(3) > 0).map(change))
      const ending = random.int(3)
      if (ending === 0) await logs.close()
      if (ending < 2) {
        disk = disk.crash()
        logs = await start()
      }
      for (const { identity, values } of model.values()) expect(await read(logs, identity)).toEqual(values)
      expect(await logs.strayLogs()).toEqual([])
    }
  })
})
