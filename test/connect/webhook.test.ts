import { readFileSync, rmSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { Webhook } from 'standardwebhooks'
import { Receiver } from '../../packages/services/connect/src/connectors/webhook/io/receiver.ts'
import { webhookPlugins } from '../../packages/services/connect/src/connectors/webhook/plugins.ts'
import { until } from '../sql/support/patience.ts'
import { CertificateAuthority } from '../support/brokers/certificates.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { runOk } from '../support/run.ts'
import { ConnectClient } from './support/connect.ts'
import { testContext } from './support/context.ts'
import { closeReceivers, listen, startReceiver } from './support/webhook-receiver.ts'

const secret = `whsec_${Buffer.alloc(32, 'test').toString('base64')}`

afterAll(closeReceivers)

describe('webhook-sink', () => {
  let cluster: TestCluster
  let connect: ConnectClient

  beforeAll(async () => {
    cluster = await startTestCluster({ brokers: 1 })
    connect = new ConnectClient(cluster)
  })

  afterAll(() => cluster.dispose())

  const create = (name: string, url: string, config: Record<string, string> = {}) =>
    connect.create(name, {
      'connector.class': 'webhook-sink',
      topics: name,
      'webhook.url': url,
      'webhook.secret': secret,
      ...config
    })

  test.concurrent('stops if records are deleted before they are delivered, and can resume at the offset given in the error', async () => {
    const accepted: string[] = []
    let isDown = true
    const url = await startReceiver((body) => {
      if (!isDown) accepted.push(body)
      return [isDown ? 503 : 200]
    })
    await connect.createTopic('short')
    for (const value of ['held', 'lost', 'lost', 'kept']) await connect.write('short', value)
    await create('short', url)
    await connect.until('short', 'FAILED')
    expect((await http(`${urlOf(cluster, 1)}/admin/v1/topics/short/trim`, { json: { before: 3 } })).status).toBe(200)
    isDown = false
    const { gregor } = await connect.until('short', (status) => status.gregor.restarts > 1)
    expect(gregor.error).toMatch(/Offsets 1 to 2 were deleted.*The next offset is 3.*stop the connector/)
    expect(accepted).toEqual(['held'])
    await connect.ok('PUT /connectors/short/stop')
    const partition = { kafka_topic: 'short', kafka_partition: 0 }
    const moveTo = (offset: number) =>
      connect.send('PATCH /connectors/short/offsets', { offsets: [{ partition, offset: { kafka_offset: offset } }] })
    expect([(await moveTo(5)).text, (await moveTo(3)).status]).toEqual([
      expect.stringContaining('ends at offset 4'),
      200
    ])
    await connect.ok('PUT /connectors/short/resume')
    await until('the remaining record arrives', () => accepted.length === 2)
    expect(accepted).toEqual(['held', 'kept'])
  })

  test.concurrent('says that compaction can remove records before they are delivered', async () => {
    await connect.createTopic('compacted')
    const json = { config: { 'cleanup.policy': 'compact' } }
    expect((await http(`${urlOf(cluster, 1)}/admin/v1/topics/compacted`, { method: 'PATCH', json })).status).toBe(200)
    await create('compacted', await startReceiver(() => [200]))
    const { gregor } = await connect.until('compacted', (status) => 'compactedTopics' in status.gregor.details)
    expect(gregor.details['compactedTopics']).toMatch(/^compacted: /)
  })

  test.concurrent('reports a wrong API key without revealing the key, and delivers the signed record once the key is accepted', async () => {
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
      [
        expect.stringMatching(/^shop%2Ekeys-0-0-[\da-f]+$/),
        expect.objectContaining({ name: 'Zoë' }),
        '{"id":9007199254740993,"name":"Zoë"}'
      ]
    ])
    expect(await connect.read('dlq.connect-shop.keys')).toEqual([])
  })

  test.concurrent('stops at a rejected record or writes it as a dead letter that can be resent', async () => {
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

  test('times out if the receiver does not respond, but returns the status if only the response body never ends', async () => {
    await expect(receiverAt(await serve(() => {}), { 'webhook.timeout.ms': '100' }).post(request)).rejects.toThrow(
      'did not respond within 100 ms'
    )
    const endless = await serve((_, response) => response.writeHead(400).write('x'.repeat(100_000)))
    expect(await receiverAt(endless).post(request)).toMatchObject({ status: 400, text: 'x'.repeat(300) })
  })

  test("checks the certificate against the URL's name, not against the resolved address", async () => {
    const authority = new CertificateAuthority()
    const pem = readFileSync(authority.issue('/CN=receiver', { hosts: 'DNS:localhost' }).file)
    const trust = { 'webhook.ssl.ca': readFileSync(authority.file, 'utf8') }
    rmSync(authority.folder, { recursive: true })
    const port = await listen(
      createSecureServer({ key: pem, cert: pem }, ({ headers }, response) => response.writeHead(400).end(headers.host))
    )
    expect(await receiverAt(`https://localhost:${port}`, trust).post(request)).toMatchObject({
      status: 400,
      text: `localhost:${port}`
    })
    await expect(receiverAt(`https://127.0.0.1:${port}`, trust).post(request)).rejects.toThrow('altnames')
    await expect(receiverAt(`https://localhost:${port}`).post(request)).rejects.toThrow('certificate')
  })
})
