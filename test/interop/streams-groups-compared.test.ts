// Runs the same applications and tools against Apache Kafka 4.4 and Gregor, and compares the results. The last tests
// move applications from Kafka to Gregor.
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals'
import kafkajs from 'kafkajs'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { DeleteAclsApi } from '@gregor/protocol/messages/delete-acls'
import { DeleteRecordsApi } from '@gregor/protocol/messages/delete-records'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import type { Subtopology } from '@gregor/protocol/messages/streams-group-heartbeat'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { compileJava } from '../support/java/java.ts'
import { type KafkaBroker, startKafkaBroker } from '../support/java/kafka-broker.ts'
import { tryKafkaTool } from '../support/java/kafka-tools.ts'
import { ADMIN_TIMEOUT_MS, fetchOffsets, kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { commitsAfterRebalance } from '../support/clients/member-commits.ts'
import { freePorts } from '../support/brokers/ports.ts'
import { startProgram } from '../support/program.ts'
import { type RawClient, rawClient } from '../support/clients/raw-client.ts'
import { runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import {
  isLongRun,
  patientTransactions,
  quickStreamsSettings,
  StreamsApplication
} from '../support/java/streams-application.ts'
import { StreamsHost, type StreamsInstance, WAIT_MS } from '../support/java/streams-host.ts'
import { StreamsTranscript } from '../support/java/streams-requests.ts'
import { type HeartbeatFields, internalTopic, topologyOf } from '../support/java/streams.ts'
import { until } from '../support/until.ts'

jest.setTimeout(480_000)

const longTest = isLongRun ? test : test.skip
let kafka: KafkaBroker
let gregor: TestCluster
let host: StreamsHost

beforeAll(async () => {
  await compileJava()
  host = new StreamsHost()
  const settings = {
    ...quickStreamsSettings,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
    'auto.create.topics.enable': 'false',
    'group.initial.rebalance.delay.ms': '0',
    'group.consumer.assignment.interval.ms': '0',
    'group.consumer.regex.refresh.interval.ms': '10000',
    'group.consumer.min.session.timeout.ms': '1000',
    'group.share.min.session.timeout.ms': '1000',
    'offsets.topic.num.partitions': '2',
    'transaction.state.log.num.partitions': '2'
  }
  // Kafka ignores admin.port, which Gregor needs when it takes over Kafka's properties file.
  const [adminPort] = await freePorts(1)
  await Promise.all([
    startKafkaBroker({ ...settings, 'admin.port': String(adminPort) }, [], '4.4').then((started) => (kafka = started)),
    startTestCluster({ brokers: 1, settings }).then((started) => (gregor = started))
  ])
})
afterAll(() => Promise.all([host?.dispose(), kafka?.dispose(), gregor?.dispose()]))

/** Runs `scenario` against both systems at the same time. */
async function onBoth<Result>(id: string, scenario: (application: StreamsApplication) => Promise<Result>) {
  const run = (bootstrap: string) => scenario(new StreamsApplication(bootstrap, id))
  const [onKafka, onGregor] = await Promise.all([run(`127.0.0.1:${kafka.port}`), run(gregor.bootstrap)])
  return { onKafka, onGregor }
}

async function tool({ bootstrap }: StreamsApplication, name: string, line: string): Promise<string> {
  const args = ['--bootstrap-server', bootstrap, ...line.split(' ')]
  const { code, stdout, stderr } = await tryKafkaTool(name, args, { version: '4.4' })
  return `${stdout}\n${stderr}\nexit code ${code}`
}

const internalTopicsOf = ({ bootstrap, id }: StreamsApplication): Promise<string[]> =>
  withAdmin(kafkaClient(bootstrap), async (admin) =>
    (await admin.listTopics()).filter((name) => name.startsWith(`${id}-`)).toSorted()
  )

test('Gregor serves the newest version of each API that Kafka serves to clients', async () => {
  const { onKafka, onGregor } = await onBoth('versions', async ({ bootstrap }) => {
    const client = await rawClient(Number(bootstrap.split(':')[1]))
    const request = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
    const { apiKeys } = await client.request(ApiVersionsApi, 3, request).finally(() => client.close())
    return new Map(apiKeys.map(({ apiKey, ...versions }) => [apiKey, versions]))
  })
  const missing = [...onKafka.keys()].filter((key) => !onGregor.has(key))
  // Kafka's brokers use keys 83 to 87 to send share group state to each other. Gregor's brokers use gRPC for that.
  expect(missing).toEqual([83, 84, 85, 86, 87])
  const narrower = [...onKafka].filter(([key, { minVersion, maxVersion }]) => {
    const served = onGregor.get(key)
    return served !== undefined && (served.minVersion > minVersion || served.maxVersion < maxVersion)
  })
  expect(narrower).toEqual([])
})

test('kafka-features upgrades every feature to the levels of release 4.4', async () => {
  const { onKafka, onGregor } = await onBoth('features', async (application) => {
    const features = (line: string) => tool(application, 'org.apache.kafka.tools.FeatureCommand', line)
    expect(await features('upgrade --release-version 4.4')).toMatch(/exit code 0$/)
    const levels = (await features('describe')).matchAll(/Feature: (\w+\.version)\s.*FinalizedVersionLevel: (\S+)/g)
    return Object.fromEntries(Array.from(levels, ([, name, level]) => [name!, level]))
  })
  expect(onGregor).toMatchObject({ 'streams.version': '1', 'metadata.version': onKafka['metadata.version'] })
})

test('an application gets internal topics with the same names, sizes and configs, and the same tasks', async () => {
  const { onKafka, onGregor } = await onBoth('topics', async (application) => {
    await application.create({ lines: 3, other: 2, counts: 1 })
    const instance = await application.start(host, 'a', { topology: 'everything', 'topic.retention.bytes': 1e9 })
    const { active } = await instance.until('it runs', (status) => status.state === 'RUNNING' && status.active.length)
    const { topology } = await application.reaches('Stable', 1)
    await instance.close()
    const names = await internalTopicsOf(application)
    const topics = await withAdmin(kafkaClient(application.bootstrap), async (admin) => {
      const { topics: sizes } = await admin.fetchTopicMetadata({ topics: names })
      const resources = names.map((name) => ({ type: kafkajs.ConfigResourceTypes.TOPIC, name }))
      const { resources: configs } = await admin.describeConfigs({ resources, includeSynonyms: false })
      return names.map((name) => ({
        name,
        replicas: sizes.find((topic) => topic.name === name)!.partitions.map(({ replicas }) => replicas.length),
        configs: configs
          .find(({ resourceName }) => resourceName === name)!
          .configEntries.filter(({ configSource }) => configSource === kafkajs.ConfigSource.TOPIC_CONFIG)
          .map(({ configName, configValue }) => `${configName}=${configValue}`)
          .toSorted()
      }))
    })
    // Kafka lists the configs of a topic in the order of a hash map.
    const sorted = (key: string, value: unknown) =>
      key === 'topicConfigs' ? (value as object[]).map((pair) => JSON.stringify(pair)).toSorted() : value
    return { active, topics, topology: JSON.parse(JSON.stringify(topology, sorted)) as unknown }
  })
  expect(new Set(onKafka.topics.map(({ replicas }) => replicas.length))).toEqual(new Set([2, 3, 7]))
  expect(onGregor).toEqual(onKafka)
})

const deny = (application: StreamsApplication, rule: string) =>
  tool(application, 'org.apache.kafka.tools.AclCommand', `--add --deny-principal User:ANONYMOUS ${rule}`)

describe('raw heartbeats and describes get the same responses as on Kafka', () => {
  const [two, three] = ['raw.two', 'raw.three']
  const reading = (rest: Partial<Subtopology> = {}) => ({ topology: topologyOf({ sourceTopics: [two], ...rest }) })
  const copartitioned = { sourceTopics: [0, 1], sourceTopicRegex: [], repartitionSourceTopics: [] }
  const noLists = { activeTasks: null, standbyTasks: null, warmupTasks: null }
  type Script = (group: StreamsTranscript) => Promise<unknown>

  beforeAll(() =>
    onBoth('raw', async (application) => {
      await application.create({ two: 2, three: 3, hidden: 1, lines: 4 })
      await deny(application, '--operation Describe --topic raw.hidden')
      await deny(application, '--operation All --group raw-denied')
      await withAdmin(kafkaClient(application.bootstrap), (admin) =>
        admin.setOffsets({ groupId: 'raw-offsets', topic: two, partitions: [{ partition: 0, offset: '0' }] })
      )
      const client = await rawClient(Number(application.bootstrap.split(':')[1]))
      const join = {
        groupId: 'raw-consumer',
        memberId: 'a',
        memberEpoch: 0,
        rebalanceTimeoutMs: 1000,
        subscribedTopicNames: [two],
        topicPartitions: []
      }
      const hasJoined = async () =>
        (await client.request(ConsumerGroupHeartbeatApi, 1, join)).errorCode === ErrorCode.NONE
      await until('the consumer has joined', hasJoined, WAIT_MS).finally(() => client.close())
    })
  )

  async function expectSameResponses(id: string, script: Script): Promise<void> {
    const { onKafka, onGregor } = await onBoth(id, async ({ bootstrap }) => {
      const client = await rawClient(Number(bootstrap.split(':')[1]))
      const group = new StreamsTranscript(client, { groupId: `raw-${id.replaceAll(' ', '-')}`, ...reading() })
      await script(group)
        .then(() => group.describe())
        .finally(() => client.close())
      return group.entries
    })
    expect(onGregor).toEqual(onKafka)
  }

  test.each<[string, HeartbeatFields]>([
    ['denied', {}],
    ['consumer', {}],
    ['offsets', {}],
    ['no topology', { topology: null }],
    ['no subtopologies', { topology: topologyOf() }],
    ['no task lists', noLists],
    ['no rebalance timeout', { rebalanceTimeoutMs: -1 }],
    ['an empty member id', { memberId: '' }],
    ['an empty instance id', { instanceId: '' }],
    ['an empty rack', { rackId: '' }],
    ['an invalid name', reading({ sourceTopics: ['a b'] })],
    ['a reserved topic', reading({ sourceTopics: ['__consumer_offsets'] })],
    ['a hidden topic', reading({ sourceTopics: ['raw.hidden'] })],
    ['a missing source', reading({ sourceTopics: ['raw.missing'] })],
    ['a pattern', reading({ sourceTopicRegex: ['raw.*'] })],
    ['uneven sources', reading({ sourceTopics: [two, three], copartitionGroups: [copartitioned] })],
    ['a sized changelog', reading({ stateChangelogTopics: [internalTopic('raw.log', { partitions: 2 })] })],
    ['a changelog of the wrong size', reading({ stateChangelogTopics: [internalTopic(three)] })],
    [
      'a changelog that cannot be created',
      reading({ stateChangelogTopics: [internalTopic('raw.log', { replicationFactor: 2 })] })
    ],
    ['an unwritten repartition topic', reading({ repartitionSourceTopics: [internalTopic('raw.unwritten')] })]
  ])('a join: %s', (id, fields) => expectSameResponses(id, (group) => group.join('a', fields)))

  test.each<[string, HeartbeatFields]>([
    ['nothing new', noLists],
    ['an unknown member', { memberId: 'b' }],
    ['an unknown group', { groupId: 'raw-unknown' }],
    ['an unknown instance', { instanceId: 'other' }],
    ['a higher epoch', { memberEpoch: 9 }],
    ['a lower epoch', { memberEpoch: 1 }],
    ['an invalid epoch', { memberEpoch: -3 }],
    ['a topology', reading()],
    ['only one list', { standbyTasks: null }],
    ['an unknown task', { activeTasks: [{ subtopologyId: '0', partitions: [7] }] }],
    ['a leave', { memberEpoch: -1 }],
    ['a temporary leave without an instance id', { memberEpoch: -2 }],
    ['a leave of an unknown member', { memberId: 'b', memberEpoch: -1 }],
    ['a shutdown', { shutdownApplication: true }]
  ])('a heartbeat: %s', (id, fields) =>
    expectSameResponses(id, async (group) => group.beat(await group.join('a'), fields))
  )

  test('a changed topology', () =>
    expectSameResponses('changed', async (group) => {
      await group.join('a')
      await group.join('b', reading({ sourceTopics: [three] }))
      await group.join('c', { topology: { ...reading().topology, epoch: 1 } })
    }))

  test('a rebalance in which a response is lost', () =>
    expectSameResponses('rebalance', async (group) => {
      const [a, b] = [await group.join('a'), await group.join('b')]
      const memberEpoch = a.epoch
      for (const thread of [b, a, b, a, b]) await group.beat(thread)
      await group.beat(a, { memberEpoch })
      await group.beat(a, { memberEpoch, activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }] })
      await group.join('a')
    }))

  test('offset commits after a rebalance, in both a streams group and a consumer group', async () => {
    const { onKafka, onGregor } = await onBoth('commits', async ({ bootstrap }) => {
      const client = await rawClient(Number(bootstrap.split(':')[1]))
      return commitsAfterRebalance(client, two).finally(() => client.close())
    })
    expect(onKafka['rebalanceConsumers: old epoch, kept partition']).toEqual([0, 0, 0])
    expect(onGregor).toEqual(onKafka)
  })

  test('a static member that leaves and returns', () =>
    expectSameResponses('static', async (group) => {
      const fields = { instanceId: 'one', processId: 'process' }
      const first = await group.join('a', fields)
      await group.join('early', fields)
      await group.beat(first, { memberEpoch: -2 })
      await group.describe()
      const second = await group.join('b', fields)
      await group.beat(first, { memberEpoch: second.epoch })
      await group.describe()
      await group.beat(second, { memberEpoch: -1 })
    }))
})

describe('other raw requests get the same responses as on Kafka', () => {
  const [BROKER, GROUP] = [4, 32]

  async function expectSame<Result>(
    id: string,
    script: (client: RawClient, application: StreamsApplication) => Promise<Result>
  ): Promise<Result> {
    const { onKafka, onGregor } = await onBoth(id, async (application) => {
      const client = await rawClient(Number(application.bootstrap.split(':')[1]))
      return script(client, application).finally(() => client.close())
    })
    expect(onGregor).toEqual(onKafka)
    return onKafka
  }

  /** Validates each set of configs without applying it, and returns the error codes. */
  const validate = (resourceType: number, resourceName: string, cases: readonly Record<string, number>[]) =>
    expectSame('configs', async (client) => {
      const codes: number[] = []
      for (const values of cases) {
        const configs = Object.entries(values).map(([name, value]) => ({ name, configOperation: 0, value: `${value}` }))
        const request = { resources: [{ resourceType, resourceName, configs }], validateOnly: true }
        codes.push((await client.request(IncrementalAlterConfigsApi, 1, request)).responses[0]!.errorCode)
      }
      return codes
    })

  /** Joins a consumer group. Returns a function that sends a heartbeat and resolves with the assigned partitions. */
  async function joinConsumer(client: RawClient, groupId: string, memberId: string, subscription: object) {
    let memberEpoch = 0
    let topicPartitions: readonly { readonly topicId: string; readonly partitions: readonly number[] }[] = []
    const send = async (fields: object) => {
      const request = { groupId, memberId, memberEpoch, topicPartitions, ...fields }
      const response = await client.request(ConsumerGroupHeartbeatApi, 1, request)
      if (response.errorCode !== ErrorCode.NONE) return undefined
      memberEpoch = response.memberEpoch
      topicPartitions = response.assignment?.topicPartitions ?? topicPartitions
      return { count: topicPartitions.flatMap(({ partitions }) => partitions).length }
    }
    await client.request(FindCoordinatorApi, 3, { key: groupId, keyType: 0 })
    await until('the member has joined', () => send({ rebalanceTimeoutMs: 300_000, ...subscription }), WAIT_MS)
    return send
  }

  test.each(['consumer', 'share', 'streams'])(
    'the heartbeat interval and session timeout of a %s group',
    async (kind) => {
      const [interval, timeout] = [`${kind}.heartbeat.interval.ms`, `${kind}.session.timeout.ms`]
      const pairs = [5999, 6000, 6001].map((intervalMs) => ({ [interval]: intervalMs, [timeout]: 6000 }))
      const codes = await validate(GROUP, 'timing', [...pairs, { [timeout]: 5000 }, { [timeout]: 5001 }])
      expect(codes.slice(0, 3)).toEqual([ErrorCode.NONE, ErrorCode.INVALID_CONFIG, ErrorCode.INVALID_CONFIG])
    }
  )

  test('the maximum assignment interval of a streams group', async () => {
    const around = (name: string) => [15_000, 15_001].map((value) => ({ [name]: value }))
    const ofGroup = await validate(GROUP, 'timing', around('streams.assignment.interval.ms'))
    const ofBrokers = await validate(BROKER, '', around('group.streams.assignment.interval.ms'))
    expect([ofGroup, ofBrokers]).toEqual([
      [ErrorCode.NONE, ErrorCode.INVALID_CONFIG],
      [ErrorCode.NONE, ErrorCode.INVALID_REQUEST]
    ])
  })

  test('DeleteRecords with each cleanup.policy', async () => {
    const codes = await expectSame('policy', async (client, { bootstrap }) => {
      const topics = ['', 'delete', 'compact', 'compact,delete'].map((value, index) => ({
        topic: `policy.${index}`,
        numPartitions: 1,
        configEntries: [{ name: 'cleanup.policy', value }]
      }))
      await withAdmin(kafkaClient(bootstrap), (admin) =>
        admin.createTopics({ topics, waitForLeaders: false, timeout: ADMIN_TIMEOUT_MS })
      )
      const results: number[] = []
      for (const { topic: name } of topics) {
        const request = { topics: [{ name, partitions: [{ partitionIndex: 0, offset: 0 }] }], timeoutMs: WAIT_MS }
        const { errorCode } = await until(
          `${name} is served`,
          async () => {
            const result = (await client.request(DeleteRecordsApi, 2, request)).topics[0]!.partitions[0]!
            return result.errorCode !== ErrorCode.NONE && errorInfo(result.errorCode).retriable ? undefined : result
          },
          WAIT_MS
        )
        results.push(errorCode)
      }
      return results
    })
    expect(codes).toEqual([ErrorCode.NONE, ErrorCode.NONE, ErrorCode.POLICY_VIOLATION, ErrorCode.NONE])
  })

  test('a consumer that drops a topic while it is revoking partitions', async () => {
    const counts = await expectSame('drop', async (client, application) => {
      await application.create({ kept: 2, dropped: 1 })
      const a = await joinConsumer(client, 'drop', 'a', { subscribedTopicNames: ['drop.kept', 'drop.dropped'] })
      await until('a has all partitions', async () => (await a({}))?.count === 3, WAIT_MS)
      await joinConsumer(client, 'drop', 'b', { subscribedTopicNames: ['drop.kept'] })
      await until('a has to revoke a partition', async () => (await a({}))?.count === 2, WAIT_MS)
      return a({ subscribedTopicNames: ['drop.kept'], topicPartitions: null })
    })
    expect(counts).toEqual({ count: 1 })
  })

  // Kafka notices a changed ACL only when it next refreshes the regular expression, which takes at least ten seconds.
  longTest(
    'a regex subscription drops a topic when access is denied, and regains it when access is allowed',
    async () => {
      const counts = await expectSame('regex', async (client, application) => {
        await application.create({ open: 1, secret: 2 })
        const beat = await joinConsumer(client, 'regex', 'a', { subscribedTopicRegex: 'regex\\..*' })
        const seen = [0]
        const nextChange = async () => {
          const { count } = await until(
            'the assignment changes',
            async () => {
              const assigned = await beat({})
              return assigned?.count === seen.at(-1) ? undefined : assigned
            },
            WAIT_MS
          )
          seen.push(count)
        }
        const [TOPIC, LITERAL, DESCRIBE, DENY] = [2, 3, 8, 2]
        const rule = { operation: DESCRIBE, permissionType: DENY }
        const acl = { resourceType: TOPIC, resourceName: 'regex.secret', resourcePatternType: LITERAL }
        await nextChange()
        await client.request(CreateAclsApi, 3, {
          creations: [{ ...acl, ...rule, principal: 'User:ANONYMOUS', host: '*' }]
        })
        await nextChange()
        const filter = { resourceTypeFilter: TOPIC, resourceNameFilter: acl.resourceName, patternTypeFilter: LITERAL }
        await client.request(DeleteAclsApi, 3, {
          filters: [{ ...filter, ...rule, principalFilter: null, hostFilter: null }]
        })
        await nextChange()
        return seen
      })
      expect(counts).toEqual([0, 3, 1, 3])
    }
  )
})

describe('an application fails with the same exception as on Kafka', () => {
  const cases: [string, string, (application: StreamsApplication) => Promise<StreamsInstance>, RegExp][] = [
    ['a source topic is missing', 'missing', (application) => application.start(host, 'a'), /missing\.lines/],
    [
      'joined topics have different sizes',
      'uneven',
      async (application) => (await application.create({ lines: 3, other: 2 })).start(host, 'a', { topology: 'join' }),
      /uneven\.lines/
    ],
    [
      'a changelog has the wrong size',
      'resized',
      async (application) => {
        const topics = [{ topic: 'resized-counts-changelog', numPartitions: 1 }]
        await withAdmin(kafkaClient(application.bootstrap), (admin) =>
          admin.createTopics({ topics, waitForLeaders: false, timeout: ADMIN_TIMEOUT_MS })
        )
        return (await application.create()).start(host, 'a')
      },
      /resized-counts-changelog/
    ],
    [
      'it may not read its group',
      'no-group',
      async (application) => {
        await deny(await application.create(), '--operation Read --group no-group')
        return application.start(host, 'a')
      },
      /GroupAuthorizationException/
    ],
    [
      'it may not describe a topic',
      'no-topic',
      async (application) => {
        await deny(await application.create(), '--operation Describe --topic no-topic-counts-changelog')
        return application.start(host, 'a')
      },
      /TopicAuthorizationException/
    ],
    [
      'its topology differs from that of the running instances',
      'differs',
      async (application) => {
        const first = await (await application.create({ lines: 1, other: 1, counts: 1 })).start(host, 'a')
        await application.reaches('Stable', 1)
        const second = await application.start(host, 'b', { topology: 'count-twice' })
        await second.failure()
        await first.close()
        return second
      },
      /topology/
    ],
    [
      'its group has classic members',
      'classic',
      async (application) => {
        const first = await (await application.create()).start(host, 'a', { 'group.protocol': 'classic' })
        await first.until('it has tasks', ({ active }) => active.length)
        const second = await application.start(host, 'b')
        await second.failure()
        await first.close()
        return second
      },
      /session/
    ]
  ]

  longTest.each(cases)('if %s', async (_, id, start, cause) => {
    const { onKafka, onGregor } = await onBoth(id, async (application) => (await start(application)).failure())
    const exceptions = (failure: string) => failure.match(/^[\w.]+Exception/gm)
    expect(exceptions(onGregor)).toEqual(exceptions(onKafka))
    expect(onGregor).toMatch(cause)
  })
})

describe('kafka-streams-groups', () => {
  const streamsGroups = (application: StreamsApplication, line: string) =>
    tool(application, 'org.apache.kafka.tools.streams.StreamsGroupCommand', line)
  const instances: StreamsInstance[] = []

  /**
   * Removes what differs between any two runs: ids, ports, stack frames and the order of the rows. Also removes error
   * messages, which Gregor words differently.
   */
  const normalized = (output: string): string[] =>
    output
      .split('\n')
      .filter((line) => !/^\s*(?:at |\.\.\. |$)/.test(line))
      .map((line) =>
        line
          .replaceAll(/\b[\da-f-]{36}\b|(?<=\s)[\w-]{22}(?=\s)|127\.0\.0\.1:\d+/g, 'ID')
          .replace(/(errors\.\w+Exception).*/, '$1')
          .replaceAll(/\s+/g, ' ')
          .trim()
      )
      .toSorted()

  async function expectSameOutput(line: string, expected: RegExp): Promise<void> {
    const { onKafka, onGregor } = await onBoth('tool', async (application) => {
      const output = normalized(await streamsGroups(application, line))
      return { line, output }
    })
    expect(onGregor).toEqual(onKafka)
    expect(onGregor.output.join('\n')).toMatch(expected)
    // Kafka's broker may still list a topic after the controller has confirmed its deletion.
    let topics = { onKafka: [] as string[], onGregor: [] as string[] }
    await until('both have the same internal topics', async () => {
      topics = await onBoth('tool', internalTopicsOf)
      return topics.onGregor.join() === topics.onKafka.join()
    }).catch((cause: Error) => {
      throw new Error(`${cause.message}: ${JSON.stringify(topics)}`, { cause })
    })
  }

  test('describes the topology of a running application', async () => {
    const { onGregor } = await onBoth('tool', async (application) => {
      await (await application.create()).write()
      // Without transaction markers, the offsets do not depend on the timing of commits.
      const instance = await application.start(host, 'a', { 'processing.guarantee': 'at_least_once' })
      instances.push(instance)
      await application.expectExactCounts(host, instance)
      await instance.until('it has committed', async () => {
        const offsets = await streamsGroups(application, '--describe --group tool --offsets')
        return offsets.match(/^tool .* 0 *$/gm)?.length === 8
      })
      return streamsGroups(application, '--describe --group tool --topology')
    })
    expect(onGregor).toMatch(/Source: .*tool\.lines[^]*stores: \[counts\][^]*Sink: .*tool\.counts/)
  })

  test.each([
    ['--list --state Stable', /^tool Stable$/m],
    ['--describe --group tool', /tool tool.lines 3 0/],
    ['--describe --group tool --offsets --verbose', /tool tool.lines 3 5 /],
    ['--describe --group tool --state', /Stable 1/],
    ['--describe --group tool --state --verbose', /Stable \d+ \d+ 1/],
    ['--describe --group tool --members', /ACTIVE: 0:\[0,1,2,3\]/],
    ['--describe --group tool --members --verbose', /TARGET-ACTIVE: 0:\[0,1,2,3\]/],
    ['--describe --group unknown', /GroupIdNotFoundException/],
    ['--reset-offsets --group tool --all-input-topics --to-earliest --execute', /inactive/],
    ['--delete-offsets --group tool --input-topic tool.lines', /GroupSubscribedToTopicException/],
    ['--delete --group tool', /GroupNotEmptyException/]
  ])('%s prints the same as on Kafka while the application runs', expectSameOutput)

  describe('after the application has stopped', () => {
    beforeAll(async () => {
      await Promise.all(instances.map((instance) => instance.close()))
      await onBoth('tool', (application) => application.reaches('Empty', 0))
    })

    const reset = '--reset-offsets --group tool'
    test.each([
      ['--list', /^tool$/m],
      ['--describe --group tool --state', /Empty 0/],
      [`${reset} --all-input-topics --to-earliest --dry-run`, /tool tool.lines 3 0/],
      [`${reset} --input-topic tool.lines --shift-by -2 --execute`, /tool tool.lines 3 3/],
      [`${reset} --input-topic tool.lines:1 --to-offset 1 --execute`, /tool tool.lines 1 1/],
      [`${reset} --input-topic tool.lines --to-current --export --dry-run`, /tool.lines,1,1/],
      [`${reset} --input-topic tool.lines --by-duration PT1H --dry-run`, /tool tool.lines 3 0/],
      [`${reset} --input-topic tool.lines --to-datetime 2020-01-01T00:00:00.000 --dry-run`, /tool tool.lines 3 0/],
      [`${reset} --input-topic tool.lines --to-latest --delete-internal-topic tool-counts-changelog --execute`, /3 5/],
      ['--delete-offsets --group tool --input-topic tool.lines:0', /tool.lines 0 Successful/],
      ['--delete-offsets --group tool --all-input-topics', /tool.lines 1 Successful/],
      ['--delete --group tool --delete-all-internal-topics', /successful/],
      ['--describe --group tool --state', /GroupIdNotFoundException/]
    ])('%s prints the same as on Kafka', expectSameOutput)
  })
})

describe('an application with group.protocol=streams moves from Kafka to Gregor', () => {
  const program = join(repository, 'bin/gregor.cjs')
  const command = async (line: string) =>
    (await runOk(process.execPath, [program, ...line.split(' ')], { timeoutMs: 240_000 })).stdout

  longTest('over a link, which copies its offsets and its state', async () => {
    const application = await new StreamsApplication(`127.0.0.1:${kafka.port}`, 'linked').create()
    const onKafka = await application.start(host, 'a')
    await application.write()
    await application.expectExactCounts(host, onKafka)
    const source = `--source ${application.bootstrap} --groups linked --no-acls`
    await command(`link create linked linked* ${source} --bootstrap ${gregor.bootstrap}`)
    await until(
      'the offsets of the running group are copied',
      () =>
        withAdmin(kafkaClient(gregor.bootstrap), async (admin) => {
          const [topic] = await fetchOffsets(admin, 'linked', ['linked.lines']).catch(() => [])
          return topic?.partitions.filter(({ offset }) => offset === '5').length === 4
        }),
      WAIT_MS
    )
    await onKafka.close()
    await application.write()
    await command(`link promote linked --wait 3m --bootstrap ${gregor.bootstrap}`)
    application.bootstrap = gregor.bootstrap
    const onGregor = await application.start(host, 'a')
    await application.write()
    await application.expectExactCounts(host, onGregor)
    expect(await onGregor.status()).toMatchObject({ lines: 40 })
    await onGregor.close()
  })

  test('with gregor migrate, while its members keep running with their ids and tasks', async () => {
    const application = await new StreamsApplication(`127.0.0.1:${kafka.port}`, 'migrated').create()
    await application.configure({ 'num.standby.replicas': 1, 'session.timeout.ms': 60_000 })
    const start = (name: string) => application.start(host, name, patientTransactions)
    const [a, b] = await Promise.all([start('a'), start('b')])
    await application.write()
    await application.expectExactCounts(host, a)
    const members = async () =>
      (await application.reaches('Stable', 2)).members
        .map(({ memberId, processId, assignment }) => ({ memberId, processId, assignment }))
        .toSorted((left, right) => left.memberId.localeCompare(right.memberId))
    const onKafka = await members()
    await kafka.stop()
    const migrate = `migrate --from ${kafka.propertiesFile}`
    await command(migrate)
    const server = startProgram(process.execPath, [program, 'server', kafka.propertiesFile])
    try {
      const isChecked = () => server.lines.some((line) => /migration check (?:passed|FAILED)/.test(line))
      await until('the migration is checked', isChecked, WAIT_MS)
      expect(JSON.parse(await command(`${migrate} --json`)).check).toMatchObject({ verdict: 'passed' })
      await application.write()
      await application.expectExactCounts(host, a)
      expect(await members()).toEqual(onKafka)
      await b.close()
      await application.write()
      await application.expectExactCounts(host, a)
      await a.close()
    } finally {
      await server.kill()
    }
  })
})
