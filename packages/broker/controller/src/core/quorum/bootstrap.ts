import type { BrokerId } from '@gregor/base'
import type { QuorumMember } from '@gregor/metadata'

/** Where a copy of Apache Kafka's metadata log ends. */
export interface KafkaPosition {
  readonly epoch: number
  readonly endOffset: number
}

/** An entry of the metadata log. */
export interface LogPosition {
  readonly term: number
  readonly index: number
}

/** What a node reports about its copy of the metadata log. */
export interface QuorumState {
  readonly nodeId: BrokerId
  /** Its folder has never taken part in a quorum. False when its metadata log was lost, although it is empty then. */
  readonly empty: boolean
  readonly directoryId: string
  /** The first voters of the quorum; none when the node joined later, or is empty. */
  readonly firstVoters: readonly QuorumMember[]
  /** The members as far as it has applied them; `voter` = it currently votes. None before it has applied any. */
  readonly members: readonly QuorumMember[]
  /** The voters with which it would start a quorum; none when it does not know them yet, or is of an older version. */
  readonly founders: readonly BrokerId[]
  /** Where its copy of Apache Kafka's metadata ends, if its folders were taken over from a controller. */
  readonly kafkaPosition?: KafkaPosition | undefined
  /** The last entry that it has applied; undefined = its version does not report that. */
  readonly applied?: LogPosition | undefined
  /** The index of the last recovery of the quorum that it has applied. Default: there was none. */
  readonly recoveryIndex?: number
  /** It leads the quorum. */
  readonly leads?: boolean
}

/** A node without a metadata log, and the voters in its config. */
export interface BootstrappingNode {
  readonly nodeId: BrokerId
  readonly directoryId: string
  /** All of `controller.quorum.voters`, or the nodes that listen at `controller.quorum.bootstrap.servers`. */
  readonly voters: readonly BrokerId[]
  /**
   * Bootstrap servers may be any of the controllers, and differ between nodes: the quorum starts only when all nodes would
   * start it with the same voters.
   */
  readonly mustAgree: boolean
  /** It had a metadata log, so a quorum exists: it must never start another. */
  readonly lost: boolean
}

/** What a new node may do. */
export type BootstrapDecision =
  /** Not enough is known: `missing` did not answer, or know nothing themselves. */
  | { readonly type: 'wait'; readonly missing: readonly BrokerId[] }
  /** All nodes are empty. Ask them once more: when they are still empty, with the same folders, the quorum starts with them. */
  | { readonly type: 'confirm'; readonly directoryIds: ReadonlyMap<BrokerId, string> }
  | { readonly type: 'first'; readonly directoryIds: ReadonlyMap<BrokerId, string> }
  /** One of the first voters, without which the others have started. */
  | { readonly type: 'late'; readonly firstVoters: readonly QuorumMember[] }
  /** The quorum knows this node with another folder, or not at all: whatever that folder promised is void (B6). */
  | { readonly type: 'join' }

/**
 * Decides how a folder without a metadata log takes part. It must not simply vote: the node may have voted and acknowledged
 * entries with a folder that is lost. The quorum therefore starts only when all of its voters report twice that they are empty.
 * Then there was a moment, between the two rounds, at which none of these folders had promised anything. One round does not
 * prove that: the first node to answer may have started a quorum with another folder of the node that answered last.
 */
export function decideBootstrap(
  self: BootstrappingNode,
  answers: ReadonlyMap<BrokerId, QuorumState>,
  confirming?: ReadonlyMap<BrokerId, string>
): BootstrapDecision {
  const informed = [...answers.values()].filter(({ firstVoters, members }) => firstVoters.length + members.length > 0)
  if (informed.length > 0) {
    if (!informed.every((answer) => names(answer, self))) return { type: 'join' }
    return { type: 'late', firstVoters: informed.find(({ firstVoters }) => firstVoters.length > 0)?.firstVoters ?? [] }
  }
  if (self.lost) return { type: 'wait', missing: self.voters.filter((id) => id !== self.nodeId) }
  if (!self.voters.includes(self.nodeId)) return { type: 'wait', missing: self.voters }
  const missing = self.voters.filter((id) => id !== self.nodeId && !wouldStartSame(self, answers.get(id)))
  if (missing.length > 0) return { type: 'wait', missing }
  const directoryIds = new Map(self.voters.map((id) => [id, answers.get(id)?.directoryId ?? self.directoryId]))
  const confirmed = self.voters.length === 1 || sameDirectories(directoryIds, confirming)
  return { type: confirmed ? 'first' : 'confirm', directoryIds }
}

/** Whether a node that answered is ready to start the same quorum as `self`. */
function wouldStartSame({ voters, mustAgree }: BootstrappingNode, answer: QuorumState | undefined): boolean {
  if (answer?.empty !== true) return false
  const { founders } = answer
  return !mustAgree || (founders.length === voters.length && voters.every((id) => founders.includes(id)))
}

/** Whether the answer lists the folder of `self` as that of a voter. */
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
