import { Agent as HttpAgent, type ClientRequestArgs, type IncomingMessage } from 'node:http'
import { connect as connectTcp, isIP, type Socket } from 'node:net'
import { checkServerIdentity, connect as connectTls, createSecureContext } from 'node:tls'
import type { Duplex } from 'node:stream'
import { type HttpCallError, httpRequest } from '@gregor/base/http'
import type { ConnectorContext, QueueSinkContext } from '../../../kit/index.ts'
import type { WebhookRequest } from '../request.ts'
import { Unreachable, type WebhookResponse } from '../response.ts'

const SHOWN_CHARACTERS_MAX = 300
/** This is far more than is shown, so that a secret that begins in the shown part is complete, and can be masked. */
const TEXT_BYTES_MAX = 32 << 10
/** A connection is closed rather than reused if its response is longer than this. */
const DISCARDED_BYTES_MAX = 64 << 10
/** Node's servers close an idle connection after five seconds. */
const IDLE_MS = 4000

type ReceiverContext = Pick<ConnectorContext, 'config' | 'guard'> & Partial<Pick<QueueSinkContext, 'mask'>>

/** Sends requests over reused connections. The guard checks the address of each new connection. */
export class Receiver {
  readonly #context: ReceiverContext
  readonly #url: URL
  readonly #timeoutMs: number
  readonly #agent = new HttpAgent({ keepAlive: true, timeout: IDLE_MS })
  #secureContext: ReturnType<typeof createSecureContext> | undefined

  constructor(context: ReceiverContext) {
    this.#context = context
    this.#url = new URL(context.config.string('webhook.url'))
    this.#timeoutMs = context.config.number('webhook.timeout.ms')
    this.#agent.createConnection = (_: ClientRequestArgs, deliver?: (error: Error | null, socket: Duplex) => void) => {
      this.connect().then(
        (socket) => deliver!(null, socket),
        (error: Error) => deliver!(new Unreachable(error.message), undefined as never)
      )
      return undefined
    }
  }

  /** Resolves when the connection, including TLS, is established. */
  async connect(): Promise<Socket> {
    const { config, guard } = this.#context
    const isSecure = this.#url.protocol === 'https:'
    const name = this.#url.hostname.replace(/^\[(.*)\]$/, '$1')
    const port = Number(this.#url.port || (isSecure ? 443 : 80))
    const address = { host: await guard.address(name, port), port }
    const ca = config.optional('webhook.ssl.ca')
    const socket = isSecure
      ? connectTls({
          ...address,
          ...(isIP(name) === 0 ? { servername: name } : {}),
          secureContext: (this.#secureContext ??= createSecureContext(ca ? { ca } : {})),
          checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate)
        })
      : connectTcp(address)
    socket.setNoDelay(true)
    const timer = setTimeout(() => socket.destroy(this.#timedOut()), this.#timeoutMs)
    return new Promise<Socket>((resolve, reject) => {
      socket.once(isSecure ? 'secureConnect' : 'connect', () => resolve(socket)).on('error', reject)
    }).finally(() => clearTimeout(timer))
  }

  readonly post = async ({ headers, body }: WebhookRequest): Promise<WebhookResponse> => {
    const { host, pathname, search } = this.#url
    const call = { method: 'POST', path: pathname + search, headers: { host, ...headers }, body }
    const { stream } = await httpRequest({ ...call, agent: this.#agent, timeoutMs: this.#timeoutMs }).catch(
      ({ reason, cause }: HttpCallError) => Promise.reject(reason === 'timeout' ? this.#timedOut() : cause)
    )
    const response = await new Promise<WebhookResponse>((resolve) => readResponse(stream, resolve))
    const text = response.status < 300 ? '' : (this.#context.mask?.(response.text) ?? response.text)
    return { ...response, text: text.slice(0, SHOWN_CHARACTERS_MAX) }
  }

  close(): void {
    this.#agent.destroy()
  }

  #timedOut(): Error {
    return new Error(`${this.#url.host} did not respond within ${this.#timeoutMs} ms (webhook.timeout.ms).`)
  }
}

/** The status has arrived, so a later failure of the connection does not change the result. */
function readResponse(response: IncomingMessage, done: (response: WebhookResponse) => void): void {
  const chunks: Buffer[] = []
  let bytes = 0
  response.on('data', (chunk: Buffer) => {
    if (bytes < TEXT_BYTES_MAX) chunks.push(chunk)
    if ((bytes += chunk.length) > DISCARDED_BYTES_MAX) response.destroy()
  })
  response.on('error', () => {})
  response.on('close', () => {
    const text = Buffer.concat(chunks).toString('utf8', 0, TEXT_BYTES_MAX)
    done({ status: response.statusCode!, retryAfter: response.headers['retry-after'], text })
  })
}
