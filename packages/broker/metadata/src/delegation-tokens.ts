import { createHmac } from 'node:crypto'
import type { ConfigurationsImage } from '@gregor/config'
import { type ConfigRecord, configRecord } from './records.ts'

/** Tokens are stored as configs of a non-Kafka resource type, so that earlier versions preserve them. */
export const TOKEN_RESOURCE_TYPE = 1_004
const key = 'token'

/** Lets an application authenticate as the token's owner (KIP-48). Principals have the form `type:name`. */
export interface DelegationToken {
  readonly id: string
  readonly owner: string
  /** The principal that requested the token (KIP-373). */
  readonly requester: string
  /** The principals that may renew the token, in addition to the owner. */
  readonly renewers: readonly string[]
  readonly issuedMs: number
  readonly expiryMs: number
  /** The token cannot be renewed beyond this time. */
  readonly maxMs: number
}

type Configs = Pick<ConfigurationsImage, 'configOverrides' | 'configResources'>

export function tokenRecord({ id, ...token }: DelegationToken): ConfigRecord {
  return configRecord(TOKEN_RESOURCE_TYPE, id, key, JSON.stringify(token))
}

export function removeTokenRecord(id: string): ConfigRecord {
  return configRecord(TOKEN_RESOURCE_TYPE, id, key, undefined)
}

export function delegationToken(image: Pick<Configs, 'configOverrides'>, id: string): DelegationToken | undefined {
  const text = image.configOverrides(TOKEN_RESOURCE_TYPE, id).get(key)
  return text === undefined ? undefined : { id, ...(JSON.parse(text) as Omit<DelegationToken, 'id'>) }
}

export function delegationTokens(image: Configs): DelegationToken[] {
  return [...image.configResources()].flatMap(({ type, name }) =>
    type === TOKEN_RESOURCE_TYPE ? (delegationToken(image, name) ?? []) : []
  )
}

export const ownsOrRenews = (
  { owner, renewers }: Pick<DelegationToken, 'owner' | 'renewers'>,
  principal: string
): boolean => principal === owner || renewers.includes(principal)

/** Returns a token's password. `secret` is the value of `delegation.token.secret.key`. */
export const tokenHmac = (secret: string, id: string): Buffer => createHmac('sha512', secret).update(id).digest()

/** Finds a token by its HMAC. Requests use the HMAC to identify a token. */
export const tokenByHmac = (image: Configs, secret: string, hmac: Buffer): DelegationToken | undefined =>
  delegationTokens(image).find(({ id }) => tokenHmac(secret, id).equals(hmac))
