import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { parseBrokerConfig, readSaslSettings } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import type { SaslAuthenticateResponse } from '@gregor/protocol/messages/sasl-authenticate'
import { base64url, SignJWT, UnsecuredJWT } from 'jose'
import kafkajs from 'kafkajs'
import { CertificateAuthority } from '../../../../../test/support/brokers/certificates.ts'
import type { KafkaBroker } from '../../src/broker.ts'
import { Harness } from '../support/harness.ts'
import { realTime } from '../support/real-time.ts'
import { authenticate, handshake } from '../support/sasl-client.ts'
import { TestClient } from '../support/test-client.ts'
import { TokenProvider } from '../support/token-provider.ts'

let provider: TokenProvider
let stranger: TokenProvider
const clients: TestClient[] = []
const brokers: KafkaBroker[] = []

beforeAll(async () => {
  provider = await TokenProvider.start()
  stranger = await TokenProvider.start()
})
afterEach(async () => {
  for (const client of clients.splice(0)) client.close()
  await Promise.all(brokers.splice(0).map((broker) => broker.stop({ graceMs: 0 })))
})
afterAll(() => Promise.all([provider.stop(), stranger.stop()]))

async function start(keys: Readonly<Record<string, string>> = {}) {
  const prefix = 'sasl.oauthbearer.'
  const config = {
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    [`${prefix}jwks.endpoint.url`]: provider.url,
    [`${prefix}expected.issuer`]: 'https://provider.example',
    [`${prefix}expected.audience`]: 'other,kafka',
    ...keys
  }
  const { settings, problems } = readSaslSettings(
    parseBrokerConfig(new Map(Object.entries(config))).config,
    'PLAINTEXT'
  )
  expect(problems).toEqual([])
  const harness = new Harness({ sasl: { ...settings, failureDelayMs: 0 }, time: realTime, brokers: [] })
  const broker = harness.listen()
  brokers.push(broker)
  await broker.start()
  const { port } = broker.addresses[0]!
  harness.cluster.addBroker({ id: 1, host: '127.0.0.1', port })
  const logIn = async (token: string, user = ''): Promise<SaslAuthenticateResponse & { client: TestClient }> => {
    const client = await TestClient.connect(port)
    clients.push(client)
    await handshake(client, 'OAUTHBEARER')
    return { client, ...(await authenticate(client, `n,${user},\x01auth=Bearer ${token}\x01\x01`)) }
  }
  return { harness, port, logIn }
}

describe('a client with a token', () => {
  test('is served until the token expires', async () => {
    const { logIn } = await start()
    const exp = Date.now() / 1000 + 60
    const { client, errorMessage, sessionLifetimeMs } = await logIn(await provider.token({ exp }), 'a=alice')
    expect(errorMessage).toBeNull()
    expect(sessionLifetimeMs).toBeGreaterThan(0)
    expect(sessionLifetimeMs).toBeLessThanOrEqual(60_000)
    expect((await client.call(MetadataApi, 12, { topics: null })).topics).toEqual([])
  })

  test('must also re-authenticate within connections.max.reauth.ms', async () => {
    const { logIn } = await start({ 'connections.max.reauth.ms': '5000' })
    expect((await logIn(await provider.token())).sessionLifetimeMs).toBe(5000)
  })

  test('sasl.oauthbearer.clock.skew.seconds: the validity period of a token is extended at both ends by the allowed skew', async () => {
    const late = await provider.token({ exp: Date.now() / 1000 - 10 })
    const early = await provider.token({ nbf: Date.now() / 1000 + 10 })
    const tolerant = await start()
    expect((await tolerant.logIn(late)).sessionLifetimeMs).toBeGreaterThan(0)
    expect((await tolerant.logIn(early)).errorCode).toBe(ErrorCode.NONE)
    const strict = await start({ 'sasl.oauthbearer.clock.skew.seconds': '0' })
    expect((await strict.logIn(late)).errorMessage).toMatch(/The token expired 1\d s ago/)
    expect((await strict.logIn(early)).errorMessage).toMatch(/will not be valid for another \d+ s/)
  })

  test('sasl.oauthbearer.sub.claim.name: the user name comes from the configured claim', async () => {
    const { logIn } = await start({ 'sasl.oauthbearer.sub.claim.name': 'email' })
    const token = await provider.token({ sub: undefined, email: 'a@b.c' })
    expect((await logIn(token, 'a=a@b.c')).errorMessage).toBeNull()
    expect((await logIn(await provider.token())).errorMessage).toContain('The token has no email')
  })

  test('can log in with kafkajs, which shows the reason for a rejection', async () => {
    const { port } = await start()
    const connect = async (token: string): Promise<readonly string[]> => {
      const sasl = { mechanism: 'oauthbearer', oauthBearerProvider: () => Promise.resolve({ value: token }) } as const
      const kafka = new kafkajs.Kafka({
        brokers: [`127.0.0.1:${port}`],
        sasl,
        retry: { retries: 0 },
        logLevel: kafkajs.logLevel.NOTHING
      })
      const admin = kafka.admin()
      await admin.connect()
      const topics = await admin.listTopics()
      await admin.disconnect()
      return topics
    }
    expect(await connect(await provider.token())).toEqual([])
    await expect(connect(await provider.token({ aud: 'mail' }))).rejects.toThrow('audience is "mail"')
  })
})

describe('token validation', () => {
  const claims = { iss: 'https://provider.example', aud: 'kafka', sub: 'alice' }

  test.each<[string, () => Promise<string> | string, RegExp]>([
    [
      'that has no signature',
      () => new UnsecuredJWT(claims).setIssuedAt().setExpirationTime('1h').encode(),
      /signed with "none"/
    ],
    [
      'that is signed with the public key',
      async () =>
        new SignJWT(claims)
          .setIssuedAt()
          .setExpirationTime('1h')
          .setProtectedHeader({ alg: 'HS256', kid: 'first' })
          .sign(new TextEncoder().encode(await provider.published())),
      /signed with "HS256"/
    ],
    ['that never expires', () => provider.token({ exp: undefined }), /has no exp/],
    ['that has no issue time', () => provider.token({ iat: undefined }), /has no iat/],
    ['that has expired', () => provider.token({ exp: 1 }), /expired \d+ s ago/],
    ['that names no user', () => provider.token({ sub: ' ' }), /sub claim is not a valid user name/],
    ["that is signed with someone else's key", () => stranger.token(), /signature is invalid/],
    [
      'that is signed with an unknown key',
      () => provider.token({}, { kid: 'new' }),
      /at http:.*\/keys has no key with the id "new" for the algorithm "ES256"/
    ],
    [
      'that specifies its own key location',
      () => stranger.token({}, { jku: stranger.url, kid: 'strange' }),
      /no key with the id "strange"/
    ],
    [
      'that has been tampered with',
      async () => (await provider.token()).replace(/\..*\./, `.${base64url.encode('{}')}.`),
      /signature is invalid/
    ],
    ['that is not a JWT', () => 'opaque', /not a signed JWT/]
  ])('rejects a token %s', async (_, make, says) => {
    const { harness, logIn } = await start()
    const token = await make()
    const { client, errorCode, errorMessage } = await logIn(token)
    expect(errorCode).toBe(ErrorCode.SASL_AUTHENTICATION_FAILED)
    expect(errorMessage).toMatch(says)
    await client.untilClosed()
    expect(stranger.requests).toBe(0)
    expect(harness.logger.lines.join()).toMatch(/could not log in .*with OAUTHBEARER/)
    expect(harness.logger.lines.join()).not.toContain(token)
  })

  test('rejects a token that is presented by a different user', async () => {
    const { logIn } = await start()
    expect((await logIn(await provider.token(), 'a=root')).errorMessage).toContain('authorization id')
  })

  test('sasl.oauthbearer.expected.issuer, sasl.oauthbearer.allow.unverified.issuer: rejects a token from another issuer', async () => {
    const token = await provider.token({ iss: 'https://other.example' })
    const { logIn } = await start()
    expect((await logIn(token)).errorMessage).toContain(
      `The token's issuer is "https://other.example", but "https://provider.example" is expected`
    )
    const open = { 'sasl.oauthbearer.expected.issuer': '', 'sasl.oauthbearer.allow.unverified.issuer': 'true' }
    expect((await (await start(open)).logIn(token)).errorMessage).toBeNull()
  })

  test('sasl.oauthbearer.expected.audience, sasl.oauthbearer.allow.unverified.audience: rejects a token for another service', async () => {
    const token = await provider.token({ aud: ['mail', 'calendar'] })
    const { logIn } = await start()
    expect((await logIn(token)).errorMessage).toContain('is ["mail","calendar"], but ["other","kafka"] is expected')
    const open = { 'sasl.oauthbearer.expected.audience': '', 'sasl.oauthbearer.allow.unverified.audience': 'true' }
    expect((await (await start(open)).logIn(token)).errorMessage).toBeNull()
  })
})

describe("the identity provider's keys", () => {
  test('sasl.oauthbearer.jwks.endpoint.url: the keys can be read from a file, which is reloaded when a new key id appears', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'gregor-keys-'))
    try {
      const file = join(directory, 'keys.json')
      writeFileSync(file, await provider.published())
      const { logIn } = await start({ 'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(file).href })
      expect((await logIn(await provider.token())).errorMessage).toBeNull()
      await provider.addKey('second')
      writeFileSync(file, await provider.published())
      expect((await logIn(await provider.token())).errorMessage).toBeNull()
    } finally {
      rmSync(directory, { recursive: true })
    }
  })

  test("are loaded over TLS using the trust store in the login module's options", async () => {
    const authority = new CertificateAuthority()
    const secured = await TokenProvider.start(authority.issue('/CN=provider'))
    try {
      const url = { 'sasl.oauthbearer.jwks.endpoint.url': secured.url }
      const unknown = await start(url)
      expect((await unknown.logIn(await secured.token())).errorMessage).toContain('certificate')
      const module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule'
      const jaas = `${module} required ssl.truststore.location="${authority.file}";`
      const { logIn } = await start({ ...url, 'listener.name.plaintext.oauthbearer.sasl.jaas.config': jaas })
      expect((await logIn(await secured.token())).errorMessage).toBeNull()
    } finally {
      await secured.stop()
      authority.remove()
    }
  })

  test('are tried one by one if the token has no key id', async () => {
    await provider.addKey('another')
    const { logIn } = await start()
    expect((await logIn(await provider.token({}, { kid: undefined }))).errorMessage).toBeNull()
    expect((await logIn(await stranger.token({}, { kid: undefined }))).errorMessage).toContain('signature')
  })

  test('are not required at startup, but the broker logs a message if the provider is down', async () => {
    const gone = await TokenProvider.start()
    const { url } = gone
    await gone.stop()
    const { logIn } = await start({ 'sasl.oauthbearer.jwks.endpoint.url': url })
    expect((await logIn(await provider.token())).errorMessage).toMatch(/provider's keys cannot be read: .*ECONN/)
  })
})
