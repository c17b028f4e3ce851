import type { LogStorage } from './log-storage.ts'
import type { NodeId } from './types.ts'

/**
 * The configuration of a node. Times are in ticks. The driver decides how long a tick is. Sizes are measured by
 * `entryBytes`, which counts the data plus a small overhead per entry.
 */
export interface RaftConfig {
  readonly id: NodeId
  readonly log: LogStorage
  /** Returns a random integer from 0 to `below` - 1. Used to randomize election timeouts. */
  readonly random: (below: number) => number
  /** The last index that the state machine had durably applied before a restart. Defaults to the snapshot's index. */
  readonly applied?: number
  /**
   * The election timeout in ticks. A follower campaigns if it has not heard from a leader for a random time between one
   * and two election timeouts. Default 10.
   */
  readonly electionTicks?: number
  /** Number of ticks between heartbeats. Must be less than electionTicks. Default 1. */
  readonly heartbeatTicks?: number
  /** Run a pre-vote before incrementing the term. Default true. */
  readonly preVote?: boolean
  /**
   * If true, a leader steps down when it does not hear from a majority within electionTicks. In addition, members
   * ignore candidates while they have an active leader. Default true.
   */
  readonly checkQuorum?: boolean
  /**
   * Set this to false for a member that lost its disk and was added again under its old id. Such a member may have
   * forgotten its earlier votes and acknowledgements. It neither votes nor campaigns until `setVoting(true)` is called.
   * Default true.
   */
  readonly voting?: boolean
  /** The maximum size of one append. One entry is always allowed, regardless of its size. Default 1 MiB. */
  readonly appendBytesMax?: number
  /** Maximum number of appends in flight to one member. Default 256. */
  readonly inflightMessagesMax?: number
  /** Maximum bytes in flight to one member. Default 16 MiB. */
  readonly inflightBytesMax?: number
  /** The maximum number of bytes that a leader may have accepted but not yet committed. Default 64 MiB. */
  readonly uncommittedBytesMax?: number
  /** Maximum size of one proposed entry. Default 8 MiB. */
  readonly entryBytesMax?: number
  /** Maximum bytes of committed entries that the driver has received but not yet applied. Default 16 MiB. */
  readonly applyingBytesMax?: number
  /** Maximum number of reads waiting for confirmation. Default 10,000. */
  readonly pendingReadsMax?: number
}

export type ResolvedConfig = Required<Omit<RaftConfig, 'log' | 'applied'>>

/** Fills in the defaults. Throws an Error if a value is unusable. */
export function resolveConfig(config: RaftConfig): ResolvedConfig {
  const resolved: ResolvedConfig = {
    id: config.id,
    random: config.random,
    electionTicks: config.electionTicks ?? 10,
    heartbeatTicks: config.heartbeatTicks ?? 1,
    preVote: config.preVote ?? true,
    checkQuorum: config.checkQuorum ?? true,
    voting: config.voting ?? true,
    appendBytesMax: config.appendBytesMax ?? MEBIBYTE,
    inflightMessagesMax: config.inflightMessagesMax ?? 256,
    inflightBytesMax: config.inflightBytesMax ?? 16 * MEBIBYTE,
    uncommittedBytesMax: config.uncommittedBytesMax ?? 64 * MEBIBYTE,
    entryBytesMax: config.entryBytesMax ?? 8 * MEBIBYTE,
    applyingBytesMax: config.applyingBytesMax ?? 16 * MEBIBYTE,
    pendingReadsMax: config.pendingReadsMax ?? 10_000
  }
  for (const [name, value] of Object.entries(resolved)) {
    if (typeof value === 'number' && name !== 'id' && !(Number.isSafeInteger(value) && value > 0)) {
      throw new RangeError(`${name} is ${value}: expected a positive integer`)
    }
  }
  if (!Number.isSafeInteger(config.id) || config.id < 0)
    throw new RangeError(`id is ${config.id}: expected a non-negative integer`)
  if (resolved.electionTicks <= resolved.heartbeatTicks) {
    throw new RangeError(
      `electionTicks (${resolved.electionTicks}) must be above heartbeatTicks (${resolved.heartbeatTicks})`
    )
  }
  return resolved
}

const MEBIBYTE = 1024 * 1024
