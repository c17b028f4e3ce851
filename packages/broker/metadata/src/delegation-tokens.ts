import { createHmac } from 'node:crypto'
import type { ConfigurationsImage } from '@gregor/config'
import type { ConfigRecord } from './records.ts'

/** Tokens are stored as configs of a resource type that Kafka does not have: versions that know nothing of them keep them so. */
export const TOKEN_RESOURCE_TYPE = 1_004
const key = 'token'

/** With a token, a program logs in for its owner (KIP-48). Principals have Kafka's form: type and name. */
export interface DelegationToken {
  readonly id: string
  readonly owner: string
  /** Who has asked for it (KIP-373). */
  readonly requester: string
  /** Who may renew it besides the owner. */
  readonly renewers: readonly string[]
  readonly issuedMs: number
  readonly expiryMs: number
  /** It cannot be renewed beyond this time. */
  readonly maxMs: number
}

type Configs = Pick<ConfigurationsImage, 'configOverrides' | 'configResources'>

/** Adds or replaces a token. */
export function tokenRecord({ id, ...token }: DelegationToken): ConfigRecord {
  return { type: 'config', resourceType: TOKEN_RESOURCE_TYPE, resourceName: id, key, value: JSON.stringify(token) }
}

export function removeTokenRecord(id: string): ConfigRecord {
  return { type: 'config', resourceType: TOKEN_RESOURCE_TYPE, resourceName: id, key, value: undefined }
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

/** Whether a principal may renew and end a token. */
export const ownsOrRenews = (
  { owner, renewers }: Pick<DelegationToken, 'owner' | 'renewers'>,
  principal: string
): boolean => principal === owner || renewers.includes(principal)

/** The password of a token; `secret` is `delegation.token.secret.key`. */
export const tokenHmac = (secret: string, id: string): Buffer => createHmac('sha512', secret).update(id).digest()

/** Requests name a token by its password. */
export const tokenByHmac = (image: Configs, secret: string, hmac: Buffer): DelegationToken | undefined =>
  delegationTokens(image).find(({ id }) => tokenHmac(secret, id).equals(hmac))
