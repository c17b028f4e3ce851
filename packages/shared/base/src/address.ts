/** A host and port; an IPv6 address has no brackets here. */
export interface HostPort {
  /** Empty = all addresses of the machine. */
  readonly host: string
  readonly port: number
}

/** The form for people and config files: IPv6 in brackets. */
export function addressText({ host, port }: HostPort): string {
  if (host === '') return `*:${port}`
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

/** IPv6 addresses are in brackets; as in Kafka, they are also accepted without, up to the last colon. */
const addressPattern =
  /^(?:\[([0-9a-fA-F:.]+(?:%[\w.-]+)?)\]|((?:[0-9a-fA-F]*:){2,}[0-9a-fA-F.]*|[^\s:@/[\]]*)):(\d{1,5})$/

/** Parses `host:port`, where the host may be empty. Undefined when the form is wrong. */
export function parseAddress(text: string): HostPort | undefined {
  const match = addressPattern.exec(text)
  const port = Number(match?.[3])
  return match === null || port > 65_535 ? undefined : { host: (match[1] ?? match[2])!, port }
}

/**
 * Whether a server at this host listens on all addresses of its machine, with IPv4 and IPv6. Java does not distinguish the two,
 * so that files for Kafka with 0.0.0.0 also work in networks with IPv6 only.
 */
export function isAnyHost(host: string): boolean {
  return ['', '0.0.0.0', '::'].includes(host)
}

/** The options for a server of Node: without a host it uses IPv4 and IPv6, or only IPv4 on a machine without IPv6. */
export function whereToListen({ host, port }: HostPort): { readonly host?: string; readonly port: number } {
  return isAnyHost(host) ? { port } : { host, port }
}

/** Converts an IPv4 address of a dual-stack socket to the plain form. */
export function plainAddress(address: string): string {
  return address.startsWith('::ffff:') && address.includes('.') ? address.slice('::ffff:'.length) : address
}

/** The remote address of a socket. */
export function remoteText(socket: {
  readonly remoteAddress?: string | undefined
  readonly remotePort?: number | undefined
}): string {
  return addressText({ host: plainAddress(socket.remoteAddress ?? 'unknown'), port: socket.remotePort ?? 0 })
}
