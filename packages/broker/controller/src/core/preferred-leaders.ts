import type { BrokerId } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import type { MetadataRecord, PartitionImage } from '@gregor/metadata'
import { REQUEST_RECORDS_MAX } from './outcome.ts'
import { changePartition } from './partition-change.ts'
import { betterLeader, leaderRankOf } from './sites/leader-racks.ts'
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
  /**
   * Like `returning`, but for other replicas that come before the leader in the replica list. They matter only for
   * `gregor.leader.racks`.
   */
  readonly #preceding = new Map<BrokerId, number>()
  #checkAllAtMs: number

  constructor(nowMs: number, config: RebalanceConfig) {
    this.#checkAllAtMs = nowMs + checkIntervalMs(config)
  }

  noteIsr(before: PartitionImage, after: Pick<PartitionImage, 'isr' | 'leader'>, nowMs: number): void {
    const preferred = before.replicas[0]!
    for (const broker of before.replicas) {
      if (broker === after.leader) break
      const hasJoined = broker !== preferred && after.isr.includes(broker) && !before.isr.includes(broker)
      if (hasJoined) this.#preceding.set(broker, nowMs + PREFERRED_RETURN_DELAY_MS)
    }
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
      for (const broker of state.image.brokers.keys()) this.#preceding.set(broker, nowMs)
      return moveAll(state, [...state.image.brokers.keys()])
    }
    const due = takeDue(this.#returning, nowMs)
    return due.length > 0 ? moveAll(state, due) : moveToBetterRacks(state, takeDue(this.#preceding, nowMs))
  }
}

function takeDue(times: Map<BrokerId, number>, nowMs: number): BrokerId[] {
  const due = [...times].filter(([, dueMs]) => nowMs >= dueMs).map(([broker]) => broker)
  for (const broker of due) times.delete(broker)
  return due
}

/**
 * While the first site in `gregor.leader.racks` is down, leadership moves back to a broker in the next site after that
 * broker restarts.
 */
function moveToBetterRacks(state: ControllerState, brokers: readonly BrokerId[]): MetadataRecord[] {
  if (brokers.length === 0) return []
  const rules = topicRules(state.image, state.config)
  const records: MetadataRecord[] = []
  for (const broker of brokers) {
    for (const partition of state.image.partitionsOf(broker)) {
      if (partition.leader === broker || partition.leader === partition.replicas[0]) continue
      const topic = rules(partition.topic)
      const rank = leaderRankOf(state.image, topic)
      if (rank === undefined || betterLeader(state, partition, rank) !== broker) continue
      const record = changePartition(
        partition,
        {},
        partitionRules(state, partition, topic, (id) => id === broker)
      )
      if (record !== undefined && records.push(record) === REQUEST_RECORDS_MAX) return records
    }
  }
  return records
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
