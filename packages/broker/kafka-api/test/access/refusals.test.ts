import { describe, expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { AclPatternType } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { DescribeAclsApi } from '@gregor/protocol/messages/describe-acls'
import { DescribeUserScramCredentialsApi } from '@gregor/protocol/messages/describe-user-scram-credentials'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { ListPartitionReassignmentsApi } from '@gregor/protocol/messages/list-partition-reassignments'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { cluster, topic, transactionalId } from '../../src/access/permissions.ts'
import { aclFor, allow, authorizer, deny } from '../support/acls.ts'
import { Harness } from '../support/harness.ts'
import { batchOf } from '../support/records.ts'

function setUp(config: Readonly<Record<string, string>> = {}): Harness {
  const harness = new Harness({ config: { 'authorizer.class.name': authorizer, ...config } })
  for (const name of ['orders', 'salaries']) harness.cluster.addTopic({ name, leaders: [1] })
  return harness
}

const produce = (harness: Harness, names: readonly string[], { acks = 1, records = batchOf(['a']) } = {}) =>
  harness.maybeCall(ProduceApi, 9, {
    acks,
    timeoutMs: 1,
    topicData: names.map((name) => ({ name, topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records }] }))
  })

const codesOf = async (harness: Harness, names: readonly string[]) =>
  (await produce(harness, names))!.responses.map(({ name, partitionResponses }) => [
    name,
    partitionResponses[0]!.errorCode
  ])

test('warns once about a stored ACL whose host cannot match any client', async () => {
  const harness = setUp()
  harness.cluster.replay([{ type: 'acl', acl: { ...aclFor(topic.write), host: 'app.example.com' } }])
  await codesOf(harness, ['orders'])
  allow(harness, topic.read)
  await codesOf(harness, ['orders'])
  expect(harness.logger.lines.filter((line) => line.includes('"app.example.com" matches no client'))).toHaveLength(1)
})

test('authorizer.class.name: ACLs are enforced only if an authorizer is configured', async () => {
  const open = setUp({ 'authorizer.class.name': '' })
  expect(await codesOf(open, ['orders'])).toEqual([['orders', 0]])
  const closed = setUp()
  expect(await codesOf(closed, ['orders'])).toEqual([['orders', ErrorCode.TOPIC_AUTHORIZATION_FAILED]])
  allow(closed, topic.write)
  expect(await codesOf(closed, ['orders'])).toEqual([['orders', 0]])
  deny(closed, topic.write)
  expect(await codesOf(closed, ['orders'])).toEqual([['orders', ErrorCode.TOPIC_AUTHORIZATION_FAILED]])
})

test('super.users: super users may perform every operation', async () => {
  const harness = setUp({ 'super.users': 'User:admin;User:ANONYMOUS' })
  deny(harness, topic.write)
  expect(await codesOf(harness, ['orders'])).toEqual([['orders', 0]])
})

test('allow.everyone.if.no.acl.found: everyone may access a topic that has no ACLs', async () => {
  const harness = setUp({ 'allow.everyone.if.no.acl.found': 'true' })
  const forBob = { ...aclFor(topic.write, { name: 'salaries' }), principal: 'User:bob' }
  harness.cluster.replay([{ type: 'acl', acl: forBob }])
  expect(await codesOf(harness, ['orders', 'salaries'])).toEqual([
    ['orders', 0],
    ['salaries', ErrorCode.TOPIC_AUTHORIZATION_FAILED]
  ])
})

describe('a denial', () => {
  test('affects only the unauthorized part of a request', async () => {
    const harness = setUp()
    harness.cluster.replay([{ type: 'acl', acl: aclFor(topic.write, { name: 'orders' }) }])
    expect(await codesOf(harness, ['salaries', 'orders'])).toEqual([
      ['orders', 0],
      ['salaries', ErrorCode.TOPIC_AUTHORIZATION_FAILED]
    ])
    expect(harness.replicas.appends).toHaveLength(1)
  })

  test('closes the connection if the request uses acks=0', async () => {
    const harness = setUp()
    await expect(produce(harness, ['orders'], { acks: 0 })).rejects.toThrow(
      'User:ANONYMOUS does not have Write permission on topic orders'
    )
    expect(harness.replicas.appends).toEqual([])
  })

  test('is logged once, along with either the Deny ACL or a command that grants the permission', async () => {
    const harness = setUp()
    await codesOf(harness, ['orders'])
    await codesOf(harness, ['orders'])
    const command = 'kafka-acls --add --allow-principal User:ANONYMOUS --operation Write --topic orders'
    expect(harness.logger.lines).toEqual([`A client was denied access. To allow it: ${command}`])
    harness.time.advance(2000)
    deny(harness, topic.write)
    await codesOf(harness, ['orders'])
    expect(harness.logger.lines[1]).toContain('An ACL denies this operation to User:ANONYMOUS for *')
  })

  test('looks the same whether or not the topic exists, and does not involve the controller', async () => {
    const harness = setUp({ 'auto.create.topics.enable': 'true' })
    const named = async (name: string): Promise<string> => {
      const partitions = [{ partitionIndex: 0, timestamp: -1 }]
      const answers = [
        (await produce(harness, [name]))!,
        await harness.call(MetadataApi, 12, { topics: [{ name, topicId: ZERO_TOPIC_ID }] }),
        await harness.call(ListOffsetsApi, 7, {
          replicaId: -1,
          isolationLevel: 0,
          topics: [{ name, partitions }],
          timeoutMs: 1
        }),
        await harness.call(DeleteTopicsApi, 5, { topicNames: [name], timeoutMs: 1 }),
        await harness.call(CreatePartitionsApi, 3, {
          topics: [{ name, count: 9, assignments: null }],
          timeoutMs: 1,
          validateOnly: false
        })
      ]
      return JSON.stringify(answers).replaceAll(name, 'NAME')
    }
    expect(await named('salaries')).toEqual(await named('ghosts'))
    expect(harness.controller.forwarded).toEqual([])
  })

  test('echoes the requested resources when the entire request is denied, as in Kafka', async () => {
    const harness = setUp()
    const { errorCode } = cluster.alter
    const partitions = [{ partitionIndex: 3, replicas: [1] }]
    const altered = await harness.call(AlterPartitionReassignmentsApi, 1, { topics: [{ name: 'orders', partitions }] })
    const refused = { partitionIndex: 3, errorCode, errorMessage: altered.errorMessage }
    expect(altered).toMatchObject({ errorCode, responses: [{ name: 'orders', partitions: [refused] }] })
    const topics = [{ name: 'orders', partitionIndexes: [3] }]
    const nothing = { replicas: [], addingReplicas: [], removingReplicas: [] }
    expect(await harness.call(ListPartitionReassignmentsApi, 0, { topics })).toMatchObject({
      errorCode,
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 3, ...nothing }] }]
    })
    const users = [{ name: 'alice' }]
    expect(await harness.call(DescribeUserScramCredentialsApi, 0, { users })).toMatchObject({
      errorCode,
      results: [{ user: '', errorCode, credentialInfos: [] }]
    })
    expect(await harness.call(ListPartitionReassignmentsApi, 0, { topics: null })).toMatchObject({ topics: [] })
    expect(await harness.call(DescribeUserScramCredentialsApi, 0, { users: null })).toMatchObject({ results: [] })
  })

  test('does not reveal the name of a topic that was requested by id', async () => {
    const harness = setUp()
    const topicId = harness.cluster.image.topicByName('salaries')!.id
    const answers = [
      await harness.call(MetadataApi, 12, { topics: [{ name: null, topicId }] }),
      await harness.call(DeleteTopicsApi, 6, { topics: [{ name: null, topicId }], timeoutMs: 1 }),
      await harness.call(ProduceApi, 13, {
        acks: 1,
        timeoutMs: 1,
        topicData: [{ topicId, partitionData: [{ index: 0, records: batchOf(['a']) }] }]
      })
    ]
    expect(JSON.stringify(answers)).not.toContain('salaries')
    expect(answers[0]).toMatchObject({ topics: [{ errorCode: 29, name: null, topicId, partitions: [] }] })
    const unknown = Buffer.alloc(16, 9).toString('base64url')
    const { topics } = await harness.call(MetadataApi, 12, { topics: [{ name: null, topicId: unknown }] })
    expect(topics[0]!.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_ID)
  })
})

test('a fetch session stops serving a partition as soon as the client loses Read permission', async () => {
  const harness = setUp()
  allow(harness, topic.read)
  const topics = [
    { topic: 'orders', topicId: ZERO_TOPIC_ID, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }
  ]
  const fetch = { maxWaitMs: 0, minBytes: 0, maxBytes: 1000 }
  const first = await harness.call(FetchApi, 7, { ...fetch, topics, sessionEpoch: 0 })
  expect(first.responses[0]!.partitions[0]!.errorCode).toBe(0)
  harness.cluster.replay([{ type: 'removeAcl', acl: aclFor(topic.read) }])
  const next = { ...fetch, topics: [], sessionId: first.sessionId, sessionEpoch: 1 }
  const { responses } = await harness.call(FetchApi, 7, next)
  expect(responses[0]).toMatchObject({ topic: 'orders', partitions: [{ errorCode: 29 }] })
})

describe('known Kafka vulnerabilities', () => {
  test('a consumer that sends a replica id is not treated as a replica (CVE-2018-1288)', async () => {
    const harness = setUp()
    allow(harness, topic.read)
    const topics = [
      {
        topic: 'orders',
        topicId: ZERO_TOPIC_ID,
        partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
      }
    ]
    const response = await harness.call(FetchApi, 12, { replicaId: 2, maxWaitMs: 0, minBytes: 0, topics })
    expect(response).toMatchObject({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, responses: [] })
    expect(harness.replicas.fetches).toEqual([])
  })

  test.each([null, 'theirs'])(
    'even a single transactional batch requires permission on its transactional id (id: %s, CVE-2018-17196)',
    async (id) => {
      const harness = setUp()
      allow(harness, topic.write)
      harness.cluster.replay([{ type: 'acl', acl: aclFor(transactionalId.write, { name: 'mine' }) }])
      const plain = batchOf(['a'])
      const transactional = batchOf(['b'], { producerId: 1, producerEpoch: 0, baseSequence: 0, transactional: true })
      const { responses } = await harness.call(ProduceApi, 9, {
        transactionalId: id,
        acks: -1,
        timeoutMs: 1,
        topicData: [
          { name: 'orders', topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records: plain }] },
          { name: 'salaries', topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records: transactional }] }
        ]
      })
      const codes = responses.map(({ partitionResponses }) => partitionResponses[0]!.errorCode)
      expect(codes).toEqual([53, 53])
      expect(harness.replicas.appends).toEqual([])
    }
  )

  test('a client learns nothing about the value of a config that it may not change (CVE-2026-112375)', async () => {
    const harness = setUp()
    const alter = (value: string) =>
      harness.call(IncrementalAlterConfigsApi, 1, {
        resources: [
          { resourceType: 4, resourceName: '1', configs: [{ name: 'num.partitions', configOperation: 0, value }] }
        ],
        validateOnly: false
      })
    const answers = [await alter('3'), await alter('no number'), await alter('${file:/etc/passwd:root}')]
    expect(answers[0]!.responses[0]!.errorCode).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
    expect(answers[1]).toEqual(answers[0])
    expect(answers[2]).toEqual(answers[0])
    expect(harness.controller.forwarded).toEqual([])
  })
})

test('DescribeAcls returns ACLs grouped by resource', async () => {
  const harness = setUp()
  allow(harness, cluster.describe)
  const onPrefix = { ...aclFor(topic.read, { name: 'ord' }), patternType: AclPatternType.prefixed }
  harness.cluster.replay([onPrefix, { ...onPrefix, operation: 4 }].map((acl) => ({ type: 'acl', acl })))
  const filter = {
    resourceTypeFilter: 2,
    resourceNameFilter: 'orders',
    patternTypeFilter: 2,
    principalFilter: null,
    hostFilter: null
  }
  const answer = await harness.call(DescribeAclsApi, 3, { ...filter, operation: 1, permissionType: 1 })
  const acls = [3, 4].map((operation) => ({ principal: 'User:ANONYMOUS', host: '*', operation, permissionType: 3 }))
  expect(answer.resources).toEqual([{ resourceType: 2, resourceName: 'ord', patternType: 4, acls }])
  const wrong = await harness.call(DescribeAclsApi, 3, { ...filter, operation: 99, permissionType: 1 })
  expect(wrong.errorCode).toBe(ErrorCode.INVALID_REQUEST)
})
