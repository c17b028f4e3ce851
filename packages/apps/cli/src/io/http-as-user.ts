import { once } from 'node:events'
import { type IncomingMessage, request as send } from 'node:http'
import { text } from 'node:stream/consumers'
import { addressText, asError, plainAddress } from '@gregor/base'
import { type Address, type DialOptions, KafkaError, openSocket } from '@gregor/client'

/** Calls a route of an admin server, as the user that the command is at the Kafka port. */
export async function httpAsUser(
  { timeoutMs, tls, sasl }: DialOptions,
  address: Address,
  path: string,
  { method = 'GET', answerMs = timeoutMs } = {}
): Promise<{ status: number; text: string }> {
  const tcp = await openSocket(address, timeoutMs)
  const socket = tls === undefined ? tcp : await tls.secure(tcp, address, timeoutMs)
  try {
    const isLocal = /^(?:127\.|::1$)/.test(plainAddress(tcp.remoteAddress ?? ''))
    // SCRAM keeps the password off the network, and HTTP does not.
    if (sasl !== undefined && sasl.mechanism !== 'PLAIN' && tls === undefined && !isLocal)
      throw new Error('the password would cross the network in the clear; use TLS, or run this on the host of a broker')
    const request = send({
      method,
      createConnection: () => socket,
      path,
      headers: { host: addressText(address) },
      signal: AbortSignal.timeout(answerMs),
      ...(sasl !== undefined && { auth: `${sasl.user}:${sasl.password}` })
    })
    // A later failure ends the response as well.
    request.on('error', () => {}).end()
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    return { status: response.statusCode ?? 0, text: await text(response) }
  } catch (cause) {
    throw new KafkaError(`${addressText(address)} cannot be asked: ${asError(cause).message}`, { cause })
  } finally {
    socket.destroy()
  }
}
