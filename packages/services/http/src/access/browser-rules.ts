import { ADMIN_API, CLUSTER_HEADER } from '@gregor/admin'
import { HttpError } from '../http-error.ts'
import type { HttpNode } from '../http-node.ts'
import { contentTypeOf, type Headers, queryOf } from '../message.ts'
import type { HttpRequest } from '../request.ts'
import type { Route } from '../route.ts'
import { forwardedOf, isProxied } from './forwarded.ts'
import { isHostAmong, withoutPort } from './host-names.ts'

type Settings = Pick<HttpNode, 'config' | 'metadata'>
type BrowserRequest = Pick<HttpRequest, 'url' | 'origin' | 'headers'>

/** Headers for every response. They prevent browsers from loading cross-origin content or running inline code. */
export const safetyHeaders: Headers = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; " +
    "base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-resource-policy': 'same-origin',
  'cache-control': 'no-store'
}

export const isAdminApi = ({ path }: Route): boolean => path.startsWith(`${ADMIN_API}/`)

/**
 * The console calls its own routes, the admin API and the Connect API. Only requests from the console may use the
 * session cookie.
 */
export const isFromConsole = (route: Route, headers: Headers): boolean =>
  route.path.startsWith('/console/api/') ||
  ((isAdminApi(route) || route.path.startsWith('/connect/')) && headers['x-gregor-console'] !== undefined)

/** Rejects cross-site requests, because a page on any site can reach every port that the user's browser can reach. */
export function checkBrowserRules(route: Route, request: BrowserRequest, node: Settings): void {
  const { url, headers } = request
  const host = headers['host']?.toLowerCase()
  if (host !== undefined && !isKnownHost(host, node)) {
    throw new HttpError(
      421,
      `This broker does not accept the host name ${withoutPort(host)}. Add it to console.hosts, or use an IP address.`
    )
  }
  const isReading = route.method === 'GET'
  // Other sites may link to the console.
  if (isReading && route.access === 'guests') return
  if (isForeign(request, node) || (hasEffect(route, url) && mayBeForeign(request, node))) {
    throw new HttpError(
      403,
      'Cross-site requests are not allowed. If this broker is behind a proxy, add the host name of the proxy to console.hosts.'
    )
  }
  if (!isReading && (isAdminApi(route) || isFromConsole(route, headers))) checkChange(route, headers, node)
}

/** Returns the URL at which the client sees this broker's root path, without a trailing slash. */
export function baseUrlOf(headers: Headers, isTls: boolean, node: Settings): string {
  const { isHttps, host, prefix } = forwardedOf(headers)
  const publicHost = host !== undefined && isKnownHost(host, node) ? host : (headers['host'] ?? 'localhost')
  return `${isTls || isHttps ? 'https' : 'http'}://${publicHost}${prefix}`
}

function isKnownHost(host: string, node: Settings): boolean {
  if (isHostAmong(host, namedHosts(node).map(withoutPort))) return true
  const advertised = [...node.metadata.image.brokers.values()].flatMap(({ endpoints }) => endpoints)
  return isHostAmong(
    host,
    advertised.map((endpoint) => endpoint.host)
  )
}

function isForeign({ headers, origin: own }: BrowserRequest, node: Settings): boolean {
  const { origin, host, 'sec-fetch-site': site } = headers
  if (site === 'cross-site' || site === 'same-site') return true
  // If the browser reports a same-origin request, it does not matter whether a proxy rewrote the Host header.
  if (origin === undefined || site === 'same-origin') return false
  // A proxy may use TLS to the broker even if the browser uses plain HTTP.
  const isHttps = isProxied(headers) ? forwardedOf(headers).isHttps : own.startsWith('https:')
  // Anyone on the network path can forge an http:// page with the same host name.
  if (isHttps && !origin.toLowerCase().startsWith('https:')) return true
  const from = /^https?:\/\/(.+)$/.exec(origin.toLowerCase())?.[1]
  return from === undefined || (from !== host?.toLowerCase() && !namedHosts(node).includes(from))
}

function hasEffect({ consumes, joinsBy }: Route, url: string): boolean {
  return consumes === true || (joinsBy !== undefined && queryOf(url).has(joinsBy))
}

/** Without TLS, a GET request (e.g. for an image) has no Origin header, so only the Referer can prove its origin. */
function mayBeForeign(request: BrowserRequest, node: Settings): boolean {
  const { headers } = request
  const isBrowser = headers['user-agent']?.startsWith('Mozilla/') === true && headers['accept-language'] !== undefined
  if (!isBrowser || headers['origin'] !== undefined || headers['sec-fetch-site'] !== undefined) return false
  const origin = /^\w+:\/\/[^/]+/.exec(headers['referer'] ?? '')?.[0] ?? 'null'
  return isForeign({ ...request, headers: { ...headers, origin } }, node)
}

/** A form on another site can send a POST, but cannot set a custom header or the content type application/json. */
function checkChange(route: Route, headers: Headers, { config }: Settings): void {
  const hasHeader = headers['x-gregor-console'] !== undefined
  if (!hasHeader && !isAdminApi(route)) {
    throw new HttpError(403, 'Requests that make changes through the console need the header X-Gregor-Console.')
  }
  const hasBody = headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0
  if ((hasBody || (route.method === 'POST' && !hasHeader)) && contentTypeOf(headers) !== 'application/json') {
    throw new HttpError(415, 'This request needs the content type application/json.')
  }
  const isFromCommand = route.servesCommand === true && !hasHeader && headers[CLUSTER_HEADER] !== undefined
  if (config.values['console.read.only'] && route.isReadOnly !== true && !isFromCommand) {
    throw new HttpError(
      403,
      'The console and the admin API are read-only (console.read.only). Make the change with the gregor command.'
    )
  }
}

const namedHosts = ({ config }: Settings): string[] => config.values['console.hosts'].map((name) => name.toLowerCase())
