/** A host and port. IPv6 addresses are stored without brackets. */
export interface HostPort {
  /** An empty host means all addresses of the machine. */
  readonly host: string
  readonly port: number
}

/** Formats an address for display and config files, with IPv6 addresses in brackets. */
export function addressText({ host, port }: HostPort): string {
  if (host === '') return `*:${port}`
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

/** IPv6 addresses are normally in brackets. If there are no brackets, the port follows the last colon, as in Kafka. */
const addressPattern =
  /^(?:\[([0-9a-fA-F:.]+(?:%[\w.-]+)?)\]|((?:[0-9a-fA-F]*:){2,}[0-9a-fA-F.]*|[^\s:@/[\]]*)):(\d{1,5})$/

/** Parses `host:port`, where the host may be empty. Returns undefined if the text is malformed. */
export function parseAddress(text: string): HostPort | undefined {
  const match = addressPattern.exec(text)
  const port = Number(match?.[3])
  return match === null || port > 65_535 ? undefined : { host: (match[1] ?? match[2])!, port }
}

/**
 * Whether this host stands for all local addresses, both IPv4 and IPv6. In Java, 0.0.0.0 also covers IPv6, so Kafka
 * config files that use it work on IPv6-only networks.
 */
export function isAnyHost(host: string): boolean {
  return ['', '0.0.0.0', '::'].includes(host)
}

/** Without a host, Node listens on both IPv4 and IPv6, or only on IPv4 if the machine has no IPv6. */
export function whereToListen({ host, port }: HostPort): { readonly host?: string; readonly port: number } {
  return isAnyHost(host) ? { port } : { host, port }
}

/** Converts an IPv4-mapped address from a dual-stack socket to plain IPv4. */
export function plainAddress(address: string): string {
  return address.startsWith('::ffff:') && address.includes('.') ? address.slice('::ffff:'.length) : address
}

export function remoteText(socket: {
  readonly remoteAddress?: string | undefined
  readonly remotePort?: number | undefined
}): string {
  return addressText({ host: plainAddress(socket.remoteAddress ?? 'unknown'), port: socket.remotePort ?? 0 })
}
