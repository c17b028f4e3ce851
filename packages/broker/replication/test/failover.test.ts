import { describe, expect, test } from '@jest/globals'
import { BrokerId, NO_EPOCH, Offset } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { OffsetSpec } from '../src/index.ts'
import { recordingLogger } from './support/recording-logger.ts'
import { p0, SimCluster, topicId, valuesIn, valuesOf } from './support/sim-cluster.ts'

const deliverAll = (cluster: SimCluster, id: number): void => {
  while (cluster.deliverMetadata(cluster.node(id)));
}

async function allEqual(cluster: SimCluster): Promise<string[]> {
  const [first, ...others] = await Promise.all([1, 2, 3].map((id) => valuesOf(cluster.log(id))))
  for (const other of others) expect(other).toEqual(first)
  return first!
}

/** Broker 1 has appended the record "lost" at offset 1 in epoch 0, and no other replica has that record. */
async function withUnreplicated(lines: string[] = []): Promise<SimCluster> {
  const cluster = await SimCluster.start({ minIsr: 2, logger: recordingLogger(lines, 'info') })
  cluster.append(1, ['a'])
  await cluster.advance(10)
  for (const link of cluster.liveLinks()) link.frozen = true
  cluster.append(1, ['lost'], { acks: 1 })
  await cluster.settle()
  return cluster
}

describe('when a leader dies', () => {
  test('the next leader has all acknowledged records, and writes continue', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    for (const value of ['a', 'b', 'c']) cluster.append(1, [value])
    await cluster.settle()
    await cluster.kill(1)
    expect(cluster.image.leader).toBe(2)
    const appended = cluster.append(2, ['d'])
    await cluster.settle()
    expect(appended.outcome).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 3 })
    expect(valuesIn(cluster.fetch(2, 0).outcome!.records)).toEqual(['0:a', '1:b', '2:c', '3:d'])
    await cluster.boot(1)
    expect(cluster.image.isr).toHaveLength(3)
    expect(await allEqual(cluster)).toEqual(['0:a', '1:b', '2:c', '3:d'])
  })

  test('P12: the high watermark does not decrease, even if the new leader had a stale high watermark', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    cluster.append(1, ['a'])
    await cluster.settle()
    expect([cluster.log(1).highWatermark, cluster.log(2).highWatermark]).toEqual([1, 0])
    await cluster.kill(1)
    expect(cluster.log(2).highWatermark).toBe(1)
  })

  test('acknowledged records and the high watermark are restored after all brokers lose power', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    for (const value of ['a', 'b', 'c']) cluster.append(1, [value])
    await cluster.advance(10_000)
    for (const id of [1, 2, 3]) cluster.crash(id)
    for (const id of [1, 2, 3]) await cluster.bootFenced(id)
    await cluster.settle()
    for (const id of [1, 2, 3]) expect(cluster.log(id).highWatermark).toBe(3)
    for (const id of [3, 2, 1]) cluster.controller.unfence(BrokerId(id))
    await cluster.settle()
    expect(await allEqual(cluster)).toEqual(['0:a', '1:b', '2:c'])
    expect(cluster.image.isr).toHaveLength(3)
  })
})

describe("a follower's log message about a truncation", () => {
  const truncations = (lines: readonly string[]) => lines.filter((line) => /^(?:Truncating|Restarting)/.test(line))

  test('reports a divergence if records are removed', async () => {
    const lines: string[] = []
    const cluster = await withUnreplicated(lines)
    await cluster.kill(1)
    await cluster.boot(1)
    await cluster.advance(10)
    expect(truncations(lines)).toEqual([expect.stringMatching(/diverges from the leader.*"to":1,"logEndOffset":2/)])
  })

  test("reports that the follower has fallen behind the leader's log start offset", async () => {
    const lines: string[] = []
    const cluster = await SimCluster.start({ minIsr: 2, logger: recordingLogger(lines, 'info') })
    await cluster.kill(3)
    for (const value of ['a', 'b', 'c']) cluster.append(1, [value])
    await cluster.advance(10)
    await cluster.log(1).setLogStartOffset(Offset(2))
    await cluster.boot(3)
    await cluster.advance(10)
    expect(truncations(lines)).toEqual([expect.stringMatching(/has fallen behind it.*"to":2,"logEndOffset":0/)])
  })

  test('is omitted if a former leader has no records to remove', async () => {
    const lines: string[] = []
    const cluster = await SimCluster.start({ minIsr: 2, logger: recordingLogger(lines, 'info') })
    cluster.append(1, ['a'])
    await cluster.advance(10)
    // The logs seem to diverge, because broker 2 writes nothing in its epoch and broker 3 never learns of that epoch.
    for (const id of [2, 3]) {
      cluster.controller.moveLeader(topicId, 0, BrokerId(id))
      await cluster.advance(10)
    }
    expect(await allEqual(cluster)).toEqual(['0:a'])
    expect(truncations(lines)).toEqual([])
  })
})

describe('a former leader that comes back', () => {
  test("KIP-101: truncates its unreplicated records, even if the new leader's log has grown past them", async () => {
    const cluster = await withUnreplicated()
    await cluster.kill(1)
    for (const value of ['b', 'c', 'd']) cluster.append(2, [value])
    await cluster.settle()
    await cluster.boot(1)
    await cluster.advance(10)
    expect(await allEqual(cluster)).toEqual(['0:a', '1:b', '2:c', '3:d'])
  })

  test('B12: truncates before it adopts a high watermark', async () => {
    const cluster = await withUnreplicated()
    await cluster.kill(1)
    for (const value of ['b', 'c']) cluster.append(2, [value])
    await cluster.settle()
    cluster.cut.add('1>2')
    await cluster.bootFenced(1)
    await cluster.settle()
    cluster.stickDisk(1)
    cluster.cut.delete('1>2')
    await cluster.advance(1500)
    expect(cluster.log(2).highWatermark).toBe(3)
    expect(cluster.log(1).highWatermark).toBeLessThanOrEqual(1)
    cluster.freeDisk(1)
    await cluster.advance(10)
    expect(await allEqual(cluster)).toEqual(['0:a', '1:b', '2:c'])
    expect(cluster.log(1).highWatermark).toBe(3)
  })

  test('B1, R11: does not resume a leadership that it held before the restart', async () => {
    const cluster = await SimCluster.start({ minIsr: 1 })
    cluster.append(1, ['a'])
    await cluster.settle()
    cluster.crash(1)
    await cluster.restart(1)
    await cluster.settle()
    expect(cluster.node(1).store.partition(topicId, p0)).toMatchObject({ leader: 1, leaderEpoch: 0 })
    expect(cluster.append(1, ['b']).outcome?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    cluster.node(1).registered(cluster.controller.register(BrokerId(1)))
    await cluster.settle()
    expect(cluster.image).toMatchObject({ leader: 2, leaderEpoch: 1 })
    expect(cluster.append(1, ['b']).outcome?.leaderHint).toEqual({ leaderId: 2, leaderEpoch: 1 })
  })

  test('R11: does not become the leader in an epoch for which its log already has records, even if the metadata names it as the leader', async () => {
    const cluster = await SimCluster.start({ replicas: [1] })
    cluster.append(1, ['a'])
    await cluster.settle()
    const epoch = cluster.node(1).brokerEpoch
    cluster.crash(1)
    const node = await cluster.restart(1)
    node.registered(epoch)
    await cluster.settle()
    expect(cluster.append(1, ['b']).outcome).toMatchObject({
      errorCode: ErrorCode.KAFKA_STORAGE_ERROR,
      errorMessage:
        'orders-0 is offline on this broker: its log already has records of epoch 0, so it must not lead in epoch 0'
    })
  })
})

test('B14, B13: replicas converge after two fast failovers with no records in between (KIP-279)', async () => {
  const cluster = await withUnreplicated()
  // Broker 2 is the leader in epoch 1 and appends nothing. Broker 1 never learns of that epoch and becomes the leader
  // again in epoch 2.
  cluster.controller.moveLeader(topicId, 0, BrokerId(2))
  for (const id of [2, 3]) deliverAll(cluster, id)
  await cluster.settle()
  cluster.controller.moveLeader(topicId, 0, BrokerId(1))
  await cluster.advance(2000)
  const appended = cluster.append(1, ['b'])
  await cluster.advance(2000)
  expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  const values = await allEqual(cluster)
  expect(values.at(-1)).toMatch(/:b$/)
  expect(cluster.image.isr).toHaveLength(3)
})

test('B18: a replica that comes back with an empty disk copies the log again and does not become leader', async () => {
  const cluster = await SimCluster.start({ minIsr: 2 })
  for (const value of ['a', 'b']) cluster.append(1, [value])
  await cluster.settle()
  await cluster.kill(3)
  cluster.disks.delete(3)
  await cluster.boot(3)
  expect(cluster.image.isr).toEqual([1, 2, 3])
  expect(await allEqual(cluster)).toEqual(['0:a', '1:b'])
})

test('P14: an isolated former leader acknowledges nothing, because its followers have switched to the new leader', async () => {
  const cluster = await SimCluster.start({ minIsr: 2 })
  cluster.controller.fence(BrokerId(1))
  const forOne = cluster.controller.log.length
  for (const id of [2, 3]) deliverAll(cluster, id)
  const held = cluster.controller.log.splice(cluster.node(1).store.appliedIndex)
  await cluster.settle()
  const stale = cluster.append(1, ['stale'], { timeoutMs: 500 })
  await cluster.advance(400)
  expect(stale.outcome).toBeUndefined()
  cluster.controller.log.push(...held)
  expect(cluster.controller.log).toHaveLength(forOne)
  const appended = cluster.append(2, ['new'])
  await cluster.settle()
  expect(stale.outcome?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  expect(await valuesOf(cluster.log(1))).toEqual(['0:new'])
})

test('a leader below min ISR still serves ListOffsets and reads below the high watermark', async () => {
  const cluster = await SimCluster.start({ minIsr: 2 })
  cluster.append(1, ['a'])
  await cluster.advance(10)
  await cluster.kill(2)
  await cluster.kill(3)
  expect(valuesIn(cluster.fetch(1, 0).outcome!.records)).toEqual(['0:a'])
  const latest = { topicId, partition: p0, timestamp: OffsetSpec.latest, currentLeaderEpoch: NO_EPOCH }
  expect(await cluster.node(1).manager.listOffset(latest, { readCommitted: false })).toMatchObject({ offset: 1 })
})
