// Tests HTTP access in a cluster with authentication, ACLs and quotas. The tests send their requests to broker 1, but
// the records are on broker 2.
import { readFileSync } from 'node:fs'
import { text as readText } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import kafkajs from 'kafkajs'
import { type Connection, dialWith } from '@gregor/client'
import type { Route } from '@gregor/http'
import { AclPermission } from '@gregor/metadata'
import { ErrorCode, saltPassword } from '@gregor/protocol'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { AlterUserScramCredentialsApi } from '@gregor/protocol/messages/alter-user-scram-credentials'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import type { Wiring } from '../../../packages/apps/server/src/http/wiring.ts'
import { services } from '../../../packages/apps/server/src/services/table.ts'
import { group, topic } from '../../../packages/broker/kafka-api/src/access/permissions.ts'
import { aclFor, authorizer } from '../../../packages/broker/kafka-api/test/support/acls.ts'
import { TokenProvider } from '../../../packages/broker/kafka-api/test/support/token-provider.ts'
import { CertificateAuthority } from '../../support/brokers/certificates.ts'
import { killBroker, startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { http, type HttpOptions, openHttp, urlOf } from '../../support/clients/http.ts'
import { freePorts } from '../../support/brokers/ports.ts'
import { until } from '../../support/until.ts'

const authority = new CertificateAuthority()
const ca = readFileSync(authority.file)
let provider: TokenProvider
let cluster: TestCluster
let admin: Connection
let ports: readonly number[]

beforeAll(async () => {
  provider = await TokenProvider.start()
  ports = await freePorts(6)
  const own = [
    { 'schema.registry.port': `${ports[3]}`, 'rest.port': `${ports[4]}`, 'connect.port': `${ports[5]}` },
    { 'http.enable': 'false' }
  ]
  cluster = await startTestCluster({
    settings: ({ id, kafkaPort, rpcPort }) => {
      const clients = `LOGINS://127.0.0.1:${kafkaPort},SSL://127.0.0.1:${ports[id - 1]}`
      return {
        listeners: `${clients},CONTROLLER://127.0.0.1:${rpcPort}`,
        'advertised.listeners': clients,
        'listener.security.protocol.map': 'LOGINS:SASL_PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
        'ssl.keystore.location': authority.issue('/CN=broker').file,
        'ssl.truststore.location': authority.file,
        'ssl.client.auth': 'required',
        'ssl.principal.mapping.rules': 'RULE:^CN=(.*)$/$1/',
        'sasl.enabled.mechanisms': 'SCRAM-SHA-256,OAUTHBEARER',
        'sasl.oauthbearer.jwks.endpoint.url': provider.url,
        'sasl.oauthbearer.expected.issuer': 'https://provider.example',
        'sasl.oauthbearer.expected.audience': 'kafka',
        'gregor.bootstrap.scram': 'SCRAM-SHA-256=[name=admin,password=secret]',
        'authorizer.class.name': authorizer,
        'super.users': 'User:admin',
        'min.insync.replicas': '1',
        'offsets.topic.num.partitions': '3',
        ...own[id - 1]
      }
    }
  })
  const dial = dialWith({ timeoutMs: 30_000, sasl: { mechanism: 'SCRAM-SHA-256', user: 'admin', password: 'secret' } })
  admin = await dial({ host: '127.0.0.1', port: cluster.layout.brokers[1]!.kafkaPort })
  const { patternType, permission, ...acl } = aclFor(topic.write)
  await admin.request(CreateAclsApi, {
    creations: [{ ...acl, principal: 'User:alice', resourcePatternType: patternType, permissionType: permission }]
  })
  const assignments = [{ partitionIndex: 0, brokerIds: [2] }]
  await admin.request(CreateTopicsApi, {
    topics: [{ name: 'orders', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }],
    timeoutMs: 30_000
  })
  await until('the topic takes records', async () => (await write({ user: 'admin:secret' })) === 200)
}, 120_000)

afterAll(async () => {
  admin?.close()
  await cluster?.dispose()
  await provider?.stop()
  authority.remove()
})

async function write(options: HttpOptions): Promise<number> {
  const url = urlOf(cluster).replace('http', options.tls === undefined ? 'http' : 'https')
  return (await http(`${url}/v1/topics/orders`, { json: 'a', ...options })).status
}

const byToken = async (claims: object) => ({ headers: { authorization: `Bearer ${await provider.token(claims)}` } })

function byCertificate(user: string): HttpOptions {
  const pem = readFileSync(authority.issue(`/CN=${user}`).file)
  return { tls: { ca, cert: pem, key: pem } }
}

const ofConsole = { 'x-gregor-console': '1' }
const health = ['GET /healthz', 'GET /readyz', 'GET /caught-up', 'GET /in-sync']
const connectHealth = 'GET /connect/health'
const loginPage = [
  'GET /',
  'GET /console/',
  'GET /console/{file}',
  ...['GET', 'POST', 'DELETE'].map((method) => `${method} /console/api/session`)
]

async function allRoutes(): Promise<Route[]> {
  const routes: Route[] = []
  for (const service of services) routes.push(...((await service.operations?.({} as Wiring)) ?? []))
  return routes
}

/** The routes that respond to a client without a login. A new entry must disclose no topic, group or user. */
test.each<[string, () => number, string[]]>([
  ['admin.port', () => cluster.layout.brokers[0]!.adminPort, ['GET /metrics', ...health, connectHealth, ...loginPage]],
  ['schema.registry.port', () => ports[3]!, [...health, connectHealth, ...loginPage]],
  ['rest.port', () => ports[4]!, [...health, connectHealth, ...loginPage]],
  ['connect.port', () => ports[5]!, [...health, connectHealth]],
  ['the admin port with http.enable=false', () => cluster.layout.brokers[1]!.adminPort, ['GET /metrics', ...health]]
])('%s serves only the listed routes without a login', async (_, portOf, expected) => {
  const routes = await allRoutes()
  const open: string[] = []
  for (const { method, path } of routes) {
    const url = `http://127.0.0.1:${portOf()}${path.replace('{file}', 'index.html').replaceAll(/\{.*?\}/g, '1')}`
    const { status } = await http(url, { method, headers: ofConsole })
    if (![401, 404, 405].includes(status)) open.push(`${method} ${path}`)
  }
  expect(open).toEqual(expected)
  // A route that responds with 404 above may still be open for another input.
  const forGuests = routes.filter(({ access }) => access === 'guests').map(({ method, path }) => `${method} ${path}`)
  expect(forGuests).toEqual(['GET /metrics', ...health, connectHealth, ...loginPage])
})

test.each(['//metrics', '/metrics/', '/%6detrics'])('%s does not lead to the metrics', async (path) => {
  expect((await http(`http://127.0.0.1:${ports[3]}${path}`)).status).toBe(404)
})

test('any broker serves the state of the coordinator and the controller, as far as the ACLs allow', async () => {
  const value = await provider.token({ sub: 'admin' })
  const sasl = { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value }) } as const
  const kafka = new kafkajs.Kafka({ brokers: cluster.bootstrap.split(','), sasl, logLevel: kafkajs.logLevel.NOTHING })
  const consumer = kafka.consumer({ groupId: 'payroll', maxWaitTimeInMs: 100 })
  const asAdmin = { user: 'admin:secret' }
  const ask = (path: string, options: HttpOptions, id = 3) => http(urlOf(cluster, id) + path, options)
  const history = '/admin/v1/groups/payroll/history'
  const starts = '/admin/v1/private/member-starts?group=payroll'
  const erin = await byToken({ sub: 'erin' })
  try {
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({ autoCommit: false, eachMessage: async () => {} })
    await until('the member has started', async () => (await ask(starts, asAdmin)).text.includes('orders'))
    for (const path of [history, starts, '/admin/v1/balance']) expect((await ask(path, erin)).status).toBe(403)
    await addAcl('erin', group.describe, '*', AclPermission.allow, 'payroll')
    expect((await ask(starts, erin)).json).toEqual({ groups: [{ group: 'payroll', starts: [] }] })
    expect((await ask(`${starts}&others=other`, erin)).status).toBe(403)
  } finally {
    await consumer.disconnect()
  }
  await until('the member has left', async () => (await ask(history, asAdmin)).text.includes('"topic":"orders"'))
  const { text } = await ask(history, erin)
  expect([text.includes('"left"'), text.includes('orders')]).toEqual([true, false])
  for (const id of [1, 3]) expect((await ask('/admin/v1/balance', asAdmin, id)).json).toHaveProperty('moves')
  const tooMany = Array.from({ length: 20 }, (_, index) => `others=g${index}`).join('&')
  for (const path of [starts.split('?')[0]!, `${starts}&${tooMany}`])
    expect((await ask(path, asAdmin)).status).toBe(400)
})

test('no route shows a topic, a group or another user to a user without ACLs', async () => {
  const nobody = await byToken({ sub: 'nobody' })
  const clusterId = ((await http(`${urlOf(cluster)}/console/api/session`)).json as { clusterId: string }).clusterId
  const telling: string[] = []
  for (const { method, path } of await allRoutes()) {
    // The OpenAPI file has `orders` as an example.
    if (method !== 'GET' || path === '/metrics' || path.endsWith('/openapi.json')) continue
    const { text } = await http(
      urlOf(cluster) + path.replace('{cluster}', clusterId).replaceAll(/\{.*?\}/g, '1'),
      nobody
    )
    if (/orders|payroll|alice/.test(text)) telling.push(path)
  }
  expect(telling).toEqual([])
})

test('a token has the permissions of its user', async () => {
  expect(await write(await byToken({ sub: 'alice' }))).toBe(200)
  expect(await write(await byToken({ sub: 'bob' }))).toBe(403)
  expect(await write(await byToken({ exp: 1 }))).toBe(401)
})

async function addAcl(
  user: string,
  permission: Parameters<typeof aclFor>[0],
  host: string,
  permissionType: number,
  name = '*'
) {
  const { patternType: resourcePatternType, permission: _, ...acl } = aclFor(permission, { name })
  const creation = { ...acl, principal: `User:${user}`, host, resourcePatternType, permissionType }
  return (await admin.request(CreateAclsApi, { creations: [creation] })).results[0]!.errorCode
}

test('ACLs for address ranges apply to HTTP clients, even if another broker is the leader', async () => {
  const carol = await byToken({ sub: 'carol' })
  expect(await addAcl('carol', topic.write, '127.9.0.0/16', AclPermission.deny)).toBe(ErrorCode.NONE)
  await addAcl('carol', topic.write, '127.0.0.0/8', AclPermission.allow)
  await until('the range is allowed', async () => (await write(carol)) === 200)
  await addAcl('carol', topic.write, '127.0.0.0/24', AclPermission.deny)
  await until('the range is denied', async () => (await write(carol)) === 403)
})

test("removing a user closes that user's Kafka connections and HTTP streams on every broker", async () => {
  const [name, mechanism, salt, iterations] = ['dave', 1, Buffer.from('salt'), 4096]
  const saltedPassword = await saltPassword('SCRAM-SHA-256', 'secret', { salt, iterations })
  const upsertions = [{ name, mechanism, salt, iterations, saltedPassword }]
  await admin.request(AlterUserScramCredentialsApi, { upsertions, deletions: [] })
  await addAcl(name, topic.read, '*', AclPermission.allow)
  const dial = dialWith({ timeoutMs: 30_000, sasl: { mechanism: 'SCRAM-SHA-256', user: name, password: 'secret' } })
  const connections: Connection[] = []
  for (const { kafkaPort: port } of cluster.layout.brokers) {
    const connect = () => dial({ host: '127.0.0.1', port }).then((connection) => connections.push(connection))
    await until('the user can log in', () => connect().then(Boolean, () => false))
  }
  const login = { user: 'dave:secret' }
  const streams: Promise<string>[] = []
  for (const id of [1, 3]) {
    await until('the user can follow the topic', async () => {
      const headers = { accept: 'text/event-stream' }
      const response = await openHttp(`${urlOf(cluster, id)}/v1/topics/orders`, { ...login, headers })
      streams.push(readText(response))
      return response.headers['content-type']?.startsWith('text/event-stream') === true
    })
  }
  await admin.request(AlterUserScramCredentialsApi, { upsertions: [], deletions: [{ name, mechanism }] })
  await Promise.all(streams)
  for (const connection of connections) {
    await until('the connection is closed', () =>
      connection.request(MetadataApi, { topics: [] }).then(
        () => false,
        () => true
      )
    )
  }
  expect(await write(login)).toBe(401)
})

test('an HTTPS client on the same port gets the permissions of the user named in its certificate', async () => {
  expect([await write(byCertificate('alice')), await write(byCertificate('bob'))]).toEqual([200, 403])
  await expect(write({ tls: { ca } })).rejects.toThrow()
})

test("the leader's quota applies across HTTP requests", async () => {
  const entity = [{ entityType: 'user', entityName: 'alice' }]
  const ops = [{ key: 'producer_byte_rate', value: 1000, remove: false }]
  await admin.request(AlterClientQuotasApi, { entries: [{ entity, ops }], validateOnly: false })
  const alice = await byToken({ sub: 'alice' })
  const startMs = performance.now()
  // A client can use ten seconds' worth of its quota before it is throttled.
  expect([await write({ ...alice, json: 'a'.repeat(12_500) }), await write(alice)]).toEqual([200, 200])
  expect(performance.now() - startMs).toBeGreaterThan(1000)
})

test('schema.registry.port, rest.port: both ports serve the same routes under the same rules', async () => {
  for (const port of ports.slice(3, 5)) {
    const url = `http://127.0.0.1:${port}/topics`
    expect((await http(url)).status).toBe(401)
    expect((await http(url, { user: 'admin:secret' })).json).toContain('orders')
  }
})

test('http.enable: when false, only metrics and health are served', async () => {
  const { json } = await http(`${urlOf(cluster, 2)}/console/`)
  expect(json).toEqual({ error_code: 404, message: expect.stringContaining('http.enable=false') })
  expect((await http(`${urlOf(cluster, 2)}/healthz`)).status).toBe(200)
})

test('the metrics page is served for any host name and counts requests by route', async () => {
  const { text } = await http(`${urlOf(cluster)}/metrics`, { headers: { host: 'other.example' } })
  expect(text).toContain('gregor_http_requests_total{route="POST /v1/topics/{topic}",status="200"}')
})

test('the root path redirects only browsers to the console, and the console serves only its own files', async () => {
  const get = (path: string, headers = {}) => http(urlOf(cluster) + path, { headers })
  expect((await get('/', { accept: 'text/html' })).json).toEqual({})
  expect((await get('/', { accept: 'application/xhtml+xml' })).headers.location).toBe('console/')
  expect((await get('/console')).headers.location).toBe('console/')
  const page = await get('/console/')
  expect(page.headers['cache-control']).toBe('no-cache')
  const script = await get(`/console/${/[\w-]+\.js/.exec(page.text)![0]}`, { 'accept-encoding': 'gzip' })
  expect(script.headers).toMatchObject({
    'content-encoding': 'gzip',
    'cache-control': expect.stringContaining('immutable')
  })
  expect((await get('/console/..%2Fconsole%2Findex.html')).status).toBe(404)
})

test('every broker accepts a session until its logout, also a broker that was down then', async () => {
  const path = '/console/api/session'
  const logIn = async () => {
    const { headers } = await http(urlOf(cluster) + path, {
      json: { user: 'admin', password: 'secret' },
      headers: ofConsole
    })
    return { ...ofConsole, cookie: headers['set-cookie']![0]!.split(';')[0]! }
  }
  const statusAt = async (id: number, headers: Record<string, string>) =>
    (await http(`${urlOf(cluster, id)}/admin/v1/topics`, { headers })).status
  const [first, second, kept] = [await logIn(), await logIn(), await logIn()]
  expect(await statusAt(3, first)).toBe(200)
  const logOut = async (id: number, headers: Record<string, string>) =>
    (await http(urlOf(cluster, id) + path, { method: 'DELETE', headers })).status
  expect([await logOut(3, first), await statusAt(1, first), await statusAt(3, first)]).toEqual([200, 401, 401])

  await killBroker(cluster, 3)
  await until('the logout succeeds', async () => (await logOut(1, second)) === 200)
  await cluster.start(3)
  const seen = new Set<number>()
  await until(
    'broker 3 accepts the other session',
    async () => {
      seen.add(await statusAt(3, second).catch(() => 503))
      return (await statusAt(3, kept).catch(() => 503)) === 200
    },
    60_000
  )
  expect([seen.has(200), await statusAt(3, second), await statusAt(3, first)]).toEqual([false, 401, 401])
}, 120_000)
