import type { LeaderEpoch } from '@gregor/base'
import type { IsrChangeOutcome } from '@gregor/controller'
import type { IncompleteLogError } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { AlterPartitionManager } from '../isr/alter-partition-manager.ts'
import type { FollowerPosition, Partition } from '../partition.ts'
import { Withdrawal } from './withdrawal.ts'

export interface IncompleteReplicasPorts {
  readonly context: ReplicationContext
  readonly alterPartition: AlterPartitionManager
  /** Called when the replica may open what is left of its log. */
  readonly onReleased: (partition: Partition) => void
}

interface Incomplete {
  readonly error: IncompleteLogError
  readonly withdrawal: Withdrawal
  /** The leader epoch from which the log may be opened, or undefined if that has not been decided. */
  releasedIn: LeaderEpoch | undefined
}

/**
 * Handles replicas that lost files while the broker was down, but that the controller can still elect. If such a replica
 * led, its followers would truncate their logs. It therefore stays offline until the controller has withdrawn it. The
 * controller never withdraws the last electable replica. That replica leads only if no other replica has a longer log.
 * Otherwise, the partition waits until the files are restored or unclean elections are allowed.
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
    if (image.comparingReplicas.get() === true) return false
    if (metadata.leaderEpoch >= (this.#incomplete.get(partition)?.releasedIn ?? Infinity)) return false
    return [metadata.isr, metadata.elr, metadata.lastKnownElr].some((brokers) => brokers.includes(self.brokerId))
  }

  /** Registers a replica whose log was rejected, and asks the controller to withdraw it. */
  add(partition: Partition, error: IncompleteLogError): void {
    if (this.#incomplete.has(partition)) return
    const withdrawal = new Withdrawal(this.#ports.context, partition)
    const replica: Incomplete = { error, withdrawal, releasedIn: undefined }
    this.#incomplete.set(partition, replica)
    this.#ports.alterPartition.submit({
      change: () =>
        this.#incomplete.has(partition) && replica.releasedIn === undefined ? withdrawal.change() : undefined,
      answered: (outcome) => this.#onResponse(partition, replica, outcome)
    })
  }

  /** Notes the position of a follower that this replica has rejected. Followers repeat their requests. */
  noteFollower(partition: Partition, position: FollowerPosition): void {
    const replica = this.#incomplete.get(partition)
    if (replica === undefined || replica.releasedIn !== undefined) return
    const { image } = this.#ports.context
    // Every replica of a restored topic starts after the last record in the bucket.
    const restoredEnd = image.origins.get(partition.topicId)?.partitions[partition.index]?.endOffset ?? 0
    const ownEnd = Math.max(replica.error.logEndOffset, restoredEnd)
    const { replicas, leaderEpoch } = partition.metadata
    replica.withdrawal.noteFollower(position)
    const notAhead = replica.withdrawal.followers.filter(({ logEndOffset }) => logEndOffset <= ownEnd)
    if (notAhead.length === replicas.length - 1) this.#release(partition, replica, leaderEpoch)
  }

  forget(partition: Partition): void {
    this.#incomplete.delete(partition)
  }

  /** Returns the delay before the next attempt, or undefined if the replica has been released. */
  #onResponse(partition: Partition, replica: Incomplete, outcome: IsrChangeOutcome): number | undefined {
    const { logger } = this.#ports.context
    const isLast = outcome.errorCode === ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE
    if (outcome.errorCode === ErrorCode.NONE || (isLast && partition.settings['unclean.leader.election.enable'])) {
      this.#release(partition, replica, outcome.leaderEpoch)
      return undefined
    }
    if (isLast && !replica.withdrawal.isLastCandidate) {
      logger.error(
        { partition: partition.name, reason: replica.error.message },
        'The only replica that can lead this partition has lost files. The partition stays offline as long as another replica may have more records. Either stop this broker and restore the files, or start the other replicas and then set unclean.leader.election.enable=true on the topic to elect the most complete one'
      )
    }
    return replica.withdrawal.refused(outcome.errorCode)
  }

  #release(partition: Partition, replica: Incomplete, leaderEpoch: LeaderEpoch): void {
    replica.releasedIn = leaderEpoch
    if (partition.metadata.leaderEpoch >= leaderEpoch) this.#ports.onReleased(partition)
  }
}
