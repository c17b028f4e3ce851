import { BrokerId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import type { MetadataStore } from '@gregor/metadata'
import type { ControllerNode } from '../../src/index.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { TestCluster } from '../support/test-cluster.ts'

const stepCount = 30

/**
 * Stores the result that each metadata log entry had on the first node that applied it. All other nodes must get the
 * same result (R5).
 */
class History {
  readonly #deltas = new Map<number, string>()

  watch(node: ControllerNode): void {
    node.onDelta((delta, image) => {
      const { appliedIndex } = image
      const told = JSON.stringify({ ...delta, removedTopics: delta.removedTopics.map(({ name }) => name) })
      const known = this.#deltas.get(appliedIndex)
      if (known === undefined) this.#deltas.set(appliedIndex, told)
      else expect({ appliedIndex, told }).toEqual({ appliedIndex, told: known })
    })
  }
}

/**
 * Returns the number of nodes that either are not voters or are registered as voters with a disk other than their
 * current one.
 */
function strangers(cluster: TestCluster): number {
  const { active } = cluster
  const voters = active?.quorumStatus?.confState.voters ?? []
  const known = cluster.ids.filter((id) => {
    const member = active?.image.quorumMembers.get(BrokerId(id))
    return voters.includes(id) && member?.directoryId === cluster.directoryIds.get(id)
  })
  return cluster.ids.length - known.length
}

/** Whether the test may wipe another disk. Data is safe as long as only a minority of nodes lose their disks. */
function mayLoseADisk(cluster: TestCluster): boolean {
  return strangers(cluster) < Math.floor((cluster.ids.length - 1) / 2)
}

/** Runs one random scenario on a cluster. Resolves with the names of the topics whose creation was acknowledged. */
async function live(cluster: TestCluster, seed: number, wipes = false): Promise<string[]> {
  const random = seededRandom(seed)
  const history = new History()
  const acknowledged: string[] = []
  const requests: Promise<void>[] = []
  const pick = <Value>(list: readonly Value[]): Value => list[random.int(list.length)]!
  const startAll = async (ids: readonly number[]): Promise<void> => {
    if (ids.length === 0) return
    await cluster.start(...ids)
    for (const id of ids) history.watch(cluster.node(id))
  }
  const create = async (via: number, name: string): Promise<void> => {
    const response = await cluster.requestTopic(via, name, 2_000).catch(() => undefined)
    if (response?.topics[0]?.errorCode === 0) acknowledged.push(name)
  }
  const dead = (): number[] => cluster.ids.filter((id) => !cluster.nodes.has(id))

  await startAll(cluster.ids)
  for (let step = 0; step < stepCount; step++) {
    const up = [...cluster.nodes.keys()]
    const what = random.int(wipes ? 13 : 10)
    if (what < 4 && up.length > 0) requests.push(create(pick(up), `topic-${step}`))
    else if (what === 4 && up.length > 0) await cluster.kill(pick(up))
    else if (what === 5 && dead().length > 0) await startAll([pick(dead())])
    else if (what === 6 && up.length > 0) cluster.network.isolate(pick(up))
    else if (what === 7) cluster.network.heal()
    else if (what >= 10 && mayLoseADisk(cluster)) {
      const wiped = pick(cluster.ids)
      if (cluster.nodes.has(wiped)) await cluster.kill(wiped)
      cluster.wipe(wiped)
      if (random.int(2) === 0) await startAll([wiped])
    }
    await cluster.time.pass(random.int(random.int(4) === 0 ? 3_000 : 120))
  }
  cluster.network.heal()
  await startAll(dead())
  await cluster.finish(Promise.all(requests))
  await cluster.time.until(() => atRest(cluster, wipes))
  return acknowledged
}

/**
 * Whether the cluster has settled: a controller is active, all brokers are back, every partition that can have a leader
 * has one, and all nodes agree on this state.
 */
function atRest(cluster: TestCluster, wipes: boolean): boolean {
  const { active } = cluster
  if (active === undefined) return false
  const { brokers, topics, appliedIndex } = active.image
  // Replicas never catch up in this test, so the disk that is lost may belong to a partition's last in-sync replica.
  const led =
    wipes ||
    [...topics.values()].every(({ partitions }) =>
      partitions.every(({ leader, isr, elr }) => isr.includes(leader) && elr.length === 0)
    )
  const voters = cluster.ids.every((id) => cluster.node(id).quorumStatus?.voting === true) && strangers(cluster) === 0
  const back = cluster.ids.every((id) => brokers.get(BrokerId(id))?.fenced === false)
  return led && back && voters && [...cluster.nodes.values()].every(({ image }) => image.appliedIndex === appliedIndex)
}

/** Checks that no acknowledged change is lost and that all nodes have the same metadata. */
async function check(cluster: TestCluster, acknowledged: readonly string[]): Promise<void> {
  const contents = [...cluster.nodes.values()].map(({ image }) => (image as MetadataStore).toRecords())
  for (const content of contents) expect(content).toEqual(contents[0])
  const names = new Set([...cluster.active!.image.topics.values()].map(({ name }) => name))
  expect(acknowledged.filter((name) => !names.has(name))).toEqual([])
  await cluster.stop()
}

const seedCount = Number(process.env['QUORUM_SEEDS'] ?? 20)
const seeds = Array.from({ length: seedCount }, (_, index) => index + 1)

describe('a quorum under random kills, restarts and network partitions', () => {
  test.each(seeds)('seed %d: no acknowledged change is lost, and all nodes converge', async (seed) => {
    const cluster = new TestCluster()
    await check(cluster, await live(cluster, seed))
  })
})

test('a readmitted node votes before it knows that it is a voter again, since an election may need its vote', async () => {
  // The promotion was committed, but only the leader knew that. The leader lost its disk before it could announce the
  // commit. The random test found this case.
  const cluster = new TestCluster()
  await check(cluster, await live(cluster, 179, true))
})

describe('a quorum whose nodes also lose their disks, but never a majority at once (B6)', () => {
  test.each(seeds)('seed %d: no acknowledged change is lost, and every node eventually votes', async (seed) => {
    const cluster = new TestCluster()
    await check(cluster, await live(cluster, seed, true))
  })

  test.each(seeds)('seed %d: nothing is lost if two of five voters can lose their disks', async (seed) => {
    const cluster = new TestCluster([1, 2, 3, 4, 5])
    await check(cluster, await live(cluster, seed, true))
  })
})
