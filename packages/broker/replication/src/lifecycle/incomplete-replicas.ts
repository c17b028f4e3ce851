import type { BrokerId, LeaderEpoch } from '@gregor/base'
import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import type { IncompleteLogError } from '@gregor/log'
import { isComparingReplicas, originOf } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { AlterPartitionManager } from '../isr/alter-partition-manager.ts'
import type { FollowerPosition, Partition } from '../partition.ts'
import { withdrawalBackoffMs, withdrawalOf } from './withdrawal.ts'

export interface IncompleteReplicasPorts {
  readonly context: ReplicationContext
  readonly alterPartition: AlterPartitionManager
  /** Called when the replica may open what is left of its log. */
  readonly onReleased: (partition: Partition) => void
}

interface Incomplete {
  readonly error: IncompleteLogError
  /** The replicas whose logs are no longer than this one, with the leader epoch in which each reported its log. */
  readonly noLonger: Map<BrokerId, number>
  /** The leader epoch from which the log may be opened, or undefined if that has not been decided. */
  releasedIn: LeaderEpoch | undefined
  refusals: number
  isExplained: boolean
}

/**
 * Handles replicas that lost files while the broker was down, but that the controller can still elect. If such a replica
 * led, its followers would truncate their logs. It therefore stays offline until the controller has withdrawn it. The
 * controller never withdraws the last electable replica. That replica leads only if no other replica has a longer log,
 * or if the topic allows unclean elections.
 */
export class IncompleteReplicas {
  readonly #ports: IncompleteReplicasPorts
  readonly #incomplete = new Map<Partition, Incomplete>()

  constructor(ports: IncompleteReplicasPorts) {
    this.#ports = ports
  }

  /** Whether other replicas could lose records if this replica opened an incomplete log. */
  mustBeComplete(partition: Partition): boolean {
    const { image, self } = this.#ports.context
    const metadata = image.partition(partition.topicId, partition.index)
    if (partition.isNew || metadata === undefined || metadata.replicas.length === 1) return false
    // After a quorum recovery, the controller needs the end of each log, and elects only the longest logs.
    if (isComparingReplicas(image)) return false
    if (metadata.leaderEpoch >= (this.#incomplete.get(partition)?.releasedIn ?? Infinity)) return false
    return [metadata.isr, metadata.elr, metadata.lastKnownElr].some((brokers) => brokers.includes(self.brokerId))
  }

  /** Registers a replica whose log was rejected, and asks the controller to withdraw it. */
  add(partition: Partition, error: IncompleteLogError): void {
    if (this.#incomplete.has(partition)) return
    const replica: Incomplete = { error, noLonger: new Map(), releasedIn: undefined, refusals: 0, isExplained: false }
    this.#incomplete.set(partition, replica)
    this.#ports.alterPartition.submit({
      change: (): IsrChange | undefined =>
        this.#incomplete.has(partition) && replica.releasedIn === undefined ? withdrawalOf(partition) : undefined,
      answered: (outcome) => this.#onResponse(partition, replica, outcome)
    })
  }

  /** Notes the position of a follower that this replica has rejected. Followers repeat their requests. */
  noteFollower(partition: Partition, follower: BrokerId, position: FollowerPosition): void {
    const replica = this.#incomplete.get(partition)
    if (replica === undefined || replica.releasedIn !== undefined) return
    const { image, self } = this.#ports.context
    // Every replica of a restored topic starts after the last record in the bucket.
    const restoredEnd = originOf(image, partition.topicId)?.partitions[partition.index]?.endOffset ?? 0
    if (position.logEndOffset > Math.max(replica.error.logEndOffset, restoredEnd)) replica.noLonger.delete(follower)
    else replica.noLonger.set(follower, position.leaderEpoch)
    const { replicas, leaderEpoch } = partition.metadata
    if (replicas.every((broker) => broker === self.brokerId || replica.noLonger.get(broker) === leaderEpoch))
      this.#release(partition, replica, leaderEpoch)
  }

  forget(partition: Partition): void {
    this.#incomplete.delete(partition)
  }

  /** Returns the delay before the next attempt, or undefined if the replica has been released. */
  #onResponse(partition: Partition, replica: Incomplete, outcome: IsrChangeOutcome): number | undefined {
    const { logger, limits } = this.#ports.context
    const isLast = outcome.errorCode === ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE
    if (outcome.errorCode === ErrorCode.NONE || (isLast && partition.settings['unclean.leader.election.enable'])) {
      this.#release(partition, replica, outcome.leaderEpoch)
      return undefined
    }
    if (isLast && !replica.isExplained) {
      replica.isExplained = true
      logger.error(
        { partition: partition.name, reason: replica.error.message },
        'The only replica that can lead this partition has lost files. The partition stays offline as long as another replica may have more records. Either stop this broker and restore the files, or accept the loss with unclean.leader.election.enable=true on the topic. That setting can elect any running replica, so first stop other brokers that have lost files'
      )
    }
    return withdrawalBackoffMs(limits, replica.refusals++)
  }

  #release(partition: Partition, replica: Incomplete, leaderEpoch: LeaderEpoch): void {
    replica.releasedIn = leaderEpoch
    if (partition.metadata.leaderEpoch >= leaderEpoch) this.#ports.onReleased(partition)
  }
}
