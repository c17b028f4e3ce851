import { once } from 'node:events'
import { connect } from 'node:net'
import { afterEach, expect, test } from '@jest/globals'
import { type Logger, defineMetrics, silentLogger } from '@gregor/base'
import { LogLimiter } from '@gregor/kafka-api'
import { http, openHttp } from '../../../../../../test/support/clients/http.ts'
import { freePorts } from '../../../../../../test/support/brokers/ports.ts'
import type { HttpPorts } from '../../../src/config/http-ports.ts'
import { AdminHttp } from '../../../src/io/network/admin-http.ts'
import { nodeClock } from '../../../src/io/node-ports.ts'
import { type AdminSources, adminResponse, errorResponse } from '../../../src/node/admin/admin-responses.ts'
import { createPrometheusMetrics } from '../../../src/io/monitoring/prometheus.ts'

const table = defineMetrics({
  requests: { name: 'requests_total', type: 'counter', help: 'Requests.', labels: ['api'] },
  depth: { name: 'depth', type: 'gauge', help: 'Depth.' }
})

let admin: AdminHttp | undefined
let port: number
const warnings: string[] = []
afterEach(() => {
  warnings.length = 0
  admin?.close()
})

async function start(options: { readonly ready?: () => boolean } & Partial<HttpPorts> = {}) {
  const metrics = createPrometheusMetrics({ tables: [table], clock: nodeClock, ofProcess: true })
  const readiness = () =>
    options.ready?.() === true ? { ready: true, detail: 'ready' } : { ready: false, detail: 'not registered' }
  const sources: AdminSources = {
    scrape: () => metrics.scrape(),
    readiness,
    caughtUp: () => ({ ready: false, detail: 'catching up: orders-0' }),
    inSync: () => ({ ready: false, detail: 'not in sync: orders-0' })
  }
  const logger: Logger = { ...silentLogger, warn: (_fields, message) => void warnings.push(message) }
  admin = new AdminHttp({
    serve: async ({ request, response }) => {
      if (request.url !== '/stream') return errorResponse(404, 'Nothing.')
      response.flushHeaders()
      await once(response, 'close')
      return undefined
    },
    clientPorts: options.clientPorts ?? [],
    adminPort: options.adminPort,
    hostNames: ['Broker.example'],
    connectionsMax: 12,
    answer: (url) => adminResponse(sources, url),
    kafkaAddresses: ['PLAINTEXT://broker:9092'],
    log: new LogLimiter(logger, nodeClock)
  })
  port = await admin.listen({ host: '127.0.0.1', port: 0 })
  return metrics
}

/** Sends bytes and returns everything received until the server closes the connection. */
async function sent(bytes: Buffer): Promise<string> {
  const socket = connect(port, '127.0.0.1')
  let received = ''
  socket.setEncoding('latin1').on('data', (text: string) => (received += text))
  socket.on('error', () => {})
  socket.write(bytes)
  await once(socket, 'close')
  return received
}

test('metrics, health and readiness are served', async () => {
  let ready = false
  const metrics = await start({ ready: () => ready })
  metrics.counter(table.requests, { api: 'Fetch' }).inc(3)
  metrics.onScrape(() => metrics.gauge(table.depth).set(7))
  const get = (path: string) => fetch(`http://127.0.0.1:${port}${path}`)

  const text = await (await get('/metrics')).text()
  expect(text).toContain('requests_total{api="Fetch"} 3')
  expect(text).toContain('depth 7')
  expect((await get('/healthz')).status).toBe(200)
  const refused = await get('/readyz')
  expect([refused.status, await refused.text()]).toEqual([503, 'not registered\n'])
  ready = true
  expect((await get('/readyz?verbose')).status).toBe(200)
  expect((await get('/')).status).toBe(404)
  const behind = await get('/in-sync')
  expect([behind.status, await behind.text()]).toEqual([503, 'not in sync: orders-0\n'])
})

test('a client port serves health checks, but metrics only if it is also the admin port', async () => {
  const clientPorts = await freePorts(2)
  await start({ clientPorts, adminPort: clientPorts[1] })
  const statuses: number[] = []
  for (const each of clientPorts) {
    await admin!.listen({ host: '127.0.0.1', port: each })
    for (const path of ['/healthz', '/metrics', '/metrics?node=1']) {
      statuses.push((await http(`http://127.0.0.1:${each}${path}`)).status)
    }
  }
  expect(statuses).toEqual([200, 404, 404, 200, 200, 200])
})

const browser = { 'user-agent': 'Mozilla/5.0', 'accept-language': 'en' }
const elsewhere = { host: 'other.example:9644' }

test.each<[string, number, Record<string, string>]>([
  ['Prometheus under any name', 200, { ...elsewhere, 'user-agent': 'Prometheus/3.5.0', 'accept-encoding': 'gzip' }],
  ["Node's fetch under any name", 200, { ...elsewhere, 'accept-language': '*', 'sec-fetch-mode': 'cors' }],
  ['a browser at an IP address', 200, browser],
  ['a browser at a name of the node', 200, { ...browser, host: 'broker.EXAMPLE:9644' }],
  ['a link on another site', 200, { ...browser, 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' }],
  ['a rebound page over plain HTTP', 403, { ...browser, ...elsewhere }],
  ['a rebound page that poses as Prometheus', 403, { ...elsewhere, 'user-agent': 'Prometheus', 'accept-language': '' }],
  ['a rebound page over HTTPS', 403, { ...elsewhere, 'sec-fetch-site': 'same-origin', 'sec-fetch-mode': 'cors' }],
  ['a script of another site over plain HTTP', 403, { ...browser, origin: 'http://other.example' }],
  ['a script of another site', 403, { ...browser, 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' }]
])('the metrics respond to %s with status %d', async (_, expected, headers) => {
  await start()
  const { status, headers: got } = await http(`http://127.0.0.1:${port}/metrics`, { headers })
  expect([status, got['access-control-allow-origin']]).toEqual([expected, undefined])
})

test('does not send an HTTP response to a Kafka client, because the client would misread the response as a frame size', async () => {
  await start()
  /** ApiVersions v3, which is the first request of any client. */
  const request = Buffer.from('0000001a00120003000000010004746573740005746573740431', 'hex')
  expect(await sent(request)).toBe('')
  expect(await sent(request)).toBe('')
  expect(warnings).toEqual([
    expect.stringMatching(/Kafka client connected to the admin port .*PLAINTEXT:\/\/broker:9092/)
  ])
})

test('a TLS connection is closed, and the log explains that the port is plaintext', async () => {
  await start()
  expect(await sent(Buffer.from('16030100c8010000c403030000', 'hex'))).toBe('')
  expect(warnings).toEqual([expect.stringContaining('use http://')])
})

test('a malformed request gets an HTTP error', async () => {
  await start()
  expect(await sent(Buffer.from('no such method\r\n\r\n'))).toMatch(/^HTTP\/1\.1 400 /)
  expect(warnings).toEqual([])
})

test('neither streams nor idle connections block health checks', async () => {
  await start()
  const url = `http://127.0.0.1:${port}`
  const streams = [await openHttp(`${url}/stream`), await openHttp(`${url}/stream`)]
  expect((await http(`${url}/stream`)).status).toBe(503)
  await Promise.race(Array.from({ length: 11 }, () => sent(Buffer.from('GET'))).map((idle) => idle.catch(() => '')))
  expect((await http(`${url}/healthz`)).status).toBe(200)
  expect(streams.map(({ destroyed }) => destroyed)).toEqual([false, false])
})

test('headers are limited to 16 KiB', async () => {
  await start()
  expect(await sent(Buffer.from(`GET / HTTP/1.1\r\nA: ${'a'.repeat(16_384)}\r\n\r\n`))).toMatch(/^HTTP\/1\.1 431 /)
})
