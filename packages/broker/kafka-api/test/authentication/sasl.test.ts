import { afterEach, describe, expect, test } from '@jest/globals'
import { type Logger, LoggerTree, silentLogger, ZERO_TOPIC_ID } from '@gregor/base'
import type { PasswordMechanism, SaslSettings } from '@gregor/config'
import { kinds } from '@gregor/metadata'
import { ErrorCode, saltPassword, scramKeys, type ScramMechanism } from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { SaslAuthenticateApi } from '@gregor/protocol/messages/sasl-authenticate'
import { SaslHandshakeApi } from '@gregor/protocol/messages/sasl-handshake'
import type { KafkaBroker } from '../../src/broker.ts'
import type { BrokerPorts } from '../../src/ports.ts'
import { Harness } from '../support/harness.ts'
import { realTime } from '../support/real-time.ts'
import { authenticate, handshake, scramLogin } from '../support/sasl-client.ts'
import { TestClient } from '../support/test-client.ts'

const clients: TestClient[] = []
const brokers: KafkaBroker[] = []

afterEach(async () => {
  for (const client of clients.splice(0)) client.close()
  await Promise.all(brokers.splice(0).map((broker) => broker.stop({ graceMs: 0 })))
})

function mechanism(name: PasswordMechanism['name'], lifetimeMs = 0): PasswordMechanism {
  const accounts = new Map(name === 'PLAIN' ? [['alice', 'secret']] : [])
  return { name, lifetimeMs, accounts, own: undefined }
}

const everyMechanism = (['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const).map((name) => mechanism(name))

async function start(settings: Partial<SaslSettings> = {}, ports: Partial<BrokerPorts> = {}) {
  const sasl = { mechanisms: everyMechanism, failureDelayMs: 0, frameBytesMax: 65_536, ...settings }
  const harness = new Harness({ sasl, time: realTime, ports })
  const broker = harness.listen()
  brokers.push(broker)
  await broker.start()
  const connect = async (): Promise<TestClient> => {
    const client = await TestClient.connect(broker.addresses[0]!.port)
    clients.push(client)
    return client
  }
  return { harness, connect }
}

const salt = Buffer.from('salt')

async function addUser(harness: Harness, name: ScramMechanism, iterations = 4096, accountId?: string): Promise<void> {
  const keys = scramKeys(name, await saltPassword(name, 'secret', { salt, iterations }))
  harness.cluster.replay([kinds.scramCredentials.record('alice', name, { salt, iterations, accountId, ...keys })])
}

const versions = { clientSoftwareName: 'test', clientSoftwareVersion: '1' }
const topicNames = async (client: TestClient): Promise<unknown> =>
  (await client.call(MetadataApi, 12, { topics: null })).topics.map(({ name }) => name)

describe('a client', () => {
  test('logs in with PLAIN after sending ApiVersions twice', async () => {
    const { harness, connect } = await start()
    harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const client = await connect()
    await client.call(ApiVersionsApi, 0, versions)
    await client.call(ApiVersionsApi, 3, versions)
    expect(await handshake(client, 'PLAIN')).toEqual({
      errorCode: 0,
      mechanisms: ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512']
    })
    expect(await authenticate(client, '\0alice\0secret')).toMatchObject({ errorCode: 0, sessionLifetimeMs: 0 })
    expect(await topicNames(client)).toEqual(['flights'])
    // The login lasts for the lifetime of the connection.
    expect(await handshake(client, 'PLAIN')).toMatchObject({ errorCode: ErrorCode.ILLEGAL_SASL_STATE })
    expect(await topicNames(client)).toEqual(['flights'])
  })

  test.each(['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const)('logs in with %s and verifies the server', async (name) => {
    const { harness, connect } = await start()
    const client = await connect()
    await addUser(harness, name)
    const { errorCode, authBytes } = await scramLogin(client, { mechanism: name, user: 'alice', password: 'secret' })
    expect([errorCode, authBytes.toString()]).toEqual([0, expect.stringMatching(/^v=.{44}/)])
    expect(await topicNames(client)).toEqual([])
  })

  test('logs in with raw tokens, as clients did before SaslAuthenticate', async () => {
    const { connect } = await start()
    const client = await connect()
    await client.call(SaslHandshakeApi, 0, { mechanism: 'PLAIN' })
    client.received.length = 0
    const token = Buffer.from('\0alice\0secret')
    client.socket.write(Buffer.concat([Buffer.from([0, 0, 0, token.length]), token]))
    while (client.received.length === 0) await new Promise(setImmediate)
    expect(Buffer.concat(client.received)).toEqual(Buffer.alloc(4))
  })

  test('can try a second mechanism after the first is rejected, but cannot try a third', async () => {
    const { connect } = await start({ mechanisms: [mechanism('PLAIN')] })
    const client = await connect()
    const refused = { errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms: ['PLAIN'] }
    expect(await handshake(client, 'GSSAPI')).toEqual(refused)
    expect(await handshake(client, 'PLAIN')).toMatchObject({ errorCode: 0 })
    const other = await connect()
    await handshake(other, 'GSSAPI')
    expect(await handshake(other, 'OAUTHBEARER')).toEqual(refused)
    await other.untilClosed()
  })
})

describe('failed logins', () => {
  const wrong = (name: string): string =>
    `Authentication failed: The user name or the password is wrong, or the user has no ${name} credentials`

  test.each([
    ['a wrong password', '\0alice\0guess', wrong('PLAIN')],
    ['an unknown user', '\0mallory\0secret', wrong('PLAIN')],
    ['a user who impersonates another user (CVE-2017-12610)', 'root\0alice\0secret', 'authorization id'],
    ['a message with too many parts', '\0alice\0secret\0', 'Invalid PLAIN message']
  ])('PLAIN rejects %s', async (_, message, says) => {
    const { harness, connect } = await start()
    const client = await connect()
    await handshake(client, 'PLAIN')
    const { errorCode, errorMessage } = await authenticate(client, message)
    expect(errorCode).toBe(ErrorCode.SASL_AUTHENTICATION_FAILED)
    expect(errorMessage).toContain(says)
    await client.untilClosed()
    expect(harness.logger.lines.join()).toContain('could not log in')
    expect(harness.logger.lines.join()).not.toMatch(/secret|guess/)
  })

  test('a failed login is written to the audit log even if the client does not wait for the response', async () => {
    const lines: object[] = []
    const warn = (fields: object): void => void lines.push(fields)
    const logger: Logger = { ...silentLogger, warn, child: () => logger }
    const { connect } = await start({ failureDelayMs: 60_000 }, { loggers: new LoggerTree(logger, 'INFO') })
    const client = await connect()
    await handshake(client, 'PLAIN')
    client.socket.write(client.frame(SaslAuthenticateApi, 2, { authBytes: Buffer.from('\0alice\0guess') }))
    while (lines.length === 0) await new Promise(setImmediate)
    client.close()
    const who = { principal: 'User:alice', address: '127.0.0.1', port: expect.any(Number), listener: 'PLAINTEXT' }
    expect(lines).toEqual([{ ...who, operation: 'LogIn', resource: 'listener PLAINTEXT', outcome: 'refused' }])
  })

  test('SCRAM rejects an unknown user in the same way as a wrong password', async () => {
    const { harness, connect } = await start()
    await addUser(harness, 'SCRAM-SHA-512', 8192)
    const login = { mechanism: 'SCRAM-SHA-512', password: 'guess' } as const
    const known = await scramLogin(await connect(), { ...login, user: 'alice' })
    const unknown = await scramLogin(await connect(), { ...login, user: 'mallory' })
    expect(unknown.errorMessage).toBe(wrong('SCRAM-SHA-512'))
    expect({ ...known, first: '' }).toEqual({ ...unknown, first: '' })
    const again = await scramLogin(await connect(), { ...login, user: 'mallory' })
    const challenge = (first: string): string => first.slice(first.indexOf(',s='))
    expect(challenge(again.first)).toBe(challenge(unknown.first))
    expect(unknown.first).toMatch(/,i=8192$/)
  })

  test.each([
    ['a replayed login (CVE-2024-56128)', { nonce: 'clientnoncerecorded' }, 'The nonce belongs to a different login'],
    ['a different channel binding', { header: 'y,,' }, 'The channel binding does not match']
  ])('SCRAM rejects %s', async (_, changed, says) => {
    const { harness, connect } = await start()
    await addUser(harness, 'SCRAM-SHA-256')
    const login = { mechanism: 'SCRAM-SHA-256', user: 'alice', password: 'secret' } as const
    const client = await connect()
    expect((await scramLogin(client, { ...login, ...changed })).errorMessage).toContain(says)
    await client.untilClosed()
  })

  test('a Metadata request before login fails with ILLEGAL_SASL_STATE and closes the connection', async () => {
    const { harness, connect } = await start()
    harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const client = await connect()
    const { brokers: known, topics } = await client.call(MetadataApi, 12, {
      topics: [{ name: 'flights', topicId: ZERO_TOPIC_ID }]
    })
    expect(known.map(({ nodeId }) => nodeId)).toEqual([1])
    expect(topics).toMatchObject([{ errorCode: ErrorCode.ILLEGAL_SASL_STATE, name: 'flights', partitions: [] }])
    await client.untilClosed()
    expect(harness.logger.lines.join()).toMatch(/sent Metadata without logging in: .*SCRAM-SHA-512/)
  })

  test('a SASL message is rejected if no mechanism has been selected yet', async () => {
    const { connect } = await start()
    const client = await connect()
    expect(await authenticate(client, '\0alice\0secret')).toMatchObject({ errorCode: ErrorCode.ILLEGAL_SASL_STATE })
    await client.untilClosed()
  })

  test('connection.failed.authentication.delay.ms: a failed login is reported only after the delay', async () => {
    const { connect } = await start({ failureDelayMs: 60 })
    const client = await connect()
    await handshake(client, 'PLAIN')
    const startMs = performance.now()
    await authenticate(client, '\0alice\0guess')
    expect(performance.now() - startMs).toBeGreaterThan(55)
  })

  test('sasl.server.max.receive.size: a message that is too large is rejected', async () => {
    const { harness, connect } = await start({ frameBytesMax: 100 })
    const client = await connect()
    client.socket.write(client.frame(SaslAuthenticateApi, 2, { authBytes: Buffer.alloc(200) }))
    await client.untilClosed()
    expect(harness.logger.lines.join()).toContain('the allowed size is 8 to 100 (sasl.server.max.receive.size)')
  })
})

test('a non-SASL listener rejects a login attempt but keeps serving the client', async () => {
  const harness = new Harness({ time: realTime })
  expect(await harness.call(SaslHandshakeApi, 1, { mechanism: 'PLAIN' })).toEqual({
    errorCode: ErrorCode.ILLEGAL_SASL_STATE,
    mechanisms: []
  })
  const { errorMessage } = await harness.call(SaslAuthenticateApi, 2, { authBytes: Buffer.alloc(0) })
  expect(errorMessage).toContain('set security.protocol=PLAINTEXT')
})

test("a removed user's connections are closed", async () => {
  const { harness, connect } = await start()
  const client = await connect()
  await addUser(harness, 'SCRAM-SHA-512')
  await scramLogin(client, { mechanism: 'SCRAM-SHA-512', user: 'alice', password: 'secret' })
  const other = await connect()
  await handshake(other, 'PLAIN')
  await authenticate(other, '\0alice\0secret')
  harness.cluster.replay([kinds.scramCredentials.record('alice', 'SCRAM-SHA-512', undefined)])
  await client.untilClosed()
  expect(await topicNames(other)).toEqual([])
})

test("a user's connections survive a password change, but are closed if one update removes and re-adds the user", async () => {
  const { harness, connect } = await start()
  const client = await connect()
  await addUser(harness, 'SCRAM-SHA-512', 4096, 'first')
  await scramLogin(client, { mechanism: 'SCRAM-SHA-512', user: 'alice', password: 'secret' })
  await addUser(harness, 'SCRAM-SHA-512', 4097, 'first')
  expect(await topicNames(client)).toEqual([])
  await addUser(harness, 'SCRAM-SHA-512', 4096, 'second')
  await client.untilClosed()
})

describe('an expiring login', () => {
  const withLifetime = { mechanisms: [mechanism('PLAIN', 1200), mechanism('SCRAM-SHA-256', 1200)] }

  test('connections.max.reauth.ms: a login expires and can be renewed by the same user', async () => {
    const { connect } = await start(withLifetime)
    const client = await connect()
    await handshake(client, 'PLAIN')
    expect(await authenticate(client, '\0alice\0secret')).toMatchObject({ sessionLifetimeMs: 1200 })
    expect(await handshake(client, 'PLAIN')).toMatchObject({ errorCode: ErrorCode.ILLEGAL_SASL_STATE })
    await new Promise((resolve) => setTimeout(resolve, 1050))
    expect(await handshake(client, 'PLAIN')).toMatchObject({ errorCode: 0 })
    expect(await topicNames(client)).toEqual([])
    expect(await authenticate(client, '\0alice\0secret')).toMatchObject({ errorCode: 0 })
    await new Promise((resolve) => setTimeout(resolve, 300))
    expect(await topicNames(client)).toEqual([])
    await new Promise((resolve) => setTimeout(resolve, 950))
    await client.call(MetadataApi, 12, { topics: [] })
    await client.untilClosed()
  })

  test('cannot be renewed with a different mechanism', async () => {
    const { connect } = await start(withLifetime)
    const client = await connect()
    await handshake(client, 'PLAIN')
    await authenticate(client, '\0alice\0secret')
    await new Promise((resolve) => setTimeout(resolve, 1050))
    await handshake(client, 'SCRAM-SHA-256')
    await client.untilClosed()
  })
})
