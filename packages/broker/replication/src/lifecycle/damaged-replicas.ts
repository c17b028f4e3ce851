import { NO_BROKER, type LeaderEpoch } from '@gregor/base'
import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import { LogDirOfflineError, type LogManager } from '@gregor/log'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { AlterPartitionItem, AlterPartitionManager } from '../isr/alter-partition-manager.ts'
import type { Partition } from '../partition.ts'

export interface DamagedReplicasPorts {
  readonly context: ReplicationContext
  readonly alterPartition: AlterPartitionManager
  readonly logs: LogManager
  /** The controller has removed the replica from the ISR and the eligible leaders. */
  readonly onWithdrawn: (partition: Partition) => void
}

/** A replica whose log is damaged (a CorruptLogError) or out of reach (a LogDirOfflineError). */
interface Damaged {
  readonly damage: Error
  readonly withdrawal: AlterPartitionItem
  /** The leader epoch that began with the withdrawal; undefined = the controller has not withdrawn the replica yet. */
  withdrawnIn: LeaderEpoch | undefined
  refusals: number
}

/** The pause after a refused withdrawal doubles up to this. */
const RETRY_MS_MAX = 10_000

/**
 * Replicas of this broker whose logs are damaged, or are in a log dir that is offline. Each is withdrawn: the controller removes it
 * from the ISR and the eligible leaders, which begins a new leader epoch. After that, while another broker leads, the log is set
 * aside (or left where it is), and the replica starts as an empty follower. If no other replica can lead, the controller refuses
 * the withdrawal, and the log stays.
 * Invariant: a log that is set aside belongs to a replica that cannot be elected, except uncleanly.
 */
export class DamagedReplicas {
  readonly #ports: DamagedReplicasPorts
  readonly #damaged = new Map<Partition, Damaged>()

  constructor(ports: DamagedReplicasPorts) {
    this.#ports = ports
  }

  /** Why the replica must not be used; undefined = it is not damaged. */
  damageOf(partition: Partition): Error | undefined {
    return this.#damaged.get(partition)?.damage
  }

  /** The log of a replica is damaged or out of reach, and the replica is offline now. */
  add(partition: Partition, damage: Error): void {
    if (this.#damaged.has(partition)) return
    const withdrawal: AlterPartitionItem = {
      change: () => this.#withdrawalOf(partition),
      answered: (outcome) => this.#onResponse(partition, outcome)
    }
    this.#damaged.set(partition, { damage, withdrawal, withdrawnIn: undefined, refusals: 0 })
    this.#ports.alterPartition.submit(withdrawal)
  }

  /** Whether the replica may start again empty: it was withdrawn, and another broker leads in that epoch or a later one. */
  mayStartEmpty(partition: Partition): boolean {
    const damaged = this.#damaged.get(partition)
    const { leader, leaderEpoch } = partition.metadata
    if (damaged?.withdrawnIn === undefined || leaderEpoch < damaged.withdrawnIn) return false
    return leader !== NO_BROKER && leader !== this.#ports.context.self.brokerId && this.#ports.logs.usable
  }

  /** The metadata changed for a replica that cannot start again yet. An unclean election may have made it the leader again. */
  recheck(partition: Partition): void {
    const damaged = this.#damaged.get(partition)
    const leads = partition.metadata.leader === this.#ports.context.self.brokerId
    if (damaged === undefined || (damaged.withdrawnIn !== undefined && !leads)) return
    damaged.withdrawnIn = undefined
    this.#ports.alterPartition.submit(damaged.withdrawal)
  }

  /** Sets the log aside, after which the replica has none. If that fails, the replica stays damaged. */
  async setAside(partition: Partition): Promise<void> {
    const { context, logs } = this.#ports
    const { leader, leaderEpoch } = partition.metadata
    const damage = this.damageOf(partition)
    // Nobody relies on its records since it was withdrawn.
    partition.isNew = true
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
      'The damaged log of a replica was set aside, and its records are being copied from the leader; remove that directory when it is no longer needed'
    )
  }

  forget(partition: Partition): void {
    this.#damaged.delete(partition)
  }

  /** Undefined when the replica is no longer damaged or was withdrawn. */
  #withdrawalOf(partition: Partition): IsrChange | undefined {
    const damaged = this.#damaged.get(partition)
    if (damaged === undefined || damaged.withdrawnIn !== undefined) return undefined
    const { topicId, index, metadata } = partition
    const { leaderEpoch, partitionEpoch } = metadata
    return { topicId, partition: index, leaderEpoch, partitionEpoch, isr: [], withdraw: true }
  }

  #onResponse(partition: Partition, outcome: IsrChangeOutcome): number | undefined {
    const damaged = this.#damaged.get(partition)
    if (damaged === undefined) return undefined
    if (outcome.errorCode !== ErrorCode.NONE) return this.#refused(partition, damaged, outcome.errorCode)
    const { leaderEpoch, leader, isr } = outcome
    damaged.refusals = 0
    damaged.withdrawnIn = leaderEpoch
    const fields = { partition: partition.name, leader, leaderEpoch, isr }
    this.#ports.context.logger.info(fields, 'A damaged replica was withdrawn and can no longer become leader')
    this.#ports.onWithdrawn(partition)
    return undefined
  }

  #refused(partition: Partition, damaged: Damaged, errorCode: number): number {
    const { logger, limits } = this.#ports.context
    const fields = { partition: partition.name, error: errorInfo(errorCode).name }
    if (errorCode === ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE) {
      const advice =
        'A replica is unusable, and no other replica can lead its partition: no data is discarded, and the partition stays offline until another replica returns or the directory is restored'
      if (damaged.refusals === 0) logger.error({ ...fields, reason: damaged.damage.message }, advice)
    } else logger.info(fields, 'The controller has not withdrawn a damaged replica yet; retrying soon')
    return Math.min(RETRY_MS_MAX, limits.isrRetryMs * 2 ** Math.min(damaged.refusals++, 10))
  }
}
