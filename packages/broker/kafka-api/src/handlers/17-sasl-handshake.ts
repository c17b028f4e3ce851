import { ErrorCode } from '@gregor/protocol'
import { SaslHandshakeApi } from '@gregor/protocol/messages/sasl-handshake'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = PortsOf<'clock' | 'audit'>

/**
 * SaslHandshake: v0-1
 *
 * Behavior:
 * - The client selects a SASL mechanism, and the response lists the listener's mechanisms.
 * - Returns ILLEGAL_SASL_STATE if the listener does not use SASL, or if the client has already logged in and its
 *   session does not expire (KIP-368).
 *
 * Version notes:
 * - v0: the mechanism's messages follow as raw tokens; v1: they are sent in SaslAuthenticate (KIP-152)
 */
export const saslHandshakeHandler = serve(SaslHandshakeApi, ({ clock, audit }: Ports) => ({
  handle: ({ mechanism }, { connection, apiVersion }) => {
    if (connection.sasl !== undefined) return connection.sasl.handshake(mechanism, apiVersion, clock.monotonicMs())
    // Log the reason, because the response has no error message field.
    const why = `listener ${connection.listener} does not use SASL: set the client's security.protocol to match the listener`
    audit.refusedLogin(`needless ${connection.remoteAddress}`, connection, `Rejected a login: ${why}`)
    return { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] }
  },
  failed: ({ errorCode }) => ({ errorCode, mechanisms: [] })
}))
