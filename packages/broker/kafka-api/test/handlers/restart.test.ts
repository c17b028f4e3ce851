import { BrokerId, NO_BROKER } from '@gregor/base'
import { describe, expect, jest, test } from '@jest/globals'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import { DescribeTopicPartitionsApi } from '@gregor/protocol/messages/describe-topic-partitions'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { StartingBrokers } from '../../src/metadata/starting-brokers.ts'
import { Harness } from '../support/harness.ts'

const ZERO = 'AAAAAAAAAAAAAAAAAAAAAA'
const later = (): Promise<void> => new Promise(setImmediate)

/**
 * Creates broker 1 just after a restart. Before the restart, brokers 1 and 2 were alive and broker 3 was down. The new
 * active controller has fenced the brokers, and broker 1 has registered again. The topics `of-2` and `of-3` have their
 * replicas on brokers 2 and 3, respectively.
 */
function restarted(): Harness {
  const harness = new Harness({ brokers: [{ id: 1 }, { id: 2 }, { id: 3, fenced: true }] })
  for (const [name, replica] of [
    ['of-2', 2],
    ['__consumer_offsets', 2],
    ['of-3', 3]
  ] as const) {
    harness.cluster.addTopic({ name, leaders: [-1], replicas: [replica], isr: [], elr: [replica] })
  }
  harness.cluster.fence(2, -1)
  harness.cluster.fence(1, -1)
  harness.cluster.addBroker({ id: 1, fenced: true })
  return harness
}

function unfence(harness: Harness, id: number): void {
  const { epoch } = harness.cluster.image.brokers.get(BrokerId(id))!
  const state = { fenced: false, inControlledShutdown: false }
  harness.cluster.replay([{ type: 'brokerFencing', brokerId: BrokerId(id), brokerEpoch: epoch, ...state }])
}

/** Brings up broker 2 and makes it the leader of all of its partitions. */
function broker2Serves(harness: Harness): void {
  harness.cluster.addBroker({ id: 2, fenced: true })
  unfence(harness, 2)
  const led = [...harness.cluster.image.partitionsOf(BrokerId(2))]
  harness.cluster.replay(led.map((partition) => ({ ...partition, type: 'partition', leader: BrokerId(2) })))
}

/** For each API, a function that calls the API and returns the leader in the response. */
const queries = {
  Metadata: async (harness: Harness, name: string) => {
    const { topics } = await harness.call(MetadataApi, 13, { topics: [{ name, topicId: ZERO }] })
    return topics[0]!.partitions[0]!.leaderId
  },
  'Metadata of all topics': async (harness: Harness, name: string) => {
    const { topics } = await harness.call(MetadataApi, 13, { topics: null })
    return topics.find((topic) => topic.name === name)!.partitions[0]!.leaderId
  },
  DescribeTopicPartitions: async (harness: Harness, name: string) => {
    const { topics } = await harness.call(DescribeTopicPartitionsApi, 0, { topics: [{ name }], cursor: null })
    return topics[0]!.partitions[0]!.leaderId
  },
  FindCoordinator: async (harness: Harness) => {
    const { coordinators } = await harness.call(FindCoordinatorApi, 6, { coordinatorKeys: ['group'] })
    return coordinators[0]!.nodeId
  }
}

/** Tracks whether the response has arrived. */
function watched<Value>(promise: Promise<Value>): { readonly answer: Promise<Value>; done: boolean } {
  const watch = { answer: promise, done: false }
  void promise.then(() => (watch.done = true))
  return watch
}

describe.each(Object.entries(queries))('while brokers are starting, %s', (_api, ask) => {
  test('waits for a leader that comes up shortly afterwards', async () => {
    const harness = restarted()
    const requested = watched(ask(harness, 'of-2'))
    unfence(harness, 1)
    harness.time.advance(300)
    await later()
    expect(requested.done).toBe(false)
    broker2Serves(harness)
    expect(await requested.answer).toBe(2)
    expect(harness.time.timerCount).toBe(0)
  })

  test('also waits if this broker learns during its own startup that the leader is down', async () => {
    const harness = new Harness({ brokers: [{ id: 1 }, { id: 2 }] })
    for (const name of ['of-2', '__consumer_offsets']) harness.cluster.addTopic({ name, leaders: [2], replicas: [2] })
    harness.cluster.fence(1, -1)
    harness.cluster.addBroker({ id: 1, fenced: true })
    const requested = watched(ask(harness, 'of-2'))
    harness.cluster.fence(2, -1)
    unfence(harness, 1)
    harness.time.advance(100)
    await later()
    expect(requested.done).toBe(false)
    broker2Serves(harness)
    expect(await requested.answer).toBe(2)
  })

  test('waits at most five seconds for a broker that does not register', async () => {
    const harness = restarted()
    unfence(harness, 1)
    const requested = ask(harness, 'of-2')
    harness.time.advance(5_000)
    expect(await requested).toBe(NO_BROKER)
    // Later requests do not wait for that broker again.
    expect(await ask(harness, 'of-2')).toBe(NO_BROKER)
  })
})

describe('a request', () => {
  test('does not wait for a replica that was already down before the restart', async () => {
    const harness = restarted()
    unfence(harness, 1)
    expect(await queries.Metadata(harness, 'of-3')).toBe(NO_BROKER)
  })

  test("does not wait if a partition's only replica is on a broker that has died", async () => {
    const harness = restarted()
    unfence(harness, 1)
    broker2Serves(harness)
    harness.cluster.fence(2, -1)
    expect(await queries.Metadata(harness, 'of-2')).toBe(NO_BROKER)
  })

  // A snapshot replaces the whole image, but a request may still reference partitions from the old image.
  test('does not wait for a partition that had no leader in an older metadata image', async () => {
    const harness = restarted()
    const starting = new StartingBrokers({ ...harness.ports, nodeId: BrokerId(1) })
    const old = [...harness.cluster.image.topicByName('of-2')!.partitions]
    unfence(harness, 1)
    broker2Serves(harness)
    const partitions = jest.fn((): typeof old => []).mockReturnValueOnce(old)
    await starting.awaitLeaders(partitions)
    expect(partitions).toHaveBeenCalledTimes(1)
  })

  test('does not wait if no broker is starting', async () => {
    const harness = new Harness()
    harness.cluster.addTopic({ name: 't', leaders: [-1], elr: [2], isr: [] })
    harness.cluster.fence(2, -1)
    expect(await queries.Metadata(harness, 't')).toBe(NO_BROKER)
  })
})

test('a starting broker delays its response instead of reporting an empty cluster', async () => {
  const harness = restarted()
  const requested = [
    harness.call(MetadataApi, 13, { topics: [] }),
    harness.call(DescribeClusterApi, 2, { includeClusterAuthorizedOperations: false })
  ]
  await later()
  unfence(harness, 1)
  for (const { brokers } of await Promise.all(requested)) expect(brokers.length).toBeGreaterThan(0)
})
