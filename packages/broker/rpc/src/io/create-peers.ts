import type { Logger, Metrics } from '@gregor/base'
import { defaultPeerLimits, type PeerLimits } from '../limits.ts'
import type { PeerSecurity } from '../peer-security.ts'
import type { LocalIdentity, Peers } from '../peers.ts'
import { channelSecurity } from './channel-security.ts'
import { streamMeters } from './meters.ts'
import { GrpcPeerConnection } from './peer-connection.ts'

export interface PeersOptions {
  readonly identity: LocalIdentity
  readonly limits?: Partial<PeerLimits>
  readonly logger: Logger
  readonly metrics: Metrics
  /** If undefined, nodes communicate in plaintext without authentication. */
  readonly security?: PeerSecurity | undefined
}

export function createPeers({ identity, limits, logger, metrics, security }: PeersOptions): Peers {
  const shared = {
    identity,
    limits: { ...defaultPeerLimits, ...limits },
    logger,
    metrics,
    meters: streamMeters(metrics),
    security: channelSecurity(security, logger)
  }
  return { connect: (address) => new GrpcPeerConnection({ address, ...shared }) }
}
