import { groupBy } from '@gregor/base'
import type { StateSummary } from '../share/share-states.ts'
import type { OffsetLookup, PartitionClient } from './offset-lookups.ts'

interface LagPartition {
  readonly topic: string
  readonly partition: number
}

export interface CommittedPosition extends LagPartition {
  readonly offset: number
}

export interface GroupPosition extends LagPartition {
  /** Undefined if the group has no offset in the partition. */
  readonly offset: number | undefined
  /** The number of records beyond this offset that the share group has already completed. */
  readonly doneCount?: number
}

/** What a share group knows about the log of a partition. */
export interface SeenLog extends Pick<StateSummary, 'leaderEpoch' | 'logEpochs' | 'seenEndOffset'> {
  readonly topicId: string
  readonly partition: number
}

/** Sends queries to partition leaders. A query fails if the leader is unreachable. */
export interface LagPorts {
  /** Returns undefined if the partition has no leader or does not exist. */
  leaderOf(topic: string, partition: number): number | undefined
  leaderEpochOf(topic: string, partition: number): number | undefined
  /** Returns the last stable offsets in the same order as `partitions`. An unknown offset is undefined. */
  stableEnds(broker: number, partitions: readonly LagPartition[]): Promise<readonly (number | undefined)[]>
  /** Like `stableEnds`, but returns the high watermarks. */
  ends(broker: number, partitions: readonly LagPartition[]): Promise<readonly (number | undefined)[]>
  /** Like `stableEnds`, but returns the log start offsets. */
  starts(broker: number, partitions: readonly LagPartition[]): Promise<readonly (number | undefined)[]>
  /** Like `stableEnds`, but returns the first seen offset that the log has lost, or else `seenEndOffset`. */
  keptEnds(broker: number, partitions: readonly SeenLog[]): Promise<readonly (number | undefined)[]>
  /**
   * Returns the timestamp, if known, of the first committed record at or after an offset. Returns Infinity if there is
   * no such record, for example because only transaction markers remain. With `withAborted`, aborted records count too.
   */
  timestampAt(
    broker: number,
    position: CommittedPosition,
    options?: { readonly withAborted: boolean }
  ): Promise<number | undefined>
  /** Returns the ListOffsets lookups of each client, in the same order as `clients`. */
  lookupsOf(broker: number, clients: readonly PartitionClient[]): Promise<readonly (readonly OffsetLookup[])[]>
  /** Returns a topic's retention time, or Infinity if it is unlimited. */
  retentionMs(topic: string): number
}

/** Groups partitions by leader. Partitions without a leader are omitted. */
export function byLeader<Partition extends LagPartition>(
  ports: LagPorts,
  partitions: readonly Partition[]
): readonly (readonly [leader: number, partitions: readonly Partition[]])[] {
  const leaders = groupBy(partitions, ({ topic, partition }) => ports.leaderOf(topic, partition))
  return [...leaders].flatMap(([leader, own]) => (leader === undefined ? [] : [[leader, own] as const]))
}
