import { ErrorCode } from '@gregor/protocol'
import { SaslAuthenticateApi } from '@gregor/protocol/messages/sasl-authenticate'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * SaslAuthenticate: v0-2
 *
 * Behavior:
 * - Carries the messages of the mechanism that SaslHandshake chose (KIP-152).
 * - SASL_AUTHENTICATION_FAILED includes a message, which clients show to their users. Then the connection is closed.
 *
 * Version notes:
 * - v1: how long the login is valid (KIP-368)
 */
export const saslAuthenticateHandler = serve(SaslAuthenticateApi, ({ clock }: PortsOf<'clock'>) => ({
  handle: ({ authBytes }, { connection }) =>
    connection.sasl?.authenticate(authBytes, clock) ?? {
      errorCode: ErrorCode.ILLEGAL_SASL_STATE,
      errorMessage: 'This listener does not use SASL: set security.protocol=PLAINTEXT',
      authBytes: Buffer.alloc(0)
    },
  failed: (failure) => ({ ...failure, authBytes: Buffer.alloc(0) })
}))
