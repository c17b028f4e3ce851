import { BucketError } from './bucket.ts'
import type { S3Address } from './address.ts'
import { textOf } from './xml.ts'

/** Action names as used in AWS policies. */
export type S3Action = 's3:PutObject' | 's3:GetObject' | 's3:ListBucket' | 's3:DeleteObject'

export interface Refusal {
  readonly action: S3Action
  readonly key: string
  readonly headers?: Readonly<Record<string, string>> | undefined
  readonly status: number
  readonly body: string
  /** The value of the x-amz-bucket-region header. */
  readonly region: string | undefined
}

const transient = /^(?:SlowDown|RequestTimeout|ConditionalRequestConflict|OperationAborted)$/
const full = /Quota|StorageFull|InsufficientStorage|CapExceeded/i
const badCredentials = /^(?:InvalidAccessKeyId|SignatureDoesNotMatch|ExpiredToken|InvalidToken|TokenRefreshRequired)$/

export function refusalError(address: S3Address, refusal: Refusal): BucketError {
  const { action, key, status, body } = refusal
  const code = textOf(body, 'Code') ?? ''
  const bucket = `the bucket ${address.bucket}`
  const detail = `(${errorSummary(status, body)})`
  const region = refusal.region ?? textOf(body, 'Region') ?? address.region

  if (code === 'NoSuchKey') return new BucketError('missing', `${bucket} has no object ${key}`)
  if (status === 412) return new BucketError('exists', `${bucket} already has an object ${key}`)
  if (code === 'NoSuchBucket')
    return new BucketError('no-bucket', `${bucket} does not exist at ${address.url}`, { culprit: 'bucket' })
  if (status === 507 || full.test(code))
    return new BucketError('full', `${bucket} is full ${detail}`, { culprit: 'quota' })
  if ((status >= 500 && status !== 501) || status === 429 || status === 408 || transient.test(code)) {
    const message = `${bucket} is overloaded or unavailable ${detail}. Check the health of the object store`
    return new BucketError('unavailable', message, { isTransient: true })
  }
  if (region !== address.region && status <= 400) {
    const message = `${bucket} is in the region ${region}, not in ${address.region}`
    return new BucketError('no-bucket', message, { culprit: 'region', region })
  }
  if (code === 'RequestTimeTooSkewed') {
    const remedy = 'Synchronize the clock, for example with NTP'
    return new BucketError('forbidden', `the clocks of this host and of ${bucket} differ too much ${detail}. ${remedy}`)
  }
  if (badCredentials.test(code))
    return new BucketError('forbidden', `${bucket} rejects the credentials ${detail}`, { culprit: 'credentials' })
  if (/kms/i.test(errorSummary(status, body))) {
    const message = `${bucket} cannot use its encryption key for ${action} ${detail}`
    return new BucketError('forbidden', message, { culprit: 'encryptionKey' })
  }
  if (refusal.headers?.['if-none-match'] !== undefined && [400, 405, 501].includes(status))
    return new BucketError('condition-refused', `${bucket} rejects a conditional write ${detail}`)
  if (status === 401 || status === 403)
    return new BucketError('forbidden', `${bucket} denies ${action} ${detail}`, { culprit: 'permissions' })
  if (status < 400 || code === '' || code === 'AuthorizationHeaderMalformed')
    return unexpectedResponse(address, action, errorSummary(status, body))
  return new BucketError('unavailable', `${bucket} rejects ${action} for ${key} ${detail}`)
}

/** Builds the error for a response that a correctly addressed S3 store would never send. */
export function unexpectedResponse({ url }: S3Address, action: S3Action, what: string): BucketError {
  const message = `${url} did not return a valid S3 response to ${action} (${what})`
  return new BucketError('no-bucket', message, { culprit: 'endpoint' })
}

/** Uses only the code and the message. The other XML elements echo parts of the request, including the token. */
export function errorSummary(status: number, body: string): string {
  const words = [textOf(body, 'Code'), textOf(body, 'Message')].filter((text) => text !== undefined).join(': ')
  return `${status} ${words.replaceAll(/\s+/g, ' ').replace(/\.$/, '').slice(0, 300)}`.trim()
}

const certificateRemedies: Readonly<Record<string, string>> = {
  ERR_TLS_CERT_ALTNAME_INVALID: 'It was issued for other hosts',
  CERT_HAS_EXPIRED: 'Renew it, or correct the clock of this host',
  CERT_NOT_YET_VALID: 'Correct the clock of this host'
}

export function connectionError(origin: string, cause: Error & { readonly code?: string }): BucketError {
  const { code = cause.message } = cause
  if (/CERT|SELF_SIGNED|UNABLE_TO_VERIFY/.test(code)) {
    const remedy =
      certificateRemedies[code] ??
      'Set the environment variable NODE_EXTRA_CA_CERTS to the file that contains its CA certificate'
    const message = `the certificate of ${origin} is not trusted (${code}). ${remedy}`
    const culprit = code === 'ERR_TLS_CERT_ALTNAME_INVALID' ? 'pathStyle' : undefined
    return new BucketError('forbidden', message, { cause, culprit })
  }
  if (code === 'EPROTO' || code.startsWith('HPE_')) {
    const message = `${origin} uses a different protocol (${code}). Check the URL scheme (http or https) and the port`
    return new BucketError('no-bucket', message, { cause })
  }
  const what = code === 'ECONNRESET' || code === 'EPIPE' ? 'closed the connection' : 'cannot be reached'
  const message = `${origin} ${what} (${code}). Check the network, and make sure that the service is running at this address`
  return new BucketError('unavailable', message, { cause, isTransient: true })
}
