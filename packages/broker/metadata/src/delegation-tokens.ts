import { createHmac } from 'node:crypto'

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

export const ownsOrRenews = (
  { owner, renewers }: Pick<DelegationToken, 'owner' | 'renewers'>,
  principal: string
): boolean => principal === owner || renewers.includes(principal)

/** Returns a token's password. `secret` is the value of `delegation.token.secret.key`. */
export const tokenHmac = (secret: string, id: string): Buffer => createHmac('sha512', secret).update(id).digest()

/** Finds a token by its HMAC. Requests use the HMAC to identify a token. */
export const tokenByHmac = (
  tokens: readonly DelegationToken[],
  secret: string,
  hmac: Buffer
): DelegationToken | undefined => tokens.find(({ id }) => tokenHmac(secret, id).equals(hmac))
