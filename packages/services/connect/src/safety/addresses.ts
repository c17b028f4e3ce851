import { addressText, isAnyHost } from '@gregor/base'
import { hostMatcher, isAddress, normalHost } from '@gregor/metadata/acls'
import type { SafetySettings } from './settings.ts'

export interface AddressPorts {
  /** Returns all addresses of a name. Rejects if it has none. */
  readonly resolve: (name: string) => Promise<readonly string[]>
  /** The addresses of this machine's network interfaces. */
  readonly localAddresses: () => readonly string[]
}

const inAny = (ranges: readonly string[]): ((address: string) => boolean) => {
  const matchers = ranges.map(hostMatcher)
  return (address) => matchers.some((matches) => matches(address))
}

/** A connection to the unspecified address also reaches this machine. */
const isLoopback = inAny(['127.0.0.0/8', '0.0.0.0/8', '::1/128', '::/128'])
/**
 * The entries after the two link-local ranges are the metadata services of Alibaba Cloud, Oracle Cloud, Azure, AWS and
 * Google Cloud.
 */
const isLinkLocal = inAny([
  '169.254.0.0/16',
  'fe80::/10',
  '100.100.100.200/32',
  '192.0.0.192/32',
  '168.63.129.16/32',
  'fd00:ec2::/32',
  'fd20:ce::254/128'
])

/** Returns the address to connect to, or throws an error that says why the host is not allowed. */
export async function allowedAddress(
  { host, port }: { readonly host: string; readonly port: number },
  settings: SafetySettings,
  ports: AddressPorts
): Promise<string> {
  const name = plainName(host)
  if (name === '') throw new Error('The address has no host name.')
  const addresses = await addressesOf(name, ports)
  const isClusterAddress = await clusterMatcher(port, settings, ports)
  const reasons = addresses.map((address) =>
    isClusterAddress(address)
      ? 'is a port of this cluster, which connectors cannot use'
      : whyClosed(name, address, settings)
  )
  const allowed = addresses.find((_, index) => reasons[index] === undefined)
  if (allowed !== undefined) return allowed
  const resolved = addresses[0] === name ? '' : ` (${addresses[0]})`
  throw new Error(`The address ${addressText({ host: name, port })}${resolved} ${reasons[0]}.`)
}

const plainName = (host: string): string =>
  host
    .replace(/^\[(.*)\]$/, '$1')
    .replace(/\.$/, '')
    .toLowerCase()

/**
 * Unusual literals, such as `0x7f.1`, go through the resolver, and only its result is checked and used. IPv4 comes first,
 * because many servers listen only there.
 */
async function addressesOf(name: string, ports: AddressPorts): Promise<string[]> {
  const found = isAddress(name) ? [name] : await ports.resolve(name)
  const normal = found.map((address) => normalHost(address.replace(/%.*/, '')))
  return normal.toSorted((a, b) => Number(a.includes(':')) - Number(b.includes(':')))
}

async function clusterMatcher(
  port: number,
  { clusterAddresses }: SafetySettings,
  ports: AddressPorts
): Promise<(address: string) => boolean> {
  const hosts = clusterAddresses.filter((own) => own.port === port).map(({ host }) => plainName(host))
  if (hosts.length === 0) return () => false
  const resolved = hosts.map(async (host) =>
    isAnyHost(host) ? ['127.0.0.1'] : addressesOf(host, ports).catch(() => [])
  )
  const own = (await Promise.all(resolved)).flat()
  const local = ports.localAddresses().map(normalHost)
  const isLocal = (address: string): boolean => isLoopback(address) || local.includes(address)
  return (address) => own.includes(address) || (isLocal(address) && own.some(isLocal))
}

function whyClosed(name: string, address: string, settings: SafetySettings): string | undefined {
  const entries = settings.allowedHosts.length === 0 ? ['*'] : settings.allowedHosts.map(plainName)
  const networks = entries.filter((entry) => isAddress(entry.split('/')[0]!) && hostMatcher(entry)(address))
  // Listing a wide network such as 0.0.0.0/0 does not allow the loopback and link-local addresses inside it.
  const isListedAs = (isSpecial: typeof isLoopback): boolean => networks.some(isSpecial)
  const target = embeddedAddress(address) ?? address
  const advice = `To allow it, add ${address} to connect.allowed.hosts on the brokers`
  if (isLinkLocal(target) && !isListedAs(isLinkLocal)) return `is a link-local or cloud metadata address. ${advice}`
  if (isLoopback(target) && !settings.isLoopbackOnly && !isListedAs(isLoopback) && !entries.includes(name))
    return `is a loopback address, and this broker accepts connections from other hosts. ${advice}`
  const matchesName = (entry: string): boolean =>
    entry === '*' || entry === name || (entry.startsWith('*.') && !isAddress(name) && name.endsWith(entry.slice(1)))
  if (networks.length > 0 || entries.some(matchesName)) return undefined
  return 'is not in connect.allowed.hosts. To allow it, add its name or network to that setting on the brokers'
}

/** Returns the IPv4 address inside an IPv4-compatible (RFC 4291) or NAT64 (RFC 6052) address. */
function embeddedAddress(address: string): string | undefined {
  const groups = /^(?:64:ff9b)?::([\da-f]+:[\da-f]+)$/.exec(address)?.[1]
  return groups === undefined ? undefined : normalHost(`::ffff:${groups}`)
}
