import { type BrokerConfigValues, rackAwareSelector } from '@gregor/config'
import { defaultPeerLimits } from '@gregor/rpc'
import type { ReplicationRates } from './throttle/replication-throttles.ts'

export type ReplicationConfig = ReplicationRates &
  Pick<
    BrokerConfigValues,
    | 'replica.lag.time.max.ms'
    | 'replica.fetch.max.bytes'
    | 'replica.fetch.response.max.bytes'
    | 'replica.selector.class'
    | 'metrics.partitions.max'
  >

/** Whether consumers read from a replica in their rack (KIP-392). */
export function selectsByRack(config: Pick<BrokerConfigValues, 'replica.selector.class'>): boolean {
  return config['replica.selector.class'] === rackAwareSelector
}

/** Replication limits and timeouts. None of them is configurable. */
export interface ReplicationLimits {
  /** The limit on unacknowledged bytes. All followers share it evenly. It counts towards `gregor.memory.max.bytes`. */
  readonly streamsWindowBytes: number
  /**
   * Maximum number of unacknowledged pushes per partition. Records that are appended while the limit is reached go into
   * the next push, so pushes grow with the load. A limit of two used 10 % more CPU time under a heavy write load. A
   * distant follower gets a higher limit; see `pushSpacingMs`.
   */
  readonly pushesAheadMax: number
  /**
   * Pushes of this size gain little from growing further. Up to `largePushesAheadMax` of them may be in flight, so that
   * the next push is transferred while the follower flushes the previous one.
   */
  readonly largePushBytes: number
  readonly largePushesAheadMax: number
  /** The interval between pushes to a distant follower. Each interval in a round trip allows one extra push. */
  readonly pushSpacingMs: number
  /**
   * Pushes from one event-loop iteration are combined into messages of at most this size. Larger pushes are sent in
   * parts, so that the follower keeps hearing from its leader during the transfer.
   */
  readonly messageBytesMax: number
  /** Older followers cannot receive a push in parts. They get a single message of at most this size. */
  readonly wholePushBytesMax: number
  /** Maximum number of file reads that a stream can run concurrently while its follower is catching up. */
  readonly catchUpReadsMax: number
  /** A stream that has been idle for this long sends a heartbeat. */
  readonly heartbeatMs: number
  /** A stream is considered broken if it receives nothing for this long. The peer is then frozen or unreachable. */
  readonly streamTimeoutMs: number
  /**
   * How long a high watermark update waits to be piggybacked on a push. Updates do not wait if a consumer is waiting on
   * the follower. The delay is harmless because a new leader soon recovers the high watermark anyway. Sending a
   * separate message after each write would cost as much as the write itself.
   */
  readonly highWatermarkLingerMs: number
  /** Initial and maximum backoff before a follower reopens a broken stream. */
  readonly reconnectMsMin: number
  readonly reconnectMsMax: number
  /** How long a follower waits before it retries a failed partition, if the stream itself is still working. */
  readonly followRetryMs: number
  /** If an ISR member has had no stream for this long, it stops counting towards min.insync.replicas for new writes. */
  readonly reachGraceMs: number
  /** How long to wait before retrying an ISR change that the controller rejected or did not respond to. */
  readonly isrRetryMs: number
}

export const defaultReplicationLimits: ReplicationLimits = {
  streamsWindowBytes: 33_554_432,
  pushesAheadMax: 1,
  largePushBytes: 131_072,
  largePushesAheadMax: 8,
  pushSpacingMs: 5,
  messageBytesMax: 1_048_576,
  wholePushBytesMax: defaultPeerLimits.messageBytesMax - 1024,
  catchUpReadsMax: 4,
  heartbeatMs: 200,
  streamTimeoutMs: 700,
  highWatermarkLingerMs: 100,
  reconnectMsMin: 20,
  reconnectMsMax: 1000,
  followRetryMs: 1000,
  reachGraceMs: 1500,
  isrRetryMs: 200
}
