import { type BrokerConfigValues, rackAwareSelector } from '@gregor/config'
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
  /** The limit on unacknowledged bytes, split evenly among followers. It counts toward `gregor.memory.max.bytes`. */
  readonly streamsWindowBytes: number
  /**
   * The maximum number of unacknowledged small pushes per partition. While a partition is at this limit, newly appended
   * records accumulate for the next push, so pushes get larger as the load increases. A high-latency follower gets a
   * higher limit (see `pushSpacingMs`).
   */
  readonly pushesAheadMax: number
  /**
   * Pushes of at least this size usually come from producers that pipeline their requests. Up to `largePushesAheadMax`
   * of them may be in flight to a nearby follower, so that the follower can flush a producer's requests together.
   */
  readonly pipelinedPushBytes: number
  /**
   * Beyond this size, a larger push gains very little efficiency. Up to `largePushesAheadMax` pushes of this size may
   * be in flight to any follower, so that the next push is transferred while the follower flushes the previous one.
   */
  readonly largePushBytes: number
  readonly largePushesAheadMax: number
  /**
   * The interval between pushes to a high-latency follower. One extra push may be in flight for each interval that fits
   * into the round-trip time.
   */
  readonly pushSpacingMs: number
  /**
   * The pushes from one event-loop iteration are combined into messages of at most this size. Larger pushes are sent in
   * parts, so that the follower keeps receiving messages from its leader during the transfer.
   */
  readonly messageBytesMax: number
  /** The maximum number of concurrent file reads for a stream whose follower is catching up. */
  readonly catchUpReadsMax: number
  /** A heartbeat is sent on a stream that has been idle for this long. */
  readonly heartbeatMs: number
  /**
   * A stream is considered broken if it receives nothing for this long. The peer is then assumed to be frozen or
   * unreachable.
   */
  readonly streamTimeoutMs: number
  /**
   * How long the leader holds back a high watermark update in order to piggyback it on a push. The leader does not hold
   * back the update if a consumer is waiting for records on the follower. The delay is harmless, because a new leader
   * soon recovers the high watermark anyway. Sending a separate message after each write would cost as much as the
   * write itself.
   */
  readonly highWatermarkLingerMs: number
  /** Initial and maximum backoff before a follower reopens a broken stream. */
  readonly reconnectMsMin: number
  readonly reconnectMsMax: number
  /** How long a follower waits before it retries a failed partition, if the stream itself is still working. */
  readonly followRetryMs: number
  /** After being disconnected for this long, an ISR member stops counting toward min.insync.replicas for new writes. */
  readonly reachGraceMs: number
  /** How long to wait before retrying an ISR change that the controller rejected or did not respond to. */
  readonly isrRetryMs: number
}

export const defaultReplicationLimits: ReplicationLimits = {
  streamsWindowBytes: 33_554_432,
  pushesAheadMax: 1,
  pipelinedPushBytes: 1024,
  largePushBytes: 131_072,
  largePushesAheadMax: 8,
  pushSpacingMs: 5,
  messageBytesMax: 1_048_576,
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
