import type { PartitionIndex, TopicId } from '@gregor/base'
import type { IsrChange, IsrChangeOutcome } from '@gregor/controller'
import type { LogConfig } from '@gregor/log'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { IsrProposal } from '../core/isr-state.ts'
import type { LeaderState } from '../core/leader-state.ts'
import type { AlterPartitionItem } from './alter-partition-manager.ts'

export interface ProposingPartition {
  readonly topicId: TopicId
  readonly index: PartitionIndex
  readonly name: string
  readonly leader: LeaderState | undefined
  readonly settings: LogConfig
  isrDecided(result: 'applied' | 'refused'): void
}

export class IsrUpdate implements AlterPartitionItem {
  readonly #context: ReplicationContext
  readonly #partition: ProposingPartition
  readonly #leader: LeaderState
  readonly #proposal: IsrProposal

  constructor(
    context: ReplicationContext,
    partition: ProposingPartition,
    { leader, proposal }: { readonly leader: LeaderState; readonly proposal: IsrProposal }
  ) {
    this.#context = context
    this.#partition = partition
    this.#leader = leader
    this.#proposal = proposal
  }

  /** Returns undefined once this broker is no longer the leader or the proposal has been decided. */
  change(): IsrChange | undefined {
    const { topicId, index: partition, leader } = this.#partition
    if (leader !== this.#leader || leader.isr.proposal !== this.#proposal) return undefined
    const { basePartitionEpoch: partitionEpoch, members: isr } = this.#proposal
    return { topicId, partition, leaderEpoch: leader.leaderEpoch, partitionEpoch, isr }
  }

  answered(outcome: IsrChangeOutcome, level: 'debug' | 'info'): number | undefined {
    const { logger, meters, clock, limits } = this.#context
    const { name: partition, settings } = this.#partition
    const { isr } = this.#leader
    const from = isr.current
    if (outcome.errorCode !== ErrorCode.NONE) {
      const fields = { partition, wanted: this.#proposal.isr, error: errorInfo(outcome.errorCode).name }
      logger[level](fields, 'The controller did not change the ISR')
    } else if (this.#leader.hasOutdatedMinimum(outcome, settings['min.insync.replicas'])) {
      // The proposal stays pending until the new min.insync.replicas and then the new ISR arrive in the metadata.
      return limits.isrRetryMs
    }
    const result = this.#leader.applyOutcome(outcome, { nowMs: clock.monotonicMs() })
    if (result === 'undecided') return limits.isrRetryMs
    if (result === 'stale') return undefined
    if (result === 'applied') {
      const changes = this.#proposal.kind === 'shrink' ? meters.isrShrinks : meters.isrExpands
      changes.inc()
      logger[level]({ partition, from, to: isr.current }, 'ISR changed')
    }
    this.#partition.isrDecided(result)
    return undefined
  }
}
