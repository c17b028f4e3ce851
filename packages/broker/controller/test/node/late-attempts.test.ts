import { ErrorCode } from '@gregor/protocol'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { afterEach, expect, test } from '@jest/globals'
import { AttemptFence } from '../../src/node/attempt-fence.ts'
import { TestCluster } from '../support/test-cluster.ts'

let running: TestCluster | undefined
afterEach(async () => {
  await running?.stop()
  running = undefined
})

/** The first change that is sent through the node `via` is delayed, so that its retry overtakes it. */
async function start() {
  const cluster = (running = new TestCluster())
  await cluster.start()
  await cluster.untilReady()
  const controller = cluster.activeId
  const via = cluster.ids.find((id) => id !== controller)!
  const { network } = cluster
  network.delays = ({ forward, sessionChange }) =>
    (forward ?? sessionChange) !== undefined && network.delayed.length === 0
  return { cluster, controller, via, deliver: () => cluster.finish(network.delayed[0]!()) }
}

/** Deletes a topic through `via`, and creates another one with the same name. */
async function recreateTopic(cluster: TestCluster, via: number): Promise<void> {
  await cluster.createTopic(cluster.activeId, 'orders')
  const request = { topics: [], topicNames: ['orders'], timeoutMs: 5000 }
  const options = { timeoutMs: 5000, from: { principal: 'User:test', clientId: 'test' } }
  const { responses } = await cluster.finish(cluster.node(via).client.forward(DeleteTopicsApi, 5, request, options))
  const { topics } = await cluster.createTopic(cluster.activeId, 'orders')
  expect([responses[0]!.errorCode, topics[0]!.errorCode]).toEqual([ErrorCode.NONE, ErrorCode.NONE])
}

const topicNames = ({ active }: TestCluster): string[] => [...active!.image.topics.values()].map(({ name }) => name)

test('an admin request that arrives after its retry has no effect', async () => {
  const { cluster, via, deliver } = await start()
  await recreateTopic(cluster, via)
  await deliver()
  expect(topicNames(cluster)).toEqual(['orders'])
})

test('it has no effect in a later term either, whose controller never saw the retry', async () => {
  const { cluster, controller, via, deliver } = await start()
  await recreateTopic(cluster, via)
  for (let round = 0; round < 20 && (round === 0 || cluster.activeId !== controller); round++) {
    const former = cluster.activeId
    await cluster.kill(former)
    await cluster.start(former)
    await cluster.untilReady()
  }
  expect(cluster.activeId).toBe(controller)
  await deliver()
  expect(topicNames(cluster)).toEqual(['orders'])
})

test('a late login does not undo a logout', async () => {
  const { cluster, controller, via, deliver } = await start()
  const session = { endMs: cluster.time.wallMs() + 3_600_000, proof: 'p' }
  await cluster.finish(cluster.node(via).client.changeSession({ user: 'alice', id: 'a', session }, 5000))
  await cluster.finish(
    cluster.node(controller).client.changeSession({ user: 'alice', id: 'a', session: undefined }, 5000)
  )
  await deliver()
  expect(cluster.active!.image.consoleSessions.get('alice', 'a')).toBeUndefined()
})

test('only a retry waits for an attempt that is still running, even if that attempt fails', async () => {
  const fence = new AttemptFence(3)
  const started: string[] = []
  const admit = (sender: string, givenUp: number, name: string) =>
    fence.admit(sender, { term: 3, givenUp }, async () => void started.push(name))
  let fail!: (error: Error) => void
  const first = fence.admit('a', { term: 3, givenUp: 0 }, () => new Promise((_, reject) => (fail = reject)))
  await admit('a', 0, 'concurrent')
  const retry = admit('a', 1, 'retry')
  await admit('b', 2, 'other sender')
  expect(started).toEqual(['concurrent', 'other sender'])
  fail(new Error('failed'))
  await expect(first).rejects.toThrow('failed')
  await retry
  expect(started).toEqual(['concurrent', 'other sender', 'retry'])
})
