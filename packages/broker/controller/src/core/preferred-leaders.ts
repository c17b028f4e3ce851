import type { BrokerId } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import type { MetadataRecord, PartitionImage } from '@gregor/metadata'
import { REQUEST_RECORDS_MAX } from './outcome.ts'
import { changePartition } from './partition-change.ts'
import { canTakeOver, type ControllerState } from './state.ts'
import { partitionRules, topicRules } from './topic-rules.ts'

/**
 * How long to wait after the last time a broker rejoined an ISR. The delay allows leadership of all its partitions to
 * move back to the broker together.
 */
const PREFERRED_RETURN_DELAY_MS = 1_000

type RebalanceConfig = Pick<BrokerConfigValues, 'leader.imbalance.check.interval.seconds'>

const checkIntervalMs = (config: RebalanceConfig): number => config['leader.imbalance.check.interval.seconds'] * 1000

/**
 * Moves leadership back to preferred replicas that are in sync and have disk space. This happens soon after a replica
 * rejoins the ISR, and periodically for all partitions.
 */
export class PreferredLeaders {
  /** Maps each preferred leader that has rejoined an ISR to the time at which it will get its leadership back. */
  readonly #returning = new Map<BrokerId, number>()
  #checkAllAtMs: number

  constructor(nowMs: number, config: RebalanceConfig) {
    this.#checkAllAtMs = nowMs + checkIntervalMs(config)
  }

  noteIsr(before: PartitionImage, after: Pick<PartitionImage, 'isr' | 'leader'>, nowMs: number): void {
    const preferred = before.replicas[0]!
    if (after.leader === preferred || before.isr.includes(preferred) || !after.isr.includes(preferred)) return
    this.#returning.set(preferred, nowMs + PREFERRED_RETURN_DELAY_MS)
  }

  /** Returns the records that move leadership back to the preferred leader wherever such a move is due. */
  due(state: ControllerState, nowMs: number): MetadataRecord[] {
    const config = state.config.values
    if (!config['auto.leader.rebalance.enable']) return []
    if (nowMs >= this.#checkAllAtMs) {
      this.#checkAllAtMs = nowMs + checkIntervalMs(config)
      this.#returning.clear()
      return moveAll(state, [...state.image.brokers.keys()])
    }
    const due = [...this.#returning].filter(([, dueMs]) => nowMs >= dueMs).map(([broker]) => broker)
    for (const broker of due) this.#returning.delete(broker)
    return due.length === 0 ? [] : moveAll(state, due)
  }
}

function moveAll(state: ControllerState, brokers: readonly BrokerId[]): MetadataRecord[] {
  const rules = topicRules(state.image, state.config)
  const records: MetadataRecord[] = []
  for (const broker of brokers) {
    if (!canTakeOver(state, broker)) continue
    for (const partition of state.image.partitionsOf(broker)) {
      if (partition.replicas[0] !== broker || partition.leader === broker || !partition.isr.includes(broker)) continue
      const topic = partitionRules(state, partition, rules(partition.topic))
      const record = changePartition(partition, { preferred: true }, topic)
      if (record !== undefined) records.push(record)
      if (records.length === REQUEST_RECORDS_MAX) return records
    }
  }
  return records
}
