import { once } from 'node:events'
import { readFileSync, rmSync } from 'node:fs'
import { createServer, type IncomingHttpHeaders, type RequestListener, type Server } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import kafkajs, { type Producer } from 'kafkajs'
import { Webhook } from 'standardwebhooks'
import { Receiver } from '../../packages/services/connect/src/connectors/webhook/io/receiver.ts'
import { webhookPlugins } from '../../packages/services/connect/src/connectors/webhook/plugins.ts'
import { CertificateAuthority } from '../support/certificates.ts'
import { startTestCluster, type TestCluster } from '../support/cluster.ts'
import { kafkaClient, sendByPartition } from '../support/kafka.ts'
import { runOk } from '../support/run.ts'
import { until } from '../support/until.ts'
import { ConnectClient } from './support/connect.ts'
import { testContext } from './support/context.ts'
import { killConnector } from './support/processes.ts'

const rounds = Number(process.env['CONNECT_ROUNDS'] ?? 1)
const secret = `whsec_${Buffer.alloc(32, 'test').toString('base64')}`
const servers: Server[] = []

async function listen(server: Server): Promise<number> {
  servers.push(server.listen(0, '127.0.0.1'))
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

/** `respond` returns a status and a body, or undefined to drop the connection. */
async function startReceiver(
  respond: (body: string, headers: IncomingHttpHeaders) => [number, string?] | undefined
): Promise<string> {
  const server = createServer((request, response) => {
    buffer(request).then(
      (body) => {
        const [status, text] = respond(body.toString(), request.headers) ?? []
        if (status === undefined) request.socket.destroy()
        else response.writeHead(status).end(text)
      },
      () => {}
    )
  })
  return `http://127.0.0.1:${await listen(server)}/hook`
}

afterAll(() => {
  for (const server of servers) server.close().closeAllConnections()
})

describe('webhook-sink', () => {
  let cluster: TestCluster
  let connect: ConnectClient
  let producer: Producer

  beforeAll(async () => {
    cluster = await startTestCluster({ brokers: 1 })
    connect = new ConnectClient(cluster)
    producer = kafkaClient(cluster.bootstrap).producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
    await producer.connect()
  })

  afterAll(async () => {
    await producer.disconnect()
    await cluster.dispose()
  })

  const create = (name: string, url: string, config: Record<string, string> = {}) =>
    connect.create(name, {
      'connector.class': 'webhook-sink',
      topics: name,
      'webhook.url': url,
      'webhook.secret': secret,
      ...config
    })

  test.concurrent('delivers every record in order for its key, despite kills and an outage', async () => {
    const [keys, perKey] = [100, 30 * rounds]
    const arrived = new Map<string, number[]>()
    const ids = new Set<unknown>()
    let requests = 0
    let isDown = false
    const url = await startReceiver((body, headers) => {
      if (isDown) return ++requests % 2 === 0 ? [503] : undefined
      if (++requests % 97 === 0) return [500]
      const key = headers['kafka-key'] as string
      arrived.set(key, [...(arrived.get(key) ?? []), (JSON.parse(body) as { n: number }).n])
      ids.add(headers['webhook-id'])
      return [204]
    })
    await connect.createTopic('faults', 3)
    const messages = Array.from({ length: keys * perKey }, (_, index) => ({
      key: `key-${index % keys}`,
      partition: (index % keys) % 3,
      value: `{"n":${Math.floor(index / keys)}}`
    }))
    await sendByPartition(producer, { topic: 'faults', messages })
    await create('faults', url)
    for (let round = 0; round < rounds; round++) {
      await until('webhooks arrive', () => ids.size > round * 3000 + 100, 90_000)
      await killConnector(cluster, 'faults')
      await until('more webhooks arrive', () => ids.size > round * 3000 + 600, 90_000)
      isDown = true
      await connect.until('faults', ({ tasks }) => tasks[0]!.trace?.includes('is not delivered yet') === true)
      await killConnector(cluster, 'faults')
      isDown = false
    }
    await until('all webhooks have arrived', () => ids.size === messages.length, 90_000)
    const inOrder = Array.from({ length: perKey }, (_, n) => n)
    for (const numbers of arrived.values())
      expect(numbers.filter((n, index) => n !== numbers[index - 1])).toEqual(inOrder)
    expect(await connect.read('dlq.connect-faults')).toEqual([])
  })

  test.concurrent('shows a wrong API key as a failure without the key, and then delivers the signed record', async () => {
    const events: unknown[] = []
    let expected = 'Bearer another'
    const url = await startReceiver((body, headers) => {
      if (headers.authorization !== expected) return [401, `unknown key ${headers.authorization}`]
      events.push([headers['webhook-id'], new Webhook(secret).verify(body, headers as Record<string, string>), body])
      return [200]
    })
    await connect.createTopic('shop.keys')
    await connect.write('shop.keys', '{"id":9007199254740993,"name":"Zoë"}')
    await create('shop.keys', url, { 'webhook.authorization': 'Bearer top-secret' })
    const failed = await connect.until('shop.keys', 'FAILED')
    expect(failed.tasks[0]!.trace).toMatch(/status 401.*Check webhook.authorization/)
    expect(JSON.stringify(failed)).not.toContain('top-secret')
    expected = 'Bearer top-secret'
    expect((await connect.until('shop.keys', 'RUNNING')).gregor.restarts).toBe(0)
    expect(events).toEqual([
      ['shop%2Ekeys-0-0', expect.objectContaining({ name: 'Zoë' }), '{"id":9007199254740993,"name":"Zoë"}']
    ])
    expect(await connect.read('dlq.connect-shop.keys')).toEqual([])
  })

  test.concurrent('stops at a refused record or makes it a dead letter, which can be sent again', async () => {
    const accepted: string[] = []
    let isPicky = true
    const url = await startReceiver((body) => {
      if (isPicky && body === 'bad') return [422, 'no such customer']
      accepted.push(body)
      return [200]
    })
    await connect.createTopic('picky')
    for (const value of ['bad', 'good']) await connect.write('picky', value, 'key')
    await create('picky', url, { 'errors.tolerance': 'none' })
    expect((await connect.until('picky', 'FAILED')).tasks[0]!.trace).toMatch(
      /offset 0 of topic picky, partition 0: .*422/
    )
    expect(accepted).toEqual([])
    await connect.ok('PATCH /connectors/picky/config', { 'errors.tolerance': 'all' })
    expect(JSON.stringify(await connect.untilRecords('dlq.connect-picky', 1))).toContain(
      'status 422 (no such customer)'
    )
    isPicky = false
    await runOk('node', [
      'packages/apps/server/bin/gregor.cjs',
      'queue',
      'redrive',
      'connect-picky',
      '--execute',
      '--bootstrap',
      cluster.bootstrap
    ])
    await until('the record arrives', () => accepted.length === 2)
    expect(accepted).toEqual(['good', 'bad'])
  })
})

describe("the webhook sink's HTTP client", () => {
  const request = { headers: {}, body: Buffer.from('event') }
  const receiverAt = (url: string, config: Record<string, string> = {}) =>
    new Receiver(testContext(webhookPlugins[0]!, { 'webhook.url': url, ...config }))
  const serve = async (listener: RequestListener) => `http://127.0.0.1:${await listen(createServer(listener))}/a?b=c`

  test('reuses its connection, and does not follow a redirect', async () => {
    const seen: string[] = []
    const url = await serve(({ url: path, socket }, response) => {
      seen.push(`${socket.remotePort} ${path}`)
      response.writeHead(307, { location: '/elsewhere' }).end()
    })
    const receiver = receiverAt(url)
    expect([await receiver.post(request), await receiver.post(request)]).toMatchObject([
      { status: 307 },
      { status: 307 }
    ])
    expect(seen).toEqual([expect.stringMatching(/ \/a\?b=c$/), seen[0]])
  })

  test('gives up on a silent receiver, and keeps the status of a response that never ends', async () => {
    await expect(receiverAt(await serve(() => {}), { 'webhook.timeout.ms': '100' }).post(request)).rejects.toThrow(
      'did not respond within 100 ms'
    )
    const endless = await serve((_, response) => response.write('x'.repeat(100_000)))
    expect(await receiverAt(endless).post(request)).toMatchObject({ status: 200, text: 'x'.repeat(300) })
  })

  test("checks the certificate against the URL's name, not against the resolved address", async () => {
    const authority = new CertificateAuthority()
    const pem = readFileSync(authority.issue('/CN=receiver', { hosts: 'DNS:localhost' }).file)
    const trust = { 'webhook.ssl.ca': readFileSync(authority.file, 'utf8') }
    rmSync(authority.folder, { recursive: true })
    const port = await listen(
      createSecureServer({ key: pem, cert: pem }, ({ headers }, response) => response.end(headers.host))
    )
    expect(await receiverAt(`https://localhost:${port}`, trust).post(request)).toMatchObject({
      status: 200,
      text: `localhost:${port}`
    })
    await expect(receiverAt(`https://127.0.0.1:${port}`, trust).post(request)).rejects.toThrow('altnames')
    await expect(receiverAt(`https://localhost:${port}`).post(request)).rejects.toThrow('certificate')
  })
})
