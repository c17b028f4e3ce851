import { wildcard } from './acl.ts'
import { isAddress, normalHost } from './host.ts'

/** A range of addresses that belong to one address family and share a prefix. */
interface AddressRange {
  readonly addressBits: 32 | 128
  readonly address: bigint
  readonly prefixBits: number
}

export const isHostRange = (host: string): boolean => host.includes('/')

/**
 * Returns a predicate that tests whether a client's normalized address matches the host of an ACL. As in Kafka, an
 * IPv4-mapped address counts as IPv4, so it matches no IPv6 range.
 */
export function hostMatcher(pattern: string): (client: string) => boolean {
  if (pattern === wildcard) return () => true
  if (!isHostRange(pattern)) {
    const host = normalHost(pattern)
    return (client) => client === host || normalHost(withoutZone(client)) === host
  }
  const range = parseRange(pattern)
  return (client) => {
    // The console may pass an address range instead of a single client address.
    const inner = isHostRange(client) ? parseRange(client) : parseAddress(normalHost(withoutZone(client)))
    return range !== undefined && inner !== undefined && contains(range, inner)
  }
}

/** Returns the reason why an ACL's host can never match a client, or undefined if the host is valid. */
export function hostProblem(host: string): string | undefined {
  if (host === wildcard || (isHostRange(host) ? parseRange(host) !== undefined : isAddress(host))) return undefined
  const advice = /^::ffff:.*\//i.test(host)
    ? 'write IPv4-mapped addresses as an IPv4 range, such as 10.0.0.0/8'
    : 'use an IP address, a range such as 10.0.0.0/8 or 2001:db8::/32, or *. Host names are not resolved'
  return `The host ${JSON.stringify(host)} matches no client: ${advice}`
}

/** Accepts the same syntax as Kafka 4.4, including leading zeros (decimal), brackets and nonzero host bits. */
function parseRange(text: string): AddressRange | undefined {
  const [, ipv4, ipv4Bits] = /^(\d{1,3}(?:\.\d{1,3}){3})\/(\d{1,2})$/.exec(text) ?? []
  if (ipv4 !== undefined) return withPrefix(parseAddress(ipv4.split('.').map(Number).join('.')), Number(ipv4Bits))
  const [, ipv6 = '', ipv6Bits] = /^([^/]*)\/\+?(\d+)$/.exec(text) ?? []
  const address = withoutZone(ipv6.replace(/^\[(.*)\]$/, '$1'))
  const normal = normalHost(address)
  return isAddress(address) && normal.includes(':') ? withPrefix(parseAddress(normal), Number(ipv6Bits)) : undefined
}

function withPrefix(address: AddressRange | undefined, prefixBits: number): AddressRange | undefined {
  return address !== undefined && prefixBits <= address.addressBits ? { ...address, prefixBits } : undefined
}

/** Parses a normalized address into a range that contains only that address. */
function parseAddress(normal: string): AddressRange | undefined {
  if (!isAddress(normal)) return undefined
  if (!normal.includes(':')) {
    const address = normal.split('.').reduce((sum, byte) => (sum << 8n) + BigInt(byte), 0n)
    return { addressBits: 32, address, prefixBits: 32 }
  }
  const [head = [], tail = []] = normal.split('::').map((part) => (part === '' ? [] : part.split(':')))
  const groups = [...head, ...Array.from({ length: 8 - head.length - tail.length }, () => '0'), ...tail]
  const address = groups.reduce((sum, group) => (sum << 16n) + BigInt(`0x${group}`), 0n)
  return { addressBits: 128, address, prefixBits: 128 }
}

function contains(outer: AddressRange, inner: AddressRange): boolean {
  if (outer.addressBits !== inner.addressBits || outer.prefixBits > inner.prefixBits) return false
  const hostBits = BigInt(outer.addressBits - outer.prefixBits)
  return outer.address >> hostBits === inner.address >> hostBits
}

/** A link-local address ends with the name of a network interface: `fe80::1%eth0`. */
const withoutZone = (address: string): string => address.replace(/%.*/, '')
