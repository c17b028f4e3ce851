import { afterEach, expect, test } from '@jest/globals'
import { CreateTopicsApi, type CreateTopicsResponse } from '@gregor/protocol/messages/create-topics'
import { TestCluster } from '../support/test-cluster.ts'

const TOPICS = 400

let cluster: TestCluster
afterEach(() => cluster.stop())

/**
 * Sends a request that creates hundreds of topics. The request goes through a broker that is not the active controller.
 * Waits until some of the topics exist.
 */
async function halfDone(): Promise<{ readonly via: number; readonly answer: Promise<CreateTopicsResponse> }> {
  cluster = new TestCluster()
  await cluster.start()
  await cluster.untilReady()
  const via = cluster.ids.find((id) => id !== cluster.activeId)!
  const topics = Array.from({ length: TOPICS }, (_, index) => ({
    name: `many-${index}`,
    numPartitions: 1,
    replicationFactor: 3,
    assignments: [],
    configs: []
  }))
  const options = { timeoutMs: 30_000, from: { principal: 'User:test', clientId: 'test' } }
  const request = { topics, timeoutMs: 30_000, validateOnly: false }
  const answer = cluster.node(via).client.forward(CreateTopicsApi, 7, request, options)
  await cluster.time.until(() => cluster.node(via).image.topics.size > 0)
  return { via, answer }
}

test('a request for hundreds of topics does not delay a request for a single topic', async () => {
  const { via, answer } = await halfDone()
  const { image } = cluster.node(via)
  const single = cluster.requestTopic(via, 'single', 5_000)
  await cluster.time.until(() => image.topicByName('single') !== undefined)
  expect(image.topics.size).toBeLessThan(TOPICS)
  expect((await cluster.finish(single)).topics[0]!.errorCode).toBe(0)
  await cluster.finish(answer)
  expect(image.topics.size).toBe(TOPICS + 1)
})

test('if a new controller finishes a request, it reports success for the topics that were created before the failover', async () => {
  const { via, answer } = await halfDone()
  const { image } = cluster.node(via)
  const before = new Map([...image.topics.values()].map(({ name, id }) => [name, id]))
  expect(before.size).toBeLessThan(TOPICS)
  await cluster.kill(cluster.activeId)
  const { topics } = await cluster.finish(answer)
  expect(topics.map(({ errorCode }) => errorCode)).toEqual(topics.map(() => 0))
  await cluster.time.until(() => image.topics.size === TOPICS)
  expect(topics.filter(({ name, topicId }) => image.topicByName(name)?.id !== topicId)).toEqual([])
  expect([...before].filter(([name, id]) => image.topicByName(name)?.id !== id)).toEqual([])
  // The client gets the same response for these topics as for the others.
  expect(topics[0]).toMatchObject({ numPartitions: 1, replicationFactor: 3, configs: topics.at(-1)!.configs })
})

test('a broker that missed the metadata changes for hundreds of topics applies those changes over several event-loop iterations', async () => {
  const { via, answer } = await halfDone()
  const late = cluster.ids.find((id) => id !== via && id !== cluster.activeId)!
  cluster.network.isolate(late)
  await cluster.finish(answer)
  const { image } = cluster.node(late)
  const missed = TOPICS - image.topics.size
  let inTurn = 0
  let most = 0
  cluster.node(late).onDelta(({ partitions }) => {
    if (inTurn === 0) queueMicrotask(() => (inTurn = 0))
    inTurn += partitions.filter(({ before }) => before === undefined).length
    most = Math.max(most, inTurn)
  })
  cluster.network.heal()
  await cluster.time.until(() => image.topics.size === TOPICS)
  expect(missed).toBeGreaterThan(200)
  expect(most).toBeLessThanOrEqual(100)
})
