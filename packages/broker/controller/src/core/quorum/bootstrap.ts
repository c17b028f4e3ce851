import type { BrokerId } from '@gregor/base'
import type { QuorumMember } from '@gregor/metadata'

/** The end position of a copy of Apache Kafka's metadata log. */
export interface KafkaPosition {
  readonly epoch: number
  readonly endOffset: number
}

export interface LogPosition {
  readonly term: number
  readonly index: number
}

/** What a node reports about its copy of the metadata log. */
export interface QuorumState {
  readonly nodeId: BrokerId
  /** True if the directory has never belonged to a quorum. False if its metadata log was lost. */
  readonly empty: boolean
  readonly directoryId: string
  /** The initial voters of the quorum. Empty if the node joined the quorum later, or if it has no log. */
  readonly firstVoters: readonly QuorumMember[]
  /** The members in the node's applied metadata, if any. Here, `voter` means that a member is currently a voter. */
  readonly members: readonly QuorumMember[]
  /** The voters that the node would use to bootstrap a quorum. Empty if they are unknown. */
  readonly founders: readonly BrokerId[]
  /** The end position of the node's copy of Kafka's metadata. Set if the node was migrated from a Kafka controller. */
  readonly kafkaPosition?: KafkaPosition | undefined
  /** The last entry that the node has applied. */
  readonly applied?: LogPosition | undefined
  /** The index of the last quorum recovery that the node has applied, if any. */
  readonly recoveryIndex?: number
  /** True if the node is the quorum leader. */
  readonly leads?: boolean
}

/** A node that has no metadata log, along with the voters that its config specifies. */
export interface BootstrappingNode {
  readonly nodeId: BrokerId
  readonly directoryId: string
  /** All nodes in `controller.quorum.voters`, or the nodes that listen at `controller.quorum.bootstrap.servers`. */
  readonly voters: readonly BrokerId[]
  /**
   * The bootstrap servers can be any subset of the controllers and can differ between nodes. If bootstrap servers are
   * used, the quorum starts only when all nodes agree on the voters.
   */
  readonly mustAgree: boolean
  /** True if the node once had a metadata log. A quorum then exists, so the node must never bootstrap a new one. */
  readonly lost: boolean
}

export type BootstrapDecision =
  /** No decision is possible yet, because the `missing` nodes did not respond or have no information. */
  | { readonly type: 'wait'; readonly missing: readonly BrokerId[] }
  /** No node has data. Query the nodes again, and bootstrap if they are still empty and have the same directories. */
  | { readonly type: 'confirm'; readonly directoryIds: ReadonlyMap<BrokerId, string> }
  | { readonly type: 'first'; readonly directoryIds: ReadonlyMap<BrokerId, string> }
  /** This node is one of the initial voters, and the others have started without it. */
  | { readonly type: 'late'; readonly firstVoters: readonly QuorumMember[] }
  /** This node or its directory is new to the quorum. Votes and acks from the old directory no longer count (B6). */
  | { readonly type: 'join' }

/**
 * Decides how a node without a metadata log joins the quorum. The node must not simply start voting. It may previously
 * have used a directory that is now lost, and it may have cast votes and acknowledged entries with that directory. For
 * this reason, the quorum starts only after every voter has reported in two separate rounds that its directory is
 * empty. This proves that there was a moment between the two rounds at which none of these directories had been used to
 * vote or to acknowledge anything. One round is not enough, because node A could respond and then start a quorum with
 * node B, and B could then respond from a new directory.
 */
export function decideBootstrap(
  self: BootstrappingNode,
  responses: ReadonlyMap<BrokerId, QuorumState>,
  confirming?: ReadonlyMap<BrokerId, string>
): BootstrapDecision {
  const informed = [...responses.values()].filter(({ firstVoters, members }) => firstVoters.length + members.length > 0)
  if (informed.length > 0) {
    if (!informed.every((response) => names(response, self))) return { type: 'join' }
    return { type: 'late', firstVoters: informed.find(({ firstVoters }) => firstVoters.length > 0)?.firstVoters ?? [] }
  }
  if (self.lost) return { type: 'wait', missing: self.voters.filter((id) => id !== self.nodeId) }
  if (!self.voters.includes(self.nodeId)) return { type: 'wait', missing: self.voters }
  const missing = self.voters.filter((id) => id !== self.nodeId && !wouldStartSame(self, responses.get(id)))
  if (missing.length > 0) return { type: 'wait', missing }
  const directoryIds = new Map(self.voters.map((id) => [id, responses.get(id)?.directoryId ?? self.directoryId]))
  const confirmed = self.voters.length === 1 || sameDirectories(directoryIds, confirming)
  return { type: confirmed ? 'first' : 'confirm', directoryIds }
}

/** Whether a node that responded is ready to bootstrap the same quorum as `self`. */
function wouldStartSame({ voters, mustAgree }: BootstrappingNode, response: QuorumState | undefined): boolean {
  if (response?.empty !== true) return false
  const { founders } = response
  return !mustAgree || (founders.length === voters.length && voters.every((id) => founders.includes(id)))
}

/** Whether the response lists `self` as a voter with the same directory id. */
function names({ firstVoters, members }: QuorumState, self: BootstrappingNode): boolean {
  const voters = members.length > 0 ? members.filter(({ voter }) => voter) : firstVoters
  return voters.some(({ nodeId, directoryId }) => nodeId === self.nodeId && directoryId === self.directoryId)
}

function sameDirectories(
  one: ReadonlyMap<BrokerId, string>,
  other: ReadonlyMap<BrokerId, string> | undefined
): boolean {
  return other?.size === one.size && [...one].every(([id, directoryId]) => other.get(id) === directoryId)
}
