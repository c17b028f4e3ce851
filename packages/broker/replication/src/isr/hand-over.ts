import { backoffMs, type PartitionIndex, type TopicId } from '@gregor/base'
import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import type { PartitionLog } from '@gregor/log'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { LeaderState } from '../core/leader-state.ts'
import type { AlterPartitionItem } from './alter-partition-manager.ts'

export interface ShortPartition {
  readonly topicId: TopicId
  readonly index: PartitionIndex
  readonly name: string
  readonly leader: LeaderState | undefined
  readonly openLog: PartitionLog
  readonly settings: { readonly 'min.insync.replicas': number }
}

/** The backoff after a rejection doubles up to this limit. */
const RETRY_MS_MAX = 10_000

/**
 * Asks the controller to move leadership to another in-sync replica, because this broker's disk is too full to accept
 * produced records. The request is retried as long as the disk is full, because another broker may free up space before
 * this one does.
 */
export class HandOver implements AlterPartitionItem {
  readonly #context: ReplicationContext
  readonly #partition: ShortPartition
  readonly #leader: LeaderState
  #refusals = 0
  /** True once the request will no longer be retried. */
  isOver = false

  constructor(context: ReplicationContext, partition: ShortPartition, leader: LeaderState) {
    this.#context = context
    this.#partition = partition
    this.#leader = leader
  }

  change(): IsrChange | undefined {
    const { self, brokers } = this.#context
    const { topicId, index: partition, leader, settings } = this.#partition
    const room = leader === undefined ? 'enough' : this.#partition.openLog.room
    this.isOver = leader !== this.#leader || room === 'enough'
    if (this.isOver) return undefined
    const { leaderEpoch, isr: known } = this.#leader
    const ownself = { brokerId: self.brokerId, brokerEpoch: self.brokerEpoch() }
    const isr = this.#leader.successors(room, settings['min.insync.replicas'], brokers, ownself)
    return { topicId, partition, leaderEpoch, partitionEpoch: known.partitionEpoch, isr, handOver: true }
  }

  answered({ errorCode, leader }: IsrChangeOutcome): number | undefined {
    const { logger, limits } = this.#context
    const { name: partition } = this.#partition
    if (errorCode === ErrorCode.NONE) {
      logger.info({ partition, leader }, 'Transferred leadership to another broker because the local disk is full')
      this.isOver = true
      return undefined
    }
    if (errorCode === ErrorCode.INVALID_UPDATE_VERSION) return limits.isrRetryMs
    const fields = { partition, error: errorInfo(errorCode).name }
    if (this.#refusals === 0)
      logger.info(fields, 'The local disk is full, but no other broker can take over leadership')
    return backoffMs(this.#refusals++, { minMs: limits.isrRetryMs, maxMs: RETRY_MS_MAX })
  }
}
