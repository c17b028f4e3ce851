import { randomUuid } from '@gregor/base'
import {
  type DelegationToken,
  kinds,
  ownsOrRenews,
  principalParts,
  principalText,
  tokenByHmac,
  tokenHmac
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type {
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponseInput
} from '@gregor/protocol/messages/create-delegation-token'
import type {
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponseInput
} from '@gregor/protocol/messages/expire-delegation-token'
import type {
  RenewDelegationTokenRequest,
  RenewDelegationTokenResponseInput
} from '@gregor/protocol/messages/renew-delegation-token'
import type { Operation, Outcome, RequestOrigin } from '../outcome.ts'
import type { ControllerState } from '../state.ts'

const NEVER = -1

/** The first version whose response includes the token requester. */
const REQUESTER_VERSION = 3

/** CreateDelegationToken (38): creates a token for the client or, if allowed, for another principal (KIP-373). */
export function createDelegationToken(
  { ownerPrincipalType, ownerPrincipalName, renewers, maxLifetimeMs }: CreateDelegationTokenRequest,
  { principal: requester, requestId }: RequestOrigin,
  version: number
): Operation<CreateDelegationTokenResponseInput> {
  return ({ config: { values } }, { wallMs: nowMs, random }) => {
    const forOther = ownerPrincipalName !== null && ownerPrincipalName !== ''
    const owner = forOther ? principalText(ownerPrincipalType ?? '', ownerPrincipalName) : requester
    const principals = {
      ...partsOf(owner, 'principal'),
      ...(version >= REQUESTER_VERSION && partsOf(requester, 'tokenRequesterPrincipal'))
    }
    const fail = (errorCode: number): Outcome<CreateDelegationTokenResponseInput> => ({
      records: [],
      response: { ...principals, ...nothing, errorCode }
    })
    const secret = values['delegation.token.secret.key']
    if (secret === undefined) return fail(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED)
    const types = [...renewers.map(({ principalType }) => principalType), ...(forOther ? [ownerPrincipalType] : [])]
    if (types.some((type) => type !== 'User')) return fail(ErrorCode.INVALID_PRINCIPAL_TYPE)
    const lifetimeMsMax = values['delegation.token.max.lifetime.ms']
    const maxMs = nowMs + (maxLifetimeMs > 0 ? Math.min(maxLifetimeMs, lifetimeMsMax) : lifetimeMsMax)
    const token: DelegationToken = {
      // Use the request id, so that a retry creates the same token.
      id: requestId ?? randomUuid(random),
      owner,
      requester,
      renewers: renewers.map(({ principalType, principalName }) => principalText(principalType, principalName)),
      issuedMs: nowMs,
      expiryMs: Math.min(maxMs, nowMs + values['delegation.token.expiry.time.ms']),
      maxMs
    }
    const response = {
      ...principals,
      errorCode: ErrorCode.NONE,
      issueTimestampMs: nowMs,
      expiryTimestampMs: token.expiryMs,
      maxTimestampMs: maxMs,
      tokenId: token.id,
      hmac: tokenHmac(secret, token.id)
    }
    return { records: [kinds.delegationTokens.record(token.id, token)], response }
  }
}

/** RenewDelegationToken (39). */
export function renewDelegationToken(
  { hmac, renewPeriodMs }: RenewDelegationTokenRequest,
  { principal }: RequestOrigin
): Operation<RenewDelegationTokenResponseInput> {
  return (state, { wallMs: nowMs }) => {
    const token = usableToken(state, { hmac, principal, nowMs })
    if (typeof token === 'number') return expiryError(token)
    const usualMs = state.config.values['delegation.token.expiry.time.ms']
    return expireAt(token, nowMs + (renewPeriodMs > 0 ? Math.min(renewPeriodMs, usualMs) : usualMs))
  }
}

/** ExpireDelegationToken (40): a negative period expires the token immediately. */
export function expireDelegationToken(
  { hmac, expiryTimePeriodMs }: ExpireDelegationTokenRequest,
  { principal }: RequestOrigin
): Operation<ExpireDelegationTokenResponseInput> {
  return (state, { wallMs: nowMs }) => {
    const token = usableToken(state, { hmac, principal, nowMs })
    if (typeof token === 'number') return expiryError(token)
    if (expiryTimePeriodMs >= 0) return expireAt(token, nowMs + expiryTimePeriodMs)
    return {
      records: [kinds.delegationTokens.record(token.id, undefined)],
      response: { errorCode: ErrorCode.NONE, expiryTimestampMs: nowMs }
    }
  }
}

/** Returns the token that has this HMAC, or an error code that explains why the client cannot change the token. */
function usableToken(
  { image, config }: ControllerState,
  { hmac, principal, nowMs }: { readonly hmac: Buffer; readonly principal: string; readonly nowMs: number }
): DelegationToken | number {
  const secret = config.values['delegation.token.secret.key']
  if (secret === undefined) return ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED
  const token = tokenByHmac(image.delegationTokens.values(), secret, hmac)
  if (token === undefined) return ErrorCode.DELEGATION_TOKEN_NOT_FOUND
  if (!ownsOrRenews(token, principal)) return ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH
  return token.expiryMs < nowMs ? ErrorCode.DELEGATION_TOKEN_EXPIRED : token
}

type ExpiryResponse = RenewDelegationTokenResponseInput & ExpireDelegationTokenResponseInput

const expiryError = (errorCode: number): Outcome<ExpiryResponse> => ({
  records: [],
  response: { errorCode, expiryTimestampMs: 0 }
})

function expireAt(token: DelegationToken, atMs: number): Outcome<ExpiryResponse> {
  const expiryMs = Math.min(token.maxMs, atMs)
  return {
    records: [kinds.delegationTokens.record(token.id, { ...token, expiryMs })],
    response: { errorCode: ErrorCode.NONE, expiryTimestampMs: expiryMs }
  }
}

const nothing = {
  issueTimestampMs: NEVER,
  expiryTimestampMs: NEVER,
  maxTimestampMs: NEVER,
  tokenId: '',
  hmac: Buffer.alloc(0)
}

/** Splits a principal into the two fields of a response. */
function partsOf<Prefix extends string>(principal: string, prefix: Prefix) {
  const { type, name } = principalParts(principal)
  const parts = { [`${prefix}Type`]: type, [`${prefix}Name`]: name }
  return parts as Readonly<Record<`${Prefix}Type` | `${Prefix}Name`, string>>
}
