import { describe, expect, test } from '@jest/globals'
import { BrokerId, ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { CreatableTopic, CreatableTopicResultInput } from '@gregor/protocol/messages/create-topics'
import { createPartitions } from '../../src/core/admin/create-partitions.ts'
import { createTopics } from '../../src/core/admin/create-topics.ts'
import { deleteTopics } from '../../src/core/admin/delete-topics.ts'
import { electLeaders } from '../../src/core/admin/elect-leaders.ts'
import type { Operation, Outcome } from '../../src/core/outcome.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { CoreHarness } from '../support/core-harness.ts'

const plain: CreatableTopic = { name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }

const byId = (left: number, right: number): number => left - right

function create(controller: CoreHarness, ...topics: Partial<CreatableTopic>[]): readonly CreatableTopicResultInput[] {
  const request = { topics: topics.map((topic) => ({ ...plain, ...topic })), timeoutMs: 1000, validateOnly: false }
  return controller.ask(createTopics(request)).topics
}

function cluster(entries: Readonly<Record<string, string>> = {}): CoreHarness {
  const controller = new CoreHarness(entries)
  controller.up(1, 2, 3)
  return controller
}

describe('CreateTopics', () => {
  test('spreads replicas and leaders across brokers', () => {
    const controller = cluster()
    const [result] = create(controller, { numPartitions: 6, replicationFactor: 3 })
    expect(result).toMatchObject({ errorCode: 0, numPartitions: 6, replicationFactor: 3 })
    const { partitions, id } = controller.image.topicByName('t')!
    expect(result!.topicId).toBe(id)
    expect(partitions.map(({ leader }) => leader).toSorted(byId)).toEqual([1, 1, 2, 2, 3, 3])
    for (const { replicas, isr } of partitions) expect([new Set(replicas).size, isr]).toEqual([3, replicas])
  })

  test('num.partitions, default.replication.factor: a value of -1 selects the cluster default', () => {
    const controller = cluster({ 'num.partitions': '4', 'default.replication.factor': '2' })
    const [result] = create(controller, { numPartitions: -1, replicationFactor: -1 })
    expect(result).toMatchObject({ errorCode: 0, numPartitions: 4, replicationFactor: 2 })
  })

  test('broker.rack: puts the replicas of a partition in different racks', () => {
    const controller = new CoreHarness()
    for (const [id, rack] of [
      [1, 'a'],
      [2, 'a'],
      [3, 'a'],
      [4, 'b']
    ] as const) {
      controller.register(id, { rack })
      controller.beat(id)
    }
    create(controller, { numPartitions: 12, replicationFactor: 2 })
    const { partitions } = controller.image.topicByName('t')!
    expect(partitions.filter(({ replicas }) => replicas.includes(BrokerId(4)))).toHaveLength(12)
  })

  test('cordoned.log.dirs: a fully cordoned broker gets replicas only through an explicit assignment', () => {
    const controller = cluster()
    controller.beat(2, { cordoned: true })
    create(controller, { numPartitions: 6, replicationFactor: 2 })
    for (const { replicas } of controller.image.topicByName('t')!.partitions)
      expect(replicas.toSorted(byId)).toEqual([1, 3])
    const [all, byName] = create(
      controller,
      { name: 'all', replicationFactor: 3 },
      {
        name: 'by-name',
        numPartitions: -1,
        replicationFactor: -1,
        assignments: [{ partitionIndex: 0, brokerIds: [2, 1] }]
      }
    )
    expect([all!.errorCode, all!.errorMessage]).toEqual([
      ErrorCode.INVALID_REPLICATION_FACTOR,
      'Replication factor 3 would require brokers that do not accept new replicas (gregor.drain, cordoned.log.dirs): 2'
    ])
    expect([byName!.errorCode, controller.partition('by-name').replicas]).toEqual([ErrorCode.NONE, [2, 1]])
    controller.beat(2, { cordoned: false })
    expect(create(controller, { name: 'all', replicationFactor: 3 })[0]!.errorCode).toBe(ErrorCode.NONE)
  })

  test('returns the effective configs with their sources', () => {
    const controller = cluster({ 'log.retention.hours': '1' })
    const [result] = create(controller, { configs: [{ name: 'min.insync.replicas', value: '2' }] })
    const found = (name: string): unknown => result!.configs!.find((config) => config.name === name)
    expect(found('min.insync.replicas')).toMatchObject({ value: '2', configSource: 1 })
    expect(found('retention.ms')).toMatchObject({ value: '3600000', configSource: 4 })
    expect(found('segment.bytes')).toMatchObject({ value: '1073741824', configSource: 5 })
  })

  test('assigns replicas to an offline broker but leaves them out of the ISR', () => {
    const controller = cluster()
    controller.fence(2)
    expect(create(controller, { replicationFactor: 3 })[0]!.errorCode).toBe(0)
    const { replicas, isr } = controller.partition('t')
    expect([replicas.toSorted(byId), isr.toSorted(byId), replicas.at(-1)]).toEqual([[1, 2, 3], [1, 3], 2])
  })

  test('changes nothing with validateOnly', () => {
    const controller = cluster()
    const request = { topics: [plain], timeoutMs: 1000, validateOnly: true }
    const { topics } = controller.ask(createTopics(request))
    expect([topics[0]!.errorCode, controller.image.topics.size]).toEqual([0, 0])
  })

  const manual = (...brokerIds: number[][]): Partial<CreatableTopic> => ({
    numPartitions: -1,
    replicationFactor: -1,
    assignments: brokerIds.map((ids, partitionIndex) => ({ partitionIndex, brokerIds: ids }))
  })
  const refused: [string, Partial<CreatableTopic>, number][] = [
    ['an illegal name', { name: 'a/b' }, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['a name of 250 characters', { name: 'x'.repeat(250) }, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['an existing name', { name: 'there.is' }, ErrorCode.TOPIC_ALREADY_EXISTS],
    ['a name that collides in metric names', { name: 'there_is' }, ErrorCode.INVALID_TOPIC_EXCEPTION],
    ['no partitions', { numPartitions: 0 }, ErrorCode.INVALID_PARTITIONS],
    ['too many partitions', { numPartitions: 20_000 }, ErrorCode.POLICY_VIOLATION],
    ['no replicas', { replicationFactor: 0 }, ErrorCode.INVALID_REPLICATION_FACTOR],
    ['more replicas than brokers', { replicationFactor: 4 }, ErrorCode.INVALID_REPLICATION_FACTOR],
    ['an unknown config', { configs: [{ name: 'retention.sm', value: '1' }] }, ErrorCode.INVALID_CONFIG],
    ['a bad value', { configs: [{ name: 'retention.ms', value: 'soon' }] }, ErrorCode.INVALID_CONFIG],
    ['a partition count with an assignment', { ...manual([1]), numPartitions: 1 }, ErrorCode.INVALID_REQUEST],
    ['an unknown broker', manual([1, 9]), ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['a broker named twice', manual([1, 1]), ErrorCode.INVALID_REPLICA_ASSIGNMENT],
    ['unequal replication factors', manual([1], [1, 2]), ErrorCode.INVALID_REPLICA_ASSIGNMENT]
  ]
  test.each(refused)('rejects %s with a reason', (_, topic, code) => {
    const controller = cluster()
    create(controller, { name: 'there.is' })
    const [result] = create(controller, topic)
    expect([result!.errorCode, result!.errorMessage]).toEqual([code, expect.any(String)])
    expect(controller.image.topics.size).toBe(1)
  })

  test('detects name collisions between topics in the same request', () => {
    const controller = cluster()
    const results = create(controller, { name: 'a.b' }, { name: 'a_b' }, { name: 'a-b' }, { name: 'a.b.c' })
    expect(results.map(({ errorCode }) => errorCode)).toEqual([0, ErrorCode.INVALID_TOPIC_EXCEPTION, 0, 0])
    expect(results[1]!.errorMessage).toContain("collides with existing topic 'a.b'")
  })

  test('does not reuse an existing topic id', () => {
    const controller = cluster()
    create(controller, { name: 'a' })
    // Use the same random sequence as for the first topic.
    Object.assign(controller, { random: seededRandom() })
    create(controller, { name: 'b' })
    expect(controller.image.topicByName('a')!.id).not.toBe(controller.image.topicByName('b')!.id)
  })

  test('treats names of JavaScript built-in properties like any other name', () => {
    const controller = cluster()
    const names = ['__proto__', 'constructor', 'hasOwnProperty']
    const results = create(controller, ...names.map((name) => ({ name })))
    expect(results.map(({ errorCode }) => errorCode)).toEqual([0, 0, 0])
    expect(controller.image.topicByName('constructor')?.name).toBe('constructor')
  })

  test('recognizes a retry by its request id and finds the topics that the earlier attempt created', () => {
    const controller = cluster()
    const request = { topics: [plain], timeoutMs: 1000, validateOnly: false }
    const first = 'AAAAAAAAQACAAAAAAAAAAQ'
    const ask = (requestId?: string): unknown => {
      const { errorCode, topicId } = controller.ask(createTopics(request, requestId)).topics[0]!
      return [errorCode, topicId]
    }
    const { TOPIC_ALREADY_EXISTS } = ErrorCode
    expect([ask(first), ask(first)]).toEqual([
      [0, first],
      [0, first]
    ])
    expect([ask('AAAAAAAAQACAAAAAAAAABQ'), ask()]).toEqual(
      Array.from({ length: 2 }, () => [TOPIC_ALREADY_EXISTS, ZERO_TOPIC_ID])
    )
  })

  test('processes thousands of topics in short slices', () => {
    const controller = cluster()
    const topics = Array.from({ length: 1000 }, (_, index) => ({ ...plain, name: `many-${index}` }))
    const sizes: number[] = []
    let next: Operation<unknown> | undefined = createTopics({ topics, timeoutMs: 1000, validateOnly: false })
    while (next !== undefined) {
      const { records, rest }: Outcome<unknown> = controller.askSlice(next)
      sizes.push(records.length)
      next = rest
    }
    // Each topic needs two records: one for the topic and one for its partition.
    expect(Math.max(...sizes)).toBeLessThan(40)
    expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(2000)
    expect(controller.image.topics.size).toBe(1000)
  })

  test('still creates the valid topics if one topic is invalid', () => {
    const results = create(cluster(), { name: 'a' }, { name: 'b', numPartitions: -5 }, { name: 'c' }, { name: 'c' })
    expect(results.map(({ name, errorCode }) => `${name} ${errorCode}`)).toEqual(['a 0', 'b 37', 'c 42'])
  })
})

describe('DeleteTopics', () => {
  const none = 'AAAAAAAAAAAAAAAAAAAAAA'
  const remove = (controller: CoreHarness, ...topics: { name: string | null; topicId?: string }[]): number[] => {
    const wanted = topics.map((topic) => ({ topicId: none, ...topic }))
    const request = { topics: wanted, topicNames: [], timeoutMs: 1000 }
    return controller.ask(deleteTopics(request)).responses.map(({ errorCode }) => errorCode)
  }

  test('deletes by name and by id', () => {
    const controller = cluster()
    create(controller, { name: 'a' }, { name: 'b' })
    const { id } = controller.image.topicByName('b')!
    expect(remove(controller, { name: 'a' }, { name: null, topicId: id })).toEqual([0, 0])
    expect(controller.image.topics.size).toBe(0)
  })

  test('reports unknown and duplicate topics', () => {
    const controller = cluster()
    create(controller, { name: 'a' })
    const unknown = [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_ID]
    expect(remove(controller, { name: 'x' }, { name: null, topicId: 'xxxxxxxxxxxxxxxxxxxxxx' })).toEqual(unknown)
    expect(remove(controller, { name: 'a' }, { name: 'a' })).toEqual([0, ErrorCode.INVALID_REQUEST])
    expect(remove(controller, { name: null })).toEqual([ErrorCode.INVALID_REQUEST])
  })

  test('is rejected with delete.topic.enable=false', () => {
    const controller = cluster({ 'delete.topic.enable': 'false' })
    create(controller, { name: 'a' })
    expect(remove(controller, { name: 'a' })).toEqual([ErrorCode.TOPIC_DELETION_DISABLED])
  })
})

test('reports a duplicate topic even if the topic was deleted in an earlier slice of the request', () => {
  const controller = cluster()
  const names = Array.from({ length: 200 }, (_, index) => `many-${index}`)
  create(controller, ...names.map((name) => ({ name })))
  const topics = [...names, names[0]!].map((name) => ({ name, topicId: ZERO_TOPIC_ID }))
  const { responses } = controller.ask(deleteTopics({ topics, topicNames: [], timeoutMs: 1000 }))
  expect(responses.map(({ errorCode }) => errorCode)).toEqual([...names.map(() => 0), ErrorCode.INVALID_REQUEST])
})

describe('CreatePartitions', () => {
  const grow = (controller: CoreHarness, count: number, brokers: number[][] | null = null): number => {
    const assignments = brokers?.map((brokerIds) => ({ brokerIds })) ?? null
    const request = { topics: [{ name: 't', count, assignments }], timeoutMs: 1000, validateOnly: false }
    return controller.ask(createPartitions(request)).results[0]!.errorCode
  }

  test('adds partitions with automatic or manual assignment', () => {
    const controller = cluster()
    create(controller, { replicationFactor: 2 })
    expect([grow(controller, 3), grow(controller, 4, [[3, 1]])]).toEqual([0, 0])
    const { partitions } = controller.image.topicByName('t')!
    expect(partitions.map(({ replicas }) => replicas.length)).toEqual([2, 2, 2, 2])
    expect(partitions[3]!.replicas).toEqual([3, 1])
  })

  test('never shrinks a topic, and validates assignments', () => {
    const controller = cluster()
    create(controller, { numPartitions: 2 })
    const { INVALID_PARTITIONS, INVALID_REPLICA_ASSIGNMENT } = ErrorCode
    expect([grow(controller, 1), grow(controller, 2)]).toEqual([INVALID_PARTITIONS, INVALID_PARTITIONS])
    expect(grow(controller, 4, [[1]])).toBe(INVALID_REPLICA_ASSIGNMENT)
    expect(grow(controller, 3, [[1, 2]])).toBe(INVALID_REPLICA_ASSIGNMENT)
  })
})

describe('ElectLeaders', () => {
  const elect = (controller: CoreHarness, electionType: number): number[] => {
    const request = { electionType, topicPartitions: [{ topic: 't', partitions: [0, 9] }], timeoutMs: 1000 }
    const { replicaElectionResults } = controller.ask(electLeaders(request))
    return replicaElectionResults[0]!.partitionResult.map(({ errorCode }) => errorCode)
  }

  test('a preferred election immediately moves the leadership back', () => {
    const controller = cluster()
    controller.createTopic('t', [[1, 2]])
    controller.fence(1)
    controller.beat(1)
    expect(elect(controller, 0)).toEqual([ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, 3])
    controller.wishIsr('t', [1, 2])
    expect(elect(controller, 0)).toEqual([0, 3])
    expect(controller.state('t')).toBe('leader 1 epoch 2 isr 1,2')
    expect(elect(controller, 0)).toEqual([ErrorCode.ELECTION_NOT_NEEDED, 3])
  })

  test('an unclean election chooses a leader even if that causes data loss', () => {
    const controller = cluster()
    controller.createTopic('t', [[1, 2]])
    controller.fence(2)
    controller.fence(1)
    expect(elect(controller, 1)).toEqual([ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, 3])
    controller.beat(2)
    expect(elect(controller, 1)).toEqual([0, 3])
    expect(controller.state('t')).toBe('leader 2 epoch 2 isr 2')
  })
})
