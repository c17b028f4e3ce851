import type { TopicId } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import type { LinkProblem, MirrorState } from '@gregor/metadata'

/** Returns undefined if another broker fails to answer, but rejects if it is too old, because waiting does not help. */
export const unlessSilent = <Value>(call: Promise<Value>): Promise<Value | undefined> =>
  call.catch((error: unknown) => {
    if (!(error instanceof KafkaError) || error.reason === 'too-old') throw error
    return undefined
  })

/** The state of one read-only mirror partition, as reported by its leader. */
export interface PartitionReport {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: number
  /** The state that the leader has applied. After it has reported `closing`, the leader appends nothing. */
  readonly state: MirrorState
  /** Undefined if the leader runs 0.3.0, like `hasTransactions`. */
  readonly startOffset?: number | undefined
  /** The next offset to fetch. This exceeds the log end offset if the source's log ends with a gap. */
  readonly endOffset: number
  /** The log end offset, if it is below `endOffset`. */
  readonly gapOffset?: number | undefined
  /** Every record of the source below this offset is committed here. At most `endOffset`. */
  readonly committedOffset: number
  /** Like `committedOffset`, but not beyond the start of an open transaction. */
  readonly stableOffset: number
  /** The leader epoch of the last batch, or -1 if there is none. */
  readonly sourceEpoch: number
  /** False until the leader has compared its log with the source's, after a change of leader on either side. */
  readonly isVerified: boolean
  /** The source's high watermark from the latest fetch. Undefined if there has been no fetch. */
  readonly sourceEndOffset?: number | undefined
  /**
   * The age of the newest fetch for which this cluster has committed all records up to the source's high watermark,
   * and a failover would keep them.
   * Undefined if no such fetch is known.
   */
  readonly recoveryPointMs?: number | undefined
  /**
   * The forwarded writes that the source has not responded to. Once the leader has reported `promoting` with no writes
   * in flight, it stops forwarding. A promotion must read the source's end offsets after that report.
   */
  readonly forwardsInFlight?: number | undefined
  /** True if this leader has not reached the source, and `recoveryPointMs` is an upper bound from the metadata. */
  readonly isRecoveryPointStored?: boolean | undefined
  /** The time since the leader skipped records that the source had purged from a Kafka Streams repartition topic. */
  readonly skippedPurgedAgeMs?: number | undefined
  /** Whether a transactional producer has written to the partition, and has not expired yet. */
  readonly hasTransactions?: boolean | undefined
  readonly openTransactions: readonly {
    readonly producerId: string
    readonly producerEpoch: number
    readonly firstOffset: number
  }[]
  readonly problem?: LinkProblem | undefined
}

/** The state of everything that a link copies except records, as reported by the broker that manages links. */
export interface SyncReport {
  /** The time since the source last responded, or undefined if it has not responded to this broker. */
  readonly contactAgeMs?: number | undefined
  /** The age of the group offsets that were last applied. */
  readonly offsetsAgeMs?: number | undefined
  readonly copiedGroups: number
  /** Groups that own some of their offsets here, because they read a mirror or have committed to one. */
  readonly localGroups: readonly string[]
  /** Users that have copied ACLs, or have credentials at the source, but have no credentials here. */
  readonly missingUsers: readonly string[]
  readonly problems: readonly (LinkProblem & { readonly topic?: string | undefined })[]
  /** What an application would not find here after a change of sides, as of the last contact with the source. */
  readonly differences: SyncReport['problems']
}
