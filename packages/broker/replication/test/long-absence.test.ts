import { BrokerId, LeaderEpoch, Offset, PartitionEpoch } from '@gregor/base'
import type { LogConfig, PartitionLog } from '@gregor/log'
import {
  batchesOf,
  buildEndTransactionBatch,
  buildRecordBatch,
  ControlRecordType,
  createAbortedFilter,
  ErrorCode,
  isControl,
  type NewBatch,
  recordsOf
} from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import { recordingLogger } from './support/recording-logger.ts'
import { p0, SimCluster, type SimClusterOptions, topic, topicId } from './support/sim-cluster.ts'

const MANIFEST = '/data/orders-0/manifest.tmp'
/** A little more than the default of log.cleaner.backoff.ms. */
const PASS_MS = 16_000
const inTransaction = (baseSequence: number): Partial<NewBatch> => ({
  producerId: 7,
  producerEpoch: 0,
  baseSequence,
  transactional: true
})

async function start(options: SimClusterOptions = {}, settings: Partial<LogConfig> = {}): Promise<SimCluster> {
  const cluster = await SimCluster.start(options)
  const compaction = { 'segment.bytes': 200, 'min.cleanable.dirty.ratio': 0, 'delete.retention.ms': 1 }
  cluster.setSettings(topic, { 'cleanup.policy': ['compact'], ...compaction, ...settings })
  await cluster.settle()
  return cluster
}

async function append(cluster: SimCluster, records: Buffer): Promise<void> {
  let errorCode: number | undefined
  const request = {
    acks: 1,
    timeoutMs: 1000,
    origin: 'coordinator',
    entries: [{ topicId, partition: p0, records }]
  } as const
  cluster.node(cluster.image.leader).manager.append(request, ([outcome]) => (errorCode = outcome!.errorCode))
  await cluster.settle()
  expect(errorCode).toBe(ErrorCode.NONE)
}

function put(cluster: SimCluster, key: string, value: string | null, batch: Partial<NewBatch> = {}): Promise<void> {
  const record = { key: Buffer.from(key), value: value === null ? null : Buffer.from(value), timestamp: 1 }
  return append(cluster, buildRecordBatch({ ...batch, records: [record] }))
}

function end(cluster: SimCluster, type: ControlRecordType): Promise<void> {
  const marker = { type, producerId: 7, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 1 }
  return append(cluster, buildEndTransactionBatch(marker))
}

/** Three passes remove a marker: one removes its records, and one sets its delete horizon. */
async function compact(cluster: SimCluster, passes = 3): Promise<void> {
  for (let pass = 0; pass < passes; pass++) {
    for (let count = 0; count < 3; count++) await put(cluster, 'other', 'x'.repeat(100))
    await cluster.advance(PASS_MS)
  }
}

/** Returns the latest committed record of each key except the filler. A tombstone has the value null. */
async function tableOf(log: PartitionLog): Promise<Record<string, string | null>> {
  const table = new Map<string, string | null>()
  const upTo = log.lastStableOffset
  expect(upTo).toBe(log.logEndOffset)
  for (let from = log.logStartOffset; from < upTo;) {
    const read = await log.read(from, { maxBytes: 1 << 20, upTo, minOneBatch: true, withAborted: true })
    const isAborted = createAbortedFilter(read.records, read.aborted!)
    for (const header of batchesOf(read.records)) {
      if (isAborted(header) || isControl(header.attributes)) continue
      for (const { key, value } of recordsOf(read.records, { at: header.position, decompressedBytesMax: 1 << 20 }))
        table.set(String(key), value?.toString() ?? null)
    }
    from = read.nextOffset
  }
  table.delete('other')
  return Object.fromEntries(table)
}

async function expectOn(cluster: SimCluster, id: number, table: Record<string, string>): Promise<void> {
  await cluster.advance(5000)
  expect(cluster.image.isr).toContain(id)
  expect(await tableOf(cluster.log(id))).toEqual(table)
}

/** Broker 3 has `ada` and `bob`. It is down while `ada` is deleted and the tombstone is removed. */
async function withStaleBroker(
  options: SimClusterOptions = {},
  settings: Partial<LogConfig> = {}
): Promise<SimCluster> {
  const cluster = await start({ replicas: [1, 2, 3], ...options }, settings)
  await put(cluster, 'ada', 'private')
  await put(cluster, 'bob', 'kept')
  await cluster.kill(3)
  await put(cluster, 'ada', null)
  await compact(cluster)
  expect(await tableOf(cluster.log(1))).toEqual({ bob: 'kept' })
  return cluster
}

const recopies = (lines: readonly string[]): number =>
  lines.filter((line) => line.startsWith('Copying the log again')).length

/** Makes the leader's pushes look like those of release 0.3.0. */
function hidePurges(log: PartitionLog): void {
  Object.defineProperty(log, 'purgedBefore', { value: undefined })
  Object.defineProperty(log, 'purges', { value: undefined })
}

describe('a replica that has missed a tombstone', () => {
  test.each([[['compact']], [['compact', 'delete']]] as const)(
    'loses the key with cleanup.policy=%j',
    async (policy) => {
      const lines: string[] = []
      const cluster = await withStaleBroker({ logger: recordingLogger(lines) }, { 'cleanup.policy': [...policy] })
      await cluster.boot(3)
      await expectOn(cluster, 3, { bob: 'kept' })
      expect(recopies(lines)).toBe(1)
    }
  )

  test('loses the key if the topic is no longer compacted', async () => {
    const cluster = await withStaleBroker()
    cluster.setSettings(topic, { 'cleanup.policy': ['delete'] })
    await cluster.boot(3)
    await expectOn(cluster, 3, { bob: 'kept' })
  })

  test.each(['kept', 'removed', 'emptied'])(
    'loses the key if a former follower leads, with its manifest %s',
    async (fate) => {
      const cluster = await withStaleBroker()
      await cluster.kill(1)
      await cluster.kill(2)
      const disk = cluster.disks.get(2)!
      if (fate === 'removed') await disk.remove(MANIFEST)
      if (fate === 'emptied') await disk.replaceFile(MANIFEST, '')
      await cluster.boot(2)
      await cluster.boot(3)
      await expectOn(cluster, 3, { bob: 'kept' })
    }
  )

  test.each([false, true])('loses the key if the leader is a new copy (of an old leader: %s)', async (isOld) => {
    const cluster = await withStaleBroker({ brokers: 4 })
    if (isOld) hidePurges(cluster.log(1))
    cluster.controller.setReplicas(topicId, 0, [1, 4, 3].map(BrokerId))
    await expectOn(cluster, 4, { bob: 'kept' })
    await cluster.kill(1)
    await cluster.kill(4)
    await cluster.boot(4)
    await cluster.boot(3)
    await expectOn(cluster, 3, { bob: 'kept' })
  })

  test('loses the key if its leader does not report purges', async () => {
    const cluster = await withStaleBroker()
    hidePurges(cluster.log(1))
    await cluster.boot(3)
    await expectOn(cluster, 3, { bob: 'kept' })
  })

  test('loses the key if it was only cut off', async () => {
    const cluster = await start()
    await put(cluster, 'ada', 'private')
    cluster.cut.add('3>1')
    cluster.link(3, 1).end('broken')
    await put(cluster, 'ada', null)
    await cluster.advance(PASS_MS)
    await compact(cluster)
    expect(await tableOf(cluster.log(1))).toEqual({})
    cluster.cut.clear()
    await expectOn(cluster, 3, {})
  })

  test('loses the key if it returns with its old disk after it was copied to another one', async () => {
    const cluster = await withStaleBroker()
    const old = cluster.disks.get(3)!
    cluster.disks.delete(3)
    await cluster.boot(3)
    await expectOn(cluster, 3, { bob: 'kept' })
    await cluster.kill(3)
    cluster.disks.set(3, old)
    await cluster.boot(3)
    await expectOn(cluster, 3, { bob: 'kept' })
  })
})

describe('a replica that has missed a marker', () => {
  test.each([
    ['abort', ControlRecordType.ABORT, ControlRecordType.COMMIT, { later: 'value' }],
    ['commit', ControlRecordType.COMMIT, ControlRecordType.ABORT, { ada: 'new' }]
  ])('does not take a later marker for the %s', async (_, first, second, table) => {
    const cluster = await start()
    await put(cluster, 'ada', 'first', inTransaction(0))
    await cluster.kill(3)
    await end(cluster, first)
    const afterMarker = cluster.log(1).logEndOffset
    await put(cluster, 'later', 'value', inTransaction(1))
    if (first === ControlRecordType.COMMIT) await put(cluster, 'ada', 'new')
    await end(cluster, second)
    await compact(cluster)
    expect(cluster.log(1).purgedBefore).toBe(afterMarker)
    await cluster.boot(3)
    await expectOn(cluster, 3, table)
    const aborted = (id: number): Promise<unknown> => cluster.log(id).tier.abortedBetween(Offset(0), afterMarker)
    expect(await aborted(3)).toEqual(await aborted(1))
  })
})

test('a replica that has missed only updates and a tombstone that still exists keeps its log', async () => {
  const lines: string[] = []
  const cluster = await start({ logger: recordingLogger(lines) })
  await put(cluster, 'old', null)
  await put(cluster, 'ada', 'private')
  await compact(cluster, 1)
  await cluster.kill(3)
  await put(cluster, 'ada', null)
  await compact(cluster, 1)
  expect(cluster.log(1).purgedBefore).toBe(1)
  await cluster.boot(3)
  await cluster.advance(5000)
  expect(await tableOf(cluster.log(3))).toMatchObject({ ada: null })
  expect(recopies(lines)).toBe(0)
})

test('the leader keeps tombstones while a slow follower is being copied, and removes them afterwards', async () => {
  const lines: string[] = []
  const cluster = await withStaleBroker({ logger: recordingLogger(lines) })
  await cluster.bootFenced(3)
  await cluster.advance(1000)
  cluster.stickDisk(3)
  await put(cluster, 'bob', null)
  await compact(cluster)
  expect(await tableOf(cluster.log(1))).toEqual({ bob: null })
  cluster.freeDisk(3)
  cluster.controller.unfence(BrokerId(3))
  await compact(cluster)
  await expectOn(cluster, 3, {})
  expect(await tableOf(cluster.log(1))).toEqual({})
  expect(recopies(lines)).toBe(1)
})

test('an eligible leader replica keeps its log even if the leader must assume that anything was purged', async () => {
  const lines: string[] = []
  const cluster = await start({ logger: recordingLogger(lines), brokers: 2, minIsr: 2 })
  await compact(cluster, 1)
  await cluster.kill(2)
  await put(cluster, 'uncommitted', 'value')
  await cluster.kill(1)
  await cluster.disks.get(1)!.remove(MANIFEST)
  await cluster.boot(1)
  expect(cluster.log(1).purgedBefore).toBe(4)
  await cluster.boot(2)
  await expectOn(cluster, 2, { uncommitted: 'value' })
  expect(recopies(lines)).toBe(0)
})

function electUncleanly(cluster: SimCluster): void {
  const { replicas, leaderEpoch, partitionEpoch } = cluster.image
  const epochs = { leaderEpoch: LeaderEpoch(leaderEpoch + 1), partitionEpoch: PartitionEpoch(partitionEpoch + 1) }
  const elected = { replicas, leader: BrokerId(2), isr: [BrokerId(2)], elr: [], lastKnownElr: [], ...epochs }
  cluster.controller.commit([{ type: 'partition', topicId, partition: p0, ...elected }])
}

test('after an unclean election, a replica gets back the values that it had compacted away', async () => {
  const cluster = await start({ brokers: 2 })
  await put(cluster, 'bob', 'kept')
  await put(cluster, 'ada', 'old')
  await put(cluster, 'cyd', 'kept')
  await cluster.kill(2)
  await put(cluster, 'ada', 'lost')
  await compact(cluster, 1)
  await cluster.kill(1)
  await cluster.boot(2)
  electUncleanly(cluster)
  await cluster.boot(1)
  await expectOn(cluster, 1, { ada: 'old', bob: 'kept', cyd: 'kept' })
})

test('a replica also gets those values back if it crashes while it empties its log', async () => {
  const cluster = await start({ brokers: 2 })
  await put(cluster, 'ada', 'old')
  for (const key of ['bob', 'cyd', 'dan']) await put(cluster, key, 'kept')
  await cluster.kill(2)
  await put(cluster, 'ada', 'lost')
  await compact(cluster, 1)
  await cluster.kill(1)
  await cluster.boot(2)
  electUncleanly(cluster)
  let isStuck = false
  const { disk } = await cluster.bootFenced(1)
  disk.intercept(({ kind, path }) => {
    isStuck ||= kind === 'remove' && path.startsWith('/data/orders-0/00000000000000000000.')
    return isStuck ? new Promise(() => {}) : undefined
  })
  cluster.controller.unfence(BrokerId(1))
  await cluster.advance(1000)
  expect(isStuck).toBe(true)
  await cluster.kill(1)
  await cluster.boot(1)
  await expectOn(cluster, 1, { ada: 'old', bob: 'kept', cyd: 'kept', dan: 'kept' })
})

test('a replica with lost records that has also missed a tombstone saves the records before it is copied again', async () => {
  const lines: string[] = []
  const cluster = await start({ logger: recordingLogger(lines), brokers: 2 })
  await put(cluster, 'ada', 'private')
  await put(cluster, 'bob', 'kept')
  await cluster.kill(2)
  await put(cluster, 'cyd', 'acknowledged')
  await cluster.advance(PASS_MS)
  await cluster.kill(1)
  await cluster.boot(2)
  electUncleanly(cluster)
  await cluster.settle()
  await put(cluster, 'ada', null)
  await compact(cluster)
  await cluster.boot(1)
  await expectOn(cluster, 1, { bob: 'kept' })
  const { disk } = cluster.node(1)
  const strays = (await disk.list('/data')).filter((name) => name.endsWith('-stray'))
  expect([strays.length, recopies(lines)]).toEqual([1, 1])
  expect((await disk.readFile(`/data/${strays[0]}/00000000000000000002.log`)).includes('acknowledged')).toBe(true)
})
