import type { QuorumMember } from '@gregor/metadata'
import type { Entry, HardState, Snapshot } from 'raft-ts'

/**
 * Describes how a directory's metadata log was created. The origin is stored before anything else, and it determines
 * how the member starts. If a directory has no origin, the node has never sent a vote or an acknowledgement while using
 * that directory.
 */
export interface QuorumOrigin {
  /** The `directory.id` of the metadata log directory. */
  readonly directoryId: string
  /** The initial voters of the quorum. Empty if this member joined later. */
  readonly firstVoters: readonly QuorumMember[]
  /** The nodes that this member may contact to discover the other members. */
  readonly contacts: readonly QuorumMember[]
  /**
   * True if the node may have voted earlier while using a different directory. In that case, it cannot vote until it
   * has applied its member record.
   */
  readonly joining: boolean
}

export interface StoredRaft {
  /** Undefined if nothing was ever stored. */
  readonly origin: QuorumOrigin | undefined
  readonly hardState: HardState | undefined
  readonly snapshot: Snapshot | undefined
  /** The entries are ordered and contiguous. They may overlap with the snapshot. */
  readonly entries: readonly Entry[]
  /**
   * Set if the stored state is unreliable. In that case, none of the state is returned. The node's votes and
   * acknowledgements are lost, so the node must use a new directory id to rejoin. The first write moves the old log to
   * another directory.
   */
  readonly lost?: LostRaftLog
}

export interface LostRaftLog {
  readonly reason: string
  /** What the operator should do if no other node has a copy. */
  readonly remedy: string
}

/** One atomic write. `snapshot` replaces everything, and then `entries` overwrite the log at their indexes. */
export interface RaftWrite {
  readonly snapshot: Snapshot | undefined
  readonly entries: readonly Entry[]
  readonly hardState: HardState | undefined
  /** If given, it replaces the stored origin, and the write is synced. */
  readonly origin?: QuorumOrigin
  /** If true, the write resolves only once it is durable. Otherwise only the order of writes is guaranteed. */
  readonly sync: boolean
}

/** The durable state of a quorum member. Only one write may be in progress at a time. */
export interface RaftStorage {
  /** Rejects with a RaftStorageError if the state belongs to another member or is currently unreadable. */
  load(): Promise<StoredRaft>
  write(write: RaftWrite): Promise<void>
  /** Stores `snapshot` in place of the entries that it covers. Removes the entries before `firstIndex`. */
  compact(snapshot: Snapshot, firstIndex: number): Promise<void>
  close(): Promise<void>
}

/** Thrown if the metadata log on disk is unusable. The message explains the problem and how to fix it. */
export class RaftStorageError extends Error {
  override readonly name: string = 'RaftStorageError'
}

/** Thrown if the content on disk differs from what this node wrote. */
export class DamagedRaftLogError extends RaftStorageError {
  override readonly name = 'DamagedRaftLogError'
}
