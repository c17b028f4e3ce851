import type { Logger, Metrics } from '@gregor/base'
import { nodeFileSystem } from '@gregor/log'
import { type PeerSecurity, whyRefusedByNodes } from '@gregor/rpc'
import { isForHost, ListenerTls, type ListenerTlsOptions, tryParameters } from '@gregor/tls'
import { listenerTlsValues } from '../../config/listener-security.ts'
import type { NodeConfig } from '../../config/node-config.ts'
import { namedNodes, peerTlsValues } from '../../config/peer-listener.ts'
import { nodeClock } from '../node-ports.ts'

export interface NodeTls {
  /** Keyed by listener name. */
  readonly clients: ReadonlyMap<string, ListenerTls>
  /** Undefined if nodes communicate in plaintext. */
  readonly peers: PeerSecurity | undefined
}

export interface OpenTlsOptions {
  readonly config: Pick<NodeConfig, 'clientListeners' | 'advertised' | 'peerListener' | 'advertisedRpc' | 'broker'>
  readonly logger: Logger
  readonly metrics: Metrics
}

/** Rejects with an error that explains what to fix. Warns if a certificate does not match the advertised host. */
export async function openTls(options: OpenTlsOptions): Promise<NodeTls> {
  const { config, logger } = options
  const clients = new Map<string, ListenerTls>()
  for (const listener of config.clientListeners) {
    const { name } = listener
    const values = listenerTlsValues(config.broker, listener)
    if (values === undefined) continue
    const tls = await open(options, { listener: name, values })
    clients.set(name, tls)
    const host = config.advertised.find((endpoint) => endpoint.name === name)?.host ?? listener.host
    warnUnlessFor(host, { tls, name, who: 'clients', setBy: 'advertised.listeners', logger })
  }
  return { clients, peers: await openForPeers(options) }
}

async function openForPeers(options: OpenTlsOptions): Promise<PeerSecurity | undefined> {
  const { peerListener, advertisedRpc, broker } = options.config
  if (peerListener.securityProtocol === 'PLAINTEXT') return undefined
  const { name } = peerListener
  const values = peerTlsValues(broker, peerListener)
  const nodes = namedNodes(broker.values)
  const refuseNew: ListenerTlsOptions['refuseNew'] = (next, tls) => whyRefusedByNodes(next, { tls, nodes })
  const tls = await open(options, { listener: name, values, refuseNew })
  const problem = whyRefusedByNodes(tls.certificates, { tls, nodes })
  if (problem !== undefined) {
    options.logger.warn({ listener: name }, `other nodes will reject the certificate of ${name}: ${problem}`)
  }
  const checksHost = values['ssl.endpoint.identification.algorithm'] !== ''
  const setBy = 'controller.quorum.voters or advertised.listeners'
  if (checksHost) warnUnlessFor(advertisedRpc.host, { tls, name, who: 'other nodes', setBy, logger: options.logger })
  return { tls, nodes, checksHost, allowsPlaintext: broker.values['gregor.nodes.allow.plaintext'] }
}

function open(
  { logger, metrics }: OpenTlsOptions,
  ofListener: Pick<ListenerTlsOptions, 'listener' | 'values' | 'refuseNew'>
): Promise<ListenerTls> {
  return ListenerTls.open({
    ...ofListener,
    fileSystem: nodeFileSystem,
    clock: nodeClock,
    logger,
    metrics,
    tryParameters
  })
}

interface HostCheck {
  readonly tls: ListenerTls
  readonly name: string
  readonly who: string
  readonly setBy: string
  readonly logger: Logger
}

function warnUnlessFor(host: string, { tls, name, who, setBy, logger }: HostCheck): void {
  if (isForHost(tls.certificate, host)) return
  const names = tls.certificate.subjectAltName ?? 'no subject alternative name'
  logger.warn(
    { listener: name, host },
    `${who} connect to ${host}, which is not in the certificate of ${name} (${names}), so most of them will reject the certificate. Correct ${setBy}, or have a certificate issued for that host`
  )
}
