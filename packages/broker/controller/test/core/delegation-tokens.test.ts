import { describe, expect, test } from '@jest/globals'
import { tokenHmac } from '@gregor/metadata'
import { ErrorCode, Reader, Writer } from '@gregor/protocol'
import {
  CreateDelegationTokenApi,
  type CreateDelegationTokenRequest
} from '@gregor/protocol/messages/create-delegation-token'
import { adminOperations } from '../../src/core/admin/admin-operations.ts'
import {
  createDelegationToken,
  expireDelegationToken,
  renewDelegationToken
} from '../../src/core/admin/delegation-tokens.ts'
import { CoreHarness } from '../support/core-harness.ts'

const hourMs = 3_600_000
const dayMs = 24 * hourMs
const bob = { principalType: 'User', principalName: 'bob' }

class Tokens {
  readonly controller: CoreHarness

  constructor(configs: Readonly<Record<string, string>> = {}) {
    this.controller = new CoreHarness({ 'delegation.token.secret.key': 'secret', ...configs })
  }

  create(more: Partial<CreateDelegationTokenRequest> = {}, principal = 'User:alice') {
    const request = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [bob], maxLifetimeMs: -1, ...more }
    return this.controller.ask(createDelegationToken(request, { principal }, 3))
  }

  renew(hmac: Buffer, renewPeriodMs = -1, principal = 'User:alice') {
    return this.controller.ask(renewDelegationToken({ hmac, renewPeriodMs }, { principal }))
  }

  expire(hmac: Buffer, expiryTimePeriodMs = -1, principal = 'User:alice') {
    return this.controller.ask(expireDelegationToken({ hmac, expiryTimePeriodMs }, { principal }))
  }
}

describe('delegation tokens', () => {
  test('delegation.token.secret.key: HMACs are derived from the key, and tokens are disabled without it', () => {
    const tokens = new Tokens()
    const { tokenId, hmac, errorCode } = tokens.create()
    expect([errorCode, hmac]).toEqual([0, tokenHmac('secret', tokenId)])
    expect(tokens.controller.image.delegationTokens.get(tokenId)).toEqual({
      id: tokenId,
      owner: 'User:alice',
      requester: 'User:alice',
      renewers: ['User:bob'],
      issuedMs: 0,
      expiryMs: dayMs,
      maxMs: 7 * dayMs
    })
    const none = new CoreHarness()
    const request = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [], maxLifetimeMs: -1 }
    const refused = none.ask(createDelegationToken(request, { principal: 'User:alice' }, 3))
    expect(refused).toMatchObject({ errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, tokenId: '' })
  })

  test.each([1, 2, 3])('can be created with CreateDelegationToken v%i', (version) => {
    const { controller } = new Tokens()
    const writer = new Writer()
    CreateDelegationTokenApi.encodeRequest(writer, { renewers: [bob], maxLifetimeMs: -1 }, version)
    const admin = adminOperations.get(CreateDelegationTokenApi.key)!
    const { operation } = admin.decode(writer.toBuffer(), version, { principal: 'User:alice' })
    const response = admin.encode(controller.ask(operation), version)
    const { errorCode, hmac } = CreateDelegationTokenApi.decodeResponse(new Reader(response), version)
    expect([errorCode, hmac.length]).toEqual([0, 64])
  })

  test('delegation.token.max.lifetime.ms: no token can be renewed beyond its maximum lifetime', () => {
    const tokens = new Tokens({ 'delegation.token.max.lifetime.ms': String(36 * hourMs) })
    expect(tokens.create({ maxLifetimeMs: 9 * dayMs })).toMatchObject({ maxTimestampMs: 36 * hourMs })
    expect(tokens.create({ maxLifetimeMs: hourMs })).toMatchObject({
      maxTimestampMs: hourMs,
      expiryTimestampMs: hourMs
    })
    const { hmac } = tokens.create()
    tokens.controller.nowMs = 20 * hourMs
    expect(tokens.renew(hmac)).toEqual({ errorCode: 0, expiryTimestampMs: 36 * hourMs })
  })

  test('delegation.token.expiry.time.ms: a token expires unless it is renewed', () => {
    const tokens = new Tokens({ 'delegation.token.expiry.time.ms': String(2 * hourMs) })
    const { hmac } = tokens.create()
    tokens.controller.nowMs = hourMs
    expect(tokens.renew(hmac)).toEqual({ errorCode: 0, expiryTimestampMs: 3 * hourMs })
    expect(tokens.renew(hmac, hourMs, 'User:bob')).toEqual({ errorCode: 0, expiryTimestampMs: 2 * hourMs })
    tokens.controller.nowMs = 2 * hourMs + 1
    expect(tokens.renew(hmac)).toEqual({ errorCode: ErrorCode.DELEGATION_TOKEN_EXPIRED, expiryTimestampMs: 0 })
  })

  test('delegation.token.expiry.check.interval.ms: expired tokens are removed at this interval', () => {
    const tokens = new Tokens({ 'delegation.token.expiry.check.interval.ms': String(hourMs) })
    const { core, image } = tokens.controller
    tokens.controller.ask(core.tick())
    const { tokenId } = tokens.create({ maxLifetimeMs: hourMs / 2 })
    const later = tokens.create().tokenId
    tokens.controller.nowMs = hourMs - 1
    tokens.controller.ask(core.tick())
    expect(image.delegationTokens.get(tokenId)).toBeDefined()
    tokens.controller.nowMs = hourMs
    tokens.controller.ask(core.tick())
    expect(image.delegationTokens.values().map(({ id }) => id)).toEqual([later])
  })

  test('can only be changed by their owners and renewers', () => {
    const tokens = new Tokens()
    const { hmac } = tokens.create({ ownerPrincipalType: 'User', ownerPrincipalName: 'carol' })
    const refused = { errorCode: ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH, expiryTimestampMs: 0 }
    expect(tokens.renew(hmac)).toEqual(refused)
    expect(tokens.expire(hmac)).toEqual(refused)
    expect(tokens.expire(Buffer.alloc(64))).toMatchObject({ errorCode: ErrorCode.DELEGATION_TOKEN_NOT_FOUND })
    expect(tokens.expire(hmac, 5, 'User:bob')).toEqual({ errorCode: 0, expiryTimestampMs: 5 })
    expect(tokens.expire(hmac, -1, 'User:carol')).toEqual({ errorCode: 0, expiryTimestampMs: 0 })
    expect(tokens.controller.image.delegationTokens.values()).toEqual([])
  })

  test('can only be created for User principals', () => {
    const renewers = [{ principalType: 'Group', principalName: 'staff' }]
    expect(new Tokens().create({ renewers })).toMatchObject({ errorCode: ErrorCode.INVALID_PRINCIPAL_TYPE })
  })
})
