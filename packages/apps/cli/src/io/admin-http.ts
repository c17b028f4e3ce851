import { once } from 'node:events'
import { type IncomingMessage, request as send } from 'node:http'
import { text } from 'node:stream/consumers'
import type { AdminRequest, AdminResponse } from '@gregor/admin'
import { addressText, asError, plainAddress } from '@gregor/base'
import { type Address, type DialOptions, KafkaError, openSocket, type SaslLogin } from '@gregor/client'

/** With `needsLogin`, the request uses the same certificate and credentials as the Kafka connections. */
export async function adminHttp(
  dialing: DialOptions,
  address: Address,
  { method = 'GET', url, headers, body, needsLogin = false, timeoutMs = dialing.timeoutMs }: AdminRequest
): Promise<AdminResponse> {
  const { tls, sasl }: Partial<DialOptions> = needsLogin ? dialing : {}
  const tcp = await openSocket(address, Math.min(timeoutMs, dialing.timeoutMs))
  const socket = tls === undefined ? tcp : await tls.secure(tcp, address, dialing.timeoutMs)
  try {
    const isLocal = /^(?:127\.|::1$)/.test(plainAddress(tcp.remoteAddress ?? ''))
    // SCRAM never sends the password, but HTTP basic authentication does.
    if (sasl !== undefined && 'user' in sasl && sasl.mechanism !== 'PLAIN' && tls === undefined && !isLocal)
      throw new Error('the password would be sent in plaintext; use TLS, or run this command on the host of a broker')
    const request = send({
      method,
      createConnection: () => socket,
      path: url,
      headers: {
        ...headers,
        host: addressText(address),
        ...(sasl && { authorization: await authorization(sasl, address) })
      },
      signal: AbortSignal.timeout(timeoutMs)
    })
    // If an error occurs after the headers have arrived, the response stream reports it too.
    request.on('error', () => {}).end(body)
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    return { status: response.statusCode ?? 0, text: await text(response), date: response.headers.date }
  } catch (cause) {
    throw new KafkaError(asError(cause).message, { cause })
  } finally {
    socket.destroy()
  }
}

const authorization = async (sasl: SaslLogin, address: Address): Promise<string> =>
  'token' in sasl
    ? `Bearer ${await sasl.token(address)}`
    : `Basic ${Buffer.from(`${sasl.user}:${sasl.password}`).toString('base64')}`
