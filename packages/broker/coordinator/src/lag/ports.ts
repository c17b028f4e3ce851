import { groupBy } from '@gregor/base'

interface LagPartition {
  readonly topic: string
  readonly partition: number
}

export interface CommittedPosition extends LagPartition {
  readonly offset: number
  /** The number of records beyond this offset that the share group has already completed. */
  readonly doneCount?: number
}

/** Sends queries to partition leaders. A query fails if the leader is unreachable. */
export interface LagPorts {
  /** Returns undefined if the partition has no leader or does not exist. */
  leaderOf(topic: string, partition: number): number | undefined
  /** Returns the last stable offsets in the same order as `partitions`. An unknown offset is undefined. */
  stableEnds(broker: number, partitions: readonly LagPartition[]): Promise<readonly (number | undefined)[]>
  /** Like `stableEnds`, but returns the high watermarks. */
  ends(broker: number, partitions: readonly LagPartition[]): Promise<readonly (number | undefined)[]>
  /** Returns the timestamp, if known, of the batch at an offset, or of the oldest batch if the offset was deleted. */
  timestampAt(broker: number, position: LagPartition & { readonly offset: number }): Promise<number | undefined>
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
