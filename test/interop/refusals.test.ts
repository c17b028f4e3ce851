// An unauthorized client must get the same response from Gregor as from Apache Kafka. For every API, the test checks
// the oldest and the newest version that both brokers support. It uses both existing and nonexistent topics. The client
// either has no permissions or lacks exactly one required permission.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { ConfigResourceType } from '@gregor/config'
import { ApiKey } from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import type { Permission } from '../../packages/broker/kafka-api/src/access/permissions.ts'
import { type Case, casesOf, waysOf } from '../../packages/broker/kafka-api/test/access/matrix.ts'
import { Harness } from '../../packages/broker/kafka-api/test/support/harness.ts'
import { type Message, sampleMessage } from '../../packages/broker/kafka-api/test/support/sample-message.ts'
import { apiSchemas } from '../../packages/shared/protocol/src/generator/schemas.ts'
import { type TestCluster, startTestCluster } from '../support/brokers/cluster.ts'
import { type KafkaBroker, startKafkaBroker } from '../support/java/kafka-broker.ts'
import { ServerWithUsers, settingsFor, type TestUser } from '../support/brokers/server-with-users.ts'

const topic = 'flights'
const served = [...new Harness().registry].map(({ api }) => api)
type ServedApi = (typeof served)[number]

/** Yields each set of permissions that is not sufficient for the request. */
function* lackingFor(one: Case): Generator<readonly Permission[]> {
  if (one.needs.length > 0) yield []
  for (const permissions of waysOf(one)) {
    for (const missing of permissions.length > 1 ? permissions : [])
      yield permissions.filter((permission) => permission !== missing)
  }
}

const users = new Map<string, TestUser>()
const keyOf = (permissions: readonly Permission[]): string =>
  permissions.map(({ resource, name }) => `${resource} ${name}`).join()
for (const permissions of served.flatMap((api) => casesOf(api).flatMap(({ one }) => [...lackingFor(one)]))) {
  const key = keyOf(permissions)
  if (!users.has(key)) users.set(key, { name: `u${users.size}`, permissions })
}

interface Side {
  readonly server: ServerWithUsers
  readonly topicId: string
}

let cluster: TestCluster
let broker: KafkaBroker
let gregor: Side
let kafka: Side
/** The versions that Apache Kafka supports, by API key. */
let versions: ReadonlyMap<number, ServedApi['versions']>
beforeAll(async () => {
  const settings = settingsFor([...users.values()])
  // Store each broker as soon as it starts, so that the test can stop it even if the other broker fails to start.
  const starts = await Promise.allSettled([
    startKafkaBroker(settings, [], '4.4').then((started) => (broker = started)),
    startTestCluster({ brokers: 1, settings }).then((started) => (cluster = started))
  ])
  for (const start of starts) if (start.status === 'rejected') throw start.reason
  const options = { topic, users: [...users.values()] }
  kafka = await ServerWithUsers.open(broker.port, options)
  gregor = await ServerWithUsers.open(cluster.layout.brokers[0]!.kafkaPort, options)
  const message = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
  const { apiKeys } = await kafka.server.ask(ApiVersionsApi, { version: 3, message })
  versions = new Map(apiKeys.map(({ apiKey, minVersion: min, maxVersion: max }) => [apiKey, { min, max }]))
}, 300_000)
afterAll(async () => {
  await Promise.all([kafka?.server.close(), gregor?.server.close()])
  await broker?.dispose()
  await cluster?.dispose()
}, 60_000)

interface Question {
  readonly version: number
  readonly message: Message
  readonly permissions: readonly Permission[]
  readonly exists: boolean
}

const unknownId = Buffer.alloc(16, 9).toString('base64url')

function* questionsFor({ topicId }: Side, api: ServedApi): Generator<Question> {
  const { min, max } = versions.get(api.key)!
  const both = { min: Math.max(min, api.versions.min), max: Math.min(max, api.versions.max) }
  const { request } = apiSchemas.find(({ key }) => key === api.key)!
  for (const { version, one } of casesOf(api, both)) {
    for (const exists of [true, false]) {
      const sample = sampleMessage(request, version, exists ? topicId : unknownId)
      const asked = one.ask?.(sample) ?? sample
      if (asksForLoggers(api, asked)) continue
      const named = exists ? asked : (replaced(asked, (value) => (value === topic ? 'ghosts' : value)) as Message)
      const message = 'timeoutMs' in named ? { ...named, timeoutMs: 10_000 } : named
      for (const permissions of lackingFor(one)) yield { version, message, permissions, exists }
    }
  }
}

/**
 * AlterConfigs cannot set logger levels. Apache Kafka reports that error to any client that tries. Gregor, in contrast,
 * reveals nothing about a config unless the client is allowed to change that config.
 */
function asksForLoggers(api: ServedApi, { resources }: Message): boolean {
  const [resource] = (resources ?? []) as readonly Message[]
  return api.key === ApiKey.AlterConfigs && resource?.['resourceType'] === ConfigResourceType.brokerLogger
}

async function answersOf(side: Side, api: ServedApi): Promise<readonly unknown[]> {
  const responses: unknown[] = []
  for (const { version, message, permissions, exists } of questionsFor(side, api)) {
    const held = keyOf(permissions)
    const response = await side.server.ask(api, { version, message, user: users.get(held)!.name })
    const answer = replaced(response, (value, key) => {
      if (value === side.topicId || value === unknownId) return 'the id'
      return hidden.has(key) ? undefined : value
    })
    responses.push({ version, permissions: held, exists, answer })
  }
  return responses
}

/**
 * These fields differ between clusters. Gregor's error messages also name the missing permission, whereas Kafka's are
 * mostly empty.
 */
const hidden: ReadonlySet<string> = new Set(['clusterId', 'port', 'errorMessage'])

function replaced(value: unknown, change: (value: unknown, key: string) => unknown, key = ''): unknown {
  if (Array.isArray(value)) return value.map((element) => replaced(element, change, key))
  if (value === null || typeof value !== 'object' || Buffer.isBuffer(value)) return change(value, key)
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, replaced(inner, change, name)]))
}

const refusing = served.filter((api) => casesOf(api).some(({ one }) => one.needs.length > 0))

describe.each(refusing.map((api) => ({ api, name: api.name })))('$name', ({ api }) => {
  test('is rejected with the same response as in Apache Kafka', async () => {
    const responses = await answersOf(gregor, api)
    expect(responses.length).toBeGreaterThan(0)
    expect(responses).toEqual(await answersOf(kafka, api))
  })
})
