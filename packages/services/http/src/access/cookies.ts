/** What the console's session cookie holds. It is valid only together with a stored session. */
export interface Ticket {
  readonly user: string
  /** `cluster`, or the id of the only broker that knows the session. */
  readonly keeper: string
  /** The secret. Brokers store only digests of it. */
  readonly token: string
}

/** Cookies are not scoped by port, so clusters on the same host need different cookie names. */
const startOf = (clusterId: string | undefined): string => `gregor-${clusterId}=`

export function ticketIn(header: string | undefined, clusterId: string | undefined): Ticket | undefined {
  const start = startOf(clusterId)
  const cookie = header?.split(/; */).find((each) => each.startsWith(start))
  const [user, keeper, token] = cookie?.slice(start.length).split('.') ?? []
  if (user === undefined || keeper === undefined || token === undefined) return undefined
  return { user: Buffer.from(user, 'base64url').toString(), keeper, token }
}

/** Returns a Set-Cookie header. Without a ticket, the header removes the cookie. */
export function cookieOf(
  ticket: Ticket | undefined,
  options: { readonly clusterId: string | undefined; readonly lifetimeMs: number; readonly isSecure: boolean }
): string {
  const { clusterId, lifetimeMs, isSecure } = options
  const value = ticket ? `${Buffer.from(ticket.user).toString('base64url')}.${ticket.keeper}.${ticket.token}` : ''
  const age = ticket ? lifetimeMs / 1000 : 0
  return `${startOf(clusterId)}${value}; Max-Age=${age}; HttpOnly; SameSite=Strict; Path=/${isSecure ? '; Secure' : ''}`
}
