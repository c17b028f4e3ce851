import type { X509Certificate } from 'node:crypto'
import { type Certificates, isForHost, type ListenerTls, printable } from '@gregor/tls'

/** Settings for authentication between nodes. Both sides present a certificate, no matter which side connected. */
export interface PeerSecurity {
  /** The certificates of the inter-node listener. */
  readonly tls: ListenerTls
  /**
   * The principals that are accepted as nodes, in addition to this node's own. If undefined, any trusted certificate is
   * accepted.
   */
  readonly nodes: ReadonlySet<string> | undefined
  /** Whether a node's certificate must match the host name that was used to reach the node. */
  readonly checksHost: boolean
  /** Whether unauthenticated plaintext connections are accepted. This is meant for a migration to TLS. */
  readonly allowsPlaintext: boolean
}

/**
 * Explains why a user is not a node of this cluster. Returns undefined if the user is a node. A CA signature alone is
 * not enough, because the CA that signs node certificates often signs client certificates too.
 */
export function whyNotANode({ tls, nodes }: PeerSecurity, user: string): string | undefined {
  if (nodes === undefined || nodes.has(`User:${user}`)) return undefined
  const own = tls.userOf(tls.certificate)
  if (own.ok && own.value === user) return undefined
  return `presented the certificate of User:${printable(user)}, which is not a node of this cluster: if it should be, add that name to super.users`
}

/** Checks the node at the other end of an outgoing connection. Returns the reason for rejecting it, if any. */
export function whyHostMismatch(
  security: PeerSecurity,
  certificate: X509Certificate,
  host: string
): string | undefined {
  const user = security.tls.userOf(certificate)
  if (!user.ok) return `presented a certificate that maps to no user on this node: ${user.error}`
  if (security.checksHost && !isForHost(certificate, host)) {
    const names = certificate.subjectAltName ?? 'no subject alternative name'
    return `presented a certificate that is not valid for the host ${host} (${names}): issue a certificate for that host, or set ssl.endpoint.identification.algorithm to an empty string`
  }
  return whyNotANode(security, user.value)
}

/** The extended key usage for client authentication (RFC 5280, 4.2.1.12). */
const clientAuth = '1.3.6.1.5.5.7.3.2'

/**
 * Returns the reason why other nodes with the same config would reject these certificates, or undefined if the
 * certificates are acceptable. Without this check, rolling out a bad certificate would disconnect the nodes one by one.
 */
export function whyRefusedByNodes(
  { own, trusted = [] }: Certificates,
  { tls, nodes }: Pick<PeerSecurity, 'tls' | 'nodes'>
): string | undefined {
  const [certificate] = own!.chain
  // The value is undefined if the certificate does not restrict key usage. Node's types omit that case.
  const usages = certificate!.keyUsage as readonly string[] | undefined
  if (usages?.includes(clientAuth) === false) {
    return 'it is valid for server authentication only, but nodes also use it as a client certificate: issue a certificate that also has the extended key usage clientAuth'
  }
  const isTrusted = own!.chain.some((link) =>
    trusted.some((one) => one.raw.equals(link.raw) || (link.checkIssued(one) && link.verify(one.publicKey)))
  )
  if (!isTrusted) return 'ssl.truststore.location does not contain its issuer: add the issuer on all nodes first'
  const [user, before] = [tls.userOf(certificate!), tls.userOf(tls.certificate)]
  if (!user.ok) return user.error
  if (nodes === undefined || nodes.has(`User:${user.value}`) || (before.ok && before.value === user.value))
    return undefined
  return `super.users does not contain User:${user.value}: add that name on all nodes first`
}
