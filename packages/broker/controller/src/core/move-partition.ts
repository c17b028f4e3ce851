import { type BrokerId, isEnoughInSync, siteRuleOf, staying } from '@gregor/base'
import {
  addingReplicas,
  type MetadataRecord,
  type PartitionImage,
  type Reassignment,
  replicasWhileMoving,
  smallerFactor
} from '@gregor/metadata'
import { REQUEST_RECORDS_MAX } from './outcome.ts'
import { changePartition } from './partition-change.ts'
import { canLead, type ControllerState } from './state.ts'
import { allowsUnclean, topicRules, type TopicRules } from './topic-rules.ts'

/** The lowest gregor.version at which all nodes can complete a reassignment. */
export const MOVES_LEVEL = 2

export interface Move {
  readonly partition: PartitionImage
  readonly reassignment: Reassignment
  readonly isr: readonly BrokerId[]
  readonly rules: TopicRules
}

/**
 * Returns the records that start a reassignment (KIP-455). If the ISR is already sufficient, the returned records
 * complete the reassignment immediately. Removing a replica always starts a new leader epoch, because the removed
 * replica deletes its log. Without a new epoch, the leader could readmit the replica based on stale progress.
 */
export function movePartition(state: ControllerState, move: Move): readonly MetadataRecord[] {
  const { partition, reassignment, rules } = move
  const { topicId, partition: index } = partition
  const over = mayComplete(state, move)
  const replicas = over ? reassignment.target : replicasWhileMoving(reassignment)
  const isr = move.isr.filter((broker) => replicas.includes(broker))
  const mayLead = (broker: BrokerId): boolean => canLead(state, broker)
  const required = over ? replicas.length : smallerFactor(reassignment)
  const next = over ? undefined : reassignment
  // The replica list may stay the same even when the target changes or the reassignment completes.
  const newVersion = !isSameMove(state.image.reassignment(topicId, index), next)
  const newEpoch = partition.replicas.some((broker) => !replicas.includes(broker))
  const sites = siteRuleOf(state.image, rules.minSites, next ?? staying(replicas))
  const record = changePartition(
    partition,
    { replicas, isr, newEpoch, newVersion },
    { canLead: mayLead, minIsr: Math.min(rules.minIsr, required), sites, unclean: allowsUnclean(partition, rules) }
  )
  if (record === undefined) return []
  return newVersion ? [record, { type: 'reassignment', topicId, partition: index, reassignment: next }] : [record]
}

function isSameMove(left: Reassignment | undefined, right: Reassignment | undefined): boolean {
  if (left === undefined || right === undefined) return left === right
  return left.original.join() === right.original.join() && left.target.join() === right.target.join()
}

/**
 * A reassignment completes once all new replicas are in sync and the ISR has enough target replicas to accept writes.
 * (Kafka requires only one target replica in the ISR.) If the replication factor is being lowered, all target replicas
 * must be in sync.
 */
function mayComplete({ image }: ControllerState, { reassignment, isr, rules }: Move): boolean {
  const { original, target } = reassignment
  const needed = target.length < original.length ? target : addingReplicas(reassignment)
  if (!needed.every((broker) => isr.includes(broker))) return false
  // Nothing is copied and nothing is deleted when only the order changes.
  if (needed.length === 0 && target.length === original.length) return true
  const inSync = target.filter((broker) => isr.includes(broker))
  const sites = siteRuleOf(image, rules.minSites, staying(target))
  return isEnoughInSync(inSync, Math.max(1, Math.min(rules.minIsr, target.length)), sites)
}

/**
 * Completes any reassignments that have become ready to finish because of a config change or a controller failover.
 * Normally, a reassignment is completed by an ISR change. Returns no more records than will fit in one metadata log
 * entry.
 */
export function completeMoves(state: ControllerState): MetadataRecord[] {
  const rules = topicRules(state.image, state.config)
  const records: MetadataRecord[] = []
  for (const [topicId, moving] of state.image.reassignments) {
    for (const [index, reassignment] of moving) {
      const partition = state.image.partition(topicId, index)
      if (partition === undefined) continue
      const move = { partition, reassignment, isr: partition.isr, rules: rules(partition.topic) }
      if (mayComplete(state, move)) records.push(...movePartition(state, move))
      if (records.length >= REQUEST_RECORDS_MAX) return records
    }
  }
  return records
}
