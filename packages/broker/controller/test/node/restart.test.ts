import { afterEach, describe, expect, test } from '@jest/globals'
import { TestCluster } from '../support/test-cluster.ts'

/** Well below `controller.quorum.election.timeout.ms`, which is 1,000. */
const promptMs = 300

let cluster: TestCluster
afterEach(() => cluster.stop())

async function killAllOfThree(): Promise<void> {
  cluster = new TestCluster()
  await cluster.start()
  await cluster.untilReady()
  for (const id of cluster.ids) await cluster.kill(id)
}

/** Waits until there is an active controller, and returns the elapsed time. */
async function untilActive(): Promise<number> {
  const atMs = cluster.time.monotonicMs()
  await cluster.time.until(() => cluster.active !== undefined)
  return cluster.time.monotonicMs() - atMs
}

describe('voters that were all down', () => {
  test('elect a leader without waiting for the election timeout if they start together', async () => {
    await killAllOfThree()
    await cluster.start()
    expect(await untilActive()).toBeLessThan(promptMs)
  })

  test.each([
    [1, 2],
    [2, 1],
    [3, 2],
    [1, 3]
  ])(
    'elect a leader promptly if node %i starts first, node %i starts much later, and the third stays down',
    async (first, second) => {
      await killAllOfThree()
      await cluster.start(first)
      await cluster.time.pass(10_000)
      expect(cluster.active).toBeUndefined()
      await cluster.start(second)
      expect(await untilActive()).toBeLessThan(promptMs)
    }
  )

  test.each([100, 10_000])(
    'elect a leader promptly if one voter starts %i ms later and has the shorter log',
    async (laterMs) => {
      cluster = new TestCluster()
      await cluster.start()
      await cluster.untilReady()
      const behind = cluster.ids.find((id) => id !== cluster.activeId)!
      await cluster.kill(behind)
      await cluster.createTopic(cluster.activeId, 'missed')
      const ahead = cluster.activeId
      for (const id of cluster.nodes.keys()) await cluster.kill(id)
      await cluster.start(ahead)
      await cluster.time.pass(laterMs)
      await cluster.start(behind)
      expect(await untilActive()).toBeLessThan(promptMs)
      expect(cluster.activeId).toBe(ahead)
    }
  )
})

test('a voter that keeps restarting does not disrupt the leader', async () => {
  cluster = new TestCluster()
  await cluster.start()
  await cluster.untilReady()
  const { activeId } = cluster
  const { term } = cluster.active!.quorumStatus!
  for (const id of cluster.ids.filter((other) => other !== activeId)) {
    for (const upMs of [5, 20, 60, 150, 700, 2_000]) {
      await cluster.kill(id)
      await cluster.start(id)
      await cluster.time.pass(upMs)
      expect(cluster.active?.quorumStatus).toMatchObject({ id: activeId, term })
    }
  }
})
