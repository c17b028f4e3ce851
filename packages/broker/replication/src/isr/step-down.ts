import type { PartitionIndex, TopicId } from '@gregor/base'
import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import { ErrorCode } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { LeaderState } from '../core/leader-state.ts'
import type { AlterPartitionItem } from './alter-partition-manager.ts'

/** The minimum interval between step-downs. If all replicas are isolated, a new leader would not help. */
const INTERVAL_MS = 30_000
/** Backoff after the controller has rejected the request. */
const RETRY_MS = 1000

interface SteppingPartition {
  readonly topicId: TopicId
  readonly index: PartitionIndex
  readonly name: string
  readonly leader: LeaderState | undefined
}

/**
 * Asks the controller to elect another in-sync replica, because this leader cannot reach any of its in-sync followers.
 * The request leaves the ISR unchanged, so it is harmless if it arrives late. If the next leader cannot reach this
 * broker either, that leader shrinks the ISR.
 */
export class StepDown implements AlterPartitionItem {
  readonly #context: ReplicationContext
  readonly #partition: SteppingPartition
  #leader: LeaderState | undefined
  #notBeforeMs = -Infinity

  constructor(context: ReplicationContext, partition: SteppingPartition) {
    this.#context = context
    this.#partition = partition
  }

  /** Returns whether the request may be sent now. */
  begin(): boolean {
    const nowMs = this.#context.clock.monotonicMs()
    if (nowMs < this.#notBeforeMs) return false
    this.#notBeforeMs = nowMs + INTERVAL_MS
    this.#leader = this.#partition.leader
    return true
  }

  change(): IsrChange | undefined {
    const { self, brokers, contacts } = this.#context
    const { topicId, index: partition, leader } = this.#partition
    if (leader === undefined || leader !== this.#leader) return undefined
    if (leader.isr.current.some((broker) => contacts.has(broker))) return undefined
    const isr = leader.members(brokers, { brokerId: self.brokerId, brokerEpoch: self.brokerEpoch() })
    const { leaderEpoch, isr: known } = leader
    return { topicId, partition, leaderEpoch, partitionEpoch: known.partitionEpoch, isr, handOver: true }
  }

  answered({ errorCode, leader }: IsrChangeOutcome, level: 'debug' | 'info'): undefined {
    const { logger, clock } = this.#context
    if (errorCode !== ErrorCode.NONE) this.#notBeforeMs = clock.monotonicMs() + RETRY_MS
    else {
      const fields = { partition: this.#partition.name, leader }
      logger[level](fields, 'Resigned leadership because no in-sync follower is connected')
    }
  }
}
