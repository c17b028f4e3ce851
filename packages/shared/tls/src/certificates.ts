import type { X509Certificate } from 'node:crypto'
import { resolve } from 'node:path'
import { asError } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import { readPemStore } from './pem-store.ts'
import type { Identity, StoreContent, StorePasswords } from './store-content.ts'
import { StoreError } from './store-error.ts'

/** Kafka's config keys for the locations of private keys and certificates. Clients use the same config keys. */
export const storeKeys = [
  'ssl.key.password',
  'ssl.keystore.certificate.chain',
  'ssl.keystore.key',
  'ssl.keystore.location',
  'ssl.keystore.password',
  'ssl.truststore.certificates',
  'ssl.truststore.location',
  'ssl.truststore.password'
] as const

export type StoreValues = Pick<BrokerConfigValues, (typeof storeKeys)[number]>

export interface Certificates {
  /** The private key and its certificate chain. Undefined if no key store is configured. */
  readonly own: Identity | undefined
  /** The trusted certificates. Undefined if no trust store is configured. */
  readonly trusted: readonly X509Certificate[] | undefined
}

export type ReadFile = (path: string) => Promise<Buffer>

/** An empty value is treated as unset. */
const given = (values: StoreValues, key: keyof StoreValues): string | undefined =>
  values[key] === '' ? undefined : values[key]

export function storeFiles(values: StoreValues): string[] {
  const paths = [given(values, 'ssl.keystore.location'), given(values, 'ssl.truststore.location')]
  return paths.filter((path) => path !== undefined).map((path) => resolve(path))
}

/** Rejects with a StoreError that explains what to fix. */
export async function loadCertificates(values: StoreValues, readFile: ReadFile): Promise<Certificates> {
  return { own: await loadOwn(values, readFile), trusted: await loadTrusted(values, readFile) }
}

async function loadOwn(values: StoreValues, readFile: ReadFile): Promise<Identity | undefined> {
  const location = given(values, 'ssl.keystore.location')
  const key = given(values, 'ssl.keystore.key')
  const chain = given(values, 'ssl.keystore.certificate.chain')
  const passwords = { store: given(values, 'ssl.keystore.password'), key: given(values, 'ssl.key.password') }
  if (location !== undefined) {
    if (key !== undefined || chain !== undefined) throw both('ssl.keystore.location', 'ssl.keystore.key')
    return inStore(`ssl.keystore.location=${location}`, async () =>
      firstOf(await openStore(await readFile(resolve(location)), passwords))
    )
  }
  if (key === undefined && chain === undefined) return undefined
  if (key === undefined) throw new StoreError('ssl.keystore.certificate.chain also needs ssl.keystore.key')
  if (chain === undefined) throw new StoreError('ssl.keystore.key also needs ssl.keystore.certificate.chain')
  return inStore('ssl.keystore.key', async () => firstOf(readPemStore(`${key}\n${chain}`, passwords.key)))
}

async function loadTrusted(values: StoreValues, readFile: ReadFile): Promise<readonly X509Certificate[] | undefined> {
  const location = given(values, 'ssl.truststore.location')
  const text = given(values, 'ssl.truststore.certificates')
  const password = given(values, 'ssl.truststore.password')
  if (location !== undefined) {
    if (text !== undefined) throw both('ssl.truststore.location', 'ssl.truststore.certificates')
    return inStore(`ssl.truststore.location=${location}`, async () =>
      trustedIn(await openStore(await readFile(resolve(location)), { store: password, key: undefined }))
    )
  }
  if (text === undefined) return undefined
  return inStore('ssl.truststore.certificates', async () => trustedIn(readPemStore(text, undefined)))
}

const both = (one: string, other: string): StoreError =>
  new StoreError(`${one} and ${other} are both set: remove one of them`)

/** Java selects a suitable key for each client. Gregor always uses the first key. */
function firstOf(store: StoreContent): Identity {
  const [identity] = store.identities()
  if (identity !== undefined) return identity
  throw new StoreError("has no private key: a key store must contain this node's key and its certificates")
}

function trustedIn({ trusted }: StoreContent): readonly X509Certificate[] {
  if (trusted.length === 0) throw new StoreError('has no trusted certificate')
  return trusted
}

/** Prefixes error messages with the location of the store. */
async function inStore<Value>(place: string, read: () => Promise<Value>): Promise<Value> {
  try {
    return await read()
  } catch (error) {
    const { code, message } = asError(error) as NodeJS.ErrnoException
    const what = error instanceof StoreError ? message : `cannot be read: ${message}`
    throw new StoreError(`${place} ${code === 'ENOENT' ? 'does not exist' : what}`, { cause: error })
  }
}

const JKS_MAGIC = 0xfeedfeed
const JCEKS_MAGIC = 0xcececece
const SEQUENCE_TAG = 0x30

/** Detects the store type from the content. `ssl.keystore.type` is often wrong, because Java tolerates a mismatch. */
async function openStore(bytes: Buffer, passwords: StorePasswords): Promise<StoreContent> {
  const magic = bytes.length < 4 ? undefined : bytes.readUInt32BE(0)
  if (magic === JKS_MAGIC) return (await import('./jks-store.ts')).readJksStore(bytes, passwords)
  if (magic === JCEKS_MAGIC) {
    throw new StoreError('is a JCEKS store: convert it with keytool -importkeystore -deststoretype pkcs12')
  }
  if (bytes[0] === SEQUENCE_TAG) return (await import('./pkcs12-store.ts')).readPkcs12Store(bytes, passwords)
  const text = bytes.toString()
  if (!text.includes('-----BEGIN ')) throw new StoreError('is not a PEM, PKCS12 or JKS store')
  if (passwords.store !== undefined) {
    throw new StoreError("is a PEM file, which has no store password: use ssl.key.password for the key's password")
  }
  return readPemStore(text, passwords.key)
}
