import { randomBytes } from 'node:crypto'
import { type Socket, connect } from 'node:net'
import { addressText } from '@gregor/base'
import { FrameSplitter } from '@gregor/protocol'
import type { Address } from '../address.ts'
import { BrokerConnection, type Encode, handshake, type Wire } from '../broker-connection.ts'
import type { Dial } from '../connection.ts'
import { logIn, type SaslLogin } from '../sasl/log-in.ts'
import { loggedIn } from '../sasl/logged-in.ts'
import { KafkaError } from '../errors.ts'
import type { ClientTls } from './client-tls.ts'

interface Waiting {
  readonly resolve: (frame: Buffer) => void
  readonly reject: (error: KafkaError) => void
  readonly timer: NodeJS.Timeout
}

export interface DialOptions {
  /** The timeout for connecting, and for each response. */
  readonly timeoutMs: number
  /** Defaults to `gregor-cli`. */
  readonly clientId?: string
  /** Undefined for plaintext. */
  readonly tls?: ClientTls | undefined
  /** Undefined to skip SASL authentication. */
  readonly sasl?: SaslLogin | undefined
  /**
   * Advice supplied by the calling program. It is added to the error message if a timeout occurs or if the listener
   * might require TLS.
   */
  readonly advice?: { readonly timeout: string; readonly tls: string }
}

const clock = { monotonicMs: () => performance.now() }

export function dialWith(options: DialOptions): Dial {
  const { timeoutMs, tls, sasl } = options
  return async (address, signal) => {
    const tcp = await openSocket(address, timeoutMs, signal)
    const socket = tls === undefined ? tcp : await tls.secure(tcp, address, timeoutMs)
    const wire = new SocketWire(socket, address, options)
    try {
      const versions = await handshake(wire, address)
      const connection = new BrokerConnection(wire, address, versions)
      if (sasl === undefined) return connection
      return await loggedIn(connection, clock, () => logIn(connection, sasl, randomBytes(18).toString('base64url')))
    } catch (error) {
      wire.close()
      throw error
    }
  }
}

export async function openSocket(address: Address, timeoutMs: number, signal?: AbortSignal): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: address.host, port: address.port, noDelay: true })
    const fail = (cause?: NodeJS.ErrnoException): void => {
      clearTimeout(timer)
      socket.destroy()
      const reason = cause?.code === 'ECONNREFUSED' ? 'refused' : undefined
      reject(new KafkaError(connectFailure(address, timeoutMs, cause?.code), { cause, reason }))
    }
    const timer = setTimeout(fail, timeoutMs)
    signal?.addEventListener('abort', () => fail(), { once: true })
    socket.once('error', fail)
    socket.once('connect', () => {
      clearTimeout(timer)
      socket.removeAllListeners('error')
      resolve(socket)
    })
  })
}

function connectFailure(address: Address, timeoutMs: number, code: string | undefined): string {
  const place = addressText(address)
  switch (code) {
    case undefined:
      return `${place} did not accept a connection within ${timeoutMs} ms`
    case 'ECONNREFUSED':
      return `nothing listens at ${place}`
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return `the host name ${address.host} cannot be resolved`
    default:
      return `${place} cannot be reached (${code})`
  }
}

class SocketWire implements Wire {
  readonly clientId: string
  readonly #socket: Socket
  readonly #place: string
  readonly #options: DialOptions
  readonly #waiting = new Map<number, Waiting>()
  #correlationId = 0
  #ended = false
  #hasResponded = false

  constructor(socket: Socket, address: Address, options: DialOptions) {
    this.clientId = options.clientId ?? 'gregor-cli'
    this.#socket = socket
    this.#place = addressText(address)
    this.#options = options
    const frames = new FrameSplitter()
    socket.on('data', (chunk) => {
      try {
        for (const frame of frames.push(chunk)) this.#take(frame)
      } catch {
        const message = `${this.#place} did not respond with the Kafka protocol (is that a port for Kafka clients?)`
        this.#fail(new KafkaError(message, { reason: 'wrong-protocol' }))
      }
    })
    socket.on('error', () => {})
    socket.on('close', () => this.#fail(this.#closed()))
  }

  get open(): boolean {
    return !this.#ended
  }

  exchange(encode: Encode, extraMs = 0): Promise<Buffer> {
    const correlationId = ++this.#correlationId
    return new Promise((resolve, reject) => {
      if (this.#ended) return reject(this.#closed())
      const timeoutMs = this.#options.timeoutMs + extraMs
      const timer = setTimeout(() => {
        const advice = this.#options.advice === undefined ? '' : `; ${this.#options.advice.timeout}`
        this.#fail(new KafkaError(`${this.#place} did not respond within ${timeoutMs} ms${advice}`))
      }, timeoutMs)
      this.#waiting.set(correlationId, { resolve, reject, timer })
      this.#write(encode(correlationId))
    })
  }

  async send(encode: Encode): Promise<void> {
    if (this.#ended) throw this.#closed()
    await new Promise<void>((resolve, reject) => {
      this.#socket.write(Buffer.concat(encode(++this.#correlationId)), (error) => {
        if (error) reject(this.#closed())
        else resolve()
      })
    })
  }

  close(): void {
    this.#fail(new KafkaError('the client closed the connection'))
  }

  /**
   * A listener that uses a different security protocol closes the connection when it receives the first request. So
   * does a TLS listener that rejects the client certificate.
   */
  #closed(): KafkaError {
    if (this.#hasResponded) return new KafkaError(`${this.#place} closed the connection; see its log`)
    const why = this.#options.tls
      ? 'does it accept the certificate in ssl.keystore.location?'
      : `is that a port for Kafka clients, without TLS and SASL? ${this.#options.advice?.tls ?? ''}`.trimEnd()
    const reason = this.#options.tls ? undefined : 'wrong-protocol'
    return new KafkaError(`${this.#place} closed the connection without a response (${why}); see its log`, { reason })
  }

  #write(chunks: readonly Buffer[]): void {
    this.#socket.cork()
    for (const chunk of chunks) this.#socket.write(chunk)
    this.#socket.uncork()
  }

  #take(frame: Buffer): void {
    const correlationId = frame.readInt32BE(0)
    const waiting = this.#waiting.get(correlationId)
    if (waiting === undefined) throw new RangeError(`no request has the correlation id ${correlationId}`)
    this.#waiting.delete(correlationId)
    this.#hasResponded = true
    clearTimeout(waiting.timer)
    waiting.resolve(frame)
  }

  #fail(error: KafkaError): void {
    this.#ended = true
    this.#socket.destroy()
    for (const { reject, timer } of this.#waiting.values()) {
      clearTimeout(timer)
      reject(error)
    }
    this.#waiting.clear()
  }
}
