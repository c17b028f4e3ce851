import { BrokerId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { afterEach, describe, expect, test } from '@jest/globals'
import { ControllerUnavailableError } from '../../src/index.ts'
import { TestCluster } from '../support/test-cluster.ts'

let cluster: TestCluster
afterEach(() => cluster.stop())

async function started(...args: ConstructorParameters<typeof TestCluster>): Promise<TestCluster> {
  cluster = new TestCluster(...args)
  await cluster.start()
  await cluster.untilReady()
  return cluster
}

/** Returns the topic names that each running node sees. */
function topics(): string[][] {
  return [...cluster.nodes.values()].map(({ image }) => [...image.topics.values()].map(({ name }) => name).toSorted())
}

/** Builds the expected result: every running node sees these names. */
function everywhere(names: string[]): string[][] {
  return [...cluster.nodes].map(() => names)
}

describe('three nodes', () => {
  test('agree on the active controller, the cluster id and the brokers', async () => {
    await started()
    expect([...cluster.nodes.values()].filter((node) => node.isActive)).toHaveLength(1)
    const ids = new Set([...cluster.nodes.values()].map(({ image }) => image.clusterId))
    expect([ids.size, ids.has(undefined)]).toEqual([1, false])
    for (const { lifecycle, leaderId } of cluster.nodes.values()) {
      expect([lifecycle.fenced, leaderId]).toEqual([false, cluster.activeId])
      await lifecycle.ready
    }
  })

  test('all see a new topic by the time the response arrives, no matter which node received the request', async () => {
    await started()
    for (const id of cluster.ids) {
      const { topics: results } = await cluster.createTopic(id, `topic-${id}`)
      expect(results[0]!).toMatchObject({ errorCode: 0, numPartitions: 3, replicationFactor: 3 })
    }
    await cluster.time.pass(200)
    expect(topics()).toEqual(everywhere(['topic-1', 'topic-2', 'topic-3']))
  })

  test('each node receives the deltas for the partitions that it leads', async () => {
    await started()
    const led = new Map(cluster.ids.map((id) => [id, 0]))
    for (const [id, node] of cluster.nodes) {
      node.onDelta((delta) => {
        for (const { after } of delta.partitions) if (after.leader === id) led.set(id, led.get(id)! + 1)
      })
    }
    await cluster.createTopic(1, 'topic')
    await cluster.time.pass(200)
    expect([...led.values()]).toEqual([1, 1, 1])
  })

  test('send ISR changes and producer id requests to the active controller', async () => {
    await started()
    await cluster.createTopic(1, 'topic')
    const { image } = cluster.active!
    const before = image.topicByName('topic')!.partitions[0]!
    const leader = cluster.node(before.leader)
    const isr = before.isr
      .slice(0, 2)
      .map((brokerId) => ({ brokerId, brokerEpoch: image.brokers.get(brokerId)!.epoch }))
    const [outcome] = await cluster.finish(leader.client.alterPartition([{ ...before, isr }]))
    expect(outcome).toMatchObject({ errorCode: 0, partitionEpoch: 1, isr: isr.map(({ brokerId }) => brokerId) })
    const blocks = await cluster.finish(
      Promise.all([...cluster.nodes.values()].map(({ client }) => client.allocateProducerIds()))
    )
    expect(blocks.map(({ first }) => first).toSorted((left, right) => left - right)).toEqual([0, 1000, 2000])
  })
})

describe('when the active controller fails', () => {
  test('another node takes over well before the session timeout, and no committed change is lost', async () => {
    await started()
    await cluster.createTopic(1, 'before')
    const killed = cluster.activeId
    const atMs = cluster.time.monotonicMs()
    await cluster.kill(killed)
    await cluster.time.until(() => cluster.active !== undefined)
    expect(cluster.time.monotonicMs() - atMs).toBeLessThan(500)
    const other = cluster.ids.find((id) => id !== killed)!
    await cluster.time.until(() => cluster.active!.image.brokers.get(BrokerId(killed))?.fenced === true)
    expect(cluster.time.monotonicMs() - atMs).toBeLessThan(500)
    expect((await cluster.createTopic(other, 'after')).topics[0]!.errorCode).toBe(0)
    await cluster.time.pass(200)
    expect(topics()).toEqual(everywhere(['after', 'before']))
    for (const { leader } of cluster.active!.image.topicByName('before')!.partitions) expect(leader).not.toBe(killed)
  })

  test('a frozen controller is replaced and fenced soon after the other nodes report it as unreachable', async () => {
    await started()
    const frozen = cluster.activeId
    const others = cluster.ids.filter((id) => id !== frozen).map((id) => cluster.node(id))
    const atMs = cluster.time.monotonicMs()
    cluster.network.isolate(frozen)
    // At this point, the replication streams would report the controller's node as down, because they have stopped
    // receiving anything from that node.
    await cluster.time.pass(700)
    const replies = others.map((node) => node.client.reportPeerDown(BrokerId(frozen)))
    await cluster.time.until(() => others.some(({ isActive }) => isActive))
    expect(cluster.time.monotonicMs() - atMs).toBeLessThan(1_000)
    await cluster.time.until(() => others.every(({ image }) => image.brokers.get(BrokerId(frozen))?.fenced === true))
    expect(cluster.time.monotonicMs() - atMs).toBeLessThan(1_700)
    expect(await Promise.all(replies)).toEqual([false, false])
  })

  test('a healthy controller stays active even if a node reports that the controller is down because a stream broke', async () => {
    await started()
    const { activeId } = cluster
    const { term } = cluster.active!.quorumStatus!
    const others = cluster.ids.filter((id) => id !== activeId).map((id) => cluster.node(id))
    await Promise.all(others.map((node) => node.client.reportPeerDown(BrokerId(activeId))))
    await cluster.time.pass(3_000)
    expect(cluster.active!.quorumStatus).toMatchObject({ id: activeId, term })
  })

  test('a request that is sent during the failover is handled by the next controller', async () => {
    await started()
    const killed = cluster.activeId
    const other = cluster.ids.find((id) => id !== killed)!
    await cluster.kill(killed)
    expect((await cluster.createTopic(other, 'meanwhile')).topics[0]!.errorCode).toBe(0)
  })

  test('the old controller catches up after a restart and gets its leaderships back', async () => {
    await started()
    const { name } = (await cluster.createTopic(1, 'topic')).topics[0]!
    const killed = cluster.activeId
    await cluster.kill(killed)
    await cluster.time.until(() => cluster.active?.image.brokers.get(BrokerId(killed))?.fenced === true)
    await cluster.createTopic(cluster.activeId, 'while-away')
    await cluster.start(killed)
    await cluster.untilReady()
    expect(cluster.node(killed).image.topicByName('while-away')).toBeDefined()
    // Simulate replication: every leader adds the restarted broker back to the ISR.
    for (const partition of cluster.active!.image.topicByName(name)!.partitions) {
      const { brokers } = cluster.active!.image
      const isr = partition.replicas.map((brokerId) => ({ brokerId, brokerEpoch: brokers.get(brokerId)!.epoch }))
      await cluster.finish(cluster.node(partition.leader).client.alterPartition([{ ...partition, isr }]))
    }
    await cluster.time.pass(2_000)
    const { partitions } = cluster.active!.image.topicByName(name)!
    expect(partitions.map(({ leader, replicas }) => leader === replicas[0])).toEqual([true, true, true])
  })
})

describe('when a broker is killed', () => {
  test('the broker is fenced as soon as its session breaks, without waiting for the session timeout', async () => {
    await started()
    await cluster.createTopic(1, 'topic')
    const killed = cluster.ids.find((id) => id !== cluster.activeId)!
    const atMs = cluster.time.monotonicMs()
    await cluster.kill(killed)
    await cluster.time.until(() => cluster.active!.image.brokers.get(BrokerId(killed))?.fenced === true)
    expect(cluster.time.monotonicMs() - atMs).toBeLessThan(100)
    for (const { leader, isr } of cluster.active!.image.topicByName('topic')!.partitions) {
      expect([leader, ...isr]).not.toContain(killed)
    }
  })

  test('a false report from a peer does not fence a live broker', async () => {
    await started()
    const [reporter, suspect] = cluster.ids.filter((id) => id !== cluster.activeId)
    const alive = cluster.node(reporter!).client.reportPeerDown(BrokerId(suspect!))
    await cluster.time.pass(3_000)
    expect(await alive).toBe(true)
    expect(cluster.active!.image.brokers.get(BrokerId(suspect!))?.fenced).toBe(false)
  })

  test('the broker gets a new epoch and loses its leaderships even if it restarts before the controller notices', async () => {
    await started()
    await cluster.createTopic(1, 'topic')
    const killed = cluster.ids.find((id) => id !== cluster.activeId)!
    const before = cluster.active!.image.brokers.get(BrokerId(killed))!.epoch
    const restarted = cluster.kill(killed).then(() => cluster.start(killed))
    await cluster.finish(restarted)
    await cluster.untilReady()
    await cluster.time.until(() => cluster.node(killed).lifecycle.brokerEpoch > before)
    const led = cluster.active!.image.topicByName('topic')!.partitions.filter(({ leader }) => leader === killed)
    expect(led).toEqual([])
  })
})

describe('a node that is cut off', () => {
  test('is fenced when its session times out and unfenced when the network recovers', async () => {
    await started()
    await cluster.createTopic(1, 'topic')
    const alone = cluster.ids.find((id) => id !== cluster.activeId)!
    cluster.network.isolate(alone)
    await cluster.time.pass(8_000)
    expect(cluster.active!.image.brokers.get(BrokerId(alone))?.fenced).toBe(false)
    await cluster.time.until(() => cluster.active!.image.brokers.get(BrokerId(alone))?.fenced === true)
    cluster.network.heal()
    await cluster.untilReady()
  })

  test('stops being the active controller, and its unacknowledged changes are not applied', async () => {
    await started()
    const alone = cluster.activeId
    cluster.network.isolate(alone)
    const lonely = cluster.createTopic(alone, 'lonely', 3_000)
    await expect(lonely).rejects.toThrow(ControllerUnavailableError)
    await cluster.time.until(() => cluster.active !== undefined && cluster.activeId !== alone)
    expect(cluster.node(alone).isActive).toBe(false)
    const other = cluster.activeId
    expect((await cluster.createTopic(other, 'majority')).topics[0]!.errorCode).toBe(0)
    cluster.network.heal()
    await cluster.time.until(() => topics().every((names) => names.length > 0))
    expect(topics()).toEqual(everywhere(['majority']))
  })
})

describe('when nodes stop and start', () => {
  test('during a controlled shutdown, a broker may stop only after it has given up leadership of all its partitions', async () => {
    await started()
    await cluster.createTopic(1, 'topic')
    const leaving = cluster.ids.find((id) => id !== cluster.activeId)!
    const outcome = await cluster.finish(cluster.node(leaving).lifecycle.controlledShutdown(5_000))
    expect(outcome).toEqual({ letGo: true })
    const { partitions } = cluster.active!.image.topicByName('topic')!
    expect(partitions.map(({ leader }) => leader)).not.toContain(leaving)
  })

  test.each(['first', 'last'])(
    'the last broker does not wait for a quorum that has shut down (the controller stops %s)',
    async (controller) => {
      await started()
      await cluster.createTopic(1, 'topic')
      const order = [cluster.activeId, ...cluster.ids.filter((id) => id !== cluster.activeId)]
      for (const id of controller === 'first' ? order : order.toReversed()) {
        const [node, startMs] = [cluster.node(id), cluster.time.monotonicMs()]
        expect(await cluster.finish(node.lifecycle.controlledShutdown(5_000))).toEqual({
          letGo: cluster.nodes.size > 1
        })
        await cluster.finish(node.stop())
        cluster.network.kill(id)
        cluster.nodes.delete(id)
        expect(cluster.time.monotonicMs() - startMs).toBeLessThan(500)
      }
    }
  )

  test('a controlled shutdown waits for an unresponsive quorum if another broker could take over', async () => {
    await started([1, 2, 3, 4])
    const [leaving, ...stopping] = cluster.ids.filter((id) => id !== cluster.activeId) as [number, ...number[]]
    for (const id of stopping) await cluster.finish(cluster.node(id).lifecycle.controlledShutdown(5_000))
    cluster.network.isolate(leaving)
    const startMs = cluster.time.monotonicMs()
    expect(await cluster.finish(cluster.node(leaving).lifecycle.controlledShutdown(5_000))).toEqual({ letGo: false })
    expect(cluster.time.monotonicMs() - startMs).toBeGreaterThanOrEqual(5_000)
  })

  test('a stopped node fails its pending controller requests instead of retrying them', async () => {
    await started()
    for (const id of [1, 2]) await cluster.kill(id)
    const node = cluster.node(3)
    const requests = Promise.allSettled([cluster.requestTopic(3, 'topic', 30_000), node.client.allocateProducerIds()])
    await cluster.time.pass(2_000)
    await cluster.finish(node.stop())
    cluster.nodes.delete(3)
    const stoppedMs = cluster.time.monotonicMs()
    const failed = { reason: expect.any(ControllerUnavailableError) }
    expect(await cluster.finish(requests)).toMatchObject([failed, failed])
    expect(cluster.time.monotonicMs() - stoppedMs).toBeLessThan(100)
  })

  test('an active controller hands over leadership before it stops', async () => {
    await started()
    const leaving = cluster.activeId
    const node = cluster.node(leaving)
    const atMs = cluster.time.monotonicMs()
    await cluster.finish(node.stop())
    cluster.network.kill(leaving)
    cluster.nodes.delete(leaving)
    await cluster.time.until(() => cluster.active !== undefined)
    expect(cluster.time.monotonicMs() - atMs).toBeLessThan(300)
  })

  test.each([
    { voters: 'the first voter', positions: [0] },
    { voters: 'the second voter', positions: [1] },
    { voters: 'both other voters', positions: [0, 1] }
  ])('a stopping controller does not wait for $voters after a simultaneous exit', async ({ positions }) => {
    await started()
    const leaving = cluster.activeId
    const others = cluster.ids.filter((id) => id !== leaving)
    const startMs = cluster.time.monotonicMs()
    const stopping = cluster.node(leaving).stop()
    await Promise.all(positions.map((position) => cluster.kill(others[position]!)))
    await cluster.finish(stopping)
    cluster.nodes.delete(leaving)
    expect(cluster.time.monotonicMs() - startMs).toBeLessThan(300)
  })

  test('all nodes keep their metadata after being killed and restarted', async () => {
    await started()
    await cluster.createTopic(1, 'topic')
    const { clusterId } = cluster.active!.image
    for (const id of cluster.ids) await cluster.kill(id)
    await cluster.start()
    await cluster.untilReady()
    expect(topics()).toEqual(everywhere(['topic']))
    expect(cluster.active!.image.clusterId).toBe(clusterId)
    const { partitions } = cluster.active!.image.topicByName('topic')!
    await cluster.time.until(() =>
      cluster.active!.image.topicByName('topic')!.partitions.every(({ leader }) => leader > 0)
    )
    expect(partitions).toHaveLength(3)
  })

  test('metadata.log.max.record.bytes.between.snapshots: a node that is behind the retained log gets a snapshot', async () => {
    await started([1, 2, 3], { 'metadata.log.max.record.bytes.between.snapshots': '2000' })
    const away = cluster.ids.find((id) => id !== cluster.activeId)!
    await cluster.kill(away)
    await cluster.time.until(() => cluster.active?.image.brokers.get(BrokerId(away))?.fenced === true)
    const active = cluster.activeId
    await cluster.fillLog(active, 1_200)
    await cluster.createTopic(active, 'topic')
    expect(cluster.disks.get(active)!.snapshotIndex).toBeGreaterThan(100)
    await cluster.start(away)
    await cluster.untilReady()
    expect(cluster.node(away).image.topicByName('topic')?.partitions).toHaveLength(3)
    expect(cluster.disks.get(away)!.snapshotIndex).toBeGreaterThan(100)
    expect(cluster.node(away).image.nextProducerId).toBe(1_200_000)
  })

  test('a single node forms its own quorum', async () => {
    await started([1])
    expect((await cluster.createTopic(1, 'topic')).topics[0]!.errorCode).toBe(0)
    await cluster.kill(1)
    await cluster.start(1)
    await cluster.untilReady()
    expect(topics()).toEqual([['topic']])
  })
})

test('a node whose disk fails leaves the quorum, and the other nodes keep working', async () => {
  await started()
  const sick = cluster.activeId
  cluster.disks.get(sick)!.failure = new Error('EIO: i/o error')
  const other = cluster.ids.find((id) => id !== sick)!
  const { errorCode } = (await cluster.createTopic(other, 'topic', 10_000)).topics[0]!
  // The other nodes may have committed the entry that the failed node could not write. The retry then finds that the
  // topic already exists.
  expect([ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS]).toContain(errorCode)
  for (const id of cluster.ids) if (id !== sick) expect(cluster.node(id).image.topicByName('topic')).toBeDefined()
  expect(cluster.failures.map(({ message }) => message)).toEqual(['EIO: i/o error'])
  expect(cluster.node(sick).isActive).toBe(false)
})

test('without a majority, a request times out with an error that explains why', async () => {
  await started()
  const survivor = cluster.ids.find((id) => id !== cluster.activeId)!
  for (const id of cluster.ids) if (id !== survivor) await cluster.kill(id)
  const request = cluster.createTopic(survivor, 'topic', 2_000)
  await expect(request).rejects.toThrow(/CreateTopics: no active controller responded within 2000 ms .*majority/)
})
