import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { type DerValue, derValues, firstValue, octetsOf, oidText } from './der.ts'
import { decrypt, macMatches } from './pkcs12-crypto.ts'
import { type Identity, identityOf, type StoreContent, type StorePasswords } from './store-content.ts'
import { StoreError } from './store-error.ts'

const Oid = {
  data: '1.2.840.113549.1.7.1',
  keyBag: '1.2.840.113549.1.12.10.1.1',
  encryptedKeyBag: '1.2.840.113549.1.12.10.1.2',
  certificateBag: '1.2.840.113549.1.12.10.1.3',
  /** Links a key to its certificate. */
  localKeyId: '1.2.840.113549.1.9.21',
  /** Java uses this attribute to mark a certificate as trusted, as opposed to just being part of a chain. */
  trusted: '2.16.840.1.113894.746875.1.1'
} as const

interface Bag {
  readonly type: string
  readonly value: DerValue
  readonly attributes: ReadonlySet<string>
}

const fieldsOf = ({ content }: DerValue): DerValue[] => derValues(content)

/**
 * Reads a PKCS12 store (RFC 7292), including stores from old JDKs that use encryption that OpenSSL rejects. Node could
 * open newer stores itself, but it would trust every certificate in them. Entries other than private keys and
 * certificates are ignored.
 */
export function readPkcs12Store(bytes: Buffer, passwords: StorePasswords): StoreContent {
  const bags = openBags(bytes, passwords.store)
  const keyBags = bags.filter(({ type }) => type === Oid.keyBag || type === Oid.encryptedKeyBag)
  const entries = bags
    .filter(({ type }) => type === Oid.certificateBag)
    .map(({ value, attributes }) => ({
      attributes,
      certificate: new X509Certificate(octetsOf(fieldsOf(fieldsOf(value)[1]!)[0]!))
    }))
  const certificates = entries.map(({ certificate }) => certificate)
  const identities = (): Identity[] => keyBags.flatMap((bag) => identityOf(openKey(bag, passwords), certificates) ?? [])
  const having = (attribute: string): X509Certificate[] =>
    entries.filter(({ attributes }) => attributes.has(attribute)).map(({ certificate }) => certificate)
  const marked = having(Oid.trusted)
  // Only Java tools set the "trusted" attribute on certificates. If a store contains no key and none of its
  // certificates are marked, all of its certificates are trusted.
  if (keyBags.length === 0) return { identities, trusted: marked.length > 0 ? marked : certificates }
  // As in Java, the leaf certificate of a key entry is trusted, but its issuers are not.
  const linked = having(Oid.localKeyId)
  return {
    identities,
    trusted: [...marked, ...(linked.length > 0 ? linked : identities().map(({ chain }) => chain[0]!))]
  }
}

function openBags(bytes: Buffer, password: string | undefined): Bag[] {
  const { content, macData } = openEnvelope(bytes)
  try {
    return fieldsOf(derValues(content)[0]!).flatMap((part) => bagsOf(part, password ?? ''))
  } catch (cause) {
    if (cause instanceof StoreError) throw cause
    // Verifying the MAC takes as long as decrypting the store, so verify it only to explain a failure.
    if (macData !== undefined && macMatches(macData, content, password ?? '') === true) {
      throw new StoreError('cannot be read, although its password is correct: convert it to PEM', { cause })
    }
    const why =
      password === undefined
        ? 'it requires a password, but none is set'
        : 'its password is wrong, or the file is damaged'
    throw new StoreError(`cannot be opened: ${why}`, { cause })
  }
}

function openEnvelope(bytes: Buffer): { readonly content: Buffer; readonly macData: DerValue | undefined } {
  try {
    const [, info, macData] = fieldsOf(firstValue(bytes))
    const [type, wrapped] = fieldsOf(info!)
    if (oidText(type!.content) !== Oid.data) throw new Error('unknown content type')
    return { content: octetsOf(fieldsOf(wrapped!)[0]!), macData }
  } catch (cause) {
    throw new StoreError('is incomplete, or is not a PEM, PKCS12 or JKS store', { cause })
  }
}

function bagsOf(part: DerValue, password: string): Bag[] {
  const [type, wrapped] = fieldsOf(part)
  const [content] = fieldsOf(wrapped!)
  const plain = oidText(type!.content) === Oid.data ? octetsOf(content!) : decryptPart(content!, password)
  return fieldsOf(firstValue(plain)).map((bag) => {
    const [bagType, value, attributes] = fieldsOf(bag)
    const ids = (attributes ? fieldsOf(attributes) : []).map((attribute) => oidText(fieldsOf(attribute)[0]!.content))
    return { type: oidText(bagType!.content), value: fieldsOf(value!)[0]!, attributes: new Set(ids) }
  })
}

function decryptPart(encryptedData: DerValue, password: string): Buffer {
  const [, algorithm, data] = fieldsOf(fieldsOf(encryptedData)[1]!)
  return decrypt(algorithm!, octetsOf(data!), password)
}

/** keytool ignores -keypass for PKCS12, so many configs set an ssl.key.password that does not match the key. */
function openKey({ type, value }: Bag, passwords: StorePasswords): KeyObject {
  const read = (key: Buffer): KeyObject => createPrivateKey({ key, format: 'der', type: 'pkcs8' })
  if (type === Oid.keyBag) return read(value.whole)
  const [algorithm, data] = fieldsOf(value)
  let cause: unknown
  for (const password of new Set([passwords.store ?? '', passwords.key ?? passwords.store ?? ''])) {
    try {
      return read(decrypt(algorithm!, octetsOf(data!), password))
    } catch (error) {
      if (error instanceof StoreError) throw error
      cause = error
    }
  }
  throw new StoreError('has a key that cannot be decrypted with ssl.keystore.password or ssl.key.password', { cause })
}
