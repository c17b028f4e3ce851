import { createHash, createHmac, pbkdf2, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'

/** Kafka's SCRAM mechanisms, with the codes used in requests (KIP-554). */
export const scramMechanisms = {
  'SCRAM-SHA-256': { code: 1, digest: 'sha256', bytes: 32 },
  'SCRAM-SHA-512': { code: 2, digest: 'sha512', bytes: 64 }
} as const

export type ScramMechanism = keyof typeof scramMechanisms

export const isScramMechanism = (name: string): name is ScramMechanism => Object.hasOwn(scramMechanisms, name)

export const scramMechanismNames: readonly ScramMechanism[] = Object.keys(scramMechanisms).filter(isScramMechanism)

/** Returns undefined for an unknown code. */
export function scramMechanismOf(code: number): ScramMechanism | undefined {
  return scramMechanismNames.find((name) => scramMechanisms[name].code === code)
}

/** The iteration counts that Kafka allows, and the default that its tools use. */
export const scramIterations = { min: 4096, max: 16_384, default: 4096 } as const

/**
 * The keys that a server stores instead of a password. They can be used to verify the password, but not to log in to
 * another server (RFC 5802, 3).
 */
export interface ScramKeys {
  readonly storedKey: Buffer
  readonly serverKey: Buffer
}

export interface ScramCredential extends ScramKeys {
  readonly salt: Buffer
  readonly iterations: number
}

export const SALT_RANDOM_BYTES = 17

/** Formats a salt as digits and letters, as Kafka's tools do, so that it does not reveal which tool created it. */
export function scramSalt(random: Uint8Array): Buffer {
  const number = BigInt(`0x${Buffer.from(random).toString('hex')}`)
  return Buffer.from(BigInt.asUintN(130, number).toString(36))
}

const derive = promisify(pbkdf2)

/** Computes SaltedPassword from RFC 5802. This takes a few milliseconds and runs on the thread pool. */
export function saltPassword(
  mechanism: ScramMechanism,
  password: string,
  { salt, iterations }: Pick<ScramCredential, 'salt' | 'iterations'>
): Promise<Buffer> {
  const { digest, bytes } = scramMechanisms[mechanism]
  return derive(password, salt, iterations, bytes, digest)
}

export function scramKeys(mechanism: ScramMechanism, saltedPassword: Buffer): ScramKeys {
  return {
    storedKey: hash(mechanism, hmac(mechanism, saltedPassword, 'Client Key')),
    serverKey: hmac(mechanism, saltedPassword, 'Server Key')
  }
}

/** Computes the client's proof that it knows the password, and the signature that it expects from the server. */
export function scramProof(
  mechanism: ScramMechanism,
  saltedPassword: Buffer,
  authMessage: string
): { readonly proof: Buffer; readonly serverSignature: Buffer } {
  const clientKey = hmac(mechanism, saltedPassword, 'Client Key')
  const { storedKey, serverKey } = scramKeys(mechanism, saltedPassword)
  return {
    proof: xor(clientKey, hmac(mechanism, storedKey, authMessage)),
    serverSignature: scramServerSignature(mechanism, serverKey, authMessage)
  }
}

export function isScramProof(
  mechanism: ScramMechanism,
  storedKey: Buffer,
  { authMessage, proof }: { readonly authMessage: string; readonly proof: Buffer }
): boolean {
  const signature = hmac(mechanism, storedKey, authMessage)
  return proof.length === signature.length && timingSafeEqual(hash(mechanism, xor(proof, signature)), storedKey)
}

export function scramServerSignature(mechanism: ScramMechanism, serverKey: Buffer, authMessage: string): Buffer {
  return hmac(mechanism, serverKey, authMessage)
}

function hmac(mechanism: ScramMechanism, key: Buffer, text: string): Buffer {
  return createHmac(scramMechanisms[mechanism].digest, key).update(text).digest()
}

function hash(mechanism: ScramMechanism, bytes: Buffer): Buffer {
  return createHash(scramMechanisms[mechanism].digest).update(bytes).digest()
}

function xor(one: Buffer, other: Buffer): Buffer {
  return Buffer.from(one.map((byte, index) => byte ^ other[index]!))
}
