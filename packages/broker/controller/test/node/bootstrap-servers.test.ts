import { afterEach, expect, test } from '@jest/globals'
import { TestCluster } from '../support/test-cluster.ts'

let cluster: TestCluster
afterEach(() => cluster.stop())

/** Starts new nodes. Their configs list the given bootstrap servers but no voters. */
async function startWith(servers: Readonly<Record<number, readonly number[]>>, order = [1, 2, 3]): Promise<void> {
  cluster = new TestCluster()
  for (const [id, ids] of Object.entries(servers)) cluster.bootstrap.set(Number(id), ids)
  for (const id of order) {
    await cluster.start(id)
    await cluster.time.pass(300)
  }
}

test('new nodes use their bootstrap servers to form a quorum, regardless of the order in which they start', async () => {
  await startWith({ 1: [1, 2, 3], 2: [3, 2, 1], 3: [2, 3, 1] }, [3, 1, 2])
  await cluster.untilReady()
  expect(cluster.voterIds()).toEqual([1, 2, 3])
})

test('if all nodes use the same single bootstrap server, it becomes the only voter and the others join it', async () => {
  await startWith({ 1: [1], 2: [1], 3: [1] }, [2, 3, 1])
  await cluster.untilReady()
  expect([...cluster.voterIds()]).toEqual([1])
})

test('nodes with different bootstrap servers do not form separate quorums', async () => {
  await startWith({ 1: [1, 2], 2: [1, 2, 3], 3: [1, 2, 3] })
  await cluster.time.pass(10_000)
  expect([...cluster.nodes.values()].map(({ quorumStatus }) => quorumStatus)).toEqual([undefined, undefined, undefined])
})
