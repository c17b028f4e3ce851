import { createPrivateKey, hash, X509Certificate } from 'node:crypto'
import { type KeyEntry, parseJks } from 'jks-js'
import { derValues, firstValue } from './der.ts'
import type { Identity, StoreContent, StorePasswords } from './store-content.ts'
import { StoreError } from './store-error.ts'

/** Reads a JKS store. As in Java, the store's integrity is not checked if no password is given. */
export function readJksStore(bytes: Buffer, passwords: StorePasswords): StoreContent {
  const entries = attempt('ssl.keystore.password or ssl.truststore.password', () =>
    parseJks(bytes, passwords.store ?? '')
  )
  const open = ({ protectedPrivateKey, chain }: KeyEntry): Identity => ({
    key: createPrivateKey({
      key: decryptKey(protectedPrivateKey, passwords.key ?? passwords.store ?? ''),
      format: 'der',
      type: 'pkcs8'
    }),
    chain: chain.map(({ value }) => new X509Certificate(value))
  })
  return {
    identities: () => entries.filter((entry) => 'chain' in entry).map(open),
    // As in Java, the leaf certificate of a key entry is trusted, but its issuers are not.
    trusted: entries.flatMap((entry) => {
      const certificate = 'chain' in entry ? entry.chain[0] : entry.cert
      return certificate === undefined ? [] : [new X509Certificate(certificate.value)]
    })
  }
}

const SHA1_BYTES = 20

/**
 * Reverses the JDK's key protection. The protected form has three parts: a salt, the key XORed with a chain of SHA-1
 * hashes, and a checksum. The library is not used, because it supports only RSA, DSA and EC keys.
 */
function decryptKey(protectedKey: Buffer, password: string): Buffer {
  const { content } = derValues(firstValue(protectedKey).content)[1]!
  const secret = Buffer.from(password, 'utf16le').swap16()
  const hashed = (bytes: Buffer): Buffer => hash('sha1', Buffer.concat([secret, bytes]), 'buffer')
  const key = Buffer.from(content.subarray(SHA1_BYTES, -SHA1_BYTES))
  let stream = content.subarray(0, SHA1_BYTES)
  for (let at = 0; at < key.length; at++) {
    if (at % SHA1_BYTES === 0) stream = hashed(stream)
    key[at]! ^= stream[at % SHA1_BYTES]!
  }
  if (!hashed(key).equals(content.subarray(-SHA1_BYTES)))
    throw new StoreError('cannot be opened: ssl.key.password is wrong')
  return key
}

/** The library reports a wrong password and a damaged file with the same error. */
function attempt<Value>(password: string, read: () => Value): Value {
  try {
    return read()
  } catch (cause) {
    throw new StoreError(`cannot be opened: ${password} is wrong, or the file is damaged`, { cause })
  }
}
