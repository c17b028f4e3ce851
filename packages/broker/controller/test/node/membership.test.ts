import { BrokerId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { AddRaftVoterApi } from '@gregor/protocol/messages/add-raft-voter'
import { DescribeQuorumApi, type DescribeQuorumResponse } from '@gregor/protocol/messages/describe-quorum'
import { RemoveRaftVoterApi } from '@gregor/protocol/messages/remove-raft-voter'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { UnregisterControllerApi } from '@gregor/protocol/messages/unregister-controller'
import { afterEach, describe, expect, test } from '@jest/globals'
import { TestCluster } from '../support/test-cluster.ts'

let cluster: TestCluster
afterEach(() => cluster.stop())

async function started(...args: ConstructorParameters<typeof TestCluster>): Promise<TestCluster> {
  cluster = new TestCluster(...args)
  await cluster.start()
  await cluster.untilReady()
  return cluster
}

const from = { principal: 'User:test', clientId: 'test' }
const others = (id: number): number[] => cluster.ids.filter((other) => other !== id)
const aFollower = (): number => others(cluster.activeId)[0]!
const names = (id: number): string[] => [...cluster.node(id).image.topics.values()].map(({ name }) => name).toSorted()

/** Returns the voters as one node sees them, such as "1 disk-1-1, 2 disk-2-2". */
function voters(via = cluster.activeId): string {
  const { quorumStatus, image } = cluster.node(via)
  const ids = quorumStatus?.confState.voters ?? []
  return ids.map((id) => `${id} ${image.quorumMembers.get(BrokerId(id))?.directoryId}`).join(', ')
}

/** Returns the nodes' current directories, in the format of `voters`. */
function directories(ids: readonly number[] = cluster.ids): string {
  return ids.map((id) => `${id} ${cluster.directoryIds.get(id)}`).join(', ')
}

/** Waits until each node is registered as a voter under its current directory id and knows that it is a voter. */
async function untilVoters(ids: readonly number[]): Promise<void> {
  await cluster.time.until(() =>
    ids.every((id) => {
      const status = cluster.node(id).quorumStatus
      return voters(id) === directories(ids) && status?.voting === true
    })
  )
}

function addVoter(id: number, more: { directoryId?: string; clusterId?: string; timeoutMs?: number } = {}) {
  const { directoryId = cluster.directoryIds.get(id)!, clusterId = null, timeoutMs = 5_000 } = more
  const listeners = [{ name: 'CONTROLLER', host: '127.0.0.1', port: 19_090 + id }]
  const request = { clusterId, timeoutMs, voterId: id, voterDirectoryId: directoryId, listeners }
  return cluster.finish(cluster.node(cluster.ids[0]!).client.forward(AddRaftVoterApi, 1, request, { timeoutMs, from }))
}

function removeVoter(id: number, directoryId = cluster.directoryIds.get(id)!) {
  const via = [...cluster.nodes.keys()][0]!
  const request = { clusterId: null, voterId: id, voterDirectoryId: directoryId }
  const options = { timeoutMs: 10_000, from }
  return cluster.finish(cluster.node(via).client.forward(RemoveRaftVoterApi, 0, request, options))
}

function describeQuorum(version: number): Promise<DescribeQuorumResponse> {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  const { client } = cluster.node(cluster.ids[0]!)
  return cluster.finish(client.forward(DescribeQuorumApi, version, { topics }, { timeoutMs: 5_000, from }))
}

async function described(): Promise<DescribeQuorumResponse['topics'][number]['partitions'][number]> {
  return (await describeQuorum(2)).topics[0]!.partitions[0]!
}

describe('on the first start', () => {
  test('three empty nodes form a quorum and record their directories', async () => {
    await started()
    await untilVoters([1, 2, 3])
    const { leaderId, currentVoters, observers } = await described()
    expect(leaderId).toBe(cluster.activeId)
    expect(currentVoters.map(({ replicaId }) => replicaId)).toEqual([1, 2, 3])
    expect(observers).toEqual([])
  })

  test('DescribeQuorum reports the quorum to clients of every version', async () => {
    await started()
    for (const version of [0, 1, 2]) {
      const { topics, nodes } = await describeQuorum(version)
      expect(topics[0]!.partitions[0]!.currentVoters.map(({ replicaId }) => replicaId)).toEqual([1, 2, 3])
      expect(nodes).toHaveLength(version === 2 ? 3 : 0)
    }
  })

  test('the quorum forms quickly once all nodes are up', async () => {
    cluster = new TestCluster()
    await cluster.start(1, 2)
    await cluster.time.pass(10_000)
    const atMs = cluster.time.monotonicMs()
    await cluster.start(3)
    await cluster.time.until(() => cluster.active !== undefined)
    expect(cluster.time.monotonicMs() - atMs).toBeLessThan(300)
  })

  test('the quorum waits for all three voters, because two empty nodes could be voters that lost their disks', async () => {
    cluster = new TestCluster()
    await cluster.start(1, 2)
    await cluster.time.pass(30_000)
    expect([1, 2].map((id) => cluster.node(id).quorumStatus)).toEqual([undefined, undefined])
    await cluster.start(3)
    await cluster.untilReady()
    await untilVoters([1, 2, 3])
  })

  test('a returning voter joins the quorum if the other voters started without it', async () => {
    cluster = new TestCluster()
    await cluster.start(1, 2, 3)
    // The node reports that it has no data. It then dies before it hears from the other nodes.
    while (cluster.node(1).quorumStatus === undefined) await cluster.time.pass(1)
    await cluster.kill(3)
    await cluster.time.until(() => cluster.active !== undefined)
    await cluster.start(3)
    await cluster.untilReady()
    await untilVoters([1, 2, 3])
  })
})

describe('a voter with a wiped disk (B6)', () => {
  test('rejoins without interrupting the other voters and does not vote until it has caught up', async () => {
    await started()
    await cluster.createTopic(1, 'before')
    const wiped = aFollower()
    await cluster.kill(wiped)
    await cluster.createTopic(cluster.activeId, 'while-away')
    cluster.wipe(wiped)
    await cluster.start(wiped)
    let votedEarly = false
    await cluster.time.until(() => {
      const status = cluster.node(wiped).quorumStatus
      if (status?.voting === true && !names(wiped).includes('while-away')) votedEarly = true
      return voters(wiped) === directories() && status?.voting === true
    })
    expect(votedEarly).toBe(false)
    expect((await cluster.createTopic(wiped, 'after')).topics[0]!.errorCode).toBe(0)
    await cluster.untilReady()
    expect(names(wiped)).toEqual(['after', 'before', 'while-away'])
    // The wiped node counts as a voter again, so one of the other voters can be killed.
    await cluster.kill(others(wiped)[0]!)
    await cluster.time.until(() => cluster.active !== undefined)
  })

  test('is readmitted by the new leader even if the wiped voter was the previous leader', async () => {
    await started()
    const wiped = cluster.activeId
    await cluster.kill(wiped)
    cluster.wipe(wiped)
    await cluster.start(wiped)
    await cluster.time.until(() => cluster.active !== undefined)
    expect(cluster.activeId).not.toBe(wiped)
    await cluster.untilReady()
    await untilVoters([1, 2, 3])
  })

  test('cannot help an isolated former leader to commit entries that never reach the other voters', async () => {
    await started()
    const [old, wiped, other] = [cluster.activeId, ...others(cluster.activeId)] as [number, number, number]
    cluster.network.isolate(old)
    await cluster.time.until(() => cluster.active !== undefined && cluster.activeId !== old)
    await cluster.createTopic(cluster.activeId, 'committed')
    await cluster.kill(wiped)
    cluster.wipe(wiped)
    // Only the old leader is reachable, and that leader does not know what was on the wiped disk.
    cluster.network.heal()
    cluster.network.isolate(other)
    await cluster.start(wiped)
    const divergent = cluster.requestTopic(old, 'divergent', 8_000).catch(() => undefined)
    await cluster.time.pass(8_000)
    expect([names(old), cluster.node(wiped).quorumStatus]).toEqual([[], undefined])
    cluster.network.heal()
    await cluster.untilReady()
    await untilVoters([1, 2, 3])
    await divergent
    for (const id of cluster.ids) expect(names(id)).toContain('committed')
  })

  test('continues joining after a restart', async () => {
    await started()
    const wiped = aFollower()
    await cluster.kill(wiped)
    cluster.wipe(wiped)
    await cluster.start(wiped)
    await cluster.time.until(() => cluster.node(wiped).quorumStatus !== undefined)
    expect(cluster.node(wiped).quorumStatus!.voting).toBe(false)
    await cluster.kill(wiped)
    await cluster.time.pass(100)
    await cluster.start(wiped)
    expect(cluster.node(wiped).quorumStatus!.voting).toBe(false)
    await cluster.untilReady()
    await untilVoters([1, 2, 3])
  })

  test('is identified by its latest directory id if its disk is wiped again', async () => {
    await started()
    const wiped = aFollower()
    for (const pauseMs of [3, 30, 300]) {
      await cluster.kill(wiped)
      cluster.wipe(wiped)
      await cluster.start(wiped)
      await cluster.time.pass(pauseMs)
    }
    await cluster.untilReady()
    await untilVoters([1, 2, 3])
  })

  test('waits while the others have no majority', async () => {
    await started()
    const [survivor, wiped] = [cluster.activeId, ...others(cluster.activeId)] as [number, number]
    for (const id of others(survivor)) await cluster.kill(id)
    cluster.wipe(wiped)
    await cluster.start(wiped)
    await cluster.time.pass(60_000)
    expect(cluster.node(wiped).quorumStatus).toBeUndefined()
    expect(cluster.active).toBeUndefined()
  })

  test('gets a snapshot if the log has been compacted', async () => {
    await started([1, 2, 3], { 'metadata.log.max.record.bytes.between.snapshots': '2000' })
    const wiped = aFollower()
    await cluster.kill(wiped)
    const active = cluster.activeId
    await cluster.fillLog(active, 1_200)
    cluster.wipe(wiped)
    await cluster.start(wiped)
    await cluster.untilReady()
    await untilVoters([1, 2, 3])
    expect(cluster.disks.get(wiped)!.snapshotIndex).toBeGreaterThan(100)
    expect(cluster.node(wiped).image.nextProducerId).toBe(1_200_000)
  })
})

describe('when voters are added and removed at run time', () => {
  test('a fourth node joins as an observer and is then made a voter', async () => {
    await started()
    await cluster.createTopic(1, 'topic')
    await cluster.add(4)
    await cluster.untilReady()
    expect((await described()).observers.map(({ replicaId }) => replicaId)).toEqual([4])
    expect(names(4)).toEqual(['topic'])
    expect(await addVoter(4)).toMatchObject({ errorCode: 0, errorMessage: null })
    await untilVoters([1, 2, 3, 4])
    expect(await addVoter(4)).toMatchObject({ errorCode: ErrorCode.DUPLICATE_VOTER })
  })

  test('an observer starts from a snapshot and then takes its own snapshots to keep its log bounded', async () => {
    await started([1, 2, 3], { 'metadata.log.max.record.bytes.between.snapshots': '2000' })
    await cluster.fillLog(cluster.activeId, 1_200)
    await cluster.add(4)
    await cluster.untilReady()
    const first = cluster.disks.get(4)!.snapshotIndex
    expect(first).toBeGreaterThan(100)
    await cluster.fillLog(cluster.activeId, 1_200)
    await cluster.time.until(() => cluster.node(4).image.nextProducerId === 2_400_000)
    expect(cluster.disks.get(4)!.snapshotIndex).toBeGreaterThan(first + 1_000)
    // The log keeps 1,000 entries for members that lag slightly, plus the entries written since the last snapshot.
    expect(cluster.disks.get(4)!.entryCount).toBeLessThan(1_500)
  })

  test('the new voter counts towards the quorum, so two of four voters are not a majority', async () => {
    await started()
    await cluster.add(4)
    await cluster.untilReady()
    await addVoter(4)
    const [one, two] = others(cluster.activeId)
    await cluster.kill(one!)
    await cluster.kill(two!)
    await cluster.time.until(() => cluster.active === undefined)
    await cluster.start(one!)
    await cluster.time.until(() => cluster.active !== undefined)
  })

  test('a removed voter becomes an observer if it is alive, and leaves the quorum if it is dead', async () => {
    await started()
    const alive = aFollower()
    expect(await removeVoter(alive)).toMatchObject({ errorCode: 0 })
    expect((await described()).observers.map(({ replicaId }) => replicaId)).toEqual([alive])
    await cluster.createTopic(alive, 'topic')
    await cluster.time.until(() => names(alive).includes('topic'))
    expect(await addVoter(alive)).toMatchObject({ errorCode: 0 })
    await untilVoters([1, 2, 3])

    const dead = aFollower()
    await cluster.kill(dead)
    await cluster.time.until(() => cluster.active?.image.brokers.get(BrokerId(dead))?.fenced === true)
    await cluster.time.pass(3_000)
    expect(await removeVoter(dead)).toMatchObject({ errorCode: 0 })
    expect((await described()).currentVoters.map(({ replicaId }) => replicaId)).toEqual(others(dead))
    expect(cluster.active!.image.quorumMembers.has(BrokerId(dead))).toBe(false)
    // The node was removed while it was down. It learns of the removal when it starts.
    await cluster.start(dead)
    await cluster.untilReady()
    expect((await described()).observers.map(({ replicaId }) => replicaId)).toEqual([dead])
  })

  test('a removed leader transfers its leadership and becomes a follower', async () => {
    await started()
    const leader = cluster.activeId
    expect(await removeVoter(leader)).toMatchObject({ errorCode: 0 })
    await cluster.time.until(() => cluster.active !== undefined && cluster.activeId !== leader)
    expect((await described()).observers.map(({ replicaId }) => replicaId)).toEqual([leader])
    await cluster.createTopic(leader, 'topic')
    await cluster.time.until(() => names(leader).includes('topic'))
  })

  test('the quorum can shrink to one voter, which cannot be removed', async () => {
    await started()
    for (const id of others(cluster.activeId)) expect(await removeVoter(id)).toMatchObject({ errorCode: 0 })
    const last = cluster.activeId
    expect(await removeVoter(last)).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST })
    expect(cluster.voterIds()).toEqual([last])
    for (const id of others(last)) await cluster.kill(id)
    await cluster.createTopic(last, 'alone')
    await cluster.kill(last)
    await cluster.start(last)
    await cluster.time.until(() => cluster.activeId === last)
  })

  test('invalid changes are rejected with an explanation', async () => {
    await started()
    const wrong = 'wrongwrongwrongwrongwg'
    expect(await removeVoter(9, wrong)).toMatchObject({ errorCode: ErrorCode.VOTER_NOT_FOUND })
    const { errorCode, errorMessage } = await removeVoter(1, wrong)
    expect([errorCode, errorMessage]).toEqual([
      ErrorCode.VOTER_NOT_FOUND,
      `Node 1 with directory ${wrong} is not a voter; the voter has directory ${cluster.directoryIds.get(1)}`
    ])
    expect(await addVoter(9, { directoryId: wrong })).toMatchObject({
      errorCode: ErrorCode.VOTER_NOT_FOUND,
      errorMessage: expect.stringMatching(/start it with the current voters in its config/)
    })
    await cluster.add(4)
    await cluster.untilReady()
    expect(await addVoter(4, { directoryId: wrong })).toMatchObject({ errorCode: ErrorCode.INVALID_VOTER_KEY })
    expect(await addVoter(4, { clusterId: 'another' })).toMatchObject({
      errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID
    })
  })

  test('all voters can be replaced one by one, and the old nodes can then be discarded', async () => {
    await started()
    await cluster.createTopic(1, 'topic')
    for (const id of [4, 5, 6]) {
      await cluster.add(id, [1, 2, 3])
      await cluster.untilReady()
      expect(await addVoter(id)).toMatchObject({ errorCode: 0 })
      expect(await removeVoter(id - 3)).toMatchObject({ errorCode: 0 })
      await cluster.time.until(() => cluster.active !== undefined)
    }
    for (const id of [1, 2, 3]) await cluster.kill(id)
    cluster.ids = [4, 5, 6]
    await cluster.time.until(() => cluster.active !== undefined)
    // The configs of the new nodes list only nodes that no longer exist, so the new nodes find each other through the
    // metadata.
    for (const id of [4, 5, 6]) await cluster.kill(id)
    await cluster.start(4, 5, 6)
    await cluster.untilReady()
    await untilVoters([4, 5, 6])
    expect(names(4)).toEqual(['topic'])
  })
})

test('a node that does not register as a broker still takes part in the quorum', async () => {
  cluster = new TestCluster()
  cluster.controllersOnly.add(3)
  await cluster.start()
  await cluster.untilReady()
  expect([...cluster.active!.image.brokers.keys()]).toEqual([1, 2])
  await cluster.kill(cluster.ids.find((id) => id !== 3)!)
  await cluster.time.until(() => cluster.active !== undefined)
})

test('controller.quorum.auto.join.enable: a new node becomes a voter, and rejoins the voters on restart if it was removed while stopped', async () => {
  await started([1, 2, 3], { 'controller.quorum.auto.join.enable': 'true' })
  for (const id of [4, 5]) await cluster.add(id, [1, 2, 3])
  await untilVoters([1, 2, 3, 4, 5])
  await cluster.kill(5)
  await cluster.time.pass(10_000)
  expect((await removeVoter(5)).errorCode).toBe(ErrorCode.NONE)
  await cluster.time.pass(10_000)
  expect(cluster.voterIds()).toEqual([1, 2, 3, 4])
  await cluster.start(5)
  await untilVoters([1, 2, 3, 4, 5])
})

describe('UnregisterController', () => {
  function unregister(controllerId: number) {
    const options = { timeoutMs: 5_000, from }
    return cluster.finish(cluster.node(1).client.forward(UnregisterControllerApi, 0, { controllerId }, options))
  }
  const refused = (text: string) => ({
    errorCode: ErrorCode.INVALID_REQUEST,
    errorMessage: expect.stringContaining(text)
  })

  async function startedWithObserver(): Promise<void> {
    await started()
    cluster.controllersOnly.add(4)
    await cluster.add(4)
    await cluster.untilReady()
    await cluster.time.pass(2_000)
  }

  test('removes an observer once it has stopped, and then reports it as not registered', async () => {
    await startedWithObserver()
    expect(await unregister(4)).toMatchObject(refused('is running'))
    await cluster.kill(4)
    await cluster.time.pass(5_000)
    expect((await unregister(4)).errorCode).toBe(ErrorCode.NONE)
    expect((await described()).observers).toEqual([])
    expect((await unregister(4)).errorCode).toBe(ErrorCode.CONTROLLER_ID_NOT_REGISTERED)
  })

  test('rejects a voter and a broker', async () => {
    await started()
    await cluster.add(4)
    await cluster.untilReady()
    expect(await unregister(cluster.activeId)).toMatchObject(refused('is a voter'))
    expect(await unregister(4)).toMatchObject(refused('gregor brokers remove 4'))
  })

  test('succeeds after a stopped voter was removed, as `remove-controller --unregister` expects', async () => {
    await startedWithObserver()
    await addVoter(4)
    await cluster.kill(4)
    await cluster.time.pass(5_000)
    expect([(await removeVoter(4)).errorCode, (await unregister(4)).errorCode]).toEqual([0, 0])
  })
})

describe('a voter whose broker is removed', () => {
  async function remove(id: number): Promise<void> {
    await cluster.kill(id)
    await cluster.time.until(() => cluster.active?.image.brokers.get(BrokerId(id))?.fenced === true)
    const options = { timeoutMs: 5_000, from }
    const response = await cluster.finish(
      cluster.node(1).client.forward(UnregisterBrokerApi, 0, { brokerId: id }, options)
    )
    expect([response.errorCode, (await removeVoter(id)).errorCode]).toEqual([0, 0])
  }

  test.each([[[1, 2, 3]], [[1, 2, 3, 4, 5]]])(
    'is replaced by exactly one of two observers if the voters are %j',
    async (ids) => {
      await started(ids)
      for (const id of [6, 7]) await cluster.add(id, ids)
      await cluster.untilReady()
      await remove(3)
      await cluster.time.pass(10_000)
      expect(cluster.voterIds()).toHaveLength(ids.length)
      expect(cluster.voterIds()).not.toContain(3)
      expect((await described()).observers).toHaveLength(1)
    }
  )

  test('can be replaced only by a new node that has the same id', async () => {
    await started()
    await remove(3)
    cluster.wipe(3)
    await cluster.start(3)
    await untilVoters([1, 2, 3])
    await cluster.add(4)
    await cluster.time.pass(10_000)
    expect(cluster.voterIds()).toEqual([1, 2, 3])
  })

  test('is not replaced a second time if its replacement was added first', async () => {
    await started()
    for (const id of [4, 5]) await cluster.add(id, [1, 2, 3])
    await cluster.untilReady()
    await addVoter(4)
    await remove(3)
    await cluster.time.pass(10_000)
    expect(cluster.voterIds()).toEqual([1, 2, 4])
  })
})

describe('a disk that returns after the node has voted with another disk', () => {
  /** Starts a node with an empty disk. Returns a function that restores the original disk. */
  async function startWithoutVolume(id: number): Promise<() => Promise<void>> {
    const [disk, directoryId] = [cluster.disks.get(id)!, cluster.directoryIds.get(id)!]
    await cluster.kill(id)
    cluster.wipe(id)
    await cluster.start(id)
    await untilVoters(cluster.ids)
    return async () => {
      if (cluster.nodes.has(id)) await cluster.kill(id)
      cluster.disks.set(id, disk)
      cluster.directoryIds.set(id, directoryId)
      await cluster.start(id)
    }
  }

  test('is admitted again, and the node votes with the directory id of that disk', async () => {
    await started()
    const putBack = await startWithoutVolume(3)
    await cluster.createTopic(1, 'meanwhile')
    await putBack()
    await untilVoters([1, 2, 3])
    expect(names(3)).toEqual(['meanwhile'])
  })

  test('does not help elect a leader that is missing entries acknowledged while the node was using the other disk', async () => {
    await started()
    const putBack = await startWithoutVolume(3)
    const leader = cluster.activeId
    const behind = leader === 1 ? 2 : 1
    await cluster.kill(behind)
    expect((await cluster.createTopic(leader, 'committed')).topics[0]!.errorCode).not.toBe(ErrorCode.REQUEST_TIMED_OUT)
    const committed = cluster.node(leader).image.appliedIndex
    await cluster.kill(leader)
    await putBack()
    await cluster.start(behind)
    await cluster.time.pass(20_000)
    expect(cluster.active).toBeUndefined()
    await cluster.start(leader)
    await untilVoters([1, 2, 3])
    expect(cluster.active!.image.appliedIndex).toBeGreaterThan(committed)
    expect(names(behind)).toEqual(names(leader))
  })

  test('does not form a majority with a second such disk', async () => {
    await started()
    const putBack = [await startWithoutVolume(2), await startWithoutVolume(3)]
    await cluster.kill(1)
    await cluster.kill(3)
    await putBack[0]!()
    await cluster.start(1)
    await putBack[1]!()
    await cluster.time.pass(20_000)
    expect(cluster.active).toBeUndefined()
    expect(cluster.node(1).whyQuorumIsLost).toMatch(/^voters 2, 3 have lost their metadata.*gregor recover-quorum/)
  })
})
