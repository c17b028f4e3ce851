import { describe, expect, test } from '@jest/globals'
import type { MemoryFileSystem } from '@gregor/log'
import { kinds, recoveryRecords } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { recordingLogger } from './support/recording-logger.ts'
import { p0, SimCluster, type SimClusterOptions, topic, topicId, valuesOf } from './support/sim-cluster.ts'

const directory = '/data/orders-0'
/** Enough records of 1 KB for three segments. */
const RECORDS = 150
const CHECKPOINT_MS = 6_000

async function removeFiles(disk: MemoryFileSystem, select: (names: string[]) => string[]): Promise<void> {
  for (const name of select(await disk.list(directory))) await disk.remove(`${directory}/${name}`)
  await disk.syncDirectory(directory)
}

const segmentsOf = (names: string[]): string[] => names.filter((name) => name.endsWith('.log'))

const losses = {
  'its directory': async (disk) => {
    await disk.removeDirectory(directory)
    await disk.syncDirectory('/data')
  },
  'all its files': (disk) => removeFiles(disk, (names) => names),
  'all its segments': (disk) => removeFiles(disk, segmentsOf),
  'its last segment': (disk) => removeFiles(disk, (names) => segmentsOf(names).slice(-1))
} satisfies Record<string, (disk: MemoryFileSystem) => Promise<void>>

/** Fills a partition, and then kills brokers 3, 2 and 1 in that order. */
async function stoppedCluster(options: SimClusterOptions, idleMs = CHECKPOINT_MS): Promise<SimCluster> {
  const cluster = await SimCluster.start(options)
  for (let index = 0; index < RECORDS; index++) cluster.append(1, [`${index} ${'x'.repeat(1000)}`])
  await cluster.advance(idleMs)
  for (const id of [3, 2, 1]) await cluster.kill(id)
  return cluster
}

async function boot(cluster: SimCluster, ids: readonly number[]): Promise<void> {
  for (const id of ids) {
    await cluster.boot(id)
    await cluster.advance(3_000)
  }
}

async function expectInSync(cluster: SimCluster, records: number): Promise<void> {
  const { replicas, isr, leader } = cluster.image
  expect(new Set(isr)).toEqual(new Set(replicas))
  for (const id of replicas) expect(await valuesOf(cluster.log(id))).toHaveLength(records)
  const next = cluster.append(leader, ['next'])
  await cluster.settle()
  expect(next.outcome).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: records })
}

test.each([
  ['oldest', 0],
  ['middle', 1]
])('a leader that has lost its %s segment is copied again, and the others keep their records', async (_, index) => {
  const cluster = await stoppedCluster({ minIsr: 2 })
  await removeFiles(cluster.disks.get(1)!, (names) => [segmentsOf(names)[index]!])
  await boot(cluster, [1, 2, 3])
  await expectInSync(cluster, RECORDS)
})

describe.each(Object.entries(losses))('an electable replica that has lost %s', (_, lose) => {
  test.each([
    [1, [1, 3, 2]],
    [1, [3, 1, 2]],
    [1, [2, 1, 3]],
    [2, [3, 2, 1]]
  ])('on broker %i gets its records back when the brokers start in the order %j', async (id, order) => {
    const cluster = await stoppedCluster({ minIsr: 2 })
    await lose(cluster.disks.get(id)!)
    await boot(cluster, order)
    await expectInSync(cluster, RECORDS)
  })

  test('does not lead if it is elected, and restarts, before the controller has withdrawn it', async () => {
    const cluster = await stoppedCluster({ minIsr: 2 })
    await lose(cluster.disks.get(1)!)
    cluster.controllerSilent = true
    await boot(cluster, [1, 3])
    await cluster.advance(70_000)
    await cluster.kill(1)
    await boot(cluster, [1])
    expect(cluster.image.leader).toBe(1)
    expect(cluster.node(1).manager.isOffline(topicId, p0)).toBe(true)
    cluster.controllerSilent = false
    await boot(cluster, [2])
    await expectInSync(cluster, RECORDS)
  })

  test.each([2, 3])(
    'hands over to the intact replica in an unclean election, if broker %i has the same loss',
    async (other) => {
      const cluster = await stoppedCluster({ minIsr: 1 })
      for (const id of [1, other]) await lose(cluster.disks.get(id)!)
      await boot(cluster, [1, 2, 3])
      cluster.setSettings(topic, { 'unclean.leader.election.enable': true })
      await cluster.advance(12_000)
      await expectInSync(cluster, RECORDS)
    }
  )

  test('stays offline if it is the only candidate and other replicas have more records', async () => {
    const lines: string[] = []
    const cluster = await stoppedCluster({ minIsr: 1, logger: recordingLogger(lines) })
    await lose(cluster.disks.get(1)!)
    await boot(cluster, [1, 2, 3])
    await cluster.advance(60_000)
    expect(cluster.node(1).manager.isOffline(topicId, p0)).toBe(true)
    expect([cluster.log(2).logEndOffset, cluster.log(3).logEndOffset]).toEqual([RECORDS, RECORDS])
    expect(lines.filter((line) => line.includes('The partition stays offline'))).toHaveLength(1)
  })
})

test('if a leader was restored from a copy of its running broker, the others save and report what it lacks', async () => {
  const lines: string[] = []
  const cluster = await stoppedCluster({ minIsr: 1, logger: recordingLogger(lines) })
  const copy = cluster.disks.get(1)!
  cluster.disks.set(1, copy.crash())
  await boot(cluster, [1, 2, 3])
  cluster.append(1, ['newer'])
  await cluster.advance(CHECKPOINT_MS)
  for (const id of [3, 2, 1]) await cluster.kill(id)
  cluster.disks.set(1, copy.crash())
  await boot(cluster, [1, 2, 3])
  expect(lines.filter((line) => line.includes('They were saved'))).toHaveLength(2)
  for (const id of [2, 3])
    expect(await cluster.disks.get(id)!.list('/data')).toContainEqual(expect.stringMatching(/-stray$/))
})

describe('a missing directory', () => {
  const lose = losses['its directory']

  test('is detected before the first checkpoint', async () => {
    const cluster = await stoppedCluster({ minIsr: 2 }, 0)
    await lose(cluster.disks.get(1)!)
    await boot(cluster, [1, 3, 2])
    await expectInSync(cluster, RECORDS)
  })

  test('on every broker leads to an empty partition, but only after the last broker has started', async () => {
    const cluster = await stoppedCluster({ minIsr: 2 })
    for (const id of [1, 2, 3]) await lose(cluster.disks.get(id)!)
    await boot(cluster, [1, 2])
    expect(cluster.node(cluster.image.leader).manager.isOffline(topicId, p0)).toBe(true)
    await boot(cluster, [3])
    await expectInSync(cluster, 0)
  })

  test('of the only replica leads to an empty partition, and the loss is logged', async () => {
    const lines: string[] = []
    const cluster = await stoppedCluster({ replicas: [1], logger: recordingLogger(lines) })
    await lose(cluster.disks.get(1)!)
    await boot(cluster, [1])
    await expectInSync(cluster, 0)
    expect(lines).toContainEqual(expect.stringContaining('The log previously had records'))
  })

  test('of the only running replica is accepted once unclean elections are enabled', async () => {
    const cluster = await stoppedCluster({ minIsr: 1 })
    await lose(cluster.disks.get(1)!)
    await boot(cluster, [1])
    expect(cluster.node(1).manager.led(topicId, p0)).toBeUndefined()
    cluster.setSettings(topic, { 'unclean.leader.election.enable': true })
    await cluster.advance(10_000)
    expect(cluster.node(1).manager.led(topicId, p0)).toBeDefined()
  })

  test('of a replica that cannot be elected does not start a new leader epoch', async () => {
    const cluster = await stoppedCluster({ minIsr: 2 })
    await lose(cluster.disks.get(3)!)
    await boot(cluster, [1, 2])
    const { leaderEpoch } = cluster.image
    await boot(cluster, [3])
    await expectInSync(cluster, RECORDS)
    expect(cluster.image.leaderEpoch).toBe(leaderEpoch)
  })

  test('is opened as an empty log during a quorum recovery, so that the controller can compare it', async () => {
    const cluster = await stoppedCluster({ minIsr: 1 })
    await lose(cluster.disks.get(1)!)
    cluster.controller.commit(recoveryRecords(cluster.controller.store, 1, 0))
    await cluster.bootFenced(1)
    await cluster.advance(3_000)
    expect(cluster.log(1).logEndOffset).toBe(0)
  })

  test.each([
    ['is accepted if the followers have only records that are in the bucket', RECORDS, false],
    ['stays offline if the followers have later records than the bucket', RECORDS - 1, true]
  ])('of a restored topic %s', async (_, endOffset, isOffline) => {
    const cluster = await stoppedCluster({ minIsr: 1 })
    await lose(cluster.disks.get(1)!)
    const origin = { epoch: 0, partitions: [{ startOffset: 0, endOffset, epochs: [[0, 0] as const] }] }
    cluster.controller.commit([kinds.origins.record(topicId, origin)])
    await boot(cluster, [1, 2, 3])
    expect(cluster.node(1).manager.isOffline(topicId, p0)).toBe(isOffline)
  })

  test('is no longer reported to the controller after its topic is deleted', async () => {
    const cluster = await stoppedCluster({ minIsr: 1 })
    await lose(cluster.disks.get(1)!)
    await boot(cluster, [1])
    cluster.controller.removeTopic(topicId)
    cluster.controllerSilent = true
    await cluster.advance(60_000)
    expect(cluster.calls).toEqual([])
  })
})
