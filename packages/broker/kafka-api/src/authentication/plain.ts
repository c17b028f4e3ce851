import { createHmac, timingSafeEqual } from 'node:crypto'
import { otherIdentity, refused, type SaslMechanism, type SaslStep, wrongCredentials } from './sasl-mechanism.ts'

/** PLAIN (RFC 4616): the client sends a user name and password. `accounts` maps user names to passwords. */
export function plainMechanism(options: {
  readonly accounts: ReadonlyMap<string, string>
  readonly lifetimeMs: number
  /** A random key. Passwords are compared by HMAC digest, so timing does not reveal their length or content. */
  readonly key: Uint8Array
}): SaslMechanism {
  const { key, lifetimeMs } = options
  const digest = (password: string): Buffer => createHmac('sha256', key).update(password).digest()
  const digests = new Map(Array.from(options.accounts, ([user, password]) => [user, digest(password)]))
  const nobody = Buffer.alloc(32)

  function logIn(message: Buffer): SaslStep {
    const [authorizationId, user, password, ...others] = message.toString().split('\0')
    if (authorizationId === undefined || user === undefined || password === undefined || others.length > 0) {
      return refused('Invalid PLAIN message: expected authorization id, user name and password, separated by NUL')
    }
    if (authorizationId !== '' && authorizationId !== user) return refused(otherIdentity, user)
    const known = digests.get(user)
    const right = timingSafeEqual(digest(password), known ?? nobody)
    if (known === undefined || !right) return refused(wrongCredentials('PLAIN'), user)
    return { type: 'authenticated', user, message: Buffer.alloc(0) }
  }

  return { name: 'PLAIN', lifetimeMs, begin: () => logIn }
}
