import { BrokerId, pause } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import type { PartitionImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { afterEach, describe, expect, test } from '@jest/globals'
import type { BalanceReport, ControllerNode } from '../../src/index.ts'
import { TestCluster } from '../support/test-cluster.ts'

const MiB = 1024 * 1024
let cluster: TestCluster
afterEach(() => cluster.stop())

/**
 * Starts brokers 1 to 3 and a topic with two replicas per partition. The partitions are large enough that only a few
 * move at a time.
 */
async function start(
  entries: Readonly<Record<string, string>> = {},
  usedBytesOf: (broker: number) => number = () => 0
): Promise<void> {
  cluster = new TestCluster([1, 2, 3], entries)
  cluster.logDirsOf = (broker) => [
    {
      totalBytes: 1e12,
      usableBytes: 1e12 - usedBytesOf(broker),
      usedBytes: usedBytesOf(broker),
      replicas: partitions()
        .filter(({ replicas }) => replicas.includes(BrokerId(broker)))
        .map(({ partition }) => ({ topic: 't', partition, bytes: 100 * MiB }))
    }
  ]
  await cluster.start()
  await cluster.untilReady()
  const topic = { name: 't', numPartitions: 24, replicationFactor: 2, assignments: [], configs: [] }
  const request = { topics: [topic], timeoutMs: 5_000, validateOnly: false }
  await cluster.finish(cluster.node(1).client.forward(CreateTopicsApi, 7, request, options))
}

const options = { timeoutMs: 5_000, from: { principal: 'User:test', clientId: 'test' } }
const active = (): ControllerNode => cluster.active!
const partitions = (): readonly PartitionImage[] => active().image.topicByName('t')?.partitions ?? []
const replicasOn = (id: number): number => partitions().filter(({ replicas }) => replicas.includes(BrokerId(id))).length
const moving = (): number => active().image.reassignments.get(partitions()[0]!.topicId)?.size ?? 0
const report = (): Promise<BalanceReport> => cluster.finish(active().balance()!)

/** Makes each leader report that all its followers have caught up. */
async function copyAll(copied = partitions()): Promise<void> {
  const { brokers } = active().image
  for (const partition of copied) {
    const { leader, replicas, isr, topicId, partition: index, leaderEpoch, partitionEpoch } = partition
    const up = replicas.filter((broker) => !brokers.get(broker)!.fenced)
    if (isr.length === up.length) continue
    const members = up.map((brokerId) => ({ brokerId, brokerEpoch: brokers.get(brokerId)!.epoch }))
    const change = { topicId, partition: index, leaderEpoch, partitionEpoch, isr: members }
    await cluster.finish(cluster.node(leader).client.alterPartition([change]))
  }
}

/** Runs until no replica has moved for a while. Returns the maximum number of concurrent moves. */
async function untilStill(): Promise<number> {
  let most = 0
  for (let still = 0, seconds = 0; still < 15; still++, seconds++) {
    if (seconds > 600) throw new Error('moves do not end')
    await cluster.time.pass(1_000)
    most = Math.max(most, moving())
    if (moving() > 0) still = 0
    await copyAll()
  }
  return most
}

async function configure(brokers: readonly (number | '')[], name: string, value: string, validateOnly = false) {
  const configs = [{ name, configOperation: 0, value }]
  const resources = brokers.map((id) => ({
    resourceType: ConfigResourceType.broker,
    resourceName: String(id),
    configs
  }))
  const request = { resources, validateOnly }
  const { responses } = await cluster.finish(active().client.forward(IncrementalAlterConfigsApi, 1, request, options))
  return responses
}

const drain = async (id: number, value = 'true') => (await configure([id], 'gregor.drain', value))[0]!

async function moveByHand(moved: readonly PartitionImage[], replicas: readonly number[] | null): Promise<void> {
  const topics = [
    { name: 't', partitions: moved.map(({ partition: partitionIndex }) => ({ partitionIndex, replicas })) }
  ]
  await cluster.finish(
    active().client.forward(AlterPartitionReassignmentsApi, 1, { timeoutMs: 5_000, topics }, options)
  )
}

/** Adds broker 4, and waits until its first replicas are being copied. */
async function beginToFill(): Promise<void> {
  await start()
  await cluster.add(4)
  await cluster.untilReady()
  await cluster.time.pass(75_000)
  expect(moving()).toBe(2)
}

async function restartController(): Promise<void> {
  const before = cluster.activeId
  await cluster.kill(before)
  await cluster.time.until(() => cluster.active !== undefined)
  await cluster.start(before)
  await cluster.untilReady()
}

describe('a new broker', () => {
  test('starts receiving replicas after one minute, a few at a time, until the cluster is balanced', async () => {
    await start()
    await cluster.add(4)
    await cluster.untilReady()
    await cluster.time.pass(30_000)
    expect(replicasOn(4)).toBe(0)
    expect(await report()).toMatchObject({
      state: 'waiting',
      reason: expect.stringContaining('less than a minute ago')
    })
    await cluster.time.pass(30_000)
    const most = await untilStill()
    expect(most).toBeGreaterThan(0)
    expect(most).toBeLessThanOrEqual(2)
    expect([1, 2, 3, 4].map(replicasOn).every((count) => count >= 11 && count <= 13)).toBe(true)
    expect(await report()).toMatchObject({ state: 'balanced', moves: [] })
  })

  test('is left out of the first plan after it joins if its disk is nearly full', async () => {
    await start({}, (broker) => (broker === 4 ? 9e11 : 0))
    await report()
    await cluster.add(4)
    await cluster.untilReady()
    expect(await report()).toMatchObject({ moves: [] })
  })

  test('is asked for its disk usage again if it was still starting at the first request', async () => {
    let requests = 0
    await start({}, (broker) => {
      if (broker === 4 && requests++ === 0) throw new Error('This broker is still starting')
      return broker === 4 ? 9e11 : 0
    })
    await cluster.add(4)
    await cluster.untilReady()
    await report()
    expect(await report()).toMatchObject({ moves: [] })
  })

  test('is asked for its disk usage even if it has the id of a removed broker', async () => {
    let usedBytes = 0
    await start({ 'gregor.balance.enable': 'false' }, (broker) => (broker === 4 ? usedBytes : 0))
    await cluster.add(4)
    await cluster.untilReady()
    expect((await report()).moves).not.toEqual([])
    await cluster.kill(4)
    await cluster.time.until(() => active().image.brokers.get(BrokerId(4))!.fenced)
    await cluster.finish(active().client.forward(UnregisterBrokerApi, 0, { brokerId: 4 }, options))
    usedBytes = 9e11
    cluster.wipe(4)
    await cluster.start(4)
    await cluster.untilReady()
    expect(await report()).toMatchObject({ moves: [] })
  })

  test('gregor.balance.enable: a new broker gets no replicas if balancing is disabled', async () => {
    await start({ 'gregor.balance.enable': 'false' })
    await cluster.add(4)
    await cluster.untilReady()
    await cluster.time.pass(90_000)
    expect(replicasOn(4)).toBe(0)
    const { state, moves } = await report()
    expect(state).toBe('off')
    expect(moves.length).toBeGreaterThan(0)
  })

  test('gets no further replicas once the balancer is turned off', async () => {
    await beginToFill()
    await configure([''], 'gregor.balance.enable', 'false')
    await untilStill()
    expect(replicasOn(4)).toBe(2)
  })

  test('gets no further replicas while a partition has too few in-sync replicas', async () => {
    await beginToFill()
    await configure([''], 'min.insync.replicas', '2')
    await cluster.time.pass(1_000)
    const { topicId, partition, leader, leaderEpoch, partitionEpoch } = partitions().find(
      ({ replicas }) => replicas.length === 2
    )!
    const isr = [{ brokerId: leader, brokerEpoch: active().image.brokers.get(leader)!.epoch }]
    await cluster.finish(
      cluster.node(leader).client.alterPartition([{ topicId, partition, leaderEpoch, partitionEpoch, isr }])
    )
    await copyAll(partitions().filter(({ replicas }) => replicas.length === 3))
    await cluster.time.pass(15_000)
    expect([moving(), replicasOn(4)]).toEqual([0, 2])
    await untilStill()
    expect(replicasOn(4)).toBeGreaterThan(10)
  })
})

describe('balancing continues among the other brokers', () => {
  /** Adds the empty brokers 4 and 5. Broker 6 has the only replicas of another topic. */
  async function startWithSixBrokers(): Promise<void> {
    await start()
    for (const id of [4, 5, 6]) await cluster.add(id, [1, 2, 3])
    await cluster.untilReady()
    const assignments = [{ partitionIndex: 0, brokerIds: [6] }]
    const topics = [{ name: 'alone', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }]
    await cluster.finish(active().client.forward(CreateTopicsApi, 7, { topics, timeoutMs: 5_000 }, options))
  }

  test('while a broker is down, even though one of its partitions is offline', async () => {
    await startWithSixBrokers()
    await cluster.kill(6)
    await cluster.time.pass(75_000)
    expect(await report()).toMatchObject({ state: 'moving', reason: undefined })
    await untilStill()
    expect([1, 2, 3, 4, 5].map(replicasOn).every((count) => count >= 9 && count <= 11)).toBe(true)
    expect(replicasOn(6)).toBe(0)
  })

  test('while a broker keeps restarting, and includes that broker once it stays up', async () => {
    await startWithSixBrokers()
    for (let restarts = 0; restarts < 2; restarts++) {
      await cluster.time.pass(35_000)
      await cluster.kill(6)
      await cluster.start(6)
      await cluster.untilReady()
    }
    await untilStill()
    expect([4, 5, 6].map((id) => replicasOn(id) >= 9)).toEqual([true, true, false])
    expect(await report()).toMatchObject({ state: 'waiting', reason: expect.stringMatching(/^broker 6 or/) })
    expect(replicasOn(6)).toBe(0)
    await cluster.time.pass(45_000)
    await untilStill()
    expect(replicasOn(6)).toBeGreaterThan(5)
  })

  test('but does not move a partition that has a replica on a broker that is down', async () => {
    await start()
    await cluster.add(4)
    await cluster.untilReady()
    const down = BrokerId([1, 2, 3].find((id) => id !== cluster.activeId)!)
    const placement = () => partitions().flatMap(({ replicas }) => (replicas.includes(down) ? [replicas] : []))
    const before = placement()
    await cluster.kill(down)
    await cluster.time.pass(75_000)
    await untilStill()
    expect(replicasOn(4)).toBeGreaterThan(0)
    expect(placement()).toEqual(before)
  })
})

describe('gregor.drain: a draining broker', () => {
  test('immediately starts to give up its leaderships and replicas, even if balancing is disabled', async () => {
    await start({ 'gregor.balance.enable': 'false' })
    expect(await drain(3)).toMatchObject({ errorCode: ErrorCode.NONE })
    await untilStill()
    expect(replicasOn(3)).toBe(0)
    await cluster.createTopic(1, 'more')
    expect(active().image.topicByName('more')).toBeUndefined()
    await drain(3, 'false')
    await cluster.createTopic(1, 'more')
    expect(active().image.topicByName('more')?.partitions[0]?.replicas).toHaveLength(3)
  })

  test('has given up all leaderships by the time its first replica is copied', async () => {
    await start()
    await drain(3)
    await cluster.time.until(() => moving() > 0)
    expect(partitions().filter(({ leader }) => leader === 3)).toEqual([])
  })

  test('keeps any replicas that have not started moving if the drain is canceled', async () => {
    await start({ 'gregor.balance.enable': 'false' })
    await drain(3)
    await cluster.time.until(() => moving() > 0)
    const staying = replicasOn(3) - moving()
    await drain(3, 'false')
    await untilStill()
    expect(replicasOn(3)).toBe(staying)
  })

  test('does not receive replicas from another broker that is drained by the same request', async () => {
    await start()
    const refused = { errorCode: ErrorCode.INVALID_CONFIG }
    expect(await configure([2, 3], 'gregor.drain', 'true')).toMatchObject([refused, refused])
  })

  test('is not drained if the other disks are too full, even right after the controller was elected', async () => {
    await start({}, () => 9e11)
    expect(await drain(3)).toMatchObject({
      errorCode: ErrorCode.INVALID_CONFIG,
      errorMessage: expect.stringContaining('First free up disk space on other brokers')
    })
  })

  test('is checked using the log dir reports that a concurrent request has already asked for', async () => {
    let usedBytes = 0
    await start({ 'gregor.balance.enable': 'false' }, () => usedBytes)
    await report()
    await cluster.time.pass(70_000)
    usedBytes = 9e11
    const logDirsOf = cluster.logDirsOf!
    const asked: number[] = []
    cluster.logDirsOf = async (broker) => {
      asked.push(broker)
      await pause(cluster.time, 500)
      return logDirsOf(broker)
    }
    const reporting = active().balance()
    expect(await drain(3)).toMatchObject({ errorCode: ErrorCode.INVALID_CONFIG })
    await reporting
    expect(asked).toEqual([1, 2, 3])
  })

  test('is drained even if another broker does not report its disk usage', async () => {
    cluster = new TestCluster([1, 2, 3])
    cluster.logDirsOf = (broker) => (broker === 2 ? new Promise(() => {}) : [])
    await cluster.start()
    await cluster.untilReady()
    // The broker has no replicas, so the missing report does not matter.
    expect(await configure([3], 'gregor.drain', 'true', true)).toMatchObject([{ errorMessage: null }])
    expect(await drain(3)).toMatchObject({ errorCode: ErrorCode.NONE })
  })

  test.each([
    ['no broker', [], null],
    ['a target broker', [2], 'The disk usage of broker 2 is unknown.'],
    ['the broker that leads the replicas', [3], 'The disk usage of broker 3 is unknown.'],
    ['several brokers', [1, 2], 'The disk usage of brokers 1, 2 is unknown.']
  ])(
    'gets the right dry-run warning if the disk usage report is missing for %s',
    async (_, silent: number[], errorMessage) => {
      await start({}, (broker) => {
        if (silent.includes(broker)) throw new Error('still starting')
        return 0
      })
      const errorCode = ErrorCode.NONE
      expect(await configure([3], 'gregor.drain', 'true', true)).toMatchObject([{ errorCode, errorMessage }])
      expect(await drain(3)).toMatchObject({ errorCode, errorMessage: null })
    }
  )

  test('is not drained if its replicas cannot be placed elsewhere, and the error suggests what to do', async () => {
    await start()
    await cluster.createTopic(1, 'on-all')
    const { errorCode, errorMessage } = await drain(3)
    expect(errorCode).toBe(ErrorCode.INVALID_CONFIG)
    expect(errorMessage).toContain('Broker 3 cannot move 3 of its replicas to other brokers: on-all-')
    expect(errorMessage).toContain('First start another broker, or lower the replication factor of these topics')
  })
})

test('gregor.balance.replace.after.ms: once a broker has been down for this long, its replicas move to other brokers', async () => {
  await start({ 'gregor.balance.replace.after.ms': '120000' })
  const gone = [1, 2, 3].find((id) => id !== cluster.activeId)!
  await cluster.kill(gone)
  await cluster.time.pass(100_000)
  expect(replicasOn(gone)).toBeGreaterThan(0)
  expect(moving()).toBe(0)
  await cluster.time.pass(40_000)
  await untilStill()
  expect(replicasOn(gone)).toBe(0)
})

test('the replicas of a lost broker are moved even while the balancer is off', async () => {
  await start({ 'gregor.balance.replace.after.ms': '120000', 'gregor.balance.enable': 'false' })
  const gone = [1, 2, 3].find((id) => id !== cluster.activeId)!
  await cluster.kill(gone)
  await cluster.time.pass(140_000)
  await untilStill()
  expect(replicasOn(gone)).toBe(0)
})

test("the report lists a lost broker's replicas if they cannot be placed elsewhere", async () => {
  await start({ 'gregor.balance.replace.after.ms': '10000' })
  await cluster.createTopic(1, 'on-all')
  const gone = [1, 2, 3].find((id) => id !== cluster.activeId)!
  expect((await report()).stuck).toEqual([])
  await cluster.kill(gone)
  await cluster.time.pass(30_000)
  await untilStill()
  const { stuck } = await report()
  expect(new Set(stuck.map(({ broker, topic }) => `${broker} ${topic}`))).toEqual(new Set([`${gone} on-all`]))
  expect(stuck[0]!.text).toMatch(/^on-all-0 .* has 3 replicas, but only 2 other brokers accept replicas$/)
})

test('the balancer waits for a manual move to finish and does not undo it', async () => {
  await start()
  await cluster.time.pass(90_000)
  await untilStill()
  const replicas = [1, 2].map(BrokerId)
  const moved = partitions()
    .filter((partition) => partition.replicas.join() !== replicas.join())
    .slice(0, 5)
  await moveByHand(moved, replicas)
  expect(await report()).toMatchObject({ reason: 'a manual reassignment is in progress' })
  await untilStill()
  await untilStill()
  for (const { partition } of moved) expect(partitions()[partition]!.replicas).toEqual(replicas)
})

test('if a replica is being moved to a broker that dies, the move is canceled and the replica is placed elsewhere', async () => {
  await start()
  await cluster.add(4)
  await cluster.add(5)
  await cluster.untilReady()
  const leaver = [1, 2, 3].find((id) => id !== cluster.activeId)!
  await drain(leaver)
  await cluster.time.until(() => moving() > 0)
  await cluster.kill(4)
  await cluster.time.pass(75_000)
  await untilStill()
  expect([leaver, 4].map(replicasOn)).toEqual([0, 0])
})

test('a new controller cancels a move whose target broker died before the failover', async () => {
  await beginToFill()
  await cluster.kill(4)
  await cluster.time.pass(20_000)
  await restartController()
  await cluster.time.pass(75_000)
  expect([moving(), replicasOn(4)]).toEqual([0, 0])
})

test('a new controller recognizes a manual move and does not cancel it', async () => {
  await start()
  await cluster.add(4)
  await cluster.untilReady()
  await moveByHand(partitions().slice(0, 1), [4, 1])
  await restartController()
  await cluster.kill(4)
  await cluster.time.pass(75_000)
  expect(moving()).toBe(1)
  expect(await report()).toMatchObject({ reason: 'a manual reassignment is in progress' })
})

describe('a move that the balancer started', () => {
  const manual = 'a manual reassignment is in progress'

  async function firstMove() {
    await beginToFill()
    const [index, move] = [...active().image.reassignments.get(partitions()[0]!.topicId)!][0]!
    const unused = [1, 2, 3].find((id) => !move.original.includes(BrokerId(id)))!
    return { ...move, unused, current: () => partitions()[index]! }
  }

  test('becomes manual if an operator changes its target, and the partition then stays in place', async () => {
    const { current, unused } = await firstMove()
    await moveByHand([current()], [4, unused])
    expect(await report()).toMatchObject({ reason: manual, moving: 1 })
    await copyAll(partitions().filter((partition) => partition !== current()))
    await cluster.time.pass(30_000)
    expect(moving()).toBe(1)
    await untilStill()
    expect(current().replicas).toEqual([4, unused])
    expect(await report()).toMatchObject({ state: 'balanced', reason: undefined })
  })

  test('becomes manual if the new target leaves the replica list unchanged', async () => {
    const { current } = await firstMove()
    await moveByHand([current()], current().replicas)
    expect(await report()).toMatchObject({ reason: manual, moving: 1 })
  })

  test('is not canceled when its target broker dies if an operator has changed the target', async () => {
    const { current, unused } = await firstMove()
    await moveByHand([current()], [4, unused])
    await cluster.kill(4)
    await cluster.time.pass(75_000)
    expect([moving(), replicasOn(4)]).toEqual([1, 1])
  })

  test('remains its own if an operator repeats the target', async () => {
    const { current, target } = await firstMove()
    await moveByHand([current()], target)
    expect(await report()).toMatchObject({ state: 'moving', reason: undefined, moving: 2 })
  })

  test('is not started again after an operator cancels it', async () => {
    const { current, original } = await firstMove()
    await moveByHand([current()], null)
    await untilStill()
    expect(current().replicas).toEqual(original)
    expect(await report()).toMatchObject({ state: 'balanced', moving: 0 })
  })
})
