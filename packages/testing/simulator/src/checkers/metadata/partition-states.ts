import type { BrokerId } from '@gregor/base'
import { type MetadataDelta, type MetadataImage, type PartitionImage, requiredReplicas } from '@gregor/metadata'
import { type Checker, MIN_INSYNC_SITES, type ObservedNode, Violation } from '../../types.ts'
import { nameOf } from '../partitions/history.ts'
import { minInsyncReplicasOf } from './min-insync-replicas.ts'

type Sites = readonly number[] | undefined

/**
 * Checks the controller's decisions. P1: a leader epoch has one leader. Leader epochs and partition epochs only
 * increase. P9: the ELR is empty while the ISR meets min.insync.replicas and min.insync.racks. No ISR contains a fenced broker.
 */
export class PartitionStates implements Checker {
  /** The highest metadata index checked so far. Each index is checked on the first node that applies it. */
  #index = 0
  readonly #sites: Sites

  constructor(sites?: Sites) {
    this.#sites = sites
  }

  applied(_node: ObservedNode, delta: MetadataDelta, image: MetadataImage): void {
    if (image.appliedIndex <= this.#index) return
    this.#index = image.appliedIndex
    for (const { before, after } of delta.partitions) {
      if (before !== undefined) checkSuccession(before, after)
      checkMembers(after, image, this.#sites)
    }
    for (const id of delta.brokers) checkBroker(id, image)
  }
}

function checkSuccession(before: PartitionImage, after: PartitionImage): void {
  const name = nameOf(after)
  for (const key of ['leaderEpoch', 'partitionEpoch'] as const) {
    if (after[key] >= before[key]) continue
    throw new Violation('P1', `${key} of ${name} went back from ${before[key]} to ${after[key]}`)
  }
  if (after.leader !== before.leader && after.leaderEpoch === before.leaderEpoch) {
    const leaders = `${before.leader} and ${after.leader} both lead`
    throw new Violation('P1', `${leaders} ${name} in leader epoch ${after.leaderEpoch}`)
  }
  if (after.partitionEpoch === before.partitionEpoch && textOf(after) !== textOf(before)) {
    throw new Violation('P1', `${name} changed within partition epoch ${after.partitionEpoch}`)
  }
}

function checkMembers(partition: PartitionImage, image: MetadataImage, sites: Sites): void {
  const { isr, elr, leader, replicas } = partition
  const name = nameOf(partition)
  const minIsr = Math.min(minInsyncReplicasOf(partition, image), requiredReplicas(image, partition))
  const spansSites = sites === undefined || new Set(isr.map((id) => sites[id - 1])).size >= MIN_INSYNC_SITES
  if (isr.length >= minIsr && spansSites && elr.length > 0) {
    throw new Violation(
      'P9',
      `${name} has ELR [${elr.join()}], although its ISR [${isr.join()}] meets the minimum of ${minIsr}`
    )
  }
  const both = isr.find((broker) => elr.includes(broker))
  if (both !== undefined) throw new Violation('P9', `broker ${both} is in both the ISR and the ELR of ${name}`)
  const nonReplica = [...isr, ...elr].find((broker) => !replicas.includes(broker))
  if (nonReplica !== undefined) throw new Violation('P9', `broker ${nonReplica} has no replica of ${name}`)
  if (leader >= 0 && !isr.includes(leader)) throw new Violation('P9', `leader ${leader} of ${name} is not in its ISR`)
  const fenced = isr.find((broker) => image.brokers.get(broker)?.fenced === true)
  if (fenced !== undefined) throw new Violation('P9', `broker ${fenced} is fenced, but is in the ISR of ${name}`)
}

function checkBroker(id: BrokerId, image: MetadataImage): void {
  if (image.brokers.get(id)?.fenced !== true) return
  for (const partition of image.partitionsOf(id)) {
    if (!partition.isr.includes(id)) continue
    throw new Violation('P9', `broker ${id} is fenced, but is in the ISR of ${nameOf(partition)}`)
  }
}

function textOf({ isr, elr, leader, leaderEpoch }: PartitionImage): string {
  return `${isr.join()};${elr.join()};${leader};${leaderEpoch}`
}
