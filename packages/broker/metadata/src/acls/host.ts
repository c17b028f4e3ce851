/**
 * Normalizes an address to its shortest form. Java writes IPv6 addresses in full, but Node does not. Both may write an
 * IPv4 address in IPv6 notation.
 */
export function normalHost(host: string): string {
  if (!host.includes(':')) return host
  const address = `http://[${host}]`
  if (!URL.canParse(address)) return host.toLowerCase()
  const normal = new URL(address).hostname.slice(1, -1)
  const mapped = /^::ffff:([\da-f]{1,4}):([\da-f]{1,4})$/.exec(normal)
  if (mapped === null) return normal
  const bytes = mapped.slice(1).flatMap((part) => [Number.parseInt(part, 16) >> 8, Number.parseInt(part, 16) & 255])
  return bytes.join('.')
}

/** Whether a string is an IP address rather than a host name. */
export function isAddress(text: string): boolean {
  if (/^[\d.]+$/.test(text)) return URL.canParse(`http://${text}`) && new URL(`http://${text}`).hostname === text
  return /^[\da-f:.]+$/i.test(text) && URL.canParse(`http://[${text}]`)
}
