import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterEach, expect, test } from '@jest/globals'
import { httpRequest } from '../../src/io/http-request.ts'

const stops: (() => void)[] = []
afterEach(() => {
  for (const stop of stops.splice(0)) stop()
})

async function serve(listener: RequestListener): Promise<URL> {
  const server = createServer(listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  stops.push(() => server.close().closeAllConnections())
  return new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
}

const echo: RequestListener = (request, response) => {
  const { method, url, headers } = request
  void text(request).then((body) =>
    response.writeHead(418).end(`\uFEFF${method} ${url} ${headers['user-agent']} ${headers.authorization} ${body}`)
  )
}

test('returns any status, and the text without a byte order mark', async () => {
  const tls = () => Promise.reject(new Error('only HTTPS needs certificates'))
  const reply = await httpRequest({ url: await serve(echo), method: 'POST', auth: 'a:b', body: 'é', tls })
  expect([reply.status, await reply.text()]).toEqual([418, 'POST / gregor Basic YTpi é'])
})

test("sends the path unchanged over the caller's connection", async () => {
  const { port } = await serve(echo)
  const reply = await httpRequest({ path: '/groups/..', createConnection: () => connect(Number(port), '127.0.0.1') })
  expect(await reply.text()).toBe('GET /groups/.. gregor undefined ')
})

test('a broken connection has a code, also in the middle of the body', async () => {
  const broken = { reason: 'connection', code: 'ECONNRESET' }
  await expect(httpRequest({ url: await serve(({ socket }) => socket.destroy()) })).rejects.toMatchObject(broken)
  const url = await serve(({ socket }, response) => response.write('half', () => socket.destroy()))
  await expect((await httpRequest({ url })).text()).rejects.toMatchObject(broken)
})

test.each<[string, RequestListener]>([
  ['the headers', () => {}],
  ['the body', (_, response) => response.write('half')],
  ['a body that ends with the connection', ({ socket }) => socket.write('HTTP/1.0 200 OK\r\n\r\nhalf')]
])('the timeout covers %s', async (_, listener) => {
  const reading = httpRequest({ url: await serve(listener), timeoutMs: 200 }).then((reply) => reply.text())
  await expect(reading).rejects.toMatchObject({ reason: 'timeout', message: 'no response within 200 ms' })
})

test('a response may be as large as the limit, but not larger', async () => {
  const url = await serve((_, response) => response.end('x'.repeat(2048)))
  expect(await (await httpRequest({ url })).text(2048)).toHaveLength(2048)
  const error = { reason: 'too-large', message: 'its response is larger than 1.0 KiB' }
  await expect((await httpRequest({ url })).text(1024)).rejects.toMatchObject(error)
})

test('follows redirects only on request, and only as many as allowed', async () => {
  const base = await serve(({ url = '' }, response) => {
    const left = Number(url.slice(1))
    response.writeHead(left === 0 ? 200 : 302, { location: Number.isNaN(left) ? 'http://' : `/${left - 1}` }).end()
  })
  const statusOf = async (path: string, redirectsMax = 0) =>
    (await httpRequest({ url: new URL(path, base), redirectsMax })).status
  expect([await statusOf('/1'), await statusOf('/2', 2)]).toEqual([302, 200])
  await expect(statusOf('/3', 2)).rejects.toMatchObject({ reason: 'redirect' })
  await expect(statusOf('/invalid', 2)).rejects.toMatchObject({ reason: 'redirect' })
})
