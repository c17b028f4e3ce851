import type { Headers } from '../message.ts'

/**
 * What a reverse proxy reports about the client's request. Any client can send these headers, so they never grant
 * access. They only affect the response to that same client, and make the checks stricter.
 */
export interface Forwarded {
  readonly isHttps: boolean
  /** The host name in lower case, with the port if there is one. */
  readonly host: string | undefined
  /** The path that the proxy has removed, such as `/kafka`. Empty if the proxy does not report one. */
  readonly prefix: string
}

const hostPattern = /^(?:[a-z\d_.-]+|\[[\da-f:.]+\])(?::\d{1,5})?$/
/** Excludes `//host` and `/\host`, which a browser would treat as another site. */
const prefixPattern = /^(?:\/(?!\.+(?:\/|$))[\w.~%:@+-]+)+$/

/** Reads X-Forwarded-* and Forwarded (RFC 7239). In a chain of proxies, the first entry describes the client's request. */
export function forwardedOf(headers: Headers): Forwarded {
  const first = (name: string): string | undefined => headers[name]?.split(',', 1)[0]!.trim() || undefined
  const parameter = (name: string): string | undefined =>
    new RegExp(`(?:^|;)\\s*${name}="?([^";\\s]*)`, 'i').exec(first('forwarded') ?? '')?.[1]
  const isHttps = [first('x-forwarded-proto'), parameter('proto')].some((proto) => proto?.toLowerCase() === 'https')
  const host = (first('x-forwarded-host') ?? parameter('host') ?? '').toLowerCase()
  const prefix = (first('x-forwarded-prefix') ?? '').replace(/\/$/, '')
  return { isHttps, host: hostPattern.test(host) ? host : undefined, prefix: prefixPattern.test(prefix) ? prefix : '' }
}

/**
 * By default, nginx adds no forwarding header, but it can be detected because it drops the `Connection: keep-alive`
 * header that browsers send.
 */
export const isProxied = (headers: Headers): boolean =>
  Object.keys(headers).some((name) => /^(?:x-forwarded-.*|forwarded|via|x-real-ip)$/.test(name)) ||
  (headers['user-agent']?.startsWith('Mozilla/') === true && headers['connection']?.toLowerCase() !== 'keep-alive')
