import type { KeyObject, X509Certificate } from 'node:crypto'

/** A private key and its certificate chain, leaf certificate first. */
export interface Identity {
  readonly key: KeyObject
  readonly chain: readonly X509Certificate[]
}

export interface StorePasswords {
  readonly store: string | undefined
  /** The private key's password, if it differs from the store's. */
  readonly key: string | undefined
}

export interface StoreContent {
  /** Returns the private keys. They are decrypted lazily, because a trust store does not need them. */
  readonly identities: () => readonly Identity[]
  readonly trusted: readonly X509Certificate[]
}

/**
 * Builds a key's certificate chain from an unordered list, ignoring unrelated certificates. Returns undefined if no
 * certificate matches the key.
 */
export function identityOf(key: KeyObject, certificates: readonly X509Certificate[]): Identity | undefined {
  const own = certificates.find((certificate) => certificate.checkPrivateKey(key))
  if (own === undefined) return undefined
  const chain = [own]
  for (let last: X509Certificate | undefined = own; last !== undefined;) {
    const below: X509Certificate = last
    last = certificates.find((candidate) => !chain.includes(candidate) && below.checkIssued(candidate))
    if (last !== undefined) chain.push(last)
  }
  return { key, chain }
}
