import { afterEach, describe, expect, test } from '@jest/globals'
import { type DelegationToken, kinds, tokenHmac } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { AlterUserScramCredentialsApi } from '@gregor/protocol/messages/alter-user-scram-credentials'
import { CreateDelegationTokenApi } from '@gregor/protocol/messages/create-delegation-token'
import { DescribeDelegationTokenApi } from '@gregor/protocol/messages/describe-delegation-token'
import type { KafkaBroker } from '../../src/broker.ts'
import { authorizer } from '../support/acls.ts'
import { Harness } from '../support/harness.ts'
import { realTime } from '../support/real-time.ts'
import { authenticate, handshake, scramLogin } from '../support/sasl-client.ts'
import { TestClient } from '../support/test-client.ts'

const hourMs = 3_600_000
const id = 'aaaaaaaaaaaaaaaaaaaaaa'
const password = tokenHmac('key', id).toString('base64')
const byToken = { mechanism: 'SCRAM-SHA-256', user: id, password, byToken: true } as const

const token = (more: Partial<DelegationToken> = {}): DelegationToken => ({
  id,
  owner: 'User:alice',
  requester: 'User:alice',
  renewers: ['User:bob'],
  issuedMs: 1,
  expiryMs: Date.now() + hourMs,
  maxMs: Date.now() + hourMs,
  ...more
})

const clients: TestClient[] = []
const brokers: KafkaBroker[] = []
afterEach(async () => {
  for (const client of clients.splice(0)) client.close()
  await Promise.all(brokers.splice(0).map((broker) => broker.stop({ graceMs: 0 })))
})

async function start(config: Readonly<Record<string, string>> = { 'delegation.token.secret.key': 'key' }) {
  const accounts = new Map(['alice', 'bob', 'carol'].map((name) => [name, 'secret']))
  const sasl = {
    mechanisms: [
      { name: 'PLAIN', lifetimeMs: 0, accounts, own: undefined } as const,
      { name: 'SCRAM-SHA-256', lifetimeMs: 0, accounts: new Map<string, string>(), own: undefined } as const
    ],
    failureDelayMs: 0,
    frameBytesMax: 65_536
  }
  const harness = new Harness({ sasl, time: realTime, config })
  const broker = harness.listen()
  brokers.push(broker)
  await broker.start()
  const connect = async (user?: string): Promise<TestClient> => {
    const client = await TestClient.connect(broker.addresses[0]!.port)
    clients.push(client)
    if (user !== undefined) {
      await handshake(client, 'PLAIN')
      await authenticate(client, `\0${user}\0secret`)
    }
    return client
  }
  return { harness, connect }
}

const owners = { owners: null }

describe('a delegation token', () => {
  test('lets a client log in as the owner until the token expires', async () => {
    const { harness, connect } = await start()
    harness.cluster.replay([kinds.delegationTokens.record(token().id, token())])
    const { errorCode, sessionLifetimeMs } = await scramLogin(await connect(), byToken)
    expect(errorCode).toBe(0)
    expect(sessionLifetimeMs).toBeGreaterThan(0)
    expect(sessionLifetimeMs).toBeLessThanOrEqual(hourMs)
  })

  test.each([
    ['an unknown token', kinds.delegationTokens.record(id, undefined), {}],
    ['an expired token', kinds.delegationTokens.record(token({ expiryMs: 1 }).id, token({ expiryMs: 1 })), {}],
    ['a wrong password', kinds.delegationTokens.record(token().id, token()), { password: 'guess' }],
    ['a token id sent as a normal user name', kinds.delegationTokens.record(token().id, token()), { byToken: false }]
  ])('%s is rejected in the same way as a wrong password', async (_, record, changed) => {
    const { harness, connect } = await start()
    harness.cluster.replay([record])
    const { errorCode, errorMessage } = await scramLogin(await connect(), { ...byToken, ...changed })
    expect([errorCode, errorMessage]).toEqual([
      ErrorCode.SASL_AUTHENTICATION_FAILED,
      expect.stringContaining('The user name or the password is wrong')
    ])
  })

  test.each([
    ['is removed', kinds.delegationTokens.record(id, undefined)],
    [
      'has its lifetime shortened',
      kinds.delegationTokens.record(
        token({ expiryMs: Date.now() + hourMs / 2 }).id,
        token({ expiryMs: Date.now() + hourMs / 2 })
      )
    ]
  ])(
    'connections that use the token stay open when the token is renewed, but are closed when the token %s',
    async (_, record) => {
      const { harness, connect } = await start()
      harness.cluster.replay([kinds.delegationTokens.record(token().id, token())])
      const client = await connect()
      await scramLogin(client, byToken)
      harness.cluster.replay([
        kinds.delegationTokens.record(
          token({ expiryMs: Date.now() + 2 * hourMs }).id,
          token({ expiryMs: Date.now() + 2 * hourMs })
        )
      ])
      expect(await client.call(DescribeDelegationTokenApi, 3, owners)).toMatchObject({ tokens: [] })
      harness.cluster.replay([record])
      await client.untilClosed()
    }
  )

  test('cannot be used to create more tokens or to change users', async () => {
    const { harness, connect } = await start()
    harness.cluster.replay([kinds.delegationTokens.record(token().id, token())])
    const client = await connect()
    await scramLogin(client, byToken)
    const create = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [], maxLifetimeMs: -1 }
    const refused = { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED }
    expect(await client.call(CreateDelegationTokenApi, 3, create)).toMatchObject(refused)
    expect(await client.call(DescribeDelegationTokenApi, 3, owners)).toMatchObject(refused)
    const deletions = [{ name: 'alice', mechanism: 1 }]
    const { results } = await client.call(AlterUserScramCredentialsApi, 0, { deletions, upsertions: [] })
    expect(results).toMatchObject([{ user: 'alice', errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED }])
    expect(harness.logger.lines).not.toContain('A request failed')
  })

  test('is visible, including its password, to its owner, its renewers and authorized users', async () => {
    const { harness, connect } = await start({
      'delegation.token.secret.key': 'key',
      'authorizer.class.name': authorizer,
      'super.users': 'User:carol'
    })
    const other = token({ id: 'bbbbbbbbbbbbbbbbbbbbbb', owner: 'User:dan', requester: 'User:carol', renewers: [] })
    harness.cluster.replay([
      kinds.delegationTokens.record(token().id, token()),
      kinds.delegationTokens.record(other.id, other)
    ])
    const seenBy = async (user: string) => {
      const { tokens } = await (await connect(user)).call(DescribeDelegationTokenApi, 3, owners)
      return tokens.map(({ principalName, hmac }) => [principalName, hmac.toString('base64')])
    }
    expect(await seenBy('alice')).toEqual([['alice', password]])
    expect(await seenBy('bob')).toEqual([['alice', password]])
    expect((await seenBy('carol')).map(([owner]) => owner)).toEqual(['alice', 'dan'])
    const dans = { owners: [{ principalType: 'User', principalName: 'dan' }] }
    const { tokens } = await (await connect('carol')).call(DescribeDelegationTokenApi, 3, dans)
    expect(tokens).toMatchObject([{ principalName: 'dan', tokenRequesterPrincipalName: 'carol' }])
  })

  test('requires the cluster to have a secret key', async () => {
    const { connect } = await start({})
    const client = await connect()
    await handshake(client, 'SCRAM-SHA-256')
    const { errorMessage } = await authenticate(client, `n,,n=${id},r=nonce,tokenauth=true`)
    expect(errorMessage).toContain('delegation.token.secret.key')
    const response = await (await connect('alice')).call(DescribeDelegationTokenApi, 3, owners)
    expect(response.errorCode).toBe(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED)
  })
})
