// Tests HTTP access in a cluster with authentication, ACLs and quotas. The tests send their requests to broker 1, but
// the records are on broker 2.
import { readFileSync } from 'node:fs'
import { text as readText } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { type Connection, dialWith } from '@gregor/client'
import { AclPermission } from '@gregor/metadata'
import { ErrorCode, saltPassword } from '@gregor/protocol'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { AlterUserScramCredentialsApi } from '@gregor/protocol/messages/alter-user-scram-credentials'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { topic } from '../../packages/broker/kafka-api/src/access/permissions.ts'
import { aclFor, authorizer } from '../../packages/broker/kafka-api/test/support/acls.ts'
import { TokenProvider } from '../../packages/broker/kafka-api/test/support/token-provider.ts'
import { CertificateAuthority } from '../support/certificates.ts'
import { startTestCluster, type TestCluster } from '../support/cluster.ts'
import { http, type HttpOptions, openHttp, urlOf } from '../support/http.ts'
import { freePorts } from '../support/ports.ts'
import { until } from '../support/until.ts'

const authority = new CertificateAuthority()
const ca = readFileSync(authority.file)
let provider: TokenProvider
let cluster: TestCluster
let admin: Connection
let ports: readonly number[]

beforeAll(async () => {
  provider = await TokenProvider.start()
  ports = await freePorts(5)
  const own = [{ 'schema.registry.port': `${ports[3]}`, 'rest.port': `${ports[4]}` }, { 'http.enable': 'false' }]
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

test('every non-public route returns 401 without credentials', async () => {
  const page = readFileSync(new URL('../../docs/reference/http.md', import.meta.url), 'utf8')
  const open: string[] = []
  for (const [, method, path] of page.matchAll(/^\| `([A-Z]+) (\S+)`/gm)) {
    const url = urlOf(cluster) + path!.replaceAll(/\{.*?\}/g, '1')
    if ((await http(url, { method: method!, headers: { 'x-gregor-console': '1' } })).status !== 401) open.push(path!)
  }
  expect([...new Set(open)].join(' ')).toBe(
    '/metrics /healthz /readyz /caught-up /in-sync /balance /groups/history /groups/starts / /console/ /console/{file} /console/api/session'
  )
})

test('a token has the permissions of its user', async () => {
  expect(await write(await byToken({ sub: 'alice' }))).toBe(200)
  expect(await write(await byToken({ sub: 'bob' }))).toBe(403)
  expect(await write(await byToken({ exp: 1 }))).toBe(401)
})

async function addAcl(user: string, permission: Parameters<typeof aclFor>[0], host: string, permissionType: number) {
  const { patternType: resourcePatternType, permission: _, ...acl } = aclFor(permission)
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

test('a session cookie issued by one broker is accepted by another broker', async () => {
  const login = { json: { user: 'admin', password: 'secret' }, headers: { 'x-gregor-console': '1' } }
  const { headers } = await http(`${urlOf(cluster)}/console/api/session`, login)
  const cookie = headers['set-cookie']![0]!.split(';')[0]!
  const { json } = await http(`${urlOf(cluster, 3)}/console/api/session`, { headers: { cookie } })
  expect(json).toMatchObject({ principal: 'User:admin', nodeId: 3 })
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
  for (const port of ports.slice(3)) {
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
