import type { X509Certificate } from 'node:crypto'
import { type Certificates, isForHost, type ListenerTls, printable } from '@gregor/tls'

/** How nodes prove to each other that they belong to the cluster. Each shows its certificate, whoever has connected. */
export interface PeerSecurity {
  /** The certificates of the listener for other nodes. */
  readonly tls: ListenerTls
  /** Principals of nodes, besides that of the own certificate. Undefined = whoever has a certificate that is trusted. */
  readonly nodes: ReadonlySet<string> | undefined
  /** Whether a certificate must be for the host at which its node is reached. */
  readonly checksHost: boolean
  /** While a cluster introduces TLS: whether nodes may speak in the clear, and are then believed. */
  readonly allowsPlaintext: boolean
}

/**
 * Why a user is no node of this cluster; undefined = it is one. The authority that signs the certificates of nodes often signs
 * those of clients, too, so that its signature alone says nothing.
 */
export function whyNotANode({ tls, nodes }: PeerSecurity, user: string): string | undefined {
  if (nodes === undefined || nodes.has(`User:${user}`)) return undefined
  const own = tls.userOf(tls.certificate)
  if (own.ok && own.value === user) return undefined
  return `presented the certificate of User:${printable(user)}, which is not a node of this cluster: if it should be, add that name to super.users`
}

/** Why this node does not speak with the one that it has connected to; undefined = it does. */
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

/** What a certificate may be used for, when it is limited: to prove who a client is (RFC 5280, 4.2.1.12). */
const clientAuth = '1.3.6.1.5.5.7.3.2'

/**
 * Why other nodes, which are configured as this one, would refuse it with these certificates; undefined = they would not. Found out too
 * late, a new certificate would cut off one node after the other.
 */
export function whyRefusedByNodes(
  { own, trusted = [] }: Certificates,
  { tls, nodes }: Pick<PeerSecurity, 'tls' | 'nodes'>
): string | undefined {
  const [certificate] = own!.chain
  // Node's types have no undefined, which stands for no limit.
  const usages = certificate!.keyUsage as readonly string[] | undefined
  if (usages?.includes(clientAuth) === false) {
    return 'it is valid for server authentication only, but nodes also use it as a client certificate: issue one that also has the extended key usage clientAuth'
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
