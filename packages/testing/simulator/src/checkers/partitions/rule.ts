import type { TierObject } from '@gregor/tier/core/object-keys'
import type { HostedLog, LogPosition, PartitionHistory } from './history.ts'

/** An invariant of a partition. The rule observes a node's logs after each event on that node. */
export interface PartitionRule {
  /** Called when a process opens a log. `left` is the state that an earlier process left on this disk, if any. */
  opened?(hosted: HostedLog, left: { readonly durable: number; readonly logStart: number } | undefined): void
  /** Called when the log's offsets have changed since the last observation, after the replica state is updated. */
  moved?(hosted: HostedLog, before: LogPosition): void
  /** Called when the node becomes leader, in `hosted.leaderEpoch`. */
  leads?(hosted: HostedLog): void
  /** Called when a new state of the partition first appears in the metadata log. */
  changed?(history: PartitionHistory): void
  stored?(history: PartitionHistory, object: TierObject, records: Buffer): void
  deleted?(history: PartitionHistory, object: TierObject): void
}
