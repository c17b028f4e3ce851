import type { PartitionLog } from '@gregor/log'
import type { PartitionImage } from '@gregor/metadata'
import type { TierObject } from '@gregor/tier/core/object-keys'
import type { ObservedNode } from '../../types.ts'

export interface Batch {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly epoch: number
  /** Checksum over the parts of the batch that never change once it is stored. */
  readonly crc: number
  /** Set for a transactional batch or a transaction marker. */
  readonly transaction?: { readonly producerId: number; readonly ends: boolean } | undefined
}

/** The known state of one node's replica on one disk. It is kept across process restarts. */
export interface Copy {
  /** The number of times that the node's disk has been wiped. This number identifies the disk. */
  readonly wipes: number
  /** All records below this offset were made durable on this replica and have not been truncated since. */
  durable: number
  /** The log start offset when the node was last observed. */
  logStart: number
  logEnd: number
  /** The batches in offset order, or undefined if some were not observed. */
  batches: Batch[] | undefined
}

/** The data that the leader of one epoch has exposed as committed. */
export interface Exposure {
  readonly leaderEpoch: number
  /** The maximum high watermark in the epoch. */
  end: number
  lastBatch: Batch | undefined
}

export interface PartitionHistory {
  readonly name: string
  /** The latest partition state that any node has applied. */
  state: PartitionImage
  readonly leaders: Map<number, number>
  /** The maximum high watermark that any leader has exposed. */
  committedEnd: number
  /** The highest log start offset that a leader has ever exposed. */
  logStart: number
  /** The data that each leader made visible to consumers, by leader epoch. */
  readonly exposures: Map<number, Exposure>
  /** The leader epoch of each committed batch, by base offset. */
  readonly committed: Map<number, number>
  readonly copies: Map<number, Copy>
  /** The partition's objects in the bucket, by key. */
  readonly objects: Map<string, TierObject>
  /** The batches that were ever uploaded to the bucket, by base offset. */
  readonly uploaded: Map<number, Batch>
  /** Nodes that were removed from the replica set at some point. If one is added again, it starts with an empty log. */
  readonly left: Set<number>
  /**
   * True if the topic has never allowed unclean elections and has never allowed writes to be acknowledged before they
   * are flushed, and if no cluster link has reset the partition's log. In that case, committed records must survive.
   */
  strict: boolean
  /** Set once a failover has removed the copied records from `offset` on. `leaderEpoch` is the first one after that. */
  failover: { readonly offset: number; readonly leaderEpoch: number } | undefined
}

export interface HostedLog {
  readonly node: ObservedNode
  readonly incarnation: number
  readonly history: PartitionHistory
  readonly log: PartitionLog
  readonly copy: Copy
  logStart: number
  /** The local log start offset. It is higher than `logStart` if the oldest records exist only in the bucket. */
  localStart: number
  highWatermark: number
  flushed: number
  logEnd: number
  /** The epoch in which this replica is leader, or -1 if it is not the leader. */
  leaderEpoch: number
  /** The log end offset at the start of the leader epoch. */
  epochStart: number
  /** True if the replica is the leader and has established its high watermark. */
  serves: boolean
  /** True if the node's metadata changed during this event. If so, the leader may have acted on older metadata. */
  learned: boolean
}

export type LogPosition = Readonly<Pick<HostedLog, 'logStart' | 'localStart' | 'highWatermark' | 'flushed' | 'logEnd'>>

/**
 * Returns true if a node may legitimately have lost its replica. The cause must be a damaged log, a failed log
 * directory or a reassignment. In addition, the controller must no longer consider the replica eligible for leadership.
 */
export function mayHaveBeenRecreated(
  { id, damaged, lostDir }: ObservedNode,
  { state, left }: PartitionHistory
): boolean {
  return (damaged || lostDir || left.has(id)) && ![...state.isr, ...state.elr].some((broker) => broker === id)
}

/** Returns the `Exposure` with the highest end offset among the epochs before `leaderEpoch`. */
export function exposedBefore({ exposures }: PartitionHistory, leaderEpoch: number): Exposure | undefined {
  let most: Exposure | undefined
  for (const exposure of exposures.values()) {
    if (exposure.leaderEpoch < leaderEpoch && exposure.end >= (most?.end ?? 0)) most = exposure
  }
  return most
}

/** Returns the offset from which a failover has removed what a leader had, or what a batch was, in this epoch. */
export const removedFrom = ({ failover }: PartitionHistory, epoch: number): number =>
  failover !== undefined && epoch < failover.leaderEpoch ? failover.offset : Infinity

export const nameOf = ({ topic, partition }: PartitionImage): string => `${topic}-${partition}`

export function whereOf({ node, history, leaderEpoch }: HostedLog): string {
  return `${history.name} on node ${node.id}${leaderEpoch < 0 ? '' : `, leading in epoch ${leaderEpoch}`}`
}
