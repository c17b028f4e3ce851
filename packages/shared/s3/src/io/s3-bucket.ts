import { setMaxListeners } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { AwsV4Signer } from 'aws4fetch'
import { type Bucket, BucketError, type ObjectBody, type ObjectRange } from '../bucket.ts'
import { addressOf, type S3Address, type S3Place, urlOf } from '../address.ts'
import { RenewedCredentials } from '../credentials.ts'
import { refusalError, type S3Action, unexpectedResponse } from '../refusals.ts'
import { parseList } from '../xml.ts'
import { type AccessKey, assumeRole, type CredentialSource, fetchCredentials, type Role } from './credential-sources.ts'
import { type HttpResponse, HttpClient, type HttpRequest, type Resolve } from './http-client.ts'

export type { CredentialSource }

export interface S3Options extends S3Place {
  /** With an access key, the client never uses the credentials of its host. */
  readonly credentials: AccessKey | CredentialSource
  readonly role?: Role | undefined
  /** How the store encrypts new objects. Without it, the bucket's default applies. */
  readonly encryption?: { readonly algorithm: string; readonly kmsKeyId?: string | undefined } | undefined
  /** How long a request may go without progress. */
  readonly timeoutMs: number
  /** The maximum backoff for each retry. */
  readonly retryPausesMs?: readonly number[]
  /**
   * Replaces the system's name resolution, even if the host is an IP address. It does not apply to a `CredentialSource`,
   * whose addresses come from the host's environment.
   */
  readonly resolve?: Resolve
}

export interface S3Bucket extends Bucket {
  /** A description of the stall. It is set while the store is not responding to pending requests. */
  readonly stall: string | undefined
  /** Aborts calls in progress and closes the connections. */
  close(): void
}

interface Call extends Omit<HttpRequest, 'signal' | 'url'> {
  readonly action: S3Action
  readonly key: string
  readonly query?: Parameters<typeof urlOf>[2]
  readonly signal?: AbortSignal | undefined
}

const RETRY_PAUSES_MS = [100, 400, 1600]
/** The size limit for an object that is read in full, and for one page of a listing. */
const RESPONSE_BYTES_MAX = 64 * 1024 * 1024
const EMPTY_PAGES_MAX = 1000

/** Opens a bucket in S3 or an S3-compatible store. No request is sent until the first call. */
export const openS3Bucket = (options: S3Options): S3Bucket => new S3Client(options)

class S3Client implements S3Bucket {
  readonly #address: S3Address
  readonly #http: HttpClient
  readonly #hostHttp: HttpClient
  readonly #encryptionHeaders: Readonly<Record<string, string>>
  readonly #credentials: RenewedCredentials
  readonly #retryPausesMs: readonly number[]
  readonly #closed = new AbortController()
  /** The signer derives one signing key for each combination of secret and day. */
  readonly #signingKeys = new Map<string, ArrayBuffer>()

  constructor(options: S3Options) {
    const { credentials, role, encryption, timeoutMs, retryPausesMs = RETRY_PAUSES_MS, resolve, ...place } = options
    this.#address = addressOf(place)
    this.#http = new HttpClient(timeoutMs, resolve)
    this.#hostHttp = resolve === undefined ? this.#http : new HttpClient(timeoutMs)
    this.#encryptionHeaders = {
      ...(encryption && { 'x-amz-server-side-encryption': encryption.algorithm }),
      ...(encryption?.kmsKeyId && { 'x-amz-server-side-encryption-aws-kms-key-id': encryption.kmsKeyId })
    }
    this.#retryPausesMs = retryPausesMs
    const { signal } = this.#closed
    setMaxListeners(Infinity, signal)
    const through = (http: HttpClient) => ({
      region: this.#address.region,
      send: (request: Omit<HttpRequest, 'signal'>) => http.send({ ...request, signal })
    })
    this.#credentials = new RenewedCredentials(async () => {
      const own = await fetchCredentials(credentials, through(this.#hostHttp))
      return role === undefined ? own : assumeRole(role, own, through(this.#http))
    }, Date.now)
  }

  async put(key: string, body: ObjectBody, { ifAbsent, signal }: Parameters<Bucket['put']>[2] = {}): Promise<void> {
    const checksum = Buffer.alloc(4)
    checksum.writeUInt32BE(body.crc32c >>> 0)
    const headers = {
      ...this.#encryptionHeaders,
      'x-amz-checksum-crc32c': checksum.toString('base64'),
      ...(ifAbsent && { 'if-none-match': '*' })
    }
    const response = await this.#call({ action: 's3:PutObject', method: 'PUT', key, headers, body, signal })
    // Require an ETag, because local segments are deleted after an upload. A server that returns 200 for every request
    // must not be mistaken for a bucket.
    if (response.headers.etag === undefined) throw unexpectedResponse(this.#address, 's3:PutObject', 'no ETag')
  }

  async get(key: string, range?: ObjectRange): Promise<Buffer> {
    const span = range && `${range.position}-${range.position + range.length - 1}`
    const { status, headers, body, isOverLimit } = await this.#call({
      action: 's3:GetObject',
      method: 'GET',
      key,
      headers: span === undefined ? {} : { range: `bytes=${span}` },
      bytesMax: range?.length ?? RESPONSE_BYTES_MAX,
      into: range?.into
    })
    if (range === undefined) {
      if (isOverLimit)
        throw new BucketError('unavailable', `the object ${key} has more than ${RESPONSE_BYTES_MAX} bytes`)
      return body
    }
    const isInPlace = status === 206 ? headers['content-range']?.startsWith(`bytes ${span}/`) : range.position === 0
    if (isInPlace === true && !isOverLimit && body.length === range.length) return body
    const got = headers['content-range'] ?? 'the whole object'
    throw new BucketError(
      'unavailable',
      `the bucket returned ${got} in response to a request for bytes ${span} of ${key}. Check the object, and any proxies in front of the object store`
    )
  }

  async list(prefix: string, after?: string): ReturnType<Bucket['list']> {
    const action = 's3:ListBucket'
    let token: string | undefined
    // A versioned bucket returns empty pages for key ranges in which many objects were deleted.
    for (let pages = 0; pages < EMPTY_PAGES_MAX; pages++) {
      const query = { 'continuation-token': token, 'list-type': '2', prefix, 'start-after': after }
      const { body } = await this.#call({ action, method: 'GET', key: '', query, bytesMax: RESPONSE_BYTES_MAX })
      const page = parseList(body.toString())
      if (page === undefined) throw unexpectedResponse(this.#address, action, 'not an object listing')
      const { objects, isTruncated } = page
      if (objects.some(({ key }) => !key.startsWith(prefix) || key === after)) {
        throw unexpectedResponse(this.#address, action, 'keys that were not requested')
      }
      if (objects.length > 0 || !isTruncated) return { objects, isTruncated }
      token = page.continuationToken
      if (token === undefined) break
    }
    throw unexpectedResponse(this.#address, action, 'a listing with too many pages')
  }

  async delete(key: string): Promise<void> {
    await this.#call({ action: 's3:DeleteObject', method: 'DELETE', key }).catch((error: unknown) => {
      if (!(error instanceof BucketError && error.reason === 'missing')) throw error
    })
  }

  get stall(): string | undefined {
    return this.#http.stall
  }

  close(): void {
    this.#closed.abort(new BucketError('unavailable', 'the connection to the bucket is closed'))
    this.#http.close()
    this.#hostHttp.close()
  }

  /** Returns a successful response. Every call is safe to retry, because a repeated put writes the same bytes. */
  async #call(call: Call): Promise<HttpResponse> {
    const { signal, release } = either(this.#closed.signal, call.signal)
    try {
      for (const pauseMs of this.#retryPausesMs) {
        try {
          return await this.#attempt(call, signal)
        } catch (error) {
          if (!(error instanceof BucketError && error.isTransient)) throw error
        }
        await pause(Math.random() * pauseMs, undefined, { signal }).catch(() => signal.throwIfAborted())
      }
      return await this.#attempt(call, signal)
    } finally {
      release()
    }
  }

  async #attempt(call: Call, signal: AbortSignal): Promise<HttpResponse> {
    const url = urlOf(this.#address, call.key, call.query)
    const response = await this.#http.send({ ...call, url, headers: await this.#sign(call, url), signal })
    const { status, headers, body } = response
    if (status < 300) return response
    const region = headers['x-amz-bucket-region']?.toString()
    const error = refusalError(this.#address, { ...call, status, region, body: body.toString() })
    if (error.culprit === 'credentials') this.#credentials.renewSoon()
    throw error
  }

  /** Signs the body's checksum instead of the body, because signing the body would take another pass over the data. */
  async #sign({ method, headers = {} }: Call, url: URL): Promise<Record<string, string>> {
    const cache = this.#signingKeys
    if (cache.size > 1) cache.clear()
    const { region } = this.#address
    const credentials = await this.#credentials.get()
    const signer = new AwsV4Signer({ ...credentials, method, url: url.href, headers, service: 's3', region, cache })
    return Object.fromEntries((await signer.sign()).headers)
  }
}

/** Node's `AbortSignal.any` retains memory for as long as any of its source signals is alive. */
function either(...signals: readonly (AbortSignal | undefined)[]): { signal: AbortSignal; release: () => void } {
  const own = new AbortController()
  const follow = (): void => {
    const aborted = signals.find((signal) => signal?.aborted)
    if (aborted !== undefined) own.abort(aborted.reason)
  }
  follow()
  for (const signal of signals) signal?.addEventListener('abort', follow)
  return {
    signal: own.signal,
    release: () => signals.forEach((signal) => signal?.removeEventListener('abort', follow))
  }
}
