import { expect, test } from '@jest/globals'
import { route, serve } from '../support/served-node.ts'

const routes = [
  route('GET /read'),
  { ...route('GET /stream'), joinsBy: 'group' },
  { ...route('GET /next'), consumes: true as const },
  route('POST /write'),
  route('POST /console/api/change'),
  { ...route('POST /console/api/preview'), isReadOnly: true as const }
]
const change = { json: {}, headers: { 'x-gregor-console': '1' } }

test('console.hosts: a request gets 421 unless its host is an IP address, a listed name or an advertised name', async () => {
  const { status, harness } = await serve(routes, { config: { 'console.hosts': 'Kafka.example' } })
  harness.cluster.addBroker({ id: 9, host: 'broker-9', port: 9092 })
  const statusAt = (host: string) => status('/read', { headers: { host } })
  for (const host of ['kafka.example', 'KAFKA.example:80', 'broker-9:9644', 'localhost:1', '10.0.0.1', '[::1]:9644']) {
    expect([host, await statusAt(host)]).toEqual([host, 200])
  }
  for (const host of ['other.example', '127.0.0.1.other.example', 'localhost.other.example', 'a.kafka.example']) {
    expect([host, await statusAt(host)]).toEqual([host, 421])
  }
})

test.each([
  [{}, 200],
  [{ origin: 'http://localhost:9644' }, 200],
  [{ origin: 'https://proxy.example' }, 200],
  [{ origin: 'https://proxy.example:8443' }, 403],
  [{ origin: 'http://localhost:3000' }, 403],
  [{ origin: 'https://other.example', authorization: 'Basic YTpi' }, 403],
  [{ origin: 'https://unnamed-proxy.example', 'sec-fetch-site': 'same-origin' }, 200],
  [{ origin: 'null' }, 403],
  [{ 'sec-fetch-site': 'same-site' }, 403],
  [{ 'sec-fetch-site': 'cross-site' }, 403]
])('a request with %j gets %d', async (given, expected) => {
  const { status } = await serve(routes, { config: { 'console.hosts': 'proxy.example' } })
  const headers = { host: 'localhost:9644', ...given }
  expect([await status('/read', { headers }), await status('/write', { headers, json: {} })]).toEqual([
    expected,
    expected
  ])
})

const browser = { 'user-agent': 'Mozilla/5.0 (X11; Linux x86_64)', 'accept-language': 'en' }

test.each([
  [browser, 403],
  [{ ...browser, referer: 'http://other.example/10.0.0.1:9644' }, 403],
  [{ ...browser, referer: 'http://10.0.0.1:9644/page' }, 200],
  [{ ...browser, 'sec-fetch-site': 'none' }, 200],
  [{ 'user-agent': 'Mozilla/5.0 (Windows NT 10.0) PowerShell/7.4' }, 200],
  [{ 'user-agent': 'node', 'accept-language': '*' }, 200]
])('a GET request that would consume records and is sent with %j gets status %d', async (given, expected) => {
  const { status } = await serve(routes)
  const headers = { host: '10.0.0.1:9644', ...given }
  const paths = ['/stream?limit=1&gr%6Fup=g', '/next', '/stream?limit=1']
  expect(await Promise.all(paths.map((path) => status(path, { headers })))).toEqual([expected, expected, 200])
})

test('a console write request needs headers that an HTML form cannot send, no matter how its path is encoded', async () => {
  const { status } = await serve(routes)
  expect(await status('/console/api/change', change)).toBe(200)
  expect(await status('//%63onsole/api/change', { json: {} })).toBe(403)
  expect(await status('/console/api/change', { body: '{}', headers: change.headers })).toBe(415)
})

test('console.read.only: rejects changes with a message that names the setting', async () => {
  const { status, ask } = await serve(routes, { config: { 'console.read.only': 'true' } })
  const statuses = ['/console/api/change', '/console/api/preview', '/write'].map((path) => status(path, change))
  expect(await Promise.all(statuses)).toEqual([403, 200, 200])
  expect((await ask('/console/api/session')).json).toMatchObject({ readOnly: true })
})

test('console.read.only: lets the command make the changes for which it needs the admin API', async () => {
  const rows = [{ ...route('POST /admin/v1/failover'), servesCommand: true } as const, route('POST /admin/v1/topics')]
  const { status } = await serve(rows, { config: { 'console.read.only': 'true' } })
  const command = { 'x-gregor-cluster': 'home' }
  const post = (path: string, headers: Record<string, string>) => status(`/admin/v1/${path}`, { json: {}, headers })
  expect(await post('failover', command)).toBe(200)
  expect(await post('failover', {})).toBe(403)
  expect(await post('failover', { ...command, ...change.headers })).toBe(403)
  expect(await post('topics', command)).toBe(403)
})

test.each(['/read', '/none'])(
  'the response to %s tells the browser not to run or load content from other origins',
  async (path) => {
    const { ask } = await serve(routes)
    expect((await ask(path)).headers).toMatchObject({
      'content-security-policy': expect.stringMatching(/^default-src 'none'.*frame-ancestors 'none'/),
      'x-content-type-options': 'nosniff'
    })
  }
)
