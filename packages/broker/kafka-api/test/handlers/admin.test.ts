import { BrokerId, PartitionIndex } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import { AlterConfigsApi } from '@gregor/protocol/messages/alter-configs'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { CreateTopicsApi, type CreateTopicsRequestInput } from '@gregor/protocol/messages/create-topics'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { ElectLeadersApi } from '@gregor/protocol/messages/elect-leaders'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import { Harness } from '../support/harness.ts'

const ZERO = 'AAAAAAAAAAAAAAAAAAAAAA'
const creating = (name: string, validateOnly = false): CreateTopicsRequestInput => ({
  topics: [{ name, numPartitions: 2, replicationFactor: 3, assignments: [], configs: [] }],
  timeoutMs: 5000,
  validateOnly
})

/** Runs pending tasks, then returns whether the promise has settled. */
async function isSettled(promise: Promise<unknown>): Promise<boolean> {
  let settled = false
  void promise.then(() => {
    settled = true
  })
  await new Promise(setImmediate)
  return settled
}

describe('a request whose change is reverted by a later change', () => {
  const timeoutMs = 30_000
  const succeeded = { errorCode: 0, errorMessage: null }
  const partitionResult = [{ partitionId: 0, ...succeeded }]

  test.each<[keyof typeof ApiKey, (harness: Harness) => Promise<unknown>, object]>([
    [
      'CreateTopics',
      (harness) => harness.call(CreateTopicsApi, 7, creating('gone')),
      { topics: [{ name: 'gone', topicId: ZERO, ...succeeded, configs: [] }] }
    ],
    [
      'DeleteTopics',
      (harness) => harness.call(DeleteTopicsApi, 5, { topicNames: ['flights'], timeoutMs }),
      { responses: [{ name: 'flights', topicId: ZERO, ...succeeded }] }
    ],
    [
      'CreatePartitions',
      (harness) =>
        harness.call(CreatePartitionsApi, 3, {
          topics: [{ name: 'flights', count: 5, assignments: null }],
          timeoutMs,
          validateOnly: false
        }),
      { results: [{ name: 'flights', ...succeeded }] }
    ],
    [
      'ElectLeaders',
      (harness) => harness.call(ElectLeadersApi, 2, { electionType: 0, topicPartitions: null, timeoutMs }),
      { errorCode: 0, replicaElectionResults: [{ topic: 'flights', partitionResult }] }
    ],
    [
      'UpdateFeatures',
      (harness) =>
        harness.call(UpdateFeaturesApi, 1, {
          featureUpdates: [{ feature: 'share.version', maxVersionLevel: 2, upgradeType: 1 }],
          timeoutMs,
          validateOnly: false
        }),
      { ...succeeded, results: [] }
    ]
  ])('%s completes once the broker has applied the index of the change', async (name, call, response) => {
    const harness = new Harness()
    harness.cluster.addTopic({ name: 'flights', leaders: [2] })
    harness.controller.answers.set(ApiKey[name], { throttleTimeMs: 0, ...response })
    harness.controller.index = harness.cluster.image.appliedIndex + 1
    const pending = call(harness)
    expect(await isSettled(pending)).toBe(false)
    harness.cluster.addTopic({ name: 'unrelated', leaders: [1] })
    expect(await isSettled(pending)).toBe(true)
    expect(await pending).toMatchObject(response)
  })
})

describe('CreateTopics', () => {
  test("is forwarded on behalf of the client, in the client's request version", async () => {
    const harness = new Harness()
    const { topics } = await harness.call(CreateTopicsApi, 7, creating('flights'))
    expect(topics[0]).toMatchObject({ name: 'flights', errorCode: 0, numPartitions: 2 })
    expect(harness.controller.forwarded).toEqual([
      {
        apiKey: ApiKey.CreateTopics,
        version: 7,
        request: creating('flights'),
        from: { principal: 'User:ANONYMOUS', clientId: 'test' },
        timeoutMs: 5000
      }
    ])
  })

  test('completes once the new partitions have leaders', async () => {
    const harness = new Harness()
    harness.controller.elects = false
    const created = harness.call(CreateTopicsApi, 7, creating('flights'))
    expect(await isSettled(created)).toBe(false)
    const topic = harness.cluster.image.topicByName('flights')!
    for (const partition of topic.partitions.slice()) {
      const leader = partition.replicas[0]!
      harness.cluster.replay([{ type: 'partition', ...partition, leader }])
    }
    expect((await created).topics[0]!.errorCode).toBe(0)
    expect(harness.time.timerCount).toBe(0)
  })

  test('completes when its timeout expires, even if the partitions have no leaders', async () => {
    const harness = new Harness()
    harness.controller.elects = false
    const created = harness.call(CreateTopicsApi, 7, creating('flights'))
    expect(await isSettled(created)).toBe(false)
    harness.time.advance(5000)
    expect((await created).topics[0]!.errorCode).toBe(0)
  })

  test('does not wait if validateOnly is set', async () => {
    const harness = new Harness()
    const { topics } = await harness.call(CreateTopicsApi, 7, creating('flights', true))
    expect(topics[0]!.errorCode).toBe(0)
  })

  test('returns a descriptive error if there is no controller', async () => {
    const harness = new Harness()
    harness.controller.reachable = false
    const { topics } = await harness.call(CreateTopicsApi, 7, creating('flights'))
    expect(topics[0]).toMatchObject({
      name: 'flights',
      errorCode: ErrorCode.REQUEST_TIMED_OUT,
      errorMessage: expect.stringContaining('no active controller responded within 5000 ms')
    })
  })
})

describe.each([
  [
    'is logged if the change was made',
    false,
    ['Some configs were accepted but have no effect: preallocate is ignored']
  ],
  ['is not logged if the change was only validated', true, []]
])('a warning about a config %s', (_, validateOnly, logged) => {
  const warning = { errorCode: 0, errorMessage: 'preallocate is ignored' }
  const resource = { resourceType: 2, resourceName: 'flights' }
  const altered = { throttleTimeMs: 0, responses: [{ ...resource, ...warning }] }
  const request = { resources: [{ ...resource, configs: [] }], validateOnly }

  test('by CreateTopics', async () => {
    const harness = new Harness()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const topics = [{ name: 'flights', topicId, ...warning, configs: [] }]
    harness.controller.answers.set(ApiKey.CreateTopics, { throttleTimeMs: 0, topics })
    expect(await harness.call(CreateTopicsApi, 7, creating('flights', validateOnly))).toMatchObject({ topics })
    expect(harness.logger.lines).toEqual(logged)
  })

  test('by AlterConfigs', async () => {
    const harness = new Harness()
    harness.controller.answers.set(ApiKey.AlterConfigs, altered)
    expect(await harness.call(AlterConfigsApi, 2, request)).toMatchObject(altered)
    expect(harness.logger.lines).toEqual(logged)
  })

  test('by IncrementalAlterConfigs', async () => {
    const harness = new Harness()
    harness.controller.answers.set(ApiKey.IncrementalAlterConfigs, altered)
    expect(await harness.call(IncrementalAlterConfigsApi, 1, request)).toMatchObject(altered)
    expect(harness.logger.lines).toEqual(logged)
  })
})

describe('DeleteTopics', () => {
  test("completes once the topic is gone from this broker's metadata", async () => {
    const harness = new Harness()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const responses = [{ name: 'flights', topicId, errorCode: 0, errorMessage: null }]
    harness.controller.answers.set(ApiKey.DeleteTopics, { throttleTimeMs: 0, responses })
    const request = { topics: [{ name: null, topicId }], timeoutMs: 5000 }
    const deleted = harness.call(DeleteTopicsApi, 6, request)
    expect(await isSettled(deleted)).toBe(false)
    harness.cluster.removeTopic(topicId)
    expect((await deleted).responses).toEqual(responses)
  })

  test('delete.topic.enable: DeleteTopics is rejected if the config is false', async () => {
    const harness = new Harness({ config: { 'delete.topic.enable': 'false' } })
    const codes = async (version: number): Promise<number[]> => {
      const request =
        version >= 6 ? { topics: [{ name: 'a', topicId: ZERO }], timeoutMs: 1 } : { topicNames: ['a'], timeoutMs: 1 }
      return (await harness.call(DeleteTopicsApi, version, request)).responses.map(({ errorCode }) => errorCode)
    }
    expect(await codes(6)).toEqual([ErrorCode.TOPIC_DELETION_DISABLED])
    expect(await codes(1)).toEqual([ErrorCode.INVALID_REQUEST])
    expect(harness.controller.forwarded).toEqual([])
  })
})

describe('CreatePartitions', () => {
  test('completes once the new partitions have leaders', async () => {
    const harness = new Harness()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const results = [{ name: 'flights', errorCode: 0, errorMessage: null }]
    harness.controller.answers.set(ApiKey.CreatePartitions, { throttleTimeMs: 0, results })
    const request = { topics: [{ name: 'flights', count: 2, assignments: null }], timeoutMs: 5000, validateOnly: false }
    const created = harness.call(CreatePartitionsApi, 3, request)
    expect(await isSettled(created)).toBe(false)
    const first = harness.cluster.image.topics.get(topicId)!.partitions[0]!
    harness.cluster.replay([{ type: 'partition', ...first, partition: 1 as typeof first.partition }])
    expect((await created).results).toEqual(results)
  })
})

describe('ElectLeaders', () => {
  const asking = { topicPartitions: [{ topic: 'flights', partitions: [0] }], timeoutMs: 5000 }
  const response = (errorCode: number) => {
    const partitionResult = [{ partitionId: 0, errorCode, errorMessage: null }]
    return { throttleTimeMs: 0, errorCode: 0, replicaElectionResults: [{ topic: 'flights', partitionResult }] }
  }

  test.each([
    { type: 'preferred', electionType: 0, before: 2 },
    { type: 'unclean', electionType: 1, before: -1 }
  ])('completes an election of type $type once this broker knows the new leader', async ({ electionType, before }) => {
    const harness = new Harness()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [before] })
    harness.controller.answers.set(ApiKey.ElectLeaders, response(ErrorCode.NONE))
    const elected = harness.call(ElectLeadersApi, 2, { ...asking, electionType })
    expect(await isSettled(elected)).toBe(false)
    const partition = harness.cluster.image.topics.get(topicId)!.partitions[0]!
    harness.cluster.replay([{ ...partition, type: 'partition', leader: BrokerId(1) }])
    expect(await elected).toEqual(response(ErrorCode.NONE))
  })

  test('completes immediately if no election is needed', async () => {
    const harness = new Harness()
    harness.cluster.addTopic({ name: 'flights', leaders: [2] })
    harness.controller.answers.set(ApiKey.ElectLeaders, response(ErrorCode.ELECTION_NOT_NEEDED))
    expect(await harness.call(ElectLeadersApi, 2, { ...asking, electionType: 1 })).toEqual(
      response(ErrorCode.ELECTION_NOT_NEEDED)
    )
  })

  test('fails for each partition when there is no controller', async () => {
    const harness = new Harness()
    harness.controller.reachable = false
    const { replicaElectionResults } = await harness.call(ElectLeadersApi, 2, { ...asking, electionType: 0 })
    expect(replicaElectionResults[0]!.partitionResult[0]!.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT)
  })
})

describe('config changes', () => {
  const resources = [{ resourceType: 2, resourceName: 'flights', configs: [] }]

  test('are forwarded to the controller', async () => {
    const harness = new Harness()
    const responses = [{ errorCode: 0, errorMessage: null, resourceType: 2, resourceName: 'flights' }]
    for (const api of [ApiKey.AlterConfigs, ApiKey.IncrementalAlterConfigs]) {
      harness.controller.answers.set(api, { throttleTimeMs: 0, responses })
    }
    const request = { resources, validateOnly: false }
    expect((await harness.call(AlterConfigsApi, 2, request)).responses).toEqual(responses)
    expect((await harness.call(IncrementalAlterConfigsApi, 1, request)).responses).toEqual(responses)
    expect(harness.controller.forwarded.map(({ timeoutMs }) => timeoutMs)).toEqual([30_000, 30_000])
  })

  test("cordoned.log.dirs: the value must be either the wildcard * or a list of the broker's own log dirs", async () => {
    const harness = new Harness()
    const ok = { errorCode: 0, errorMessage: null, resourceType: 2, resourceName: 'flights' }
    const response = { throttleTimeMs: 0, responses: [ok] }
    for (const api of [ApiKey.AlterConfigs, ApiKey.IncrementalAlterConfigs])
      harness.controller.answers.set(api, response)
    const ask = async (value: string | null, configOperation = 0, resourceName = '1') => {
      const configs = [{ name: 'cordoned.log.dirs', value, configOperation }]
      const request = { resources: [{ resourceType: 4, resourceName, configs }, ...resources], validateOnly: false }
      const { responses } = await harness.call(IncrementalAlterConfigsApi, 1, request)
      const replaced = await harness.call(AlterConfigsApi, 2, request)
      if (configOperation === 0) expect(replaced.responses).toEqual(responses)
      return responses
    }
    const errorMessage = "cordoned.log.dirs contains /x, but the broker's log dirs are /a, /b"
    const refused = { errorCode: ErrorCode.INVALID_REQUEST, errorMessage, resourceType: 4, resourceName: '1' }
    expect(await ask('/a, /x')).toEqual([refused, ok])
    expect(await ask('/x', 2)).toEqual([refused, ok])
    expect(await ask('/x', 0, '')).toEqual([{ ...refused, resourceName: '' }, ok])
    expect((await ask('*,/a'))[0]!.errorMessage).toContain('means all log dirs and must be the only entry')
    harness.controller.answers.set(ApiKey.AlterConfigs, { throttleTimeMs: 0, responses: [ok, ok] })
    harness.controller.answers.set(ApiKey.IncrementalAlterConfigs, { throttleTimeMs: 0, responses: [ok, ok] })
    // A value for broker 2 is not checked here, because only broker 2 knows its own log dirs. A directory can be
    // removed from the list even if it does not exist.
    for (const [value, operation, name] of [['/a,/b'], ['*'], ['/x', 3], [null, 1], ['/x', 0, '2']] as const)
      expect((await ask(value, operation, name)).map(({ errorCode }) => errorCode)).toEqual([0, 0])
  })

  test('request.timeout.ms: a forwarded request times out after the configured time', async () => {
    const harness = new Harness({ config: { 'request.timeout.ms': '777' } })
    harness.controller.answers.set(ApiKey.AlterConfigs, { throttleTimeMs: 0, responses: [] })
    await harness.call(AlterConfigsApi, 2, { resources, validateOnly: false })
    expect(harness.controller.forwarded[0]!.timeoutMs).toBe(777)
  })

  test('every resource gets an error when there is no controller', async () => {
    const harness = new Harness()
    harness.controller.reachable = false
    const { responses } = await harness.call(IncrementalAlterConfigsApi, 1, { resources, validateOnly: false })
    expect(responses).toEqual([
      {
        errorCode: ErrorCode.REQUEST_TIMED_OUT,
        errorMessage: expect.stringContaining('no active controller'),
        resourceType: 2,
        resourceName: 'flights'
      }
    ])
  })
})

describe('a request that the previous controller may have applied', () => {
  const { UNKNOWN_TOPIC_OR_PARTITION: unknown, INVALID_PARTITIONS, BROKER_ID_NOT_REGISTERED } = ErrorCode
  const response = { throttleTimeMs: 0, errorMessage: 'refused' }

  test.each([
    [true, [0, unknown]],
    [false, [unknown, unknown]]
  ])(
    'DeleteTopics treats an already deleted topic as success only after a controller change (changed: %s)',
    async (moves, codes) => {
      const harness = new Harness()
      harness.cluster.removeTopic(harness.cluster.addTopic({ name: 'never-seen', leaders: [1] }))
      const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
      harness.controller.moves = moves
      const names = ['flights', 'never-seen']
      const responses = names.map((name) => ({ name, topicId: ZERO, errorCode: unknown, errorMessage: 'refused' }))
      harness.controller.answers.set(ApiKey.DeleteTopics, { throttleTimeMs: 0, responses })
      const topics = names.map((name) => ({ name, topicId: ZERO }))
      const deleted = harness.call(DeleteTopicsApi, 6, { topics, topicNames: [], timeoutMs: 5000 })
      harness.cluster.removeTopic(topicId)
      expect((await deleted).responses.map(({ errorCode }) => errorCode)).toEqual(codes)
    }
  )

  test.each([
    [true, 0],
    [false, INVALID_PARTITIONS]
  ])(
    'CreatePartitions treats already created partitions as success only after a controller change (changed: %s)',
    async (moves, code) => {
      const harness = new Harness()
      const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
      harness.controller.moves = moves
      const results = [{ name: 'flights', errorCode: INVALID_PARTITIONS, errorMessage: 'refused' }]
      harness.controller.answers.set(ApiKey.CreatePartitions, { throttleTimeMs: 0, results })
      const topics = [{ name: 'flights', count: 2, assignments: null }]
      const grown = harness.call(CreatePartitionsApi, 3, { topics, timeoutMs: 5000, validateOnly: false })
      const first = harness.cluster.image.topics.get(topicId)!.partitions[0]!
      harness.cluster.replay([{ ...first, type: 'partition', partition: PartitionIndex(1) }])
      expect((await grown).results[0]!.errorCode).toBe(code)
    }
  )

  test.each([
    [true, 0],
    [false, BROKER_ID_NOT_REGISTERED]
  ])(
    'UnregisterBroker treats an already unregistered broker as success only after a controller change (changed: %s)',
    async (moves, code) => {
      const harness = new Harness()
      harness.controller.moves = moves
      harness.controller.answers.set(ApiKey.UnregisterBroker, { ...response, errorCode: BROKER_ID_NOT_REGISTERED })
      expect((await harness.call(UnregisterBrokerApi, 0, { brokerId: 2 })).errorCode).toBe(code)
    }
  )
})
