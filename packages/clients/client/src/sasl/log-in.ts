import { ErrorCode, isScramMechanism } from '@gregor/protocol'
import { SaslAuthenticateApi } from '@gregor/protocol/messages/sasl-authenticate'
import { SaslHandshakeApi } from '@gregor/protocol/messages/sasl-handshake'
import type { Address } from '../address.ts'
import { InvalidInputError, LoginError } from '../errors.ts'
import { checked } from '../checked.ts'
import type { Connection } from '../connection.ts'
import { logInByScram } from './scram-login.ts'

export interface PasswordLogin {
  readonly mechanism: string
  readonly user: string
  readonly password: string
}

/** A login with OAUTHBEARER (RFC 7628). */
export interface TokenLogin {
  readonly token: (broker: Address) => Promise<string>
  readonly extensions: ReadonlyMap<string, string>
}

export type SaslLogin = PasswordLogin | TokenLogin

type Channel = Pick<Connection, 'request' | 'address'>

/**
 * Authenticates a connection, and returns the session's lifetime in milliseconds, or 0 if the session does not expire.
 * `nonce` must be unique for each login.
 */
export async function logIn(connection: Channel, login: SaslLogin, nonce: string): Promise<number> {
  let lifetimeMs = 0
  const failure = 'user' in login ? `the login as ${login.user} failed` : 'the login with a token failed'
  const send = async (message: Buffer): Promise<Buffer> => {
    const response = await connection.request(SaslAuthenticateApi, { authBytes: message })
    checked(response.errorCode, failure, response.errorMessage)
    lifetimeMs = response.sessionLifetimeMs
    return response.authBytes
  }
  if ('token' in login) {
    const token = await login.token(connection.address)
    await selectMechanism(connection, 'OAUTHBEARER')
    const pairs = [['auth', `Bearer ${token}`], ...login.extensions].map(([name, value]) => `${name}=${value}\u0001`)
    // The broker responds with an empty message if it accepts the token. Any other response describes an error.
    const rejection = await send(Buffer.from(`n,,\u0001${pairs.join('')}\u0001`))
    if (rejection.length > 0) throw new LoginError(`${failure}: ${rejection.toString()}`)
    return lifetimeMs
  }
  const { mechanism, user, password } = login
  if (mechanism !== 'PLAIN' && !isScramMechanism(mechanism)) {
    throw new InvalidInputError(
      `sasl.mechanism=${mechanism} is not supported: use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER`
    )
  }
  await selectMechanism(connection, mechanism)
  if (mechanism === 'PLAIN') await send(Buffer.from(`\0${user}\0${password}`))
  else await logInByScram({ mechanism, user, password }, nonce, send)
  return lifetimeMs
}

async function selectMechanism(connection: Channel, mechanism: string): Promise<void> {
  const offer = await connection.request(SaslHandshakeApi, { mechanism }, { min: 1 })
  if (offer.errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
    throw new LoginError(
      `the broker does not support ${mechanism}: set sasl.mechanism to one of ${offer.mechanisms.join(', ')}`
    )
  }
  if (offer.errorCode === ErrorCode.ILLEGAL_SASL_STATE) {
    throw new LoginError('this listener does not use SASL: remove security.protocol')
  }
  checked(offer.errorCode, 'the login failed')
}
