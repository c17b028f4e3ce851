import { type BrokerId, rankOfRack, type TopicId } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import type { MetadataImage, MetadataRecord, PartitionImage } from '@gregor/metadata'
import { isDraining } from '../draining.ts'
import { REQUEST_RECORDS_MAX } from '../outcome.ts'
import { changePartition } from '../partition-change.ts'
import { canTakeOver, type ControllerState } from '../state.ts'
import { partitionRules, topicRules, type TopicRules } from '../topic-rules.ts'

export type LeaderRank = (broker: BrokerId) => number

/**
 * Ranks the brokers by a topic's `gregor.leader.racks`, or returns undefined if the topic has no preference. Lower is
 * better. A draining broker comes last, because its leaderships must move away.
 */
export function leaderRankOf(image: MetadataImage, { leaderRacks }: TopicRules): LeaderRank | undefined {
  if (leaderRacks.length === 0) return undefined
  return (id) => (isDraining(image, id) ? leaderRacks.length + 1 : rankOfRack(leaderRacks, image.brokers.get(id)?.rack))
}

/** Replicas with the same rank keep their order, which the balancer or an operator has chosen. */
export function inRankOrder(replicas: readonly BrokerId[], rank: LeaderRank | undefined): readonly BrokerId[] {
  return rank === undefined ? replicas : replicas.toSorted((left, right) => rank(left) - rank(right))
}

/** Keeps the replica lists in the order of `gregor.leader.racks`. Elections follow that order. */
export class ReplicaOrder {
  /** The topics to check. A new controller checks all topics. */
  #due: Set<TopicId> | 'all' = 'all'

  note(record: MetadataRecord): void {
    if (this.#due === 'all') return
    // A partition is not reordered while it is being reassigned.
    if (record.type === 'reassignment' || record.type === 'partition') this.#due.add(record.topicId)
    else if (record.type === 'registerBroker') this.#due = 'all'
    else if (record.type === 'config' && configTypes.includes(record.resourceType)) this.#due = 'all'
  }

  /** Call this method repeatedly until it returns no records. */
  due(state: ControllerState): MetadataRecord[] {
    const { image, config } = state
    const due = this.#due
    if (due !== 'all' && due.size === 0) return []
    const rules = topicRules(image, config)
    const records: MetadataRecord[] = []
    for (const topicId of due === 'all' ? image.topics.keys() : due) {
      const topic = image.topics.get(topicId)
      const rank = topic && leaderRankOf(image, rules(topic.name))
      if (topic === undefined || rank === undefined) continue
      for (const partition of topic.partitions) {
        const record = reorder(state, partition, rank, rules(topic.name))
        if (record !== undefined && records.push(record) === REQUEST_RECORDS_MAX) return records
      }
    }
    this.#due = new Set()
    return records
  }
}

const configTypes: readonly number[] = [ConfigResourceType.topic, ConfigResourceType.broker]

function reorder(
  state: ControllerState,
  partition: PartitionImage,
  rank: LeaderRank,
  topic: TopicRules
): MetadataRecord | undefined {
  const replicas = inRankOrder(partition.replicas, rank)
  if (replicas.every((id, index) => id === partition.replicas[index])) return undefined
  if (state.image.reassignment(partition.topicId, partition.partition) !== undefined) return undefined
  const elects = state.config.values['auto.leader.rebalance.enable']
  const successor = elects ? betterLeader(state, { ...partition, replicas }, rank) : undefined
  const mayLead = successor === undefined ? undefined : (id: BrokerId): boolean => id === successor
  return changePartition(partition, { replicas }, partitionRules(state, partition, topic, mayLead))
}

/** Returns the first in-sync replica that ranks better than the leader and can take over. */
export function betterLeader(
  state: ControllerState,
  { replicas, isr, leader }: PartitionImage,
  rank: LeaderRank
): BrokerId | undefined {
  return replicas.find((id) => rank(id) < rank(leader) && isr.includes(id) && canTakeOver(state, id))
}
