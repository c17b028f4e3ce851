import { describe, expect, test } from '@jest/globals'
import { type Logger, LoggerTree, ZERO_TOPIC_ID } from '@gregor/base'
import { ApiKey, ErrorCode, ProtocolError } from '@gregor/protocol'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { SaslHandshakeApi } from '@gregor/protocol/messages/sasl-handshake'
import { describedChanges } from '../../src/audit/changes.ts'
import { advertisedApis, neededAccess } from '../../src/handlers/all.ts'
import { authorizer } from '../support/acls.ts'
import { Harness } from '../support/harness.ts'

const client = { principal: 'User:ANONYMOUS', address: '10.0.0.9', port: 5555, listener: 'PLAINTEXT' }

function start(config: Readonly<Record<string, string>> = {}) {
  const lines: object[] = []
  const logger = (bound: object): Logger => {
    const log = (fields: object): void => void lines.push({ ...bound, ...fields })
    return {
      trace: log,
      debug: log,
      info: log,
      warn: log,
      error: log,
      child: (fields) => logger({ ...bound, ...fields })
    }
  }
  const harness = new Harness({ config, ports: { loggers: new LoggerTree(logger({}), 'INFO') } })
  const createTopics = (names: readonly string[], validateOnly = false) =>
    harness.call(CreateTopicsApi, 7, {
      topics: names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] })),
      validateOnly
    })
  return { harness, lines, createTopics }
}

test('an API is audited if it lets clients change the cluster', () => {
  const changing = new Set(['Create', 'Delete', 'Alter', 'AlterConfigs', 'CreateTokens'])
  // These APIs are exceptions. Metadata and StreamsGroupHeartbeat are audited only when they create topics, and
  // WriteTxnMarkers only ends transactions.
  const others: readonly number[] = [ApiKey.Metadata, ApiKey.StreamsGroupHeartbeat, ApiKey.WriteTxnMarkers]
  const missing = advertisedApis.filter(({ apiKey }) => {
    const permissions = neededAccess.get(apiKey)!.flatMap((need) => need.permissions)
    return (
      permissions.some(({ name }) => changing.has(name)) && !describedChanges.has(apiKey) && !others.includes(apiKey)
    )
  })
  expect(missing.map(({ name }) => name)).toEqual([])
})

test('a login attempt on a non-SASL listener is logged, because the client gets no error message', async () => {
  const { harness, lines } = start()
  expect(await harness.call(SaslHandshakeApi, 1, { mechanism: 'PLAIN' })).toMatchObject({
    errorCode: ErrorCode.ILLEGAL_SASL_STATE
  })
  const login = { operation: 'LogIn', resource: 'listener PLAINTEXT', outcome: 'refused' }
  expect(lines).toEqual([{ logger: 'gregor.audit', ...client, ...login }])
})

describe('a cluster change', () => {
  test('is logged once per resource, with the principal and the outcome', async () => {
    const { harness, lines, createTopics } = start()
    await createTopics(['tried'], true)
    await createTopics(['orders', 'flights'])
    const line = { logger: 'gregor.audit', ...client, operation: 'CreateTopics' }
    expect(lines).toEqual([
      { ...line, resource: 'topic orders', outcome: 'done' },
      { ...line, resource: 'topic flights', outcome: 'done' }
    ])
    lines.length = 0
    harness.controller.answers.set(ApiKey.CreateTopics, new ProtocolError(ErrorCode.POLICY_VIOLATION, 'no'))
    await createTopics(['salaries'])
    expect(lines).toEqual([{ ...line, resource: 'topic salaries', outcome: 'POLICY_VIOLATION' }])
  })

  test('is also logged when a topic is created automatically', async () => {
    const { harness, lines } = start({ 'auto.create.topics.enable': 'true' })
    const topics = [{ name: 'orders', topicId: ZERO_TOPIC_ID }]
    await harness.call(MetadataApi, 12, { topics, allowAutoTopicCreation: true })
    const created = { operation: 'CreateTopics', resource: 'topic orders', details: 'on first use', outcome: 'done' }
    expect(lines).toEqual([{ logger: 'gregor.audit', ...client, ...created }])
    await harness.call(MetadataApi, 12, { topics, allowAutoTopicCreation: true })
    expect(lines).toHaveLength(1)
  })

  test('is logged with the quota values', async () => {
    const { harness, lines } = start()
    const entity = [
      { entityType: 'user', entityName: 'alice' },
      { entityType: 'client-id', entityName: null }
    ]
    const responded = { errorCode: 0, errorMessage: null, entity }
    harness.controller.answers.set(ApiKey.AlterClientQuotas, { throttleTimeMs: 0, entries: [responded] })
    const ops = [
      { key: 'producer_byte_rate', value: 1024, remove: false },
      { key: 'request_percentage', value: 0, remove: true }
    ]
    await harness.call(AlterClientQuotasApi, 1, { entries: [{ entity, ops }], validateOnly: false })
    expect(lines).toMatchObject([
      { resource: 'user alice, client-id (default)', details: 'producer_byte_rate 1024, request_percentage removed' }
    ])
  })

  test('is logged with config names and ACL principals, but without config values', async () => {
    const { harness, lines } = start({ 'authorizer.class.name': authorizer, 'super.users': 'User:ANONYMOUS' })
    const responded = { errorCode: 0, errorMessage: null, resourceType: 2, resourceName: 'orders' }
    harness.controller.answers.set(ApiKey.IncrementalAlterConfigs, { throttleTimeMs: 0, responses: [responded] })
    const configs = [{ name: 'retention.ms', configOperation: 0, value: '4711' }]
    await harness.call(IncrementalAlterConfigsApi, 1, {
      resources: [{ resourceType: 2, resourceName: 'orders', configs }],
      validateOnly: false
    })
    harness.controller.answers.set(ApiKey.CreateAcls, {
      throttleTimeMs: 0,
      results: [{ errorCode: 0, errorMessage: null }]
    })
    const acl = { resourceType: 2, resourceName: 'orders', principal: 'User:alice', host: '*' }
    await harness.call(CreateAclsApi, 3, { creations: [{ ...acl, operation: 4, permissionType: 3 }] })
    expect(lines).toMatchObject([
      { operation: 'IncrementalAlterConfigs', resource: 'topic orders', details: 'retention.ms', outcome: 'done' },
      { operation: 'CreateAcls', resource: 'topic orders', details: 'allow write to User:alice at *', outcome: 'done' }
    ])
    expect(JSON.stringify(lines)).not.toContain('4711')
  })
})

test("a client's repeated denials are logged once per second, without affecting the logging for other clients", async () => {
  const { harness, lines, createTopics } = start({ 'authorizer.class.name': authorizer })
  const refused = { logger: 'gregor.audit', ...client, operation: 'Create', outcome: 'refused' }
  for (let count = 0; count < 10; count++) await createTopics(['orders'])
  await createTopics(['flights'])
  expect(lines).toEqual([
    { ...refused, resource: 'topic orders' },
    { ...refused, resource: 'topic flights' }
  ])
  // Only a limited number of lines are logged, even for thousands of resources. Logging resumes after one second.
  await createTopics(Array.from({ length: 2000 }, (_, index) => `made-up-${index}`))
  expect(lines).toHaveLength(101)
  harness.time.advance(1000)
  await createTopics(['salaries'])
  expect(lines.at(-1)).toEqual({ ...refused, resource: 'topic salaries' })
})
