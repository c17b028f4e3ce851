import { ErrorCode, isScramMechanism } from '@gregor/protocol'
import { SaslAuthenticateApi } from '@gregor/protocol/messages/sasl-authenticate'
import { SaslHandshakeApi } from '@gregor/protocol/messages/sasl-handshake'
import { InvalidInputError, KafkaError } from '../errors.ts'
import { checked } from '../checked.ts'
import type { Connection } from '../connection.ts'
import { logInByScram } from './scram-login.ts'

/** With what the command logs in: `sasl.mechanism`, and name and password of `sasl.jaas.config`. */
export interface SaslLogin {
  readonly mechanism: string
  readonly user: string
  readonly password: string
}

/** Logs in at a broker, before any other request but ApiVersions. `nonce` is new for each login. */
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
      `the broker has no logins by ${mechanism}: set sasl.mechanism to one of ${offer.mechanisms.join(', ')}`
    )
  }
  if (offer.errorCode === ErrorCode.ILLEGAL_SASL_STATE) {
    throw new KafkaError('nobody logs in at this port of the broker: remove security.protocol')
  }
  checked(offer.errorCode, 'the login failed')
  const send = async (message: Buffer): Promise<Buffer> => {
    const answer = await connection.request(SaslAuthenticateApi, { authBytes: message })
    checked(answer.errorCode, `the login as ${user} failed`, answer.errorMessage)
    return answer.authBytes
  }
  if (mechanism === 'PLAIN') await send(Buffer.from(`\0${user}\0${password}`))
  else await logInByScram({ mechanism, user, password }, nonce, send)
}
