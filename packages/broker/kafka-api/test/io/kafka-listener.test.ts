import { execFileSync } from 'node:child_process'
import { afterEach, describe, expect, test } from '@jest/globals'
import { BrokerId, ZERO_TOPIC_ID } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { decodeResponse } from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { createBroker, type KafkaBroker } from '../../src/broker.ts'
import { createKafkaListener } from '../../src/io/kafka-listener.ts'
import { createBrokerMemory, planMemory } from '../../src/memory/broker-memory.ts'
import { Harness, type HarnessOptions } from '../support/harness.ts'
import { batchOf } from '../support/records.ts'
import { TestClient } from '../support/test-client.ts'

const clients: TestClient[] = []
const brokers: KafkaBroker[] = []

afterEach(async () => {
  for (const client of clients.splice(0)) client.close()
  await Promise.all(brokers.splice(0).map((broker) => broker.stop({ graceMs: 0 })))
})

async function start(options: HarnessOptions = {}) {
  const harness = new Harness(options)
  const broker = harness.listen()
  brokers.push(broker)
  await broker.start()
  return { harness, broker, port: broker.addresses[0]!.port }
}

async function connect(port: number): Promise<TestClient> {
  const client = await TestClient.connect(port)
  clients.push(client)
  return client
}

const anyTopics = { topics: null }
const produceTo = (topicId: string, acks: number, ...values: string[]) => ({
  acks,
  timeoutMs: 1000,
  topicData: [{ topicId, partitionData: [{ index: 0, records: batchOf(values) }] }]
})

describe('a connection', () => {
  test('can request API versions and then metadata', async () => {
    const { harness, port } = await start()
    harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const client = await connect(port)
    const versions = await client.call(ApiVersionsApi, 4, { clientSoftwareName: 'test', clientSoftwareVersion: '1.0' })
    expect(versions.errorCode).toBe(0)
    const metadata = await client.call(MetadataApi, 13, anyTopics)
    expect(metadata.topics.map(({ name }) => name)).toEqual(['flights'])
  })

  test('gets responses in order when its requests arrive in one packet', async () => {
    const { port } = await start()
    const client = await connect(port)
    const frames = Array.from({ length: 50 }, () => client.frame(MetadataApi, 9, anyTopics))
    client.socket.write(Buffer.concat(frames))
    for (let expected = 1; expected <= 50; expected++) {
      expect(decodeResponse(MetadataApi, (await client.next())!, 9).correlationId).toBe(expected)
    }
  })

  test('gets a response when its request arrives byte by byte', async () => {
    const { port } = await start()
    const client = await connect(port)
    client.socket.setNoDelay(true)
    for (const byte of client.frame(MetadataApi, 9, anyTopics)) {
      client.socket.write(Buffer.of(byte))
      await new Promise(setImmediate)
    }
    expect(decodeResponse(MetadataApi, (await client.next())!, 9).correlationId).toBe(1)
  })

  test('can have several produce requests in flight, and gets the responses in order', async () => {
    const { harness, port } = await start()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    harness.replicas.held = []
    const client = await connect(port)
    client.socket.write(
      Buffer.concat(['a', 'b', 'c'].map((value) => client.frame(ProduceApi, 13, produceTo(topicId, -1, value))))
    )
    while (harness.replicas.held.length < 3) await new Promise(setImmediate)
    const [first, second, third] = harness.replicas.held
    third!()
    second!()
    first!()
    for (const expected of [1, 2, 3]) {
      const { correlationId, message } = decodeResponse(ProduceApi, (await client.next())!, 13)
      expect([correlationId, message.responses[0]?.partitionResponses[0]?.baseOffset]).toEqual([expected, expected - 1])
    }
  })

  test('delivers large and small produce requests intact when they follow each other without a pause', async () => {
    const { harness, port } = await start()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const client = await connect(port)
    const sizes = [900_000, 10, 65_400, 65_600, 262_144, 16_000, 5_000_000, 131_072, 1, 700_000]
    const values = sizes.map((size, index) => ''.padEnd(size, `request ${index};`))
    const stored: Buffer[] = []
    const append = harness.replicas.append.bind(harness.replicas)
    harness.replicas.append = (request, done) => {
      // The request's buffer is reused once it has completed.
      stored.push(Buffer.from(request.entries[0]!.records))
      append(request, done)
    }
    client.socket.write(
      Buffer.concat(values.map((value) => client.frame(ProduceApi, 13, produceTo(topicId, 1, value))))
    )
    for (let expected = 1; expected <= values.length; expected++) {
      expect(decodeResponse(ProduceApi, (await client.next())!, 13).correlationId).toBe(expected)
    }
    expect(stored.map((records, index) => records.equals(batchOf([values[index]!])))).toEqual(values.map(() => true))
  })

  test('does not start its next request until a pending fetch has completed', async () => {
    const { harness, port } = await start()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const client = await connect(port)
    const fetch = client.frame(FetchApi, 13, fetchOf(topicId))
    client.socket.write(Buffer.concat([fetch, client.frame(ProduceApi, 13, produceTo(topicId, 1, 'late'))]))
    while (harness.replicas.waiting.size === 0) await new Promise(setImmediate)
    expect(harness.replicas.appends).toHaveLength(0)
    harness.replicas.expireFetches()
    expect(decodeResponse(FetchApi, (await client.next())!, 13).correlationId).toBe(1)
    expect(decodeResponse(ProduceApi, (await client.next())!, 13).correlationId).toBe(2)
  })

  test.each([0, 1, -1])('keeps its appends in order while a request with acks=%i waits for the disk', async (first) => {
    const { harness, port } = await start()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const waits: (() => void)[] = []
    harness.replicas.waitForDisk = () => (waits.length > 0 ? undefined : new Promise((resolve) => waits.push(resolve)))
    const [client, other] = [await connect(port), await connect(port)]
    client.socket.write(
      Buffer.concat([first, 1].map((acks) => client.frame(ProduceApi, 13, produceTo(topicId, acks, 'x'))))
    )
    while (waits.length === 0) await new Promise(setImmediate)
    await other.call(ProduceApi, 13, produceTo(topicId, -1, 'x'))
    waits[0]!()
    await client.next()
    expect(harness.replicas.appends.map(({ acks }) => acks)).toEqual([-1, first, 1])
  })

  test.each([0, 10])(
    'serves all complete requests after the client closes it with %i extra bytes',
    async (extraBytes) => {
      const { harness, broker, port } = await start()
      const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
      harness.replicas.waitForDisk = () => new Promise(setImmediate)
      const client = await connect(port)
      const frames = Array.from({ length: 2000 }, () => client.frame(ProduceApi, 13, produceTo(topicId, 0, 'x')))
      client.socket.end(Buffer.concat([...frames, frames[0]!.subarray(0, extraBytes)]))
      await client.untilClosed()
      while (broker.connectionCount > 0) await new Promise(setImmediate)
      expect(harness.replicas.appends).toHaveLength(2000)
    }
  )

  test('cannot use up the memory that other producers need', async () => {
    const { harness, port } = await start()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    harness.replicas.held = []
    const [client, other] = [await connect(port), await connect(port)]
    const frame = client.frame(ProduceApi, 13, produceTo(topicId, -1, 'x'.repeat(1 << 20)))
    for (let sent = 0; sent < 100; sent++) client.socket.write(frame)
    while (harness.replicas.held.length < 24) await new Promise(setImmediate)
    for (let round = 0; round < 50; round++) await other.call(MetadataApi, 9, anyTopics)
    expect(harness.replicas.held).toHaveLength(24)
    for (const complete of harness.replicas.held) complete()
    harness.replicas.held = undefined
  })

  test.each([0, 1])('cancels its pending fetch when it closes with %i more requests queued', async (queued) => {
    const { harness, broker, port } = await start()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const client = await connect(port)
    client.socket.write(client.frame(FetchApi, 13, fetchOf(topicId)))
    while (harness.replicas.waiting.size === 0) await new Promise(setImmediate)
    if (queued > 0) client.socket.write(client.frame(MetadataApi, 9, anyTopics))
    client.close()
    while (harness.replicas.waiting.size > 0) await new Promise(setImmediate)
    while (broker.connectionCount > 0) await new Promise(setImmediate)
  })

  test('is paused while its client is not reading responses, without affecting other connections', async () => {
    const { harness, port } = await start()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const writer = await connect(port)
    await writer.call(ProduceApi, 13, produceTo(topicId, 1, 'x'.repeat(1_000_000)))
    const slow = await connect(port)
    slow.socket.pause()
    const frames = Array.from({ length: 100 }, () => slow.frame(FetchApi, 13, fetchOf(topicId)))
    slow.socket.write(Buffer.concat(frames))
    for (let round = 0; round < 20; round++) await writer.call(MetadataApi, 9, anyTopics)
    expect(harness.replicas.fetches.length).toBeLessThan(50)
    slow.socket.resume()
    for (let expected = 1; expected <= 100; expected++) {
      expect(decodeResponse(FetchApi, (await slow.next())!, 13).correlationId).toBe(expected)
    }
  })
})

describe('per-connection limits', () => {
  test('socket.request.max.bytes: a request may be exactly this size, but a larger one closes the connection', async () => {
    const { harness, port } = await start({ config: { 'socket.request.max.bytes': '1000' } })
    const client = await connect(port)
    const name = (length: number) => ({ topics: [{ name: 'x'.repeat(length), topicId: ZERO_TOPIC_ID }] })
    const overhead = client.frame(MetadataApi, 4, name(0)).length - 4
    const frames = [1000, 1001].map((size) => client.frame(MetadataApi, 4, name(size - overhead)))
    client.socket.write(frames[0]!)
    expect(await client.next()).toBeDefined()
    client.socket.write(frames[1]!)
    await client.untilClosed()
    expect(harness.logger.lines[0]).toContain('1001 bytes')
  })

  test('queued.max.requests: the broker stops reading when this many requests are in flight', async () => {
    const { harness, port } = await start({ config: { 'queued.max.requests': '3' } })
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    harness.replicas.held = []
    const client = await connect(port)
    const other = await connect(port)
    for (let sent = 0; sent < 9; sent++) client.socket.write(client.frame(ProduceApi, 13, produceTo(topicId, -1, 'x')))
    for (let round = 0; round < 20; round++) await other.call(MetadataApi, 9, anyTopics)
    expect(harness.replicas.held).toHaveLength(3)
  })

  /** Returns how many of `clients` can connect while the broker is not accepting connections. */
  const knock = (port: number, clients: number): number => {
    const script = `
      const { connect } = require('node:net')
      let count = 0
      for (let index = 0; index < ${clients}; index++) connect(${port}, '127.0.0.1', () => count++).on('error', () => {})
      setTimeout(() => { console.log(count); process.exit() }, 300)`
    // This process accepts no connections while it waits for the child process.
    return Number(execFileSync(process.execPath, ['-e', script], { encoding: 'utf8' }))
  }

  test('socket.listen.backlog.size: limits the number of pending connections while the broker is busy', async () => {
    const { port } = await start({ config: { 'socket.listen.backlog.size': '2' } })
    const connected = knock(port, 20)
    expect([connected > 0, connected < 10]).toEqual([true, true])
  })

  test('socket.listen.backlog.size: the default allows a hundred pending connections', async () => {
    const { port } = await start()
    expect(knock(port, 100)).toBe(100)
  })
})

const fetchOf = (topicId: string) => ({
  maxWaitMs: 60_000,
  minBytes: 1,
  maxBytes: 50_000_000,
  topics: [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }] }]
})

describe('bad input', () => {
  const header = (apiKey: number, version: number): Buffer => {
    // The last byte is the tagged field count of a flexible header.
    const bytes = Buffer.alloc(4 + 11)
    bytes.writeInt32BE(11, 0)
    bytes.writeInt16BE(apiKey, 4)
    bytes.writeInt16BE(version, 6)
    bytes.writeInt32BE(1, 8)
    bytes.writeInt16BE(-1, 12)
    return bytes
  }

  test.each<[string, Buffer, RegExp]>([
    ['an unknown API key', header(999, 0), /API key 999/],
    ['a negative API key', header(-1, 0), /API key -1/],
    ['a known but unsupported API key', header(52, 0), /API key 52/],
    ['a version that is too new', header(3, 99), /Metadata version 99; versions 0 to 13/],
    ['a version that is too old', header(0, 2), /Produce version 2; versions 3 to 13/],
    ['a truncated body', header(3, 9), /malformed Metadata request/],
    ['a client id that is too long', Buffer.from('0000000a00030009000000017fff', 'hex'), /malformed header/],
    ['a frame over the limit', Buffer.from('7fffffff', 'hex'), /2147483647 bytes; .*socket\.request\.max\.bytes/],
    ['a negative size', Buffer.from('80000000', 'hex'), /-2147483648 bytes/],
    ['a TLS hello', Buffer.from('16030100c8010000c403', 'hex'), /TLS hello/],
    ['random bytes', Buffer.from('f00dfacef00dfacef00dfacef00dface', 'hex'), /bytes/]
  ])('%s closes the connection and logs one line', async (_name, bytes, line) => {
    const { harness, port } = await start()
    const client = await connect(port)
    client.socket.write(bytes)
    await client.untilClosed()
    expect(harness.logger.lines).toHaveLength(1)
    expect(harness.logger.lines[0]).toMatch(line)
    const other = await connect(port)
    expect((await other.call(MetadataApi, 9, anyTopics)).brokers).toHaveLength(3)
  })

  test('a TLS hello gets an alert, so that the client stops and reports a TLS error', async () => {
    const { port } = await start()
    const client = await connect(port)
    client.socket.write(Buffer.from('16030100c8010000c403', 'hex'))
    await client.untilClosed()
    expect(Buffer.concat(client.received)).toEqual(Buffer.from('15030300020228', 'hex'))
  })

  test('an HTTP request gets a response that points to the HTTP endpoint', async () => {
    const { harness, port } = await start({ admin: { host: '', port: 9644 } })
    const client = await connect(port)
    client.socket.write('GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n')
    await client.untilClosed()
    expect(Buffer.concat(client.received).toString()).toMatch(/^HTTP\/1\.1 400 Bad Request\r\n[^]*Kafka protocol/)
    expect(Buffer.concat(client.received).toString()).toContain('http://127.0.0.1:9644/metrics')
    expect(harness.logger.lines).toEqual([expect.stringContaining('HTTP request')])
  })

  test('many bad clients do not flood the log', async () => {
    const { harness, port } = await start()
    for (let round = 0; round < 5; round++) {
      const client = await connect(port)
      client.socket.write(header(999, 0))
      await client.untilClosed()
    }
    expect(harness.logger.lines).toHaveLength(1)
  })

  test('earlier valid requests still get their responses', async () => {
    const { port } = await start()
    const client = await connect(port)
    client.socket.write(Buffer.concat([client.frame(MetadataApi, 9, anyTopics), header(999, 0)]))
    expect(decodeResponse(MetadataApi, (await client.next())!, 9).correlationId).toBe(1)
    await client.untilClosed()
  })

  test('an ApiVersions request with a version that is too new gets the list of supported versions in response', async () => {
    const { port } = await start()
    const client = await connect(port)
    client.socket.write(header(18, 77))
    const { correlationId, message } = decodeResponse(ApiVersionsApi, (await client.next())!, 0)
    expect(correlationId).toBe(1)
    expect(message).toMatchObject({ errorCode: 35, apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 5 }] })
    expect(
      (await client.call(ApiVersionsApi, 0, { clientSoftwareName: '', clientSoftwareVersion: '' })).errorCode
    ).toBe(0)
  })

  test('an acks=0 request gets no response, but the connection is closed if the request fails', async () => {
    const { harness, port } = await start()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const client = await connect(port)
    client.socket.write(client.frame(ProduceApi, 13, produceTo(topicId, 0, 'fire and forget')))
    expect((await client.call(ProduceApi, 13, produceTo(topicId, 1, 'next'))).responses).toHaveLength(1)
    harness.replicas.refusals.set(`${topicId}-0`, { errorCode: 6 })
    client.socket.write(client.frame(ProduceApi, 13, produceTo(topicId, 0, 'refused')))
    await client.untilClosed()
    expect(harness.logger.lines).toEqual([expect.stringContaining('NOT_LEADER_OR_FOLLOWER')])
  })
})

describe('limits', () => {
  test('connections.max.idle.ms: a connection is closed if it is idle or sends its request too slowly', async () => {
    const { harness, broker, port } = await start({ config: { 'connections.max.idle.ms': '60000' } })
    const idle = await connect(port)
    const dripping = await connect(port)
    const busy = await connect(port)
    await busy.call(MetadataApi, 9, anyTopics)
    for (let minute = 0; minute < 2; minute++) {
      dripping.socket.write(Buffer.of(0))
      await busy.call(MetadataApi, 9, anyTopics)
      harness.time.advance(40_000)
    }
    await idle.untilClosed()
    await dripping.untilClosed()
    expect(busy.closed).toBe(false)
    expect(broker.connectionCount).toBe(1)
  })

  test('a connection is not idle while it has a pending fetch', async () => {
    const { harness, broker, port } = await start({ config: { 'connections.max.idle.ms': '60000' } })
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const client = await connect(port)
    client.socket.write(client.frame(FetchApi, 13, fetchOf(topicId)))
    while (harness.replicas.waiting.size === 0) await new Promise(setImmediate)
    harness.time.advance(300_000)
    expect(broker.connectionCount).toBe(1)
  })

  test('max.connections, max.connections.per.ip, max.connections.per.ip.overrides: a connection above the limit is refused', async () => {
    const limits = {
      'max.connections': '1',
      'max.connections.per.ip': '1',
      'max.connections.per.ip.overrides': '127.0.0.1:1'
    }
    for (const [key, value] of Object.entries(limits)) {
      const { harness, port } = await start({ config: { [key]: value } })
      const first = await connect(port)
      await first.call(MetadataApi, 9, anyTopics)
      const second = await connect(port)
      await second.untilClosed()
      expect(harness.logger.lines).toEqual([expect.stringContaining(`${key} has been reached`)])
      first.close()
      let third = await connect(port)
      while (third.closed || !(await answers(third))) third = await connect(port)
    }
  })

  test('a dynamically set limit applies to the next connection', async () => {
    const { harness, port } = await start()
    const first = await connect(port)
    await first.call(MetadataApi, 9, anyTopics)
    harness.cluster.setConfig(ConfigResourceType.broker, '', 'max.connections', '1')
    const second = await connect(port)
    await second.untilClosed()
    harness.cluster.setConfig(ConfigResourceType.broker, '1', 'max.connections', '2')
    expect(await answers(await connect(port))).toBe(true)
  })

  test('max.connection.creation.rate: connections above the rate are delayed', async () => {
    const { harness, port } = await start({ config: { 'max.connection.creation.rate': '1' } })
    const first = await connect(port)
    const second = await connect(port)
    expect(await answers(first)).toBe(true)
    let served = false
    const responded = answers(second).then((yes) => (served = yes))
    for (let round = 0; round < 20; round++) await first.call(MetadataApi, 9, anyTopics)
    expect(served).toBe(false)
    harness.time.advance(1000)
    expect(await responded).toBe(true)
  })
})

async function answers(client: TestClient): Promise<boolean> {
  try {
    await client.call(MetadataApi, 9, anyTopics)
    return true
  } catch {
    return false
  }
}

describe('stopping the listener', () => {
  test('completes in-flight requests before it closes the connections', async () => {
    const { harness, broker, port } = await start()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    harness.replicas.held = []
    const client = await connect(port)
    client.socket.write(client.frame(ProduceApi, 13, produceTo(topicId, -1, 'last words')))
    while (harness.replicas.held.length === 0) await new Promise(setImmediate)
    const stopped = broker.stop({ graceMs: 10_000 })
    harness.replicas.held[0]!()
    expect(decodeResponse(ProduceApi, (await client.next())!, 13).message.responses).toHaveLength(1)
    await stopped
    await client.untilClosed()
  })

  test('destroys connections that do not finish in time', async () => {
    const { harness, broker, port } = await start()
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const client = await connect(port)
    client.socket.write(client.frame(FetchApi, 13, fetchOf(topicId)))
    while (harness.replicas.waiting.size === 0) await new Promise(setImmediate)
    const stopped = broker.stop({ graceMs: 500 })
    harness.time.advance(500)
    await stopped
    expect(harness.replicas.waiting.size).toBe(0)
  })

  test('startup fails and closes all listeners if a port is in use', async () => {
    const { port } = await start()
    const harness = new Harness()
    const second = createBroker({
      nodeId: BrokerId(1),
      listeners: [
        { name: 'FREE', host: '127.0.0.1', port: 0 },
        { name: 'TAKEN', host: '127.0.0.1', port }
      ],
      config: harness.config,
      createListener: createKafkaListener,
      memory: createBrokerMemory(planMemory(harness.config.values['gregor.memory.max.bytes'])),
      ports: harness.ports
    })
    await expect(second.start()).rejects.toMatchObject({ code: 'EADDRINUSE' })
  })
})
