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

/** Approves or rejects ISR changes. In a broker, the controller client implements this interface. */
export interface IsrAuthority {
  /** Resolves with one outcome per change. Rejects if no response arrives; the changes may still have been applied. */
  alterPartition(changes: readonly IsrChange[]): Promise<readonly IsrChangeOutcome[]>
}

/** Tracks whether the active controller responds to this broker. */
export interface ControllerContact {
  /**
   * The monotonic time at which the broker started waiting for a response to a heartbeat or a registration. Undefined
   * if the broker is not waiting.
   */
  silentSinceMs(): number | undefined
  /** Sends a heartbeat now. */
  probe(): void
}

/** Runs the protocol package's `prepareBatch` off the event loop. A rejection does not mean that the batch is bad. */
export type PrepareBatch = (batch: Buffer, rules: BatchRules) => Promise<Result<Buffer, RecordsFault>>

/** The follower's end of a Follow stream. */
export type FollowStream = PeerStream<FollowerMessageInput, LeaderMessage>
/** The leader's end of a Follow stream. */
export type LeadStream = PeerStream<LeaderMessageInput, FollowerMessage>

/** Opens a Follow stream. It never throws. If the peer cannot be reached, the stream ends. */
export type OpenFollowStream = (leader: PeerAddress) => FollowStream

/** The current registration of this broker. */
export interface OwnRegistration {
  readonly brokerId: BrokerId
  /** -1 until this process has registered. */
  readonly brokerEpoch: () => BrokerEpoch
}
