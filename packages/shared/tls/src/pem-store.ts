import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { type PemBlock, pemBlocks } from './pem.ts'
import { type Identity, identityOf, type StoreContent } from './store-content.ts'
import { StoreError } from './store-error.ts'

/** Reads PEM files as written by OpenSSL and Let's Encrypt. `keyPassword` decrypts an encrypted key. */
export function readPemStore(text: string, keyPassword: string | undefined): StoreContent {
  const blocks = pemBlocks(text)
  const keys = blocks.filter(({ label }) => label.endsWith('PRIVATE KEY'))
  const certificates = blocks
    .filter(({ label }) => label.endsWith('CERTIFICATE'))
    .map((block) => new X509Certificate(block.text))
  const open = (key: PemBlock): Identity => {
    const identity = identityOf(privateKey(key.text, keyPassword), certificates)
    if (identity !== undefined) return identity
    throw new StoreError(
      certificates.length === 0
        ? 'has a private key without a certificate: add the certificate chain, leaf certificate first'
        : 'has a private key that does not match its certificates: use the key for which the certificate was issued'
    )
  }
  return { identities: () => keys.map(open), trusted: certificates }
}

function privateKey(text: string, password: string | undefined): KeyObject {
  try {
    return createPrivateKey({ key: text, ...(password !== undefined && { passphrase: password }) })
  } catch (cause) {
    const encrypted = /ENCRYPTED/.test(text)
    if (!encrypted)
      throw new StoreError('has a private key that cannot be read: the supported formats are PKCS#8, PKCS#1 and SEC1', {
        cause
      })
    throw new StoreError(
      password === undefined
        ? 'has an encrypted key: set ssl.key.password'
        : 'has a key that cannot be decrypted because ssl.key.password is wrong',
      { cause }
    )
  }
}
