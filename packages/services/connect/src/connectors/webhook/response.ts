/** Caps Retry-After, so that a bad value cannot stall the connector for days. */
const RETRY_AFTER_MS_MAX = 3_600_000
/**
 * Only these statuses mean that the record is bad. Others may be caused by the URL, the credentials or the receiver.
 */
const recordStatuses: ReadonlySet<number> = new Set([400, 413, 422])
/** These statuses do not depend on the record, so requests for other records would fail too. */
const outageStatuses: ReadonlySet<number> = new Set([401, 429, 502, 503])

/** No connection was established, so the failure cannot be caused by the record. */
export class Unreachable extends Error {}

export interface WebhookResponse {
  readonly status: number
  readonly retryAfter: string | undefined
  /** The beginning of the body. */
  readonly text: string
}

export type Result =
  | { readonly kind: 'delivered' }
  | { readonly kind: 'refused'; readonly why: string }
  | { readonly kind: 'failed'; readonly why: string; readonly retryAfterMs: number; readonly isOutage: boolean }

export function resultOf({ status, retryAfter, text }: WebhookResponse, nowMs: number): Result {
  if (status >= 200 && status < 300) return { kind: 'delivered' }
  const body = text.replaceAll(/[\s\p{Cc}]+/gu, ' ').trim()
  const why = `The receiver responded with status ${status}${body === '' ? '' : ` (${body})`}.`
  if (recordStatuses.has(status)) return { kind: 'refused', why }
  return {
    kind: 'failed',
    why: why + adviceFor(status),
    retryAfterMs: retryAfterMs(retryAfter, nowMs),
    isOutage: outageStatuses.has(status)
  }
}

function adviceFor(status: number): string {
  if (status < 400) return ' Redirects are not followed. Set webhook.url to the final address.'
  if (status === 401 || status === 403) return ' Check webhook.authorization and webhook.secret.'
  return status === 404 || status === 405 || status === 410 ? ' Check webhook.url.' : ''
}

/** The header contains either a number of seconds or a date (RFC 9110). */
function retryAfterMs(header: string | undefined, nowMs: number): number {
  if (header === undefined) return 0
  const delayMs = /^\d+(?:\.\d+)?$/.test(header) ? 1000 * Number(header) : Date.parse(header) - nowMs
  return delayMs > 0 ? Math.min(delayMs, RETRY_AFTER_MS_MAX) : 0
}
