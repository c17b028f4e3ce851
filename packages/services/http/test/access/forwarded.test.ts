import { expect, test } from '@jest/globals'
import { json } from '../../src/index.ts'
import { route, serve } from '../support/served-node.ts'

const routes = [route('GET /base', ({ origin }) => json(origin)), route('POST /write')]
const start = () => serve(routes, { config: { 'console.hosts': 'kafka.example' } })
const host = '10.0.0.1:9644'
const https = { 'x-forwarded-proto': 'https' }

test.each([
  [{}, `http://${host}`],
  [https, `https://${host}`],
  [{ 'x-forwarded-proto': 'HTTPS, http' }, `https://${host}`],
  [{ 'x-forwarded-proto': 'http, https' }, `http://${host}`],
  [{ 'x-forwarded-proto': 'javascript' }, `http://${host}`],
  [{ forwarded: 'for="[::1]:5";Proto="https";host="Kafka.example:8443", proto=http' }, 'https://kafka.example:8443'],
  [{ forwarded: 'for=10.0.0.2, for=10.0.0.3;proto=https' }, `http://${host}`],
  [{ forwarded: 'xproto=https' }, `http://${host}`],
  [
    { ...https, 'x-forwarded-host': 'kafka.example, inner', 'x-forwarded-prefix': '/a/b/' },
    'https://kafka.example/a/b'
  ],
  ...['other.example', 'kafka.example@other.example', 'kafka.example:1/x'].map((name) => [
    { 'x-forwarded-host': name },
    `http://${host}`
  ]),
  ...['/', '//other.example', '/\\other.example', '.other.example', '/a/../..', '/a?b', '/a"b'].map((prefix) => [
    { 'x-forwarded-prefix': prefix },
    `http://${host}`
  ])
] as [Record<string, string>, string][])('with %j, URLs in responses start with %s', async (given, expected) => {
  const { ask } = await start()
  expect((await ask('/base', { headers: { host, ...given } })).json).toBe(expected)
})

test.each([
  [{ ...https, origin: 'https://kafka.example' }, 200],
  [{ ...https, origin: 'http://kafka.example' }, 403],
  [{ forwarded: 'proto=https', origin: `http://${host}` }, 403],
  [{ 'x-forwarded-proto': 'http', origin: 'http://kafka.example' }, 200],
  [{ ...https, 'x-forwarded-host': 'other.example', origin: 'https://other.example' }, 403],
  [{ 'x-forwarded-host': '10.0.0.2', origin: 'http://10.0.0.2' }, 403],
  [{ 'x-forwarded-host': 'kafka.example', host: 'other.example' }, 421]
])('a request with %j gets status %d', async (given, expected) => {
  const { status } = await start()
  expect(await status('/write', { headers: { host, ...given }, json: {} })).toBe(expected)
})

test('a forwarding header that claims https does not satisfy a listener that requires a client certificate', async () => {
  const listeners = [{ name: 'SSL', address: '', clientAuth: 'required' as const, sasl: undefined }]
  const { status } = await serve(routes, { listeners })
  expect(await status('/base', { headers: https })).toBe(403)
})
