import type { BrokerEpoch, BrokerId, Result } from '@gregor/base'
import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import type { BatchRules, RecordsFault } from '@gregor/protocol'
import type {
  FollowerMessage,
  FollowerMessageInput,
  LeaderMessage,
  LeaderMessageInput,
  PeerAddress,
  PeerStream
} from '@gregor/rpc'

/** Decides about in-sync replicas. In a broker this is the client of the controller. */
export interface IsrAuthority {
  /** Resolves to the outcomes, in the order of the changes. Rejects when no answer came; the changes may have been made even so. */
  alterPartition(changes: readonly IsrChange[]): Promise<readonly IsrChangeOutcome[]>
}

/** Whether the active controller answers this broker. */
export interface ControllerContact {
  /** Since when a heartbeat or registration has been without a response (monotonic time); undefined = none is. */
  silentSinceMs(): number | undefined
  /** Sends a heartbeat now. */
  probe(): void
}

/**
 * Checks the records of a client's batch and recompresses it (protocol `prepareBatch`) without blocking the event loop. Rejects
 * when the failure is not due to the batch, which can then be sent again.
 */
export type PrepareBatch = (batch: Buffer, rules: BatchRules) => Promise<Result<Buffer, RecordsFault>>

/** The follower's end of a Follow stream. */
export type FollowStream = PeerStream<FollowerMessageInput, LeaderMessage>
/** The leader's end of a Follow stream. */
export type LeadStream = PeerStream<LeaderMessageInput, FollowerMessage>

/** Opens a Follow stream. Never throws: if the peer cannot be reached, the stream ends. */
export type OpenFollowStream = (leader: PeerAddress) => FollowStream

/** The current registration of this broker. */
export interface OwnRegistration {
  readonly brokerId: BrokerId
  /** -1 until this process has registered. */
  readonly brokerEpoch: () => BrokerEpoch
}
