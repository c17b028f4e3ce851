// Tests every route of /admin/v1 on real brokers. test/tier covers the responses that need a bucket.
import { join } from 'node:path'
import { operations } from '@gregor/admin/operations'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import kafkajs from 'kafkajs'
import { callOperation, openApiText } from '../../support/clients/admin-api.ts'
import { killBroker, startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { http, type HttpOptions, urlOf } from '../../support/clients/http.ts'
import { runOk } from '../../support/run.ts'
import { settingsFor } from '../../support/brokers/server-with-users.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

type Input = Readonly<Record<string, unknown>>

const admin = 'admin:secret'
const mallory = 'mallory:no-permissions'
const acl = { principal: 'alice', operation: 'Read', resource: 'topic', name: 'secret-orders' }
const topic = 'secret-orders'
const group = 'secret-billing'
const job = { job: 'hidden-job' }
const link = { name: 'secret-link' }

/** A valid input for every operation. The names of all resources that exist start with "secret". */
const inputs: Readonly<Record<string, Input>> = {
  'topics list': { internal: true },
  'topics create': { topic: 'secret-drafts', partitions: 2, replicationFactor: 2, config: { 'retention.ms': '60000' } },
  'topics describe': { topic },
  'topics alter': { topic: 'secret-drafts', partitions: 3, deleteConfig: ['retention.ms'] },
  'topics trim': { topic: 'secret-drafts', before: 'latest' },
  'topics delete': { topic: 'secret-drafts' },
  'topics deleted': {},
  'topics undelete': { nameOrId: 'secret-drafts' },
  'configs describe': { kind: 'broker', name: '2', all: true },
  'configs set': { kind: 'topic', name: topic, set: { 'retention.ms': '3600000' } },
  'acls list': {},
  'acls add': { acls: [acl] },
  'acls check': acl,
  'acls remove': { acls: [acl] },
  'users list': {},
  'users add': { user: 'secret/agent', password: 'agent-password' },
  'users remove': { user: 'secret/agent' },
  'tier describe': {},
  restore: { from: 's3://bucket/prefix' },
  'groups list': {},
  'groups describe': { group },
  'groups reset-offsets': { group, target: { kind: 'earliest' }, execute: true },
  'groups describe history': { group },
  'groups delete-offsets': { group, topics: [topic] },
  'queue enable': {},
  'queue setup': { topics: [topic], group: 'secret-jobs', replicationFactor: 2 },
  'queue dead': { group: 'secret-jobs' },
  'groups delete': { group },
  'jobs list': {},
  'jobs describe': job,
  'jobs pause': job,
  'jobs resume': job,
  'jobs restart': job,
  'jobs delete': job,
  'why partition': { topic, partition: 0 },
  'why queue': { group: 'secret-jobs' },
  'why record': { group: 'secret-jobs', topic, partition: 0, offset: 0 },
  'transactions list': {},
  'transactions describe': { transactionalId: 'secret-shop' },
  'transactions abort': { transactionalId: 'secret-shop', startMs: 1 },
  'reassignments start': { topic, partition: 0, replicas: [2, 1] },
  'reassignments cancel': { topic, partition: 0 },
  'brokers list': {},
  'brokers drain preview': { id: 3 },
  'brokers drain': { id: 3 },
  'brokers drain status': { id: 3 },
  'brokers undrain': { id: 3 },
  'brokers remove preview': { id: 3 },
  'brokers remove accept-loss': { id: 3 },
  'brokers remove': { id: 3 },
  balance: {},
  quorum: {},
  'quorum remove-voter': { id: 3 },
  'quorum add-voter': { id: 3 },
  doctor: {},
  'link create': { ...link, bootstrap: ['no-port'] },
  'link status': link,
  'link verify': link,
  'link alter': { ...link, bytesPerSecond: 1_000_000 },
  'link pause': link,
  'link resume': link,
  'link promote': link,
  'link failover': link,
  'link reverse': link,
  'link acknowledge': link,
  'link delete': link
}

let cluster: TestCluster
let kafka: kafkajs.Kafka
const called = new Set<string>()

const call = (name: string, input: Input, options?: HttpOptions) =>
  callOperation(cluster, name, input, { user: admin, ...options })

/** Calls an operation with its input from the table above, and checks the status. */
async function run(name: string, changes: Input = {}, status = 200): Promise<unknown> {
  const reply = await call(name, { ...inputs[name], ...changes })
  expect({ name, status: reply.status, ...(reply.status !== status && { text: reply.text }) }).toEqual({ name, status })
  called.add(name)
  return reply.json
}

beforeAll(async () => {
  cluster = await startTestCluster({
    settings: {
      ...settingsFor([]),
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
      'gregor.balance.enable': 'false',
      'leader.replication.throttled.rate': '1',
      'offsets.topic.num.partitions': '1',
      'offsets.topic.replication.factor': '2',
      'share.coordinator.state.topic.num.partitions': '1',
      'share.coordinator.state.topic.replication.factor': '2',
      'transaction.state.log.num.partitions': '1',
      'transaction.state.log.replication.factor': '2'
    }
  })
  const sasl = { mechanism: 'plain', username: 'admin', password: 'secret' } as const
  kafka = new kafkajs.Kafka({
    brokers: cluster.bootstrap.split(','),
    sasl,
    logLevel: kafkajs.logLevel.NOTHING,
    connectionTimeout: 30_000,
    retry: { retries: 10 }
  })
  await run('users add', { user: 'mallory', password: 'no-permissions' })
  await run('topics create', {
    topic,
    partitions: null,
    replicationFactor: null,
    assignments: [{ partition: 0, brokers: [1, 2] }]
  })
  await until('the group has an offset', async () => {
    return (await call('groups reset-offsets', { ...inputs['groups reset-offsets'], topics: [topic] })).status === 200
  })
  await until('mallory can log in', async () => (await call('topics list', {}, { user: mallory })).status === 200)
}, 120_000)
afterAll(() => cluster.dispose())

describe('access', () => {
  test.each(operations.map(({ name }) => name))(
    '%s reveals no resources to a user without permissions',
    async (name) => {
      const { status, text } = await call(name, inputs[name]!, { user: mallory })
      const isFilteredList = ['topics list', 'groups list', 'transactions list', 'jobs list'].includes(name)
      // These two operations check for a bucket before they check permissions.
      const needsBucket = ['topics deleted', 'topics undelete'].includes(name)
      // Access to a job depends on who owns it, so the caller gets 404 for a job that it is not allowed to see.
      expect(status).toBe(isFilteredList ? 200 : needsBucket ? 409 : name.startsWith('jobs ') ? 404 : 403)
      if (status !== 403) expect(text).not.toContain('secret')
    }
  )

  test.each(operations.filter(({ permission }) => permission.cluster !== undefined).map(({ name }) => name))(
    '%s checks the permission on the cluster before it checks the input',
    async (name) => {
      expect((await call(name, { ...inputs[name], unknown: 1 }, { user: mallory })).status).toBe(403)
    }
  )

  test('a request without credentials gets 401', async () => {
    const { status, headers } = await callOperation(cluster, 'topics list')
    expect([status, headers['www-authenticate']]).toEqual([401, expect.stringMatching(/^Basic/)])
  })

  test('cross-site requests and HTML form submissions change nothing', async () => {
    const create = async (headers: Record<string, string>) =>
      (await call('topics create', { topic: 'forged' }, { headers })).status
    expect(await create({ origin: 'http://other.example' })).toBe(403)
    expect(await create({ 'sec-fetch-site': 'cross-site' })).toBe(403)
    expect(await create({ 'content-type': 'text/plain' })).toBe(415)
    expect(
      (await http(`${urlOf(cluster)}/admin/v1/brokers/3/accept-loss`, { method: 'POST', user: admin })).status
    ).toBe(415)
    await run('topics describe', { topic: 'forged' }, 404)
  })

  test("the console's cookie is accepted only if the console's header is also sent", async () => {
    const headers = { 'x-gregor-console': '1' }
    const login = await http(`${urlOf(cluster)}/console/api/session`, {
      json: { user: 'admin', password: 'secret' },
      headers
    })
    const cookie = login.headers['set-cookie']![0]!.split(';')[0]!
    expect((await callOperation(cluster, 'users list', {}, { headers: { cookie } })).status).toBe(401)
    expect((await callOperation(cluster, 'users list', {}, { headers: { cookie, ...headers } })).status).toBe(200)
  })
})

describe('operations', () => {
  test('a broker serves the generated OpenAPI file', async () => {
    expect((await http(`${urlOf(cluster)}/admin/v1/openapi.json`, { user: mallory })).json).toEqual(
      JSON.parse(openApiText)
    )
  })

  test.each([
    ['topics create', { topic: 'a', partition: 2 }, '"partition" is not a known field'],
    ['topics create', { topic: 'a', partitions: '2' }, '"partitions" must be a whole number from 1 to 1000000.'],
    ['topics create', {}, '"topic" is missing.'],
    ['topics create', { topic: 'a b' }, 'INVALID_TOPIC_EXCEPTION'],
    ['topics list', { all: true }, '"all" is not a known field'],
    ['topics alter', { topic }, 'nothing to change'],
    ['acls check', { ...acl, host: 'myhost' }, 'matches no client'],
    ['groups reset-offsets', { group, target: 'earliest' }, '"target" must be an object.'],
    ['queue setup', { topics: ['a', 'b'] }, 'a queue with several topics needs a group name'],
    ['queue setup', { topics: ['a'], priority: ['b'] }, '"priority" contains b'],
    ['queue setup', { topics: ['a'], backoffMs: 2000, backoffMaxMs: 1000 }, 'raise "backoffMaxMs"'],
    ['queue setup', { topics: ['a'], deadLetters: 'b' }, '"deadLetters" must start with dlq.'],
    ['configs describe', { kind: 'user', name: 'a' }, '"kind" must be one of topic, broker, group.']
  ])('%s rejects %j with 400', async (name, input, message) => {
    const reply = await call(name, input)
    expect(reply).toMatchObject({ status: 400, json: { message: expect.stringContaining(message) } })
    expect(reply.text).not.toMatch(/--[a-z]/)
  })

  test('the audit log records the previous settings when topics are created, changed and deleted', async () => {
    expect(await run('topics create')).toMatchObject({ topic: { partitions: 2, replicationFactor: 2 }, created: true })
    await run('topics create', {}, 409)
    await run('topics trim')
    expect(await run('topics alter')).toMatchObject({ topic: { partitions: 3 }, partitionsBefore: 2 })
    expect(await run('topics list')).toMatchObject({
      topics: expect.arrayContaining([expect.objectContaining({ name: 'secret-drafts', partitions: 3 })])
    })
    expect(await run('topics delete')).toEqual({ deleted: ['secret-drafts'] })
    await run('topics delete', {}, 404)
    const isLogged = (pattern: RegExp): boolean =>
      cluster.output.some(({ line }) => line.includes('User:admin') && pattern.test(line))
    await until('the changes are logged', () => isLogged(/from 2 to 3 partitions/) && isLogged(/had .*partitions\W+3/))
  })

  test('a rejected request is not partially applied', async () => {
    await run('acls add', { acls: [acl, { ...acl, deny: true, host: 'myhost' }] }, 400)
    expect(await run('acls list')).toEqual({ authorizer: true, acls: [] })
    const halves = { topic: 'secret-halves' }
    await run('topics create', { ...halves, config: {} })
    await run('topics alter', { ...halves, partitions: 1, config: { 'retention.ms': '1' }, deleteConfig: [] }, 400)
    await run('topics alter', { ...halves, partitions: 4, config: { 'retention.ms': 'x' }, deleteConfig: [] }, 400)
    expect(await run('topics describe', halves)).toMatchObject({ configs: [], partitions: [{}, {}] })
    await run('topics delete', halves)
  })

  test('a conflict with the cluster state returns 409, and an unknown topic or broker returns 404', async () => {
    await run('reassignments cancel', {}, 409)
    await run('quorum add-voter', {}, 409)
    await run('brokers remove', {}, 409)
    await run('tier describe', { topic: 'unknown' }, 404)
    await run('configs describe', { name: '9' }, 404)
    await run('configs set', { kind: 'broker', name: '9' }, 404)
  })

  test('configs can be set and described', async () => {
    await run('configs set')
    await run('configs describe')
    await run('configs describe', { kind: 'topic', name: 'unknown' }, 404)
    expect(await run('topics describe')).toMatchObject({
      configs: [{ name: 'retention.ms', value: '3600000' }],
      tier: null
    })
  })

  test('ACLs and users can be added and removed', async () => {
    const entry = { ...acl, principal: 'User:alice', prefixed: false, host: '*', deny: false }
    expect(await run('acls add')).toEqual({ acls: [entry] })
    expect(await run('acls add')).toEqual({ acls: [] })
    expect(await run('acls list')).toEqual({ authorizer: true, acls: [entry] })
    expect(await run('acls check')).toEqual({ allowed: true, rule: entry })
    expect(await run('acls remove')).toEqual({ acls: [entry] })
    await run('acls remove', {}, 404)
    await run('users add')
    expect(await run('users list')).toMatchObject({ users: [{ user: 'mallory' }, { user: 'secret/agent' }] })
    await run('users remove')
    await run('users remove', {}, 404)
  })

  test('the recovery operations return 409 if there is no bucket', async () => {
    expect(await run('tier describe')).toEqual({ partitions: [], withoutBucket: [], missing: [] })
    for (const name of ['topics deleted', 'topics undelete', 'restore']) await run(name, {}, 409)
  })

  // test/sql covers the responses for jobs that exist.
  test('the job operations return 404 for an unknown job', async () => {
    expect(await run('jobs list')).toEqual({ jobs: [] })
    for (const action of ['describe', 'pause', 'resume', 'restart', 'delete']) await run(`jobs ${action}`, {}, 404)
  })

  test('an open transaction can be listed and aborted', async () => {
    const producer = kafka.producer({ transactionalId: 'secret-shop', maxInFlightRequests: 1 })
    await producer.connect()
    try {
      await (await producer.transaction()).send({ topic, messages: [{ value: 'order' }] })
      const { transactions } = (await run('transactions list')) as { transactions: { startMs: number }[] }
      expect((await call('transactions list', {}, { user: mallory })).text).not.toContain('secret')
      const open = { state: 'Ongoing', startMs: transactions[0]!.startMs, partitions: [{ topic, partition: 0 }] }
      expect(await run('transactions describe')).toMatchObject(open)
      await run('transactions abort', { startMs: transactions[0]!.startMs })
    } finally {
      await producer.disconnect()
    }
  })

  test('groups can be described, explained and deleted', async () => {
    for (const name of ['groups reset-offsets', 'groups list', 'groups describe', 'why partition']) await run(name)
    for (const name of ['groups describe history', 'queue enable', 'queue setup']) await run(name)
    expect(await run('queue dead')).toMatchObject({ topic: 'dlq.secret-jobs', total: 0, letters: [] })
    expect(await run('groups delete-offsets')).toMatchObject({ deleted: [{ topic, partition: 0 }] })
    await run('groups reset-offsets', { topics: [topic] })
    for (const name of ['groups list', 'why queue', 'why record', 'groups delete']) await run(name)
    await run('groups describe', { group: 'secret-jobs' })
    await run('groups describe', {}, 404)
  })

  test('a reassignment can be started and cancelled', async () => {
    // The throttle keeps the reassignment in progress until it is cancelled.
    const slow = { topic: 'secret-slow' }
    const config = { 'leader.replication.throttled.replicas': '*' }
    await run('topics create', {
      ...slow,
      partitions: null,
      replicationFactor: null,
      assignments: [{ partition: 0, brokers: [1] }],
      config
    })
    const producer = kafka.producer()
    await producer.connect()
    for (let batch = 0; batch < 8; batch++)
      await producer.send({ ...slow, messages: [{ value: Buffer.alloc(900_000) }] })
    await producer.disconnect()
    await run('reassignments start', { ...slow, replicas: [2] })
    expect(await run('topics describe', slow)).toMatchObject({ moves: [{ adding: [2] }] })
    await run('reassignments cancel', slow)
  })

  test('a link can be created, paused, promoted and deleted', async () => {
    const source = await startTestCluster({ brokers: 1 })
    try {
      const bootstrap = [source.bootstrap]
      const copied = { topics: ['secret-copy'] }
      await callOperation(source, 'topics create', { topic: 'secret-copy' })
      await run('link status', {}, 404)
      await run('link create', {}, 400)
      expect(await run('link create', { bootstrap })).toMatchObject(copied)
      expect(await run('link alter')).toMatchObject({ changed: ['bytesPerSecond'] })
      await run('link delete', {}, 409)
      await run('link reverse', {}, 404)
      for (const name of ['link pause', 'link resume', 'link verify', 'link promote'])
        expect(await run(name)).toMatchObject(copied)
      expect(await run('link status')).toMatchObject({ links: [{ state: 'ended', mirrors: [{ state: 'promoted' }] }] })
      expect(await run('link failover')).toMatchObject({ topics: [] })
      expect(await run('link acknowledge')).toMatchObject({ incidents: 0 })
      expect(await run('link delete')).toMatchObject(copied)
      await run('topics delete', { topic: 'secret-copy' })
    } finally {
      await source.dispose()
    }
  }, 120_000)

  test('brokers can be described, drained and removed', async () => {
    for (const name of ['brokers list', 'balance', 'quorum', 'doctor']) await run(name)
    await run('quorum remove-voter')
    await until('broker 3 is a voter again', async () => (await call('quorum add-voter', { id: 3 })).status === 200)
    called.add('quorum add-voter')
    for (const name of ['brokers drain preview', 'brokers drain', 'brokers drain status', 'brokers undrain'])
      await run(name)
    await run('quorum remove-voter')
    await killBroker(cluster, 3)
    await until('broker 3 is fenced', async () =>
      (await call('brokers remove preview', { id: 3 })).text.includes('"up":false')
    )
    // The broker is down but still registered.
    await run('configs describe', { name: '3' }, 503)
    for (const name of ['brokers remove preview', 'brokers remove accept-loss']) await run(name)
    await until('broker 3 is removed', async () => (await call('brokers remove', { id: 3 })).status === 200)
    called.add('brokers remove')
  }, 120_000)

  test('the tests above have called every operation', () => {
    expect([...called].sort()).toEqual(operations.map(({ name }) => name).sort())
  })
})

describe('with console.read.only', () => {
  let readOnly: TestCluster
  beforeAll(async () => {
    readOnly = await startTestCluster({ brokers: 1, settings: { 'console.read.only': 'true' } })
  })
  afterAll(() => readOnly.dispose())

  test('every mutating operation is rejected with 403', async () => {
    const changing = operations.filter(({ route, isReadOnly }) => !route.startsWith('GET') && isReadOnly !== true)
    for (const { name } of changing) {
      expect(await callOperation(readOnly, name, inputs[name])).toMatchObject({
        status: 403,
        text: expect.stringContaining('console.read.only')
      })
    }
    expect((await callOperation(readOnly, 'topics list')).status).toBe(200)
  })

  test('the command still makes the changes for which it needs the admin API', async () => {
    const pause = runOk(join(repository, 'node_modules/.bin/gregor'), [
      'jobs',
      'pause',
      'none',
      '-b',
      readOnly.bootstrap
    ])
    await expect(pause).rejects.toThrow('Job none does not exist')
  })

  test('a generated command runs from the bundle', async () => {
    const gregor = async (...args: string[]) => (await runOk(join(repository, 'node_modules/.bin/gregor'), args)).stdout
    expect(JSON.parse(await gregor('tier', 'describe', '--json', '-b', readOnly.bootstrap))).toEqual({
      partitions: [],
      withoutBucket: [],
      missing: []
    })
    expect(await gregor('topics', '--help')).toMatch(/^ +deleted /m)
    expect(await gregor('completion', 'bash')).toContain('tier describe')
  })
})
