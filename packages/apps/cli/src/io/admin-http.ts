import { once } from 'node:events'
import { type IncomingMessage, request as send } from 'node:http'
import { text } from 'node:stream/consumers'
import type { AdminRequest, AdminResponse } from '@gregor/admin'
import { addressText, asError, plainAddress } from '@gregor/base'
import { duration } from '@gregor/base/format'
import { type Address, type DialOptions, KafkaError, openSocket, type SaslLogin } from '@gregor/client'
import type { StreamedResponse } from '../terminal-session.ts'

const KEEP_ALIVE_MS = 10_000

export async function adminHttp(dialing: DialOptions, address: Address, request: AdminRequest): Promise<AdminResponse> {
  const timeout = (): AbortSignal => AbortSignal.timeout(request.timeoutMs ?? dialing.timeoutMs)
  const response = await open(dialing, address, request, timeout)
  try {
    return { status: response.statusCode ?? 0, text: await text(response), date: response.headers.date }
  } catch (cause) {
    throw new KafkaError(asError(cause).message, { cause })
  }
}

export async function adminHttpStream(
  dialing: DialOptions,
  address: Address,
  request: AdminRequest,
  signal: AbortSignal
): Promise<StreamedResponse> {
  const response = await open(dialing, address, request, () => signal)
  return { status: response.statusCode ?? 0, chunks: response.setEncoding('utf8') }
}

/**
 * Sends a request on a dedicated connection, which is closed when the response ends. With `needsLogin`, the request
 * uses the same certificate and credentials as the Kafka connections. `newSignal` is called once the connection is
 * open.
 */
async function open(
  dialing: DialOptions,
  address: Address,
  { method = 'GET', url, headers, body, needsLogin = false, timeoutMs = dialing.timeoutMs }: AdminRequest,
  newSignal: () => AbortSignal
): Promise<IncomingMessage> {
  const { tls, sasl }: Partial<DialOptions> = needsLogin ? dialing : {}
  const tcp = await openSocket(address, Math.min(timeoutMs, dialing.timeoutMs))
  // Keep-alive ends the response if the broker's host disappears, even if the request has no timeout.
  tcp.setKeepAlive(true, KEEP_ALIVE_MS)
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
      signal: newSignal()
    })
    // If an error occurs after the headers have arrived, the response stream reports it too.
    request.on('error', () => {}).end(body)
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    return response.once('close', () => socket.destroy())
  } catch (cause) {
    socket.destroy()
    const { message, cause: reason } = asError(cause)
    const isLate = (reason as Error | undefined)?.name === 'TimeoutError'
    throw new KafkaError(isLate ? `timed out after ${duration(timeoutMs)}` : message, { cause })
  }
}

const authorization = async (sasl: SaslLogin, address: Address): Promise<string> =>
  'token' in sasl
    ? `Bearer ${await sasl.token(address)}`
    : `Basic ${Buffer.from(`${sasl.user}:${sasl.password}`).toString('base64')}`
