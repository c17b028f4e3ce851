import { type ObservedCluster, Violation } from '../../types.ts'
import { type HostedLog, type LogPosition, mayHaveBeenRecreated, type PartitionHistory, whereOf } from './history.ts'
import type { PartitionRule } from './rule.ts'

/**
 * P5: a leader's high watermark advances only while enough replicas are in sync. It never passes the offset that every
 * member of the maximal ISR has flushed. P6: from the moment a replica joins the ISR or the ELR, it has all committed
 * records.
 */
export class CommittedIsDurable implements PartitionRule {
  readonly #cluster: ObservedCluster

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster
  }

  moved(hosted: HostedLog, before: LogPosition): void {
    if (hosted.leaderEpoch < 0 || hosted.highWatermark <= before.highWatermark) return
    this.#checkLeader(hosted)
    this.#checkMembers(hosted.history, 'P5')
  }

  changed(history: PartitionHistory): void {
    this.#checkMembers(history, 'P6')
  }

  #checkLeader(hosted: HostedLog): void {
    const { node, history, leaderEpoch, highWatermark } = hosted
    const led = node.running?.replicas.led(history.state.topicId, history.state.partition)
    if (led?.leaderEpoch !== leaderEpoch || hosted.learned) return
    const needed = Math.min(led.minInsyncReplicas, led.requiredReplicas)
    if (led.isr.length < needed) {
      const members = `with [${led.isr.join()}] in sync, although ${needed} are required`
      throw new Violation('P5', `${whereOf(hosted)}: the high watermark moved to ${highWatermark} ${members}`)
    }
    if (!history.strict) return
    // Until a leader learns that a replica was removed, the leader still counts the offset that the removed replica had
    // flushed.
    const isStale = leaderEpoch < history.state.leaderEpoch
    const mayBeGone = (member: number): boolean => isStale && mayHaveBeenRecreated(this.#cluster.node(member), history)
    const holders = led.maximalIsr.filter((member) => !mayBeGone(member))
    this.#checkHolders(history, holders, highWatermark, 'P5')
  }

  #checkMembers(history: PartitionHistory, invariant: string): void {
    const { isr, elr } = history.state
    if (history.strict) this.#checkHolders(history, [...isr, ...elr], history.committedEnd, invariant)
  }

  #checkHolders(history: PartitionHistory, members: readonly number[], end: number, invariant: string): void {
    for (const member of members) {
      const copy = history.copies.get(member)
      const node = this.#cluster.node(member)
      if (copy === undefined || copy.durable >= end || copy.wipes !== node.wipes) continue
      const { isr, elr, leaderEpoch } = history.state
      const members = `ISR [${isr.join()}] and ELR [${elr.join()}] of leader epoch ${leaderEpoch}`
      const lacks = `node ${member} has flushed only up to ${copy.durable}`
      throw new Violation(invariant, `${history.name} is committed up to ${end} with ${members}, but ${lacks}`)
    }
  }
}
