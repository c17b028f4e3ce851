import { groupBy } from '@gregor/base'

/** A partition whose leader is asked. */
interface LagPartition {
  readonly topic: string
  readonly partition: number
}

export interface CommittedPosition extends LagPartition {
  readonly offset: number
  /** Records after the offset with which a share group is done. */
  readonly doneCount?: number
}

/** Queries to the leaders of partitions. They reject if the leader cannot be reached. */
export interface LagPorts {
  /** Undefined if the partition has no leader or does not exist. */
  leaderOf(topic: string, partition: number): number | undefined
  /** The last stable offsets of partitions, in the order of `partitions`; undefined if not known. */
  stableEnds(broker: number, partitions: readonly LagPartition[]): Promise<readonly (number | undefined)[]>
  /** The same for their high watermarks. */
  ends(broker: number, partitions: readonly LagPartition[]): Promise<readonly (number | undefined)[]>
  /** The timestamp of the batch at an offset, or of the oldest one if that is deleted; undefined if not known. */
  timestampAt(broker: number, position: LagPartition & { readonly offset: number }): Promise<number | undefined>
  /** After how long a topic's records are deleted; Infinity = never. */
  retentionMs(topic: string): number
}

/** Partitions without a leader are left out. */
export function byLeader<Partition extends LagPartition>(
  ports: LagPorts,
  partitions: readonly Partition[]
): readonly (readonly [leader: number, partitions: readonly Partition[]])[] {
  const leaders = groupBy(partitions, ({ topic, partition }) => ports.leaderOf(topic, partition))
  return [...leaders].flatMap(([leader, own]) => (leader === undefined ? [] : [[leader, own] as const]))
}
