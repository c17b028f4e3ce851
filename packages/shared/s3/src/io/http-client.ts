import http, { type ClientRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http'
import https from 'node:https'
import { BucketError, type ObjectBody } from '../bucket.ts'
import { connectionError } from '../refusals.ts'
import { type PendingRequest, StallDetector } from '../stall-detector.ts'

export interface HttpRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  readonly url: URL
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: Pick<ObjectBody, 'sizeBytes' | 'chunks'> | undefined
  /** The maximum body size of a successful response. */
  readonly bytesMax?: number | undefined
  /** The buffer that receives the body of a successful response. It must hold at least `bytesMax` bytes. */
  readonly into?: Buffer | undefined
  readonly signal: AbortSignal
}

export interface HttpResponse {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
  /** True if the body was too long and `body` contains only its beginning. */
  readonly isOverLimit: boolean
}

/**
 * This size has three uses: the limit for an error body, the minimum transfer that counts as progress, and the body
 * size above which a request sends `Expect: 100-continue`.
 */
const SMALL_BYTES = 64 * 1024
/** Bodies are written in pieces of this size, because progress is measured per piece and TLS copies each piece. */
const PIECE_BYTES = 512 * 1024
/** Some proxies never send "100 Continue". */
const CONTINUE_WAIT_MS = 1000
/** S3 closes idle connections after a few seconds, and a request that races with the close has to be retried. */
const IDLE_MS = 4000

/** Returns the IP address to connect to, or rejects to prevent the connection. */
export type Resolve = (host: string, port: number) => Promise<string>

/** An HTTP client with keep-alive and a deadline for each step of a request. It does not follow redirects. */
export class HttpClient {
  readonly #timeoutMs: number
  readonly #resolve: Resolve | undefined
  readonly #stalls = new StallDetector()
  readonly #plain = new http.Agent({ keepAlive: true, timeout: IDLE_MS })
  readonly #secure = new https.Agent({ keepAlive: true, timeout: IDLE_MS })

  constructor(timeoutMs: number, resolve?: Resolve) {
    this.#timeoutMs = timeoutMs
    this.#resolve = resolve
  }

  /**
   * Rejects with a BucketError, the abort reason, or the error from reading the request body. The request body is not
   * read again after a rejection.
   */
  async send(request: HttpRequest): Promise<HttpResponse> {
    const { method, url, body, signal } = request
    const port = Number(url.port || (url.protocol === 'https:' ? 443 : 80))
    const resolved = this.#resolve && { hostname: await this.#resolve(url.hostname.replace(/^\[(.*)\]$/, '$1'), port) }
    signal.throwIfAborted()
    // Node checks the certificate against the name in the Host header.
    const headers = { ...request.headers, host: url.host, ...(body && { 'content-length': String(body.sizeBytes) }) }
    // The object store closes the connection when it rejects a request. The response is lost if the client is still
    // sending the body.
    const expectsContinue = (body?.sizeBytes ?? 0) > SMALL_BYTES
    const [client, agent] = url.protocol === 'https:' ? [https, this.#secure] : [http, this.#plain]
    const expect = expectsContinue && { expect: '100-continue' }
    const outgoing = client.request(url, { ...resolved, method, agent, headers: { ...headers, ...expect } })
    const exchange = new Exchange(outgoing, request, this.#timeoutMs)
    this.#stalls.started(exchange)
    try {
      const response = await exchange.run(expectsContinue)
      this.#stalls.ended(exchange, 'responded', performance.now())
      return response
    } catch (error) {
      this.#stalls.ended(exchange, exchange.hasTimedOut ? 'timed-out' : 'failed', performance.now())
      throw error
    }
  }

  get stall(): string | undefined {
    return this.#stalls.problem(performance.now())
  }

  close(): void {
    this.#plain.destroy()
    this.#secure.destroy()
  }
}

class Exchange implements PendingRequest {
  hasTimedOut = false
  readonly #outgoing: ClientRequest
  readonly #request: HttpRequest
  readonly #deadline: NodeJS.Timeout
  readonly #response: Promise<HttpResponse>
  #resolve!: (response: HttpResponse) => void
  #reject!: (error: unknown) => void
  /** Wakes the body writer if it is waiting. */
  #wake = (): void => {}
  #isOver = false
  #progressMs = performance.now()
  /** Time spent waiting for a chunk does not count towards the deadline, because the body may be rate limited. */
  #waitsForChunk = false

  constructor(outgoing: ClientRequest, request: HttpRequest, timeoutMs: number) {
    this.#outgoing = outgoing
    this.#request = request
    this.#response = new Promise((resolve, reject) => {
      this.#resolve = resolve
      this.#reject = reject
    })
    const late = `${request.url.origin} did not respond within ${timeoutMs} ms`
    this.#deadline = setTimeout(() => {
      if (this.#waitsForChunk) return this.#progress()
      this.hasTimedOut = true
      this.#reject(new BucketError('unavailable', late, { culprit: 'timeoutMs', isTransient: true }))
    }, timeoutMs)
    outgoing.on('error', this.#broken).on('response', (incoming) => this.#receive(incoming))
  }

  get origin(): string {
    return this.#request.url.origin
  }

  get progressMs(): number | undefined {
    return this.#waitsForChunk ? undefined : this.#progressMs
  }

  async run(expectsContinue: boolean): Promise<HttpResponse> {
    const { signal } = this.#request
    const abort = (): void => this.#reject(signal.reason)
    signal.addEventListener('abort', abort)
    const sent = this.#send(expectsContinue).catch(this.#reject)
    let isWhole = false
    try {
      const response = await this.#response
      isWhole = !response.isOverLimit && this.#outgoing.writableEnded
      return response
    } finally {
      this.#isOver = true
      clearTimeout(this.#deadline)
      signal.removeEventListener('abort', abort)
      if (!isWhole) this.#outgoing.destroy()
      this.#wake()
      // Wait for the write to finish, because the next attempt reuses the same chunk buffer.
      await sent
    }
  }

  readonly #broken = (error: Error): void => this.#reject(connectionError(this.#request.url.origin, error))

  #progress(): void {
    this.#progressMs = performance.now()
    this.#deadline.refresh()
  }

  async #send(expectsContinue: boolean): Promise<void> {
    const { body } = this.#request
    if (expectsContinue) await this.#mayContinue()
    if (this.#isOver) return
    let sentBytes = 0
    this.#waitsForChunk = true
    for await (const chunk of body?.chunks() ?? []) {
      if (this.#isOver) return
      this.#waitsForChunk = false
      sentBytes += chunk.length
      if (sentBytes > body!.sizeBytes) break
      await this.#write(chunk)
      if (this.#isOver) return
      // The response may arrive before the body iterator signals its end.
      if (sentBytes === body!.sizeBytes) break
      this.#waitsForChunk = true
    }
    this.#waitsForChunk = false
    if (sentBytes !== (body?.sizeBytes ?? 0))
      throw new Error(`a request body does not have the declared ${body!.sizeBytes} bytes`)
    this.#progress()
    this.#outgoing.end()
  }

  async #mayContinue(): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, CONTINUE_WAIT_MS)
      this.#wake = () => resolve(clearTimeout(timer))
      this.#outgoing.once('continue', this.#wake).flushHeaders()
    })
  }

  /** Resolves when the caller can safely reuse the chunk's buffer. */
  async #write(chunk: Uint8Array): Promise<void> {
    for (let at = 0; at < chunk.length && !this.#isOver; at += PIECE_BYTES) {
      this.#progress()
      await new Promise<void>((resolve) => {
        this.#wake = resolve
        this.#outgoing.write(chunk.subarray(at, at + PIECE_BYTES), () => resolve())
      })
    }
  }

  #receive(incoming: IncomingMessage): void {
    const { statusCode: status = 0, headers } = incoming
    const bytesMax = (status < 300 ? this.#request.bytesMax : undefined) ?? SMALL_BYTES
    const into = status < 300 ? this.#request.into : undefined
    const parts: Buffer[] = []
    let bytes = 0
    let bytesAtProgress = 0
    const finish = (): void => {
      const length = Math.min(bytes, bytesMax)
      const body = into?.subarray(0, length) ?? Buffer.concat(parts, length)
      this.#resolve({ status, headers, body, isOverLimit: bytes > bytesMax })
    }
    this.#progress()
    incoming.on('error', this.#broken).on('end', finish)
    incoming.on('data', (part: Buffer) => {
      // The buffer may belong to another request by now.
      if (this.#isOver) return
      if (into === undefined) parts.push(part)
      else part.copy(into, bytes)
      bytes += part.length
      if (bytes > bytesMax) return finish()
      if (bytes - bytesAtProgress < SMALL_BYTES) return
      bytesAtProgress = bytes
      this.#progress()
    })
  }
}
