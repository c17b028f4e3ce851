import { describe, expect, test } from '@jest/globals'
import { BrokerId } from '@gregor/base'
import { CorruptLogError, type MemoryFileSystem } from '@gregor/log'
import { BATCH, ErrorCode } from '@gregor/protocol'
import { recordingLogger } from './support/recording-logger.ts'
import { p0, SimCluster, topicId, valuesOf } from './support/sim-cluster.ts'

const segment = '/data/orders-0/00000000000000000000.log'
/** A byte position inside the records of a segment's first batch. */
const inFirstBatch = 70
/** The scrubber has started by this time. */
const scrubMs = 11_000
const offline = 'A replica is offline on this broker'
const rebuilt = 'A damaged replica has been rebuilt and is in sync again'

async function flip(disk: MemoryFileSystem, path = segment, position = inFirstBatch): Promise<void> {
  const file = await disk.open(path, 'write')
  const byte = new Uint8Array(1)
  await file.read(byte, position)
  byte[0]! ^= 1
  await file.write([byte], position)
  await file.sync()
  await file.close()
}

/** Starts brokers whose logs hold `count` fully replicated batches. */
async function filled(options: Parameters<typeof SimCluster.start>[0] = {}, count = 5): Promise<SimCluster> {
  const cluster = await SimCluster.start({ minIsr: 2, ...options })
  const { leader } = cluster.image
  for (let index = 0; index < count; index++) cluster.append(leader, [`value ${index} ${'x'.repeat(500)}`])
  await cluster.settle()
  return cluster
}

async function foldersOf(cluster: SimCluster, id: number): Promise<string[]> {
  return (await cluster.node(id).disk.list('/data')).filter((name) => name.startsWith('orders'))
}

const whole = [expect.stringMatching(/^orders-0$/), expect.stringMatching(/^orders-0\..*-damaged$/)]

async function expectRepaired(cluster: SimCluster, id: number): Promise<void> {
  expect(new Set<number>(cluster.image.isr)).toEqual(new Set([1, 2, 3]))
  expect(cluster.log(id).failure).toBeUndefined()
  const { leader } = cluster.image
  expect(leader).not.toBe(id)
  expect(await valuesOf(cluster.log(id))).toEqual(await valuesOf(cluster.log(leader)))
  expect(await foldersOf(cluster, id)).toEqual(whole)
}

describe('a damaged replica', () => {
  test('is copied from the leader again if its log cannot be opened, and the old log is kept as a backup', async () => {
    const lines: string[] = []
    const cluster = await filled({ logger: recordingLogger(lines, 'info') })
    await cluster.kill(3)
    cluster.append(1, ['later'])
    await cluster.settle()
    const disk = cluster.disks.get(3)!
    await flip(disk)
    const content = await disk.readFile(segment)
    await cluster.boot(3)
    await cluster.advance(2_000)
    await expectRepaired(cluster, 3)
    const aside = (await foldersOf(cluster, 3))[1]!
    expect(await cluster.node(3).disk.readFile(segment.replace('orders-0', aside))).toEqual(content)
    const told = lines.find((line) => line.startsWith('The directory of a damaged replica was renamed'))
    expect(told).toContain(`"folder":"/data/${aside}"`)
  })

  test('loses its leadership as soon as the scrubber finds the damage, and no data is lost', async () => {
    const cluster = await filled()
    await flip(cluster.node(1).disk)
    await cluster.advance(scrubMs)
    expect(cluster.image.leader).not.toBe(1)
    await cluster.advance(2_000)
    await expectRepaired(cluster, 1)
    const next = cluster.append(cluster.image.leader, ['next'])
    await cluster.settle()
    expect(next.outcome).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 5 })
  })

  test.each([1, 2])('on broker %i is logged once as offline, and once more when it is back in sync', async (id) => {
    const lines: string[] = []
    const count = (text: string): number => lines.filter((line) => line.startsWith(text)).length
    const cluster = await filled({ logger: recordingLogger(lines, 'info') })
    await flip(cluster.node(id).disk)
    cluster.controllerSilent = true
    await cluster.advance(scrubMs)
    cluster.controller.moveLeader(topicId, 0, BrokerId(3))
    await cluster.settle()
    expect([count(offline), count(rebuilt)]).toEqual([1, 0])
    cluster.controllerSilent = false
    await cluster.advance(5_000)
    await expectRepaired(cluster, id)
    cluster.controller.moveLeader(topicId, 0, BrokerId(id))
    await cluster.settle()
    expect([count(offline), count(rebuilt)]).toEqual([1, 1])
  })

  test('a damaged follower leaves the ISR in a new leader epoch, so that it cannot rejoin based on its old progress', async () => {
    const cluster = await filled()
    const { leaderEpoch } = cluster.image
    await flip(cluster.node(2).disk)
    cluster.controllerSilent = true
    await cluster.advance(scrubMs)
    expect(cluster.log(2).failure).toBeInstanceOf(CorruptLogError)
    expect(await foldersOf(cluster, 2)).toEqual(['orders-0'])
    expect(cluster.calls.map(({ changes }) => changes[0]!.withdraw)).toContain(true)
    cluster.answerCall(cluster.calls.findIndex(({ changes }) => changes[0]!.withdraw === true))
    expect(cluster.image).toMatchObject({ leader: 1, leaderEpoch: leaderEpoch + 1, isr: [1, 3] })
    cluster.controllerSilent = false
    await cluster.advance(2_000)
    expect(cluster.image.leaderEpoch).toBe(leaderEpoch + 1)
    await expectRepaired(cluster, 2)
  })

  test('keeps its log until the controller removes it from the ISR, no matter which broker is the leader', async () => {
    const cluster = await filled()
    await flip(cluster.node(2).disk)
    cluster.controllerSilent = true
    await cluster.advance(scrubMs)
    cluster.controller.moveLeader(topicId, 0, BrokerId(3))
    await cluster.settle()
    expect(cluster.image).toMatchObject({ leader: 3, isr: [1, 2, 3] })
    expect(await foldersOf(cluster, 2)).toEqual(['orders-0'])
    cluster.controllerSilent = false
    await cluster.advance(5_000)
    await expectRepaired(cluster, 2)
  })

  test('is detected when a follower reads from it to catch up', async () => {
    const cluster = await filled({}, 40)
    await cluster.kill(3)
    cluster.disks.delete(3)
    await flip(cluster.node(1).disk)
    await cluster.boot(3)
    await cluster.advance(5_000)
    expect(cluster.image.leader).toBe(2)
    await expectRepaired(cluster, 1)
    expect(await valuesOf(cluster.log(3))).toEqual(await valuesOf(cluster.log(2)))
  })

  test('is detected when a follower reaches the end of a file that was cut off while the leader was running', async () => {
    const cluster = await filled({}, 40)
    await cluster.kill(3)
    cluster.disks.delete(3)
    const file = await cluster.node(1).disk.open(segment, 'write')
    await file.truncate(1000)
    await file.close()
    await cluster.boot(3)
    await cluster.advance(5_000)
    await expectRepaired(cluster, 1)
    expect(await valuesOf(cluster.log(3))).toHaveLength(40)
  })

  test('makes a follower warn once a minute if the leader cannot detect the damage', async () => {
    const lines: string[] = []
    const warnings = (): string[] => lines.filter((line) => line.startsWith('Cannot replicate from the leader'))
    const cluster = await filled({ logger: recordingLogger(lines, 'info') }, 40)
    await cluster.kill(3)
    cluster.disks.delete(3)
    // The checksum does not cover the leader epoch.
    const file = await cluster.node(1).disk.open(segment, 'write')
    await file.write([Buffer.of(0x80)], BATCH.LEADER_EPOCH)
    await file.close()
    await cluster.boot(3)
    await cluster.advance(5_000)
    expect(warnings()).toEqual([])
    await cluster.advance(55_000)
    expect(warnings()).toEqual([expect.stringContaining("the leader's batch at offset 0 has epoch -")])
    await cluster.advance(60_000)
    expect(warnings()).toHaveLength(2)
  })

  test('hands over leadership to an intact replica if it was elected leader before it could report the damage', async () => {
    const cluster = await filled()
    for (const id of [3, 2, 1]) await cluster.kill(id)
    expect(cluster.image).toMatchObject({ leader: -1 })
    const [last] = cluster.image.isr.length > 0 ? cluster.image.isr : cluster.image.elr
    await flip(cluster.disks.get(last!)!)
    const node = await cluster.bootFenced(last!)
    const led: boolean[] = []
    node.manager.onLeadership(({ leading }) => void led.push(leading))
    await cluster.settle()
    cluster.controller.unfence(node.id)
    await cluster.settle()
    expect(cluster.image.leader).not.toBe(last)
    for (const id of [1, 2, 3]) if (id !== last) await cluster.boot(id)
    await cluster.advance(12_000)
    expect(led).toEqual([])
    await expectRepaired(cluster, last!)
    expect((await valuesOf(cluster.log(last!))).length).toBe(5)
  })

  test('stays offline and keeps its data if no other replica can replace it, and the reason is logged', async () => {
    const lines: string[] = []
    const cluster = await filled({ replicas: [1], minIsr: 1, logger: recordingLogger(lines, 'info') })
    expect(cluster.node(1).manager.isOffline(topicId, p0)).toBe(false)
    await flip(cluster.node(1).disk)
    await cluster.advance(scrubMs)
    expect(cluster.node(1).manager.isOffline(topicId, p0)).toBe(true)
    const told = lines.filter((line) => line.includes('no other replica can lead its partition'))
    expect(told).toEqual([expect.stringContaining('No data is discarded')])
    const refused = cluster.append(1, ['next'])
    await cluster.advance(60_000)
    expect(refused.outcome?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    expect(lines.filter((line) => line.includes('no other replica can lead its partition'))).toHaveLength(1)
    expect(await foldersOf(cluster, 1)).toEqual(['orders-0'])

    await cluster.kill(1)
    await cluster.boot(1)
    await cluster.advance(60_000)
    expect(cluster.node(1).manager.led(topicId, p0)).toBeUndefined()
    expect(cluster.node(1).manager.isOffline(topicId, p0)).toBe(true)
    expect(await foldersOf(cluster, 1)).toEqual(['orders-0'])
    expect(await cluster.node(1).disk.list('/data/orders-0')).toContain('damaged.txt')
  })

  test('waits for the only intact replica to return, and then copies the log from that replica', async () => {
    const cluster = await filled({ replicas: [1, 2], minIsr: 2 })
    await cluster.kill(2)
    await flip(cluster.node(1).disk)
    await cluster.advance(scrubMs)
    expect(cluster.image).toMatchObject({ leader: -1, isr: [], elr: [2] })
    expect(await foldersOf(cluster, 1)).toEqual(['orders-0'])
    await cluster.boot(2)
    await cluster.advance(2_000)
    expect(cluster.image.leader).toBe(2)
    expect(new Set<number>(cluster.image.isr)).toEqual(new Set([1, 2]))
    expect(await valuesOf(cluster.log(1))).toEqual(await valuesOf(cluster.log(2)))
  })

  test('is deleted together with its topic', async () => {
    const cluster = await filled({ replicas: [1], minIsr: 1 })
    await flip(cluster.node(1).disk)
    await cluster.advance(scrubMs)
    cluster.controller.removeTopic(topicId)
    await cluster.advance(120_000)
    expect(await foldersOf(cluster, 1)).toEqual([])
    expect(cluster.calls).toEqual([])
  })
})
