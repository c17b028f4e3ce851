import { describe, expect, test } from '@jest/globals'
import { BrokerId, type Logger, silentLogger } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { SimCluster, topic, topicId, valuesIn } from './support/sim-cluster.ts'

/** Appends with acks=1 until a stuck follower has left the ISR. */
async function dropByLag(cluster: SimCluster, id: number): Promise<void> {
  cluster.stickDisk(id)
  cluster.append(1, ['x'], { acks: 1 })
  await cluster.advance(16_000)
}

describe('the ISR', () => {
  test('replica.lag.time.max.ms: a follower is removed after it has lagged for this long, and can rejoin later', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    await dropByLag(cluster, 3)
    expect(cluster.image.isr).toEqual([1, 2])
    const appended = cluster.append(1, ['y'])
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
    cluster.freeDisk(3)
    await cluster.settle()
    expect(cluster.image.isr).toEqual([1, 2, 3])
  })

  test('keeps all its members while the partition is idle, without any controller requests', async () => {
    const cluster = await SimCluster.start()
    cluster.append(1, ['a'])
    await cluster.advance(120_000)
    expect(cluster.image.isr).toEqual([1, 2, 3])
    expect(cluster.answered).toBe(0)
  })

  test('keeps a follower that is briefly slow after a long idle period', async () => {
    const cluster = await SimCluster.start()
    await cluster.advance(300_000)
    cluster.stickDisk(3)
    cluster.append(1, ['a'])
    await cluster.advance(9000)
    cluster.freeDisk(3)
    await cluster.advance(60_000)
    expect(cluster.answered).toBe(0)
  })

  test('shrinks for many partitions with one controller request and one log line', async () => {
    const lines: unknown[] = []
    const logger: Logger = {
      ...silentLogger,
      info: (fields, text) => void lines.push({ ...fields, text }),
      child: () => logger
    }
    const cluster = await SimCluster.start({ partitions: 50, logger })
    lines.length = 0
    cluster.stickDisk(3)
    for (let partition = 0; partition < 50; partition++) cluster.append(1, ['x'], { acks: 1, partition })
    await cluster.advance(16_000)
    for (const { isr } of cluster.controller.store.topics.get(topicId)!.partitions) expect(isr).toEqual([1, 2])
    expect(cluster.answered).toBe(1)
    expect(lines).toEqual([{ partitions: 50, refused: 0, text: 'ISRs changed' }])
    cluster.freeDisk(3)
    await cluster.settle()
  })

  test('adds all followers that are ready, one change at a time', async () => {
    const cluster = await SimCluster.start()
    await cluster.kill(2)
    await cluster.kill(3)
    await Promise.all([cluster.bootFenced(2), cluster.bootFenced(3)])
    await cluster.settle()
    expect(cluster.image.isr).toEqual([1])
    cluster.controller.unfence(BrokerId(2))
    cluster.controller.unfence(BrokerId(3))
    await cluster.settle()
    expect(new Set(cluster.image.isr)).toEqual(new Set([1, 2, 3]))
  })
})

describe('a follower whose link is cut', () => {
  test('leaves the ISRs of busy partitions after two seconds, and rejoins later', async () => {
    const cluster = await SimCluster.start({ partitions: 3, minIsr: 2 })
    const isrSizes = (): number[] =>
      cluster.controller.store.topics.get(topicId)!.partitions.map(({ isr }) => isr.length)
    cluster.link(3, 1).end('broken')
    const appended = [0, 1].map((partition) => cluster.append(1, ['a'], { partition }))
    const openLink = cluster.openLink.bind(cluster)
    cluster.openLink = (...args) => {
      const stream = openLink(...args)
      cluster.link(3, 1).frozen = true
      return stream
    }
    await cluster.advance(1_700)
    expect(isrSizes()).toEqual([3, 3, 3])
    await cluster.advance(500)
    expect(isrSizes()).toEqual([2, 2, 3])
    expect(appended.map(({ outcome }) => outcome?.errorCode)).toEqual([ErrorCode.NONE, ErrorCode.NONE])
    cluster.openLink = openLink
    await cluster.advance(2_000)
    expect(isrSizes()).toEqual([3, 3, 3])
  })
})

describe('when the controller does not respond', () => {
  test('P6: a shrink does not take effect until it is confirmed', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    cluster.controllerSilent = true
    cluster.stickDisk(3)
    const appended = cluster.append(1, ['a'])
    await cluster.advance(16_000)
    expect(cluster.calls).toHaveLength(1)
    expect(appended.outcome).toBeUndefined()
    cluster.controllerSilent = false
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
    cluster.freeDisk(3)
    await cluster.settle()
  })

  test('P6: an ISR expansion holds back the high watermark if the controller may have applied the expansion', async () => {
    const cluster = await SimCluster.start()
    await dropByLag(cluster, 3)
    cluster.controllerSilent = true
    cluster.freeDisk(3)
    await cluster.settle()
    cluster.stickDisk(3)
    const appended = cluster.append(1, ['b'])
    await cluster.settle()
    // The change is applied, but its response is lost.
    const call = cluster.calls.shift()!
    cluster.controller.alterPartition(call.from.id, call.epoch, call.changes)
    call.reject(new Error('no response'))
    await cluster.pump()
    expect(appended.outcome).toBeUndefined()
    cluster.controllerSilent = false
    await cluster.settle()
    expect(cluster.image.isr).toEqual([1, 2, 3])
    expect(appended.outcome).toBeUndefined()
    cluster.freeDisk(3)
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('the request is retried after a backoff', async () => {
    const cluster = await SimCluster.start()
    await dropByLag(cluster, 3)
    cluster.controllerSilent = true
    cluster.freeDisk(3)
    await cluster.settle()
    for (let attempt = 0; attempt < 3; attempt++) {
      expect(cluster.calls).toHaveLength(1)
      cluster.calls.shift()!.reject(new Error('no response'))
      await cluster.settle()
      expect(cluster.calls).toHaveLength(0)
      await cluster.advance(250)
    }
    cluster.controllerSilent = false
    await cluster.settle()
    expect(cluster.image.isr).toEqual([1, 2, 3])
  })
})

test('a rejected change is dropped, and is requested again once it can succeed', async () => {
  const cluster = await SimCluster.start({ minIsr: 2 })
  await dropByLag(cluster, 3)
  // The controller has fenced broker 3, but the leader does not know yet.
  const { controller } = cluster
  controller.fence(BrokerId(3))
  const held = controller.log.splice(-1)
  cluster.freeDisk(3)
  await cluster.settle()
  expect(cluster.answered).toBe(2)
  const appended = cluster.append(1, ['b'])
  await cluster.settle()
  expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  controller.log.push(...held)
  controller.unfence(BrokerId(3))
  await cluster.settle()
  await cluster.advance(250)
  expect(cluster.image.isr).toEqual([1, 2, 3])
})

test('B21: a restarted replica cannot use the progress of its previous incarnation to join the ISR', async () => {
  const cluster = await SimCluster.start({ minIsr: 1 })
  await dropByLag(cluster, 3)
  cluster.controllerSilent = true
  cluster.freeDisk(3)
  await cluster.settle()
  expect(cluster.calls).toHaveLength(1)
  await cluster.kill(3)
  await cluster.bootFenced(3)
  await cluster.settle()
  cluster.controller.unfence(BrokerId(3))
  // The old request arrives now. Its member list includes the broker's previous incarnation.
  const [call] = cluster.calls
  const outcomes = cluster.controller.alterPartition(call!.from.id, call!.epoch, call!.changes)
  expect(outcomes[0]?.errorCode).toBe(ErrorCode.INELIGIBLE_REPLICA)
  cluster.controllerSilent = false
  await cluster.settle()
  await cluster.advance(500)
  expect(cluster.image.isr).toEqual([1, 2, 3])
  expect(valuesIn(cluster.fetch(1, 0).outcome!.records)).toEqual(['0:x'])
})

test('a follower that registers again without a restart rejoins the ISR (simulator seed 1883)', async () => {
  const cluster = await SimCluster.start({ minIsr: 1 })
  cluster.append(1, ['a'])
  await cluster.settle()
  cluster.node(3).registered(cluster.controller.register(BrokerId(3)))
  await cluster.settle()
  expect(cluster.image.isr).toEqual([1, 2])
  cluster.controller.unfence(BrokerId(3))
  await cluster.settle()
  await cluster.advance(500)
  expect(cluster.image.isr).toEqual([1, 2, 3])
})

test('a queued change is not lost when an older change is decided in the meantime (simulator seed 7172)', async () => {
  const cluster = await SimCluster.start({ minIsr: 1 })
  const { controller } = cluster
  await dropByLag(cluster, 3)
  cluster.controllerSilent = true
  cluster.freeDisk(3)
  await cluster.settle()
  // The change is applied, but the response is lost. The leader will retry even though the metadata already shows the
  // change.
  const first = cluster.calls.shift()!
  controller.alterPartition(first.from.id, first.epoch, first.changes)
  first.reject(new Error('no response'))
  await cluster.settle()
  const comeAndGo = async (broker: BrokerId): Promise<void> => {
    controller.fence(broker)
    await cluster.settle()
    controller.unfence(broker)
    await cluster.settle()
  }
  // A second request is in flight, and a third is queued behind it.
  await comeAndGo(BrokerId(3))
  await comeAndGo(BrokerId(2))
  expect(cluster.calls).toHaveLength(1)
  await cluster.advance(250)
  cluster.controllerSilent = false
  await cluster.settle()
  await cluster.advance(1000)
  expect(new Set(cluster.image.isr)).toEqual(new Set([1, 2, 3]))
})

describe('a leader that learns late of a higher minimum commits nothing that an eligible replica lacks', () => {
  /** min.insync.replicas is 2 on the controller but still 1 on the leader. A write waits for broker 2. */
  async function withOutdatedMinimum() {
    const cluster = await SimCluster.start({ brokers: 2, minIsr: 2 })
    cluster.setSettings(topic, { 'min.insync.replicas': 1 })
    await cluster.settle()
    cluster.outdated.add(1)
    cluster.setSettings(topic, { 'min.insync.replicas': 2 })
    cluster.stickDisk(2)
    cluster.append(1, ['x'])
    await cluster.settle()
    return cluster
  }

  test('if the response to its ISR change arrives before the metadata', async () => {
    const cluster = await withOutdatedMinimum()
    await cluster.advance(16_000)
    expect(cluster.image).toMatchObject({ isr: [1], elr: [2] })
    expect(cluster.log(1).highWatermark).toBe(0)
    cluster.outdated.clear()
    cluster.freeDisk(2)
    await cluster.settle()
    expect(cluster.image.isr).toEqual([1, 2])
    expect(cluster.log(1).highWatermark).toBe(1)
  })

  test('if the new min.insync.replicas and the smaller ISR arrive together, as they do in a snapshot', async () => {
    const cluster = await withOutdatedMinimum()
    const { controller } = cluster
    controller.fence(BrokerId(2))
    cluster.node(1).applyMetadata(controller.log.length, controller.log.slice(-2).flat())
    await cluster.settle()
    expect(cluster.image).toMatchObject({ isr: [1], elr: [2] })
    expect(cluster.log(1).highWatermark).toBe(0)
  })
})
