import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect as connectPlain } from 'node:net'
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls'
import { afterAll, afterEach, describe, expect, test } from '@jest/globals'
import { type Logger, LoggerTree, noMetrics } from '@gregor/base'
import { parseBrokerConfig } from '@gregor/config'
import { nodeFileSystem } from '@gregor/log'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { ListenerTls, tryParameters } from '@gregor/tls'
import { CertificateAuthority, type IssuedCertificate } from '../../../../../test/support/brokers/certificates.ts'
import type { KafkaBroker } from '../../src/broker.ts'
import { Harness } from '../support/harness.ts'
import { batchOf } from '../support/records.ts'
import { TestClient } from '../support/test-client.ts'

const authority = new CertificateAuthority()
const strangers = new CertificateAuthority('Strangers')
const own = authority.issue('/CN=broker')
const alice = authority.issue('/O=Example/CN=alice')
const ca = readFileSync(authority.file)

const brokers: KafkaBroker[] = []
const sockets: TLSSocket[] = []
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy()
  await Promise.all(brokers.splice(0).map((broker) => broker.stop({ graceMs: 0 })))
})
afterAll(() => {
  authority.remove()
  strangers.remove()
})

async function start(settings: Readonly<Record<string, string>> = {}) {
  const lines: string[] = []
  const log = (fields: object, message: string): void => void lines.push(`${JSON.stringify(fields)} ${message}`)
  const logger: Logger = { trace: log, debug: log, info: log, warn: log, error: log, child: () => logger }
  const harness = new Harness({ ports: { logger, loggers: new LoggerTree(logger, 'DEBUG') } })
  const values = { 'ssl.keystore.location': own.file, 'ssl.truststore.location': authority.file, ...settings }
  const tls = await ListenerTls.open({
    listener: 'PLAINTEXT',
    values: parseBrokerConfig(new Map(Object.entries(values))).config.values,
    fileSystem: nodeFileSystem,
    clock: { wallMs: () => Date.now(), monotonicMs: () => performance.now() },
    logger,
    metrics: noMetrics,
    tryParameters
  })
  const broker = harness.listen(tls)
  brokers.push(broker)
  await broker.start()
  return { harness, broker, port: broker.addresses[0]!.port, lines, tls }
}

const identity = ({ file }: IssuedCertificate): ConnectionOptions => ({
  key: readFileSync(file),
  cert: readFileSync(file)
})

/** Connects and sends a request. Returns the connection if the broker responds, and 'closed' otherwise. */
async function call(port: number, options: ConnectionOptions = {}): Promise<TLSSocket | 'closed'> {
  const socket = connect({ port, host: '127.0.0.1', ca, ...options })
  sockets.push(socket)
  const client = new TestClient(socket)
  socket.write(client.frame(MetadataApi, 9, { topics: null }))
  return (await client.next()) === undefined ? 'closed' : socket
}

async function reported(lines: readonly string[], text: RegExp): Promise<void> {
  while (!lines.some((line) => text.test(line))) await new Promise((resolve) => setTimeout(resolve, 10))
}

describe('a TLS listener', () => {
  test('serves clients, and can stop while a handshake is incomplete', async () => {
    const { port, broker } = await start()
    expect(await call(port)).not.toBe('closed')
    const silent = connectPlain(port, '127.0.0.1')
    await once(silent, 'connect')
    const closed = once(silent, 'close')
    silent.on('error', () => {})
    await new Promise((resolve) => setTimeout(resolve, 50))
    await broker.stop({ graceMs: 100 })
    await closed
  })

  test("ssl.client.auth, ssl.principal.mapping.rules: the certificate determines the client's principal", async () => {
    const { port, lines } = await start({
      'ssl.client.auth': 'required',
      'ssl.principal.mapping.rules': 'RULE:^CN=(.*?),O=Example$/$1/U'
    })
    expect(await call(port, identity(alice))).not.toBe('closed')
    expect(lines.join()).toContain('User:ALICE')
    expect(await call(port, identity(authority.issue('/CN=bob')))).toBe('closed')
    await reported(lines, /no rule in ssl\.principal\.mapping\.rules matches CN=bob/)
  })

  test.each([
    ['required', 'no certificate', undefined, /presented no certificate, but this listener requires one/],
    ['required', 'a foreign one', strangers, /is not signed by any certificate in ssl\.truststore\.location/],
    ['requested', 'a foreign one', strangers, /presented the certificate of CN=mallory, which is not signed/]
  ])('ssl.client.auth: %s rejects %s and logs the reason', async (clientAuth, _, issuer, line) => {
    const { port, lines } = await start({ 'ssl.client.auth': clientAuth })
    expect(await call(port, issuer && identity(issuer.issue('/CN=mallory')))).toBe('closed')
    await reported(lines, line)
    expect(lines.filter((text) => line.test(text))).toEqual([
      expect.stringMatching(/"address":"127\.0\.0\.1","port":\d+.*"outcome":"refused"/)
    ])
  })

  test('ssl.client.auth: with "requested", a client does not need a certificate', async () => {
    const { port, lines } = await start({ 'ssl.client.auth': 'requested' })
    expect(await call(port)).not.toBe('closed')
    expect(lines.join()).toContain('User:ANONYMOUS')
  })

  test('closes a plaintext connection and logs which setting to change', async () => {
    const { port, lines } = await start()
    const client = await TestClient.connect(port)
    client.socket.write(client.frame(MetadataApi, 9, { topics: null }))
    await client.untilClosed()
    await reported(lines, /sent a plaintext request.*security\.protocol/)
  })

  test('does not report a failure for a health check that connects and sends nothing', async () => {
    const { port, lines } = await start()
    const probe = connectPlain(port, '127.0.0.1')
    await once(probe, 'connect')
    probe.end()
    await once(probe, 'close')
    await call(port)
    expect(lines.filter((line) => line.includes('Refused'))).toEqual([])
  })

  test.each([
    ['ssl.enabled.protocols', 'TLSv1.2', 'TLSv1.2', 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256'],
    [
      'ssl.cipher.suites',
      'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
      'TLSv1.2',
      'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384'
    ],
    ['ssl.cipher.suites', 'TLS_CHACHA20_POLY1305_SHA256', 'TLSv1.3', 'TLS_CHACHA20_POLY1305_SHA256']
  ])('ssl.enabled.protocols, ssl.cipher.suites: %s=%s negotiates %s', async (key, value, protocol, cipher) => {
    const { port } = await start({ [key]: value })
    const socket = (await call(port)) as TLSSocket
    expect([socket.getProtocol(), socket.getCipher().standardName]).toEqual([protocol, cipher])
  })

  test('uses a replacement certificate for new connections, and keeps existing connections open', async () => {
    const file = `${authority.folder}/changing.pem`
    writeFileSync(file, readFileSync(authority.issue('/CN=old').file))
    const { port, tls } = await start({ 'ssl.keystore.location': file })
    const before = (await call(port)) as TLSSocket
    writeFileSync(file, readFileSync(authority.issue('/CN=renewed').file))
    await tls.refresh()
    const after = (await call(port)) as TLSSocket
    expect([before, after].map((socket) => socket.getPeerCertificate().subject.CN)).toEqual(['old', 'renewed'])
    const client = new TestClient(before)
    expect((await client.call(MetadataApi, 9, { topics: null })).brokers).toHaveLength(3)
  })
})

test.each(['TLSv1.2', 'TLSv1.3'] as const)(
  'requests with acks=0 are served after a %s client closes',
  async (maxVersion) => {
    const { harness, broker, port } = await start()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    harness.replicas.waitForDisk = () => new Promise(setImmediate)
    const client = new TestClient(connect({ port, host: '127.0.0.1', ca, maxVersion }))
    const topicData = [{ topicId, partitionData: [{ index: 0, records: batchOf(['x']) }] }]
    const frame = client.frame(ProduceApi, 13, { acks: 0, timeoutMs: 1000, topicData })
    client.socket.end(Buffer.concat(Array.from({ length: 2000 }, () => frame)))
    await client.untilClosed()
    while (broker.connectionCount > 0) await new Promise(setImmediate)
    expect(harness.replicas.appends).toHaveLength(2000)
  }
)
