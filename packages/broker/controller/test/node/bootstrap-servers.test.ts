import { afterEach, expect, test } from '@jest/globals'
import { TestCluster } from '../support/test-cluster.ts'

let cluster: TestCluster
afterEach(() => cluster.stop())

/** New nodes whose configs name no voters, and of the bootstrap servers those that are given. */
async function startWith(servers: Readonly<Record<number, readonly number[]>>, order = [1, 2, 3]): Promise<void> {
  cluster = new TestCluster()
  for (const [id, ids] of Object.entries(servers)) cluster.bootstrap.set(Number(id), ids)
  for (const id of order) {
    await cluster.start(id)
    await cluster.time.pass(300)
  }
}

test('new nodes begin the quorum with those at their bootstrap servers, in whatever order they start', async () => {
  await startWith({ 1: [1, 2, 3], 2: [3, 2, 1], 3: [2, 3, 1] }, [3, 1, 2])
  await cluster.untilReady()
  expect(cluster.voterIds()).toEqual([1, 2, 3])
})

test('a node that is the only bootstrap server of all is the only voter, and the others join it', async () => {
  await startWith({ 1: [1], 2: [1], 3: [1] }, [2, 3, 1])
  await cluster.untilReady()
  expect([...cluster.voterIds()]).toEqual([1])
})

test('nodes with different servers in their configs begin no quorum of their own', async () => {
  await startWith({ 1: [1, 2], 2: [1, 2, 3], 3: [1, 2, 3] })
  await cluster.time.pass(10_000)
  expect([...cluster.nodes.values()].map(({ quorumStatus }) => quorumStatus)).toEqual([undefined, undefined, undefined])
})
