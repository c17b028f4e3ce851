import type { HostPort } from '@gregor/base'

const HOST = /^(?:\[([\da-f:.]+)\]|([\w.-]+))(?::(\d{1,5}))?$/i
const BARE_IPV6 = /^[\da-f.]*:[\da-f.]*:[\da-f:.]*(?:%[\w.-]+)?$/i

/** Reads `HOST[:PORT]` items that are separated by commas. Returns undefined if the text has another form. */
export function parseHosts(text: string, defaultPort: number): HostPort[] | undefined {
  const hosts: HostPort[] = []
  for (const item of text.split(',').map((one) => one.trim())) {
    const [, ipv6, name, digits] = HOST.exec(item) ?? []
    const host = BARE_IPV6.test(item) ? item : (ipv6 ?? name)
    const port = Number(digits ?? defaultPort)
    if (host === undefined || port < 1 || port > 65_535) return undefined
    hosts.push({ host, port })
  }
  return hosts
}
