import { once } from 'node:events'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { ConnectorInfo, Validation } from '@gregor/admin/connect'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '../sql/support/patience.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { freePorts } from '../support/brokers/ports.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { ConnectClient } from './support/connect.ts'

const secrets = /plain-token|url-token|file-token|env-token/
const received: { authorization: string | undefined; body: string }[] = []
/** When this server rejects a request, it echoes the credentials, as careless servers do. */
const receiver = createServer((request, response) => {
  const { authorization } = request.headers
  void text(request).then((body) => {
    if (authorization === 'file-token-old') return response.writeHead(401).end(`${authorization} ${request.url}`)
    if (body !== '') received.push({ authorization, body })
    return response.end()
  })
})

let directory: string
let cluster: TestCluster
let connectPort: number
let hook: Record<string, string>
const clientOf = (user: string, broker = 1) => new ConnectClient(cluster, { user, broker })

function request(user: string, line: string, json?: unknown) {
  const [method, path] = line.split(' ') as [string, string]
  return http(urlOf(cluster) + path, { method, user: `${user}:secret`, json })
}

async function setAcl(path: '/acls' | '/acls/remove', user: string, acl: object): Promise<void> {
  const { status } = await request('admin', `POST /admin/v1${path}`, { acls: [{ principal: `User:${user}`, ...acl }] })
  expect(status).toBe(200)
}
async function validationErrors(config: Record<string, string>): Promise<readonly string[]> {
  const line = 'PUT /connector-plugins/webhook-sink/config/validate'
  const { configs } = await clientOf('alice').ok<Validation>(line, { ...config, name: 'checked' })
  return configs.flatMap(({ value }) => value.errors)
}

const alter = { operation: 'Alter', resource: 'cluster' }

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-connect-access-'))
  await mkdir(join(directory, 'secrets'))
  await once(receiver.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/hook?token=url-token`
  hook = {
    'connector.class': 'webhook-sink',
    topics: 'orders',
    'webhook.url': url,
    'webhook.authorization': 'plain-token'
  }
  ;[connectPort] = (await freePorts(1)) as [number]
  const users = ['alice', 'bob', 'viewer', 'nobody'].map((name) => ({ name, permissions: [] }))
  cluster = await startTestCluster({
    prepare: async () => ({ GREGOR_SECRET_TOKEN: 'env-token', GREGOR_SECRET_LIMIT: '17' }),
    settings: ({ id }) => ({
      ...settingsFor(users),
      'connect.secrets.dir': join(directory, 'secrets'),
      'connect.file.roots': directory,
      'connect.port': id === 1 ? String(connectPort) : '-1'
    })
  })
  await clientOf('admin').createTopic('orders')
  await clientOf('admin').write('orders', 'first')
  for (const user of ['alice', 'bob']) await setAcl('/acls', user, alter)
  await setAcl('/acls', 'viewer', { operation: 'Describe', resource: 'cluster' })
  for (const operation of ['Read', 'DescribeConfigs'])
    await setAcl('/acls', 'alice', { operation, resource: 'topic', name: 'orders' })
  await setAcl('/acls', 'alice', { operation: 'All', resource: 'topic', name: 'dlq.', prefixed: true })
})

afterAll(async () => {
  await cluster.dispose()
  receiver.close()
  await rm(directory, { recursive: true, force: true })
})

test('connect.port: requires the same login and refuses cross-site requests', async () => {
  const url = `http://127.0.0.1:${connectPort}/connectors`
  const user = 'alice:secret'
  const replies = await Promise.all([
    http(url),
    http(url, { user, json: {}, headers: { origin: 'http://example.com' } }),
    http(url, { user })
  ])
  expect(replies.map(({ status }) => status)).toEqual([401, 403, 200])
})

test("a sink runs with its owner's permissions, and needs no ACL for its group", async () => {
  await clientOf('alice').create('hook', hook)
  await until('the webhook arrives', () => received.length > 0)
  expect(received[0]).toEqual({ authorization: 'plain-token', body: 'first' })
  const { gregor } = await clientOf('viewer', 2).until('hook', (status) => status.gregor.lag === 0)
  expect(gregor.owner).toBe('User:alice')
  expect((await request('alice', 'GET /admin/v1/groups/connect-hook')).status).toBe(403)
})

test('changing a connector requires Alter on the cluster, even for the owner', async () => {
  await setAcl('/acls/remove', 'alice', alter)
  await until(
    'the ACL is removed',
    async () => (await clientOf('alice').send('PUT /connectors/none/pause')).status === 403
  )
  const one = '/connect/connectors/hook'
  const changes = [
    'POST /connect/connectors',
    'PUT /connect/connector-plugins/webhook-sink/config/validate',
    `DELETE ${one}`,
    ...['config', 'pause', 'resume', 'stop', 'topics/reset'].map((action) => `PUT ${one}/${action}`),
    ...['restart', 'tasks/0/restart', 'snapshot', 'verify'].map((action) => `POST ${one}/${action}`),
    `PATCH ${one}/config`,
    `PATCH ${one}/offsets`,
    `DELETE ${one}/offsets`,
    'DELETE /admin/v1/jobs/hook',
    ...['pause', 'resume', 'restart'].map((action) => `POST /admin/v1/jobs/hook/${action}`)
  ]
  for (const user of ['alice', 'viewer'])
    for (const line of changes) expect([user, line, (await request(user, line, {})).status]).toEqual([user, line, 403])
  await setAcl('/acls', 'alice', alter)
  expect(await clientOf('nobody').ok('GET /connectors')).toEqual([])
  expect((await clientOf('nobody').send('GET /connectors/hook/offsets')).status).toBe(404)
  expect((await request('bob', 'GET /v1/topics/__jobs?from=earliest&follow=false')).status).toBe(403)
})

test('sending the same config again, with or without masked secrets, does not restart the connector', async () => {
  const alice = clientOf('alice')
  const masked = await alice.ok<Record<string, string>>('GET /connectors/hook/config')
  expect(masked['webhook.authorization']).toBe('********')
  for (const config of [masked, { ...hook, 'tasks.max': null }]) await alice.ok('PUT /connectors/hook/config', config)
  expect(cluster.output.filter(({ line }) => line.includes('ReplaceJob'))).toEqual([])
})

test('changing an address requires sending the secrets again', async () => {
  const moved = { 'webhook.url': hook['webhook.url']!.replace('/hook', '/elsewhere') }
  const { status, text: message } = await clientOf('bob').send('PATCH /connectors/hook/config', moved)
  expect([status, message]).toEqual([400, expect.stringContaining('enter the secret in webhook.authorization again')])
})

test('the user who changes a connector becomes its owner, and the change is audited', async () => {
  const change = {
    'webhook.authorization': '${env:GREGOR_SECRET_TOKEN}',
    'webhook.max.in.flight': '${env:GREGOR_SECRET_LIMIT}',
    'errors.log.enable': true
  }
  const info = await clientOf('bob', 3).ok<ConnectorInfo>('PATCH /connectors/hook/config', change)
  expect(info.config['webhook.authorization']).toBe('${env:GREGOR_SECRET_TOKEN}')
  expect(info.gregor?.warnings).toEqual([expect.stringContaining('errors.log.enable has no effect')])
  const { gregor, tasks } = await clientOf('bob').until('hook', 'FAILED')
  expect([gregor.owner, tasks[0]!.trace]).toEqual(['User:bob', expect.stringMatching(/authoriz|permission/i)])
  expect(cluster.output.some(({ line }) => line.includes('ReplaceJob') && line.includes('User:bob'))).toBe(true)
})

test('connect.secrets.dir: a restart reads the secret again, and no response or log shows a secret', async () => {
  const alice = clientOf('alice')
  const file = join(directory, 'secrets', 'hook')
  await writeFile(file, 'token=file-token-old')
  await alice.ok('PATCH /connectors/hook/config', { 'webhook.authorization': '${file:hook:token}', 'tasks.max': null })
  await clientOf('admin').write('orders', 'second')
  await alice.until('hook', ({ tasks }) => tasks[0]?.trace?.includes('401') === true)
  const misspelled = {
    ...hook,
    name: 'hook',
    'webhook.authorisation': 'plain-token',
    'tasks.max': '${file:hook:token}'
  }
  const validation = await alice.ok<Validation>('PUT /connector-plugins/webhook-sink/config/validate', misspelled)
  expect(validation.error_count).toBe(2)
  const paths = [
    ...['', '/config', '/status', '/tasks'].map((path) => `/connect/connectors/hook${path}`),
    '/connect/connectors?expand=status&expand=info',
    '/admin/v1/jobs',
    '/admin/v1/health',
    '/metrics'
  ]
  const replies = await Promise.all(paths.map((path) => request('admin', `GET ${path}`)))
  expect(replies.map(({ status }) => status)).toEqual(paths.map(() => 200))
  expect(JSON.stringify([validation, replies, cluster.output])).not.toMatch(secrets)
  await writeFile(file, 'token=file-token-new')
  await alice.ok('POST /connectors/hook/restart')
  await until('the webhook arrives', () => received.some(({ body }) => body === 'second'))
  expect(received.at(-1)?.authorization).toBe('file-token-new')
})

test("the offsets of a webhook's share group can be read, altered and reset", async () => {
  const alice = clientOf('alice', 2)
  const offsets = (offset: number) => ({
    offsets: [{ partition: { kafka_topic: 'orders', kafka_partition: 0 }, offset: { kafka_offset: offset } }]
  })
  await alice.until('hook', ({ gregor }) => gregor.lag === 0)
  await alice.ok('PUT /connectors/hook/stop')
  expect(await alice.ok('GET /connectors/hook/offsets')).toEqual(offsets(2))
  await alice.ok('PATCH /connectors/hook/offsets', offsets(1))
  expect(await alice.ok('GET /connectors/hook/offsets')).toEqual(offsets(1))
  await alice.ok('DELETE /connectors/hook/offsets')
  expect(await alice.ok('GET /connectors/hook/offsets')).toEqual({ offsets: [] })
  await alice.ok('DELETE /connectors/hook')
})

test('accepts the URL of a schema registry only if it belongs to this cluster', async () => {
  const key = 'value.converter.schema.registry.url'
  const errorsWith = (url: string) => validationErrors({ ...hook, 'value.converter': 'avro', [key]: url })
  const own = [1, 2].map((broker) => urlOf(cluster, broker))
  expect(await errorsWith(own.join())).toEqual([])
  expect(await errorsWith(own[1]!.replace('127.0.0.1', 'localhost'))).toEqual([])
  const otherPorts = [`http://127.0.0.1:${connectPort}`, `http://${cluster.bootstrap.split(',')[0]}`]
  for (const url of ['http://elsewhere.invalid:8081', `${own[0]},${hook['webhook.url']}`, 'registry', ...otherPorts])
    expect(await errorsWith(url)).toEqual([expect.stringContaining(`${key} is not an address of that registry`)])
})

test("refuses a webhook's dead letter topic if share groups cannot write to it", async () => {
  const key = 'errors.deadletterqueue.topic.name'
  expect(await validationErrors({ ...hook, [key]: 'hooks-dlq' })).toEqual([expect.stringContaining('start with dlq.')])
  const replicas = { 'errors.deadletterqueue.topic.replication.factor': '1' }
  expect(await validationErrors({ ...hook, ...replicas, [key]: 'dlq.hooks' })).toEqual([])
})

test("a connector cannot use any broker's admin port", async () => {
  for (const broker of [1, 2]) {
    const { text: message } = await clientOf('alice').send('PUT /connectors/inside/config', {
      ...hook,
      'webhook.url': urlOf(cluster, broker)
    })
    expect(message).toContain('is a port of this cluster')
  }
})

test('a pinned connector runs on its broker, and can be moved while that broker is down', async () => {
  const alice = clientOf('alice')
  const file = join(directory, 'orders.txt')
  const config = {
    'connector.class': 'FileStreamSink',
    topics: 'orders',
    file,
    'value.converter': 'string',
    'key.converter': 'string'
  }
  expect((await alice.send('PUT /connectors/file/config', { ...config, 'local.broker.id': '7' })).text).toContain(
    'needs broker 7'
  )
  await alice.create('file', { ...config, 'local.broker.id': '3' })
  expect((await alice.until('file', ({ gregor }) => gregor.lag === 0)).gregor.broker).toBe(3)
  await killBroker(cluster, 3)
  expect((await alice.status('file')).connector).toMatchObject({
    state: 'UNASSIGNED',
    trace: expect.stringContaining('cannot be checked')
  })
  await alice.ok('PUT /connectors/file/pause')
  await alice.ok('PATCH /connectors/file/config', { 'local.broker.id': '2' })
  await alice.ok('PUT /connectors/file/resume')
  await clientOf('admin').write('orders', 'third')
  await until('the line is written', async () => (await readFile(file, 'utf8')).includes('third'))
  expect([await readFile(file, 'utf8'), (await alice.status('file')).gregor.broker]).toEqual([
    'first\nsecond\nthird\n',
    2
  ])
})
