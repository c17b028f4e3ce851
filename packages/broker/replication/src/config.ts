import { type BrokerConfigValues, rackAwareSelector } from '@gregor/config'
import { defaultPeerLimits } from '@gregor/rpc'
import type { ReplicationRates } from './throttle/replication-throttles.ts'

/** The broker configs that replication reads. */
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

/** Limits and times of replication that are no configs. */
export interface ReplicationLimits {
  /** Bytes sent to all followers together and not yet acknowledged, which share it evenly: a part of `gregor.memory.max.bytes`. */
  readonly streamsWindowBytes: number
  /**
   * Pushes of one partition that are not acknowledged yet, at most: what is appended meanwhile goes together with the
   * next one, so that the groups grow with the load. With two, writing much at a time cost a tenth more processor time.
   * A distant follower gets more, see `pushSpacingMs`.
   */
  readonly pushesAheadMax: number
  /** One more push may be unacknowledged for each so many milliseconds of the round trip. These pushes are this far apart. */
  readonly pushSpacingMs: number
  /**
   * Pushes of one turn travel together in messages of this size at most. Larger ones go in parts, so that the follower hears of
   * its leader while they are on their way …
   */
  readonly messageBytesMax: number
  /** … but not to followers of an earlier version, which take no parts: they get what they take as one message, and no more. */
  readonly wholePushBytesMax: number
  /** Reads of log files for followers that catch up, at once per stream. */
  readonly catchUpReadsMax: number
  /** A stream that had nothing to say for this long says that it lives. */
  readonly heartbeatMs: number
  /** A stream that heard nothing for this long is broken: the peer is frozen or unreachable. */
  readonly streamTimeoutMs: number
  /**
   * How long the high watermark waits for a push to travel with, unless a consumer waits on the follower. A new leader soon knows
   * better, and a message of its own after each write would cost as much as the write.
   */
  readonly highWatermarkLingerMs: number
  /** First and longest pause before a follower opens a broken stream again. */
  readonly reconnectMsMin: number
  readonly reconnectMsMax: number
  /** Pause before a partition that failed on a live stream is followed again. */
  readonly followRetryMs: number
  /** A member of the ISR without a stream for this long does not count towards min.insync.replicas of new writes. */
  readonly reachGraceMs: number
  /** Pause before an ISR change that the controller refused, or did not answer, is asked for again. */
  readonly isrRetryMs: number
}

export const defaultReplicationLimits: ReplicationLimits = {
  streamsWindowBytes: 33_554_432,
  pushesAheadMax: 1,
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
