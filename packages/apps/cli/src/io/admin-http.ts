import type { AdminRequest, AdminResponse } from '@gregor/admin'
import { addressText, asError, plainAddress } from '@gregor/base'
import { duration } from '@gregor/base/format'
import { type HttpCall, HttpCallError, type HttpReply, httpRequest } from '@gregor/base/http'
import { type Address, type DialOptions, KafkaError, openSocket, type SaslLogin } from '@gregor/client'
import type { StreamedResponse } from '../terminal-session.ts'

const KEEP_ALIVE_MS = 10_000

export async function adminHttp(dialing: DialOptions, address: Address, request: AdminRequest): Promise<AdminResponse> {
  const { timeoutMs = dialing.timeoutMs } = request
  const reply = await open(dialing, address, request, { timeoutMs })
  const text = await reply.text().catch((cause: unknown) => Promise.reject(failureOf(cause, timeoutMs)))
  return { status: reply.status, text, date: reply.stream.headers.date }
}

export async function adminHttpStream(
  dialing: DialOptions,
  address: Address,
  request: AdminRequest,
  signal: AbortSignal
): Promise<StreamedResponse> {
  const { status, stream } = await open(dialing, address, request, { signal })
  return { status, chunks: stream.setEncoding('utf8') }
}

/**
 * Sends a request on a dedicated connection, which is closed when the response ends. With `needsLogin`, the request
 * uses the same certificate and credentials as the Kafka connections.
 */
async function open(
  dialing: DialOptions,
  address: Address,
  { method = 'GET', url, headers, body, needsLogin = false, timeoutMs = dialing.timeoutMs }: AdminRequest,
  end: Pick<HttpCall, 'timeoutMs' | 'signal'>
): Promise<HttpReply> {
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
    const login = sasl && { authorization: await authorization(sasl, address) }
    const call = { method, path: url, headers: { ...headers, host: addressText(address), ...login }, body, ...end }
    const reply = await httpRequest({ ...call, createConnection: () => socket })
    reply.stream.once('close', () => socket.destroy())
    return reply
  } catch (cause) {
    socket.destroy()
    throw failureOf(cause, timeoutMs)
  }
}

function failureOf(cause: unknown, timeoutMs: number): KafkaError {
  const isLate = cause instanceof HttpCallError && cause.reason === 'timeout'
  return new KafkaError(isLate ? `timed out after ${duration(timeoutMs)}` : asError(cause).message, { cause })
}

const authorization = async (sasl: SaslLogin, address: Address): Promise<string> =>
  'token' in sasl
    ? `Bearer ${await sasl.token(address)}`
    : `Basic ${Buffer.from(`${sasl.user}:${sasl.password}`).toString('base64')}`
