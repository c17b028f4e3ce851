import { NO_BROKER, type LeaderEpoch } from '@gregor/base'
import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import { LogDirOfflineError, type LogManager } from '@gregor/log'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { AlterPartitionItem, AlterPartitionManager } from '../isr/alter-partition-manager.ts'
import type { FollowerPosition, Partition } from '../partition.ts'
import { Withdrawal } from './withdrawal.ts'

export interface DamagedReplicasPorts {
  readonly context: ReplicationContext
  readonly alterPartition: AlterPartitionManager
  readonly logs: LogManager
  /** Called when the controller has removed the replica from the ISR and the eligible leader replicas. */
  readonly onWithdrawn: (partition: Partition) => void
}

/** A replica whose log is damaged (a CorruptLogError) or inaccessible (a LogDirOfflineError). */
interface Damaged {
  readonly damage: Error
  readonly request: AlterPartitionItem
  withdrawal: Withdrawal
  /**
   * The leader epoch in which the controller removed the replica from the ISR, or undefined if the replica has not been
   * removed yet.
   */
  withdrawnIn: LeaderEpoch | undefined
}

/**
 * Handles local replicas whose logs are damaged or in an offline log dir. The broker withdraws each such replica: it
 * asks the controller to remove the replica from the ISR and the eligible leader replicas, and to start a new leader
 * epoch. Once another broker is the leader, the log's directory is renamed (or left in its offline log dir). The
 * replica then restarts as an empty follower. If no other replica can lead, the controller rejects the withdrawal and
 * the log is kept. Invariant: the directory is renamed only if the replica cannot win a clean election.
 */
export class DamagedReplicas {
  readonly #ports: DamagedReplicasPorts
  readonly #damaged = new Map<Partition, Damaged>()
  /** The replicas that are being copied from the leader and have not rejoined the ISR yet. */
  readonly #rebuilding = new WeakSet<Partition>()

  constructor(ports: DamagedReplicasPorts) {
    this.#ports = ports
  }

  /** Returns the reason why the replica must not be used, or undefined if it is not damaged. */
  damageOf(partition: Partition): Error | undefined {
    return this.#damaged.get(partition)?.damage
  }

  /** Registers a replica that has gone offline because its log is damaged or inaccessible. */
  add(partition: Partition, damage: Error): void {
    if (this.#damaged.has(partition)) return
    this.#rebuilding.delete(partition)
    const withdrawal = new Withdrawal(this.#ports.context, partition)
    const request: AlterPartitionItem = {
      change: () => this.#withdrawalOf(partition),
      answered: (outcome) => this.#onResponse(partition, outcome)
    }
    this.#damaged.set(partition, { damage, request, withdrawal, withdrawnIn: undefined })
    this.#ports.alterPartition.submit(request)
  }

  /**
   * Whether the replica may restart with an empty log. The controller must have removed the replica from the ISR. In
   * addition, another broker must be the leader, either in the leader epoch of that removal or in a later one.
   */
  mayStartEmpty(partition: Partition): boolean {
    const damaged = this.#damaged.get(partition)
    const { leader, leaderEpoch } = partition.metadata
    if (damaged?.withdrawnIn === undefined || leaderEpoch < damaged.withdrawnIn) return false
    return leader !== NO_BROKER && leader !== this.#ports.context.self.brokerId && this.#ports.logs.usable
  }

  /**
   * Called if the metadata changes before the replica has restarted. The replica may have won an unclean election in
   * the meantime.
   */
  recheck(partition: Partition): void {
    const damaged = this.#damaged.get(partition)
    const leads = partition.metadata.leader === this.#ports.context.self.brokerId
    if (damaged === undefined || (damaged.withdrawnIn !== undefined && !leads)) return
    damaged.withdrawnIn = undefined
    this.#ports.alterPartition.submit(damaged.request)
  }

  /** Renames the log directory, but does not create a new log. If this fails, the replica stays marked as damaged. */
  async setAside(partition: Partition): Promise<void> {
    const { context, logs } = this.#ports
    const { leader, leaderEpoch } = partition.metadata
    const damage = this.damageOf(partition)
    // Nothing relies on the replica's records now that the controller has removed it from the ISR.
    partition.isNew = true
    this.#rebuilding.add(partition)
    if (damage instanceof LogDirOfflineError) {
      this.forget(partition)
      const fields = { partition: partition.name, leader, leaderEpoch, dir: damage.dir }
      const sentence = 'The log of a replica is inaccessible; copying its records from the leader into another log dir'
      return context.logger.warn(fields, sentence)
    }
    const directory = await logs.setAsideDamaged(partition.topicId, partition.index)
    this.forget(partition)
    context.logger.warn(
      { partition: partition.name, leader, leaderEpoch, folder: directory },
      'The directory of a damaged replica was renamed, and its records are being copied from the leader. Keep the renamed directory until you have checked that the partition has all its records'
    )
  }

  /** Logs the end of a repair once the metadata shows that the replica has rejoined the ISR. */
  metadataChanged(partition: Partition): void {
    if (!this.#rebuilding.has(partition)) return
    const { logger, self } = this.#ports.context
    const { leader, isr } = partition.metadata
    if (!isr.includes(self.brokerId)) return
    this.#rebuilding.delete(partition)
    // A replica that enters the ISR alone has won an unclean election, and may not have copied all records.
    if (isr.length === 1) return
    logger.info({ partition: partition.name, leader, isr }, 'A damaged replica has been rebuilt and is in sync again')
  }

  noteFollower(partition: Partition, position: FollowerPosition): void {
    this.#damaged.get(partition)?.withdrawal.noteFollower(position)
  }

  forget(partition: Partition): void {
    this.#damaged.delete(partition)
  }

  /** Returns undefined if the replica is no longer damaged or has already been removed from the ISR. */
  #withdrawalOf(partition: Partition): IsrChange | undefined {
    const damaged = this.#damaged.get(partition)
    if (damaged === undefined || damaged.withdrawnIn !== undefined) return undefined
    return damaged.withdrawal.change()
  }

  #onResponse(partition: Partition, outcome: IsrChangeOutcome): number | undefined {
    const damaged = this.#damaged.get(partition)
    if (damaged === undefined) return undefined
    if (outcome.errorCode !== ErrorCode.NONE) return this.#refused(partition, damaged, outcome.errorCode)
    const { leaderEpoch, leader, isr } = outcome
    damaged.withdrawal = new Withdrawal(this.#ports.context, partition)
    damaged.withdrawnIn = leaderEpoch
    const fields = { partition: partition.name, leader, leaderEpoch, isr }
    this.#ports.context.logger.info(fields, 'A damaged replica can no longer be elected leader')
    this.#ports.onWithdrawn(partition)
    return undefined
  }

  #refused(partition: Partition, damaged: Damaged, errorCode: number): number {
    const { logger } = this.#ports.context
    const fields = { partition: partition.name, error: errorInfo(errorCode).name }
    if (errorCode === ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE) {
      const advice =
        'A replica is unusable, and no other replica can lead its partition. No data is discarded. The partition stays offline until another replica returns or the directory is restored'
      if (!damaged.withdrawal.isLastCandidate) logger.error({ ...fields, reason: damaged.damage.message }, advice)
    } else
      logger.info(fields, 'The controller has not yet made a damaged replica ineligible for leadership; retrying soon')
    return damaged.withdrawal.refused(errorCode)
  }
}
