import type { KeyObject, X509Certificate } from 'node:crypto'

/** A private key with the certificates that vouch for it: its own first, then that of each issuer. */
export interface Identity {
  readonly key: KeyObject
  readonly chain: readonly X509Certificate[]
}

export interface StorePasswords {
  readonly store: string | undefined
  /** That of the private key, if it has its own. */
  readonly key: string | undefined
}

/** What a store has, whatever its format. */
export interface StoreContent {
  /** Its private keys, which a store of trusted certificates need not open. */
  readonly identities: () => readonly Identity[]
  /** Certificates whose owners, and those whom they vouch for, are trusted. */
  readonly trusted: readonly X509Certificate[]
}

/** A private key with its certificates, which may come in any order and with others. Undefined when none fits the key. */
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
