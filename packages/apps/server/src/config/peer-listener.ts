import { addressText, type HostPort } from '@gregor/base'
import { type BrokerConfig, type BrokerConfigValues, listenerValues, type SecurityProtocol } from '@gregor/config'
import { superUsersOf } from '@gregor/metadata'
import type { ListenerTlsValues } from '@gregor/tls'

/** The inter-node listener, which is the first one in `controller.listener.names`. */
export interface PeerListener {
  readonly name: string
  readonly securityProtocol: SecurityProtocol
}

/** A listener-prefixed key takes precedence over the broker-level key. */
export function peerTlsValues(
  config: BrokerConfig,
  { name }: PeerListener
): ListenerTlsValues & Pick<BrokerConfigValues, 'ssl.endpoint.identification.algorithm'> {
  return { ...listenerValues(config, { listener: name }), 'ssl.client.auth': 'required' }
}

/**
 * Returns the other principals that are allowed to act as nodes, or undefined if any trusted certificate is accepted.
 * In Kafka, nodes need the ClusterAction permission. Until the ACLs are loaded, only super users have that permission.
 */
export function namedNodes(values: BrokerConfigValues): ReadonlySet<string> | undefined {
  const users = superUsersOf(values['super.users'])
  return users.size === 0 && values['authorizer.class.name'] === '' ? undefined : users
}

/** Warns about insecure inter-node settings, because any peer that is let in can read and change everything. */
export function peerWarnings(options: {
  readonly config: BrokerConfig
  readonly listener: PeerListener
  readonly address: HostPort
  readonly securesClients: boolean
}): string[] {
  const { config, listener, address, securesClients } = options
  const { name, securityProtocol } = listener
  const migration = 'gregor.nodes.allow.plaintext'
  if (securityProtocol === 'SSL') {
    if (config.values[migration]) {
      return [
        `other nodes may still connect in plaintext: anyone who can reach ${addressText(address)} can read and change everything. Remove ${migration} as soon as all nodes have ${name}:SSL`
      ]
    }
    return namedNodes(config.values) === undefined
      ? [
          `every certificate that the trust store of ${name} trusts is accepted as a node certificate. If anything other than a node has such a certificate, set super.users to the principals of the nodes`
        ]
      : []
  }
  const ineffective = config.values[migration] ? [`${migration} has no effect while ${name} is PLAINTEXT`] : []
  if (!securesClients && config.values['authorizer.class.name'] === '') return ineffective
  return [
    ...ineffective,
    `nodes communicate in plaintext: anyone who can reach ${addressText(address)} can read and change everything. Set ${name}:SSL in listener.security.protocol.map, or keep the ports of ${name} in a private network`
  ]
}
