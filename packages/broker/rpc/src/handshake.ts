import { err, ok, type Result } from '@gregor/base'
import type { PeerIdentity } from './peer-stream.ts'
import type { LocalIdentity } from './peers.ts'

/** Identifies the caller and the node that it wants to reach. It is sent with each stream and call. */
export interface Greeting {
  /** Empty if not known yet. */
  readonly clusterId: string
  readonly fromNodeId: number
  readonly incarnationId: string
  /** If this is `ANY_NODE`, the caller accepts whichever node is listening at the address. */
  readonly toNodeId: number
  readonly features?: string | undefined
  readonly directoryId?: string | undefined
  readonly rack?: string | undefined
}

/** The placeholder node id for an address whose node is not known yet. */
export const ANY_NODE = -1

export const greetingHeaders = {
  clusterId: 'gregor-cluster-id',
  fromNodeId: 'gregor-from-node-id',
  incarnationId: 'gregor-incarnation-id',
  toNodeId: 'gregor-to-node-id',
  features: 'gregor-features',
  directoryId: 'gregor-directory-id',
  /** In Base64, because a header can hold only ASCII. */
  rack: 'gregor-rack'
} as const

/** Parses the handshake headers. Returns undefined if a header is missing or a node id is malformed. */
export function parseGreeting(header: (name: string) => string | undefined): Greeting | undefined {
  const fromNodeId = parseNodeId(header(greetingHeaders.fromNodeId))
  const to = header(greetingHeaders.toNodeId)
  const toNodeId = to === String(ANY_NODE) ? ANY_NODE : parseNodeId(to)
  const incarnationId = header(greetingHeaders.incarnationId)
  if (fromNodeId === undefined || toNodeId === undefined || incarnationId === undefined) return undefined
  const [clusterId = '', features] = [header(greetingHeaders.clusterId), header(greetingHeaders.features)]
  const [directoryId, encodedRack] = [header(greetingHeaders.directoryId), header(greetingHeaders.rack)]
  const rack = encodedRack === undefined ? undefined : Buffer.from(encodedRack, 'base64').toString()
  return { clusterId, fromNodeId, incarnationId, toNodeId, features, directoryId, rack }
}

function parseNodeId(text: string | undefined): number | undefined {
  return text !== undefined && /^\d{1,10}$/.test(text) ? Number(text) : undefined
}

/** The highest `gregor.version` of 0.3.0, which is the oldest release that can run in one cluster with this version. */
const PEER_LEVEL_MIN = 6

/**
 * Returns the reason why two nodes cannot work together, if the features that `peer` announced show that its release is
 * too old. 0.1.0 announces none. Both nodes log this text, so it names each of them.
 */
export function whyPeerIsTooOld(peer: Pick<PeerIdentity, 'nodeId' | 'features'>, selfId: number): string | undefined {
  const level = /(?:^|,)gregor\.version=\d+-(\d+)/.exec(peer.features ?? '')?.[1]
  if (Number(level) >= PEER_LEVEL_MIN) return undefined
  return (
    `node ${peer.nodeId} runs Gregor 0.2.0 or older, which cannot work with the version on node ${selfId}: ` +
    `upgrade every node to 0.3.0 first, or stop all nodes and upgrade them together`
  )
}

/**
 * Decides whether `self` accepts the caller. Nodes of different clusters must never exchange a message, because one
 * could overwrite the other's logs. A node that does not know its cluster id yet is accepted, because a new node learns
 * the id from the quorum.
 */
export function checkGreeting(greeting: Greeting | undefined, self: LocalIdentity): Result<PeerIdentity, string> {
  if (greeting === undefined) {
    const required = [greetingHeaders.fromNodeId, greetingHeaders.toNodeId, greetingHeaders.incarnationId].join(', ')
    return err(
      `node ${self.nodeId} received no valid handshake: the caller is not a Gregor node (required headers: ${required})`
    )
  }
  const { clusterId, fromNodeId, incarnationId, toNodeId, features, directoryId, rack } = greeting
  const own = self.clusterId()
  if (clusterId !== '' && own !== '' && clusterId !== own) {
    return err(
      `node ${self.nodeId} belongs to cluster ${own}, but node ${fromNodeId} belongs to cluster ${clusterId}: ` +
        `correct controller.quorum.voters, or empty the log.dirs of the node that should move to the other cluster`
    )
  }
  if (toNodeId !== self.nodeId && toNodeId !== ANY_NODE) {
    return err(
      `node ${fromNodeId} tried to connect to node ${toNodeId}, but reached node ${self.nodeId} at that address: ` +
        `unless a DNS update is still propagating, either correct that node's address in controller.quorum.voters or correct that node's advertised listener`
    )
  }
  if (fromNodeId === self.nodeId && incarnationId !== self.incarnationId) {
    return err(`two processes use node id ${self.nodeId}: give each its own node.id`)
  }
  const peer = { nodeId: fromNodeId, incarnationId, features, directoryId, rack }
  const tooOld = whyPeerIsTooOld(peer, self.nodeId)
  return tooOld === undefined ? ok(peer) : err(tooOld)
}
