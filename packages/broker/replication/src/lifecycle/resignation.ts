import { BrokerEpoch, type BrokerId, type LeaderEpoch, type PartitionEpoch } from '@gregor/base'
import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { IsrState } from '../core/isr-state.ts'
import type { AlterPartitionItem } from '../isr/alter-partition-manager.ts'
import type { Partition } from '../partition.ts'

/**
 * Asks the controller to remove this broker from the ISR and elect another leader, because this broker's replica is
 * unusable. If no other replica is in sync, no request is sent, and the partition stays offline until the disk is
 * available again.
 */
export class Resignation implements AlterPartitionItem {
  readonly #context: ReplicationContext
  readonly #partition: Partition
  readonly #leaderEpoch: LeaderEpoch
  readonly #isr: IsrState | undefined

  /** `isr` is the last ISR that this broker saw while it was the leader. It may be newer than the metadata. */
  constructor(context: ReplicationContext, partition: Partition, isr: IsrState | undefined) {
    this.#context = context
    this.#partition = partition
    this.#leaderEpoch = partition.metadata.leaderEpoch
    this.#isr = isr
  }

  change(): IsrChange | undefined {
    const { self, brokers } = this.#context
    const { topicId, index: partition, metadata, state } = this.#partition
    const { leader, leaderEpoch } = metadata
    if (leader !== self.brokerId || leaderEpoch !== this.#leaderEpoch || state.role.kind !== 'offline') return undefined
    const { members, partitionEpoch } = this.#latestIsr()
    const others = members.filter((broker) => broker !== self.brokerId)
    if (others.length === 0) return undefined
    const isr = others.map((brokerId) => ({ brokerId, brokerEpoch: brokers.epochOf(brokerId) ?? BrokerEpoch(-1) }))
    return { topicId, partition, leaderEpoch, partitionEpoch, isr }
  }

  answered({ errorCode }: IsrChangeOutcome): number | undefined {
    if (errorCode === ErrorCode.NONE) return undefined
    const { logger, limits } = this.#context
    // An earlier change was applied before this one and will soon appear in the metadata.
    if (errorCode === ErrorCode.INVALID_UPDATE_VERSION) return limits.isrRetryMs
    const fields = { partition: this.#partition.name, error: errorInfo(errorCode).name }
    logger.warn(fields, 'The controller rejected a request to move leadership away from an offline replica')
    return undefined
  }

  #latestIsr(): { readonly members: readonly BrokerId[]; readonly partitionEpoch: PartitionEpoch } {
    const { isr, partitionEpoch } = this.#partition.metadata
    const known = this.#isr
    if (known === undefined || known.partitionEpoch < partitionEpoch) return { members: isr, partitionEpoch }
    return { members: known.current, partitionEpoch: known.partitionEpoch }
  }
}
