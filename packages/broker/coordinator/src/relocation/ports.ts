import type { Misplaced, Release } from './inputs.ts'

/** Asks a partition's leader to delete the state that is no longer needed and list the misplaced state that remains. */
export interface MisplacedStateRequest {
  readonly partition: number
  readonly releases: readonly Release[]
}

export interface MisplacedStateResponse {
  readonly errorCode: number
  readonly leaderEpoch: number
  readonly entries: readonly Misplaced<{ readonly key: Buffer; readonly value: Buffer }>[]
  /** True if more entries will be listed once these entries have been released. */
  readonly hasMore: boolean
}

/** Access to the other partitions of a coordinator's topic. */
export interface RelocationPorts {
  /** Whether `gregor migrate` created this broker's log directories. */
  readonly wasMigrated: boolean
  /** The leader id is negative while the partition has no leader. */
  partition(partition: number): { readonly leader: number } | undefined
  /** Sends a request to a broker. Rejects if the broker does not respond. */
  ask(broker: number, request: MisplacedStateRequest): Promise<MisplacedStateResponse>
  /** Asks the controller to raise the epoch to at least this value. Only the leader may ask. The request can fail. */
  raiseLeaderEpoch(partition: number, leaderEpoch: number): Promise<void>
}
