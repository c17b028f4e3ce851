import { createDecipheriv, createHmac, hash, pbkdf2Sync } from 'node:crypto'
import forge from 'node-forge'
import { type DerValue, derValues, integerOf, octetsOf, oidText } from './der.ts'
import { StoreError } from './store-error.ts'

/** The object identifiers for password-based encryption and integrity in PKCS12 (RFC 7292, RFC 8018). */
const pbes2 = '1.2.840.113549.1.5.13'
const pbkdf2 = '1.2.840.113549.1.5.12'

type Cipher = readonly [name: string, keyBytes: number]

const pbes2Ciphers: Readonly<Record<string, Cipher>> = {
  '2.16.840.1.101.3.4.1.2': ['aes-128-cbc', 16],
  '2.16.840.1.101.3.4.1.22': ['aes-192-cbc', 24],
  '2.16.840.1.101.3.4.1.42': ['aes-256-cbc', 32],
  '1.2.840.113549.3.7': ['des-ede3-cbc', 24]
}
/** Ciphers used by old JDKs and OpenSSL 1. */
const legacyCiphers: Readonly<Record<string, Cipher>> = {
  '1.2.840.113549.1.12.1.3': ['des-ede3-cbc', 24],
  '1.2.840.113549.1.12.1.4': ['des-ede-cbc', 16],
  '1.2.840.113549.1.12.1.5': ['rc2', 16],
  '1.2.840.113549.1.12.1.6': ['rc2', 5]
}
const hmacDigests: Readonly<Record<string, string>> = {
  '1.2.840.113549.2.7': 'sha1',
  '1.2.840.113549.2.8': 'sha224',
  '1.2.840.113549.2.9': 'sha256',
  '1.2.840.113549.2.10': 'sha384',
  '1.2.840.113549.2.11': 'sha512',
  '1.2.840.113549.2.12': 'sha512-224',
  '1.2.840.113549.2.13': 'sha512-256'
}

type Digest = readonly [name: string, blockBytes: number]

const sha1: Digest = ['sha1', 64]
const macDigests: Readonly<Record<string, Digest>> = {
  '1.3.14.3.2.26': sha1,
  '2.16.840.1.101.3.4.2.1': ['sha256', 64],
  '2.16.840.1.101.3.4.2.2': ['sha384', 128],
  '2.16.840.1.101.3.4.2.3': ['sha512', 128]
}

const SEQUENCE_TAG = 0x30
const Purpose = { key: 1, iv: 2, mac: 3 } as const

/** Throws a StoreError for an unknown algorithm. A wrong password usually throws too, but can produce garbage. */
export function decrypt(algorithm: DerValue, data: Buffer, password: string): Buffer {
  const [id, parameters] = derValues(algorithm.content)
  if (oidText(id!.content) === pbes2) return decryptPbes2(parameters!, data, password)
  const [name, keyBytes] = supported(legacyCiphers, id!)
  const [salt, iterations] = derValues(parameters!.content)
  const source = { password, salt: salt!.content, iterations: integerOf(iterations!), digest: sha1 }
  const [key, iv] = [deriveBytes(source, Purpose.key, keyBytes), deriveBytes(source, Purpose.iv, 8)]
  return name === 'rc2' ? decryptRc2(key, iv, data) : decipher(name, { key, iv }, data)
}

/** Whether the store's MAC matches the password. Returns undefined if the MAC algorithm is unknown. */
export function macMatches(macData: DerValue, content: Buffer, password: string): boolean | undefined {
  const [info, salt, iterations] = derValues(macData.content)
  const [algorithm, expected] = derValues(info!.content)
  const digest = macDigests[oidText(derValues(algorithm!.content)[0]!.content)]
  if (digest === undefined) return undefined
  const source = { password, salt: salt!.content, iterations: iterations ? integerOf(iterations) : 1, digest }
  const key = deriveBytes(source, Purpose.mac, expected!.content.length)
  return createHmac(digest[0], key).update(content).digest().equals(expected!.content)
}

function decryptPbes2(parameters: DerValue, data: Buffer, password: string): Buffer {
  const [derivation, encryption] = derValues(parameters.content).map(({ content }) => derValues(content))
  const [name, keyBytes] = supported(pbes2Ciphers, encryption![0]!)
  supported({ [pbkdf2]: true }, derivation![0]!)
  const [salt, iterations, ...optional] = derValues(derivation![1]!.content)
  const hmac = optional.find(({ tag }) => tag === SEQUENCE_TAG)
  const digest = hmac === undefined ? 'sha1' : supported(hmacDigests, derValues(hmac.content)[0]!)
  const key = pbkdf2Sync(password, salt!.content, integerOf(iterations!), keyBytes, digest)
  return decipher(name, { key, iv: octetsOf(encryption![1]!) }, data)
}

function supported<Value>(table: Readonly<Record<string, Value>>, id: DerValue): Value {
  const found = table[oidText(id.content)]
  if (found !== undefined) return found
  throw new StoreError(
    `is encrypted with an unsupported algorithm (${oidText(id.content)}): re-encrypt it with keytool -importkeystore, or convert it to PEM`
  )
}

function decipher(name: string, { key, iv }: { readonly key: Buffer; readonly iv: Buffer }, data: Buffer): Buffer {
  const cipher = createDecipheriv(name, key, iv)
  return Buffer.concat([cipher.update(data), cipher.final()])
}

/** Implemented here because OpenSSL 3 does not provide RC2. */
function decryptRc2(key: Buffer, iv: Buffer, data: Buffer): Buffer {
  const cipher = forge.rc2.createDecryptionCipher(key.toString('latin1'), key.length * 8)
  cipher.start(iv.toString('latin1'))
  cipher.update(forge.util.createBuffer(data.toString('latin1')))
  if (!cipher.finish()) throw new Error('bad padding')
  return Buffer.from(cipher.output.getBytes(), 'latin1')
}

interface KeySource {
  readonly password: string
  readonly salt: Buffer
  readonly iterations: number
  readonly digest: Digest
}

/** The key derivation of RFC 7292, appendix B.2, which Node does not expose. */
function deriveBytes({ password, salt, iterations, digest }: KeySource, purpose: number, length: number): Buffer {
  const [name, blockBytes] = digest
  const toBlocks = (bytes: Buffer): Buffer => Buffer.alloc(Math.ceil(bytes.length / blockBytes) * blockBytes, bytes)
  const input = Buffer.concat([toBlocks(salt), toBlocks(Buffer.from(`${password}\0`, 'utf16le').swap16())])
  let output = Buffer.alloc(0)
  while (output.length < length) {
    let bytes: Buffer = Buffer.concat([Buffer.alloc(blockBytes, purpose), input])
    for (let round = 0; round < iterations; round++) bytes = hash(name, bytes, 'buffer')
    output = Buffer.concat([output, bytes])
    // Treat each input block as a big-endian number, and add the repeated hash plus 1.
    for (let at = input.length - 1, carry = 0; at >= 0; at--) {
      const inBlock = at % blockBytes
      carry = (inBlock === blockBytes - 1 ? 1 : carry >> 8) + input[at]! + bytes[inBlock % bytes.length]!
      input[at] = carry
    }
  }
  return output.subarray(0, length)
}
