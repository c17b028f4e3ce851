import { ErrorCode, isScramMechanism } from '@gregor/protocol'
import { SaslAuthenticateApi } from '@gregor/protocol/messages/sasl-authenticate'
import { SaslHandshakeApi } from '@gregor/protocol/messages/sasl-handshake'
import { InvalidInputError, KafkaError } from '../errors.ts'
import { checked } from '../checked.ts'
import type { Connection } from '../connection.ts'
import { logInByScram } from './scram-login.ts'

export interface SaslLogin {
  readonly mechanism: string
  readonly user: string
  readonly password: string
}

/** Authenticates a connection. Only ApiVersions may precede the login. `nonce` must be unique for each login. */
export async function logIn(
  connection: Pick<Connection, 'request'>,
  { mechanism, user, password }: SaslLogin,
  nonce: string
): Promise<void> {
  if (mechanism !== 'PLAIN' && !isScramMechanism(mechanism)) {
    throw new InvalidInputError(
      `sasl.mechanism=${mechanism} is not supported: use PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512`
    )
  }
  const offer = await connection.request(SaslHandshakeApi, { mechanism }, { min: 1 })
  if (offer.errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
    throw new KafkaError(
      `the broker does not support ${mechanism}: set sasl.mechanism to one of ${offer.mechanisms.join(', ')}`
    )
  }
  if (offer.errorCode === ErrorCode.ILLEGAL_SASL_STATE) {
    throw new KafkaError('this listener does not use SASL: remove security.protocol')
  }
  checked(offer.errorCode, 'the login failed')
  const send = async (message: Buffer): Promise<Buffer> => {
    const response = await connection.request(SaslAuthenticateApi, { authBytes: message })
    checked(response.errorCode, `the login as ${user} failed`, response.errorMessage)
    return response.authBytes
  }
  if (mechanism === 'PLAIN') await send(Buffer.from(`\0${user}\0${password}`))
  else await logInByScram({ mechanism, user, password }, nonce, send)
}
