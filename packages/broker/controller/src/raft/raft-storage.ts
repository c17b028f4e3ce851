import type { QuorumMember } from '@gregor/metadata'
import type { Entry, HardState, Snapshot } from 'raft-ts'

/**
 * How the metadata log in a folder came into being. It is stored before anything else, and the member starts with it: a folder
 * without an origin has promised nothing.
 */
export interface QuorumOrigin {
  /** `directory.id` of the folder. */
  readonly directoryId: string
  /** The first voters of the quorum; none when this member joined later. */
  readonly firstVoters: readonly QuorumMember[]
  /** The nodes that this member may ask for the others. */
  readonly contacts: readonly QuorumMember[]
  /** Admitted with an id that may have voted with another folder: it must not vote before it has applied its own record. */
  readonly joining: boolean
}

/** The state that a member of the quorum keeps over restarts. */
export interface StoredRaft {
  /** Undefined: nothing was ever stored here. */
  readonly origin: QuorumOrigin | undefined
  readonly hardState: HardState | undefined
  readonly snapshot: Snapshot | undefined
  /** In order and contiguous; may begin before the end of the snapshot. */
  readonly entries: readonly Entry[]
  /**
   * The stored state is unreliable, and none of it is returned. The votes and acknowledgements of this node are forgotten: it
   * may only join again, with another directory id. The first write moves the old log to another folder.
   */
  readonly lost?: LostRaftLog
}

export interface LostRaftLog {
  readonly reason: string
  /** What an operator can do when no other node has a copy. */
  readonly remedy: string
}

/** One atomic write, in this order: `snapshot` replaces everything, `entries` truncate the log from their first one on. */
export interface RaftWrite {
  readonly snapshot: Snapshot | undefined
  readonly entries: readonly Entry[]
  readonly hardState: HardState | undefined
  /** Replaces the origin if given; such a write is synced. */
  readonly origin?: QuorumOrigin
  /** Resolve only when the write is durable. False: the order of the writes is enough. */
  readonly sync: boolean
}

/** The durable state of a member of the quorum. One write at a time. */
export interface RaftStorage {
  /** Loads everything; rejects with a RaftStorageError when it belongs to another member, or cannot be read now. */
  load(): Promise<StoredRaft>
  write(write: RaftWrite): Promise<void>
  /** Replaces the entries before `snapshot` by it, and removes those before `firstIndex`. */
  compact(snapshot: Snapshot, firstIndex: number): Promise<void>
  close(): Promise<void>
}

/** The metadata log on disk cannot be used; the message says what is wrong and what to do. */
export class RaftStorageError extends Error {
  override readonly name: string = 'RaftStorageError'
}

/** The content on disk is not what this node wrote. */
export class DamagedRaftLogError extends RaftStorageError {
  override readonly name = 'DamagedRaftLogError'
}
