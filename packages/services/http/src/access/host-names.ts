import type { Headers } from '../message.ts'

export const withoutPort = (host: string): string => host.replace(/:\d*$/, '')

/**
 * Prevents DNS rebinding, in which an attacker points a host name at this broker to forge same-site requests. `host` is
 * a Host header in lower case.
 */
export function isHostAmong(host: string, names: readonly string[]): boolean {
  const name = withoutPort(host)
  if (name === 'localhost' || /^(?:\d+\.\d+\.\d+\.\d+|\[[\da-f:.]+\])$/.test(name)) return true
  return names.some((known) => known.toLowerCase() === name)
}

/**
 * Whether a browser may have sent the request for a page of another website. Unlike the rules for routes, this check
 * lets other programs use any host name. `names` are the host names of this node, without ports.
 */
export function mayBeOfOtherSite(headers: Headers, names: readonly string[]): boolean {
  const { origin, 'sec-fetch-site': site, 'sec-fetch-mode': mode } = headers
  const host = headers['host']?.toLowerCase() ?? ''
  if (isBrowser(headers) && !isHostAmong(host, names)) return true
  // Other sites may link here, because they cannot read the page that the link opens.
  if (site !== undefined) return site !== 'same-origin' && mode !== 'navigate'
  return origin !== undefined && origin.toLowerCase().replace(/^https?:\/\//, '') !== host
}

/**
 * Over plain HTTP, a browser sends no Sec-Fetch headers. A page can then omit Referer and replace User-Agent, but it
 * cannot remove Accept-Language. Node's fetch sends that header too, but together with a Sec-Fetch-Mode that has no
 * Sec-Fetch-Site, which no page can imitate.
 */
function isBrowser(headers: Headers): boolean {
  if (headers['sec-fetch-site'] !== undefined || headers['user-agent']?.startsWith('Mozilla/') === true) return true
  if (headers['origin'] !== undefined || headers['referer'] !== undefined) return true
  return headers['accept-language'] !== undefined && headers['sec-fetch-mode'] === undefined
}
