import { BrokerEpoch, BrokerId, LeaderEpoch, NO_BROKER, PartitionEpoch, PartitionIndex, TopicId } from '@gregor/base'
import { kafkaIncarnationId, type MetadataRecord } from '@gregor/metadata'
import { describe, expect, test } from '@jest/globals'
import { electLeaders } from '../../src/core/admin/elect-leaders.ts'
import type { QuorumState } from '../../src/core/quorum/bootstrap.ts'
import { chooseKafkaMetadata } from '../../src/core/quorum/kafka-metadata.ts'
import { CoreHarness } from '../support/core-harness.ts'

const orders = [
  [1, 2, 3],
  [1, 3, 2],
  [2, 1, 3],
  [2, 3, 1],
  [3, 1, 2],
  [3, 2, 1]
]
const runOf = (id: number, wasKilled = false) => ({ incarnationId: kafkaIncarnationId(`run-${id}`), wasKilled })

/** The partition's last leader was broker 2. Unclean elections are allowed. */
function takenOver(complete: readonly number[]): CoreHarness {
  const harness = new CoreHarness({ 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '2' })
  const topicId = TopicId('AAAAAAAAAAAAAAAAAAAAAg')
  const brokers = [1, 2, 3].map((id): MetadataRecord => {
    const address = { endpoints: [], rpcHost: '', rpcPort: 0, rack: undefined }
    const state = { epoch: BrokerEpoch(0), fenced: true, inControlledShutdown: false }
    return {
      type: 'registerBroker',
      registration: { id: BrokerId(id), incarnationId: runOf(id).incarnationId, ...address, ...state }
    }
  })
  const partition: MetadataRecord = {
    type: 'partition',
    topicId,
    partition: PartitionIndex(0),
    replicas: [1, 2, 3].map(BrokerId),
    isr: [],
    elr: [BrokerId(2)],
    lastKnownElr: complete.map(BrokerId),
    leader: NO_BROKER,
    leaderEpoch: LeaderEpoch(6),
    partitionEpoch: PartitionEpoch(9)
  }
  harness.ask(() => ({ records: [...brokers, { type: 'topic', topicId, name: 't' }, partition], response: undefined }))
  harness.ask(harness.core.activate('cluster'))
  return harness
}

describe('regardless of broker start order, the first leader of a partition migrated from Apache Kafka', () => {
  test.each([
    { is: 'its last leader', complete: [2, 3], killed: [], leaders: [2] },
    { is: 'its last leader, if a follower was killed', complete: [1, 2, 3], killed: [1], leaders: [2] },
    {
      is: 'a complete replica that shut down cleanly, if the leader was killed',
      complete: [1, 2, 3],
      killed: [1, 2],
      leaders: [3]
    },
    { is: 'any complete replica that shut down cleanly', complete: [1, 2, 3], killed: [2], leaders: [1, 3] },
    { is: 'its last leader, if no other replica is complete', complete: [2], killed: [2], leaders: [2] },
    { is: 'its last leader, if all brokers were killed', complete: [1, 2, 3], killed: [1, 2, 3], leaders: [2] }
  ])('is $is', ({ complete, killed, leaders }) => {
    const elected = new Set<number>()
    for (const order of orders) {
      for (const together of [false, true]) {
        const harness = takenOver(complete)
        for (const id of order) {
          harness.register(id, { kafkaRun: runOf(id, killed.includes(id)) })
          if (!together) harness.beat(id)
        }
        for (const id of order) harness.beat(id)
        elected.add(harness.partition('t').leader)
      }
    }
    expect([...elected].toSorted((left, right) => left - right)).toEqual(leaders)
  })
})

test('if an operator chooses not to wait for the last leader of a migrated partition, a replica that has all records is elected', () => {
  const harness = takenOver([2, 3])
  for (const id of [1, 3]) {
    harness.register(id, { kafkaRun: runOf(id) })
    harness.beat(id)
  }
  expect(harness.partition('t').leader).toBe(NO_BROKER)
  harness.ask(electLeaders({ electionType: 1, topicPartitions: [{ topic: 't', partitions: [0] }], timeoutMs: 1000 }))
  expect(harness.state('t')).toBe('leader 3 epoch 7 isr 3')
})

describe('a broker of a cluster migrated from Apache Kafka', () => {
  test.each([
    ['were not', undefined],
    ['are not the ones it last used', runOf(7)]
  ])('is rejected if it has the wrong directories, and the message says that they %s', (words, kafkaRun) => {
    const harness = takenOver([2])
    expect(harness.register(2, { kafkaRun })).toMatchObject({ refusal: { message: expect.stringContaining(words) } })
    expect(harness.state('t')).toBe('leader -1 epoch 6 isr  elr 2 last 2')
  })

  test('is treated like any other broker after its first registration, and the same is true of a newly added broker', () => {
    const harness = takenOver([2])
    harness.register(2, { kafkaRun: runOf(2) })
    expect([harness.register(2), harness.register(4)]).toMatchObject([{ type: 'registered' }, { type: 'registered' }])
  })
})

describe("the copy of Kafka's metadata that initializes the quorum", () => {
  const voters = [1, 2, 3].map((id) => ({
    nodeId: BrokerId(id),
    directoryId: `dir-${id}`,
    host: '',
    port: 0,
    voter: true
  }))
  /** Returns the copy that node 1 chooses. Each element of `ends` is an epoch and an offset. */
  function choose(ends: readonly (readonly [number, number] | undefined)[], changes: Partial<QuorumState> = {}) {
    const [self, ...others] = voters.map(({ nodeId, directoryId }, index): QuorumState => {
      const kafkaPosition = ends[index] && { epoch: ends[index][0], endOffset: ends[index][1] }
      return { nodeId, directoryId, empty: true, firstVoters: [], members: [], founders: [], kafkaPosition, ...changes }
    })
    return chooseKafkaMetadata(self!, voters, new Map(others.map((state) => [state.nodeId, state])))
  }

  test('is the longest copy in the newest epoch, and all nodes break ties the same way', () => {
    expect(
      choose([
        [4, 90],
        [5, 70],
        [5, 80]
      ])
    ).toEqual({ type: 'newest', nodeId: 3 })
    expect(
      choose([
        [4, 90],
        [5, 80],
        [5, 80]
      ])
    ).toEqual({ type: 'newest', nodeId: 2 })
  })

  test('is not chosen while any voter lacks a copy or has changed its directory', () => {
    expect(choose([undefined, [5, 70], [5, 80]])).toMatchObject({
      type: 'wait',
      why: expect.stringContaining('from node 1.')
    })
    expect(
      choose(
        [
          [5, 70],
          [5, 70],
          [5, 80]
        ],
        { directoryId: 'new' }
      )
    ).toMatchObject({ type: 'wait' })
  })

  test('is not needed in a new cluster, and is not needed by a voter that fetches the metadata from the leader', () => {
    expect(choose([])).toEqual({ type: 'none' })
    expect(choose([[5, 70]], { members: voters })).toEqual({ type: 'none' })
  })
})
