import { MIN_INSYNC_SITES, type ObservedCluster, Violation } from '../../types.ts'
import { type HostedLog, type LogPosition, type PartitionHistory, whereOf } from './history.ts'
import type { PartitionRule } from './rule.ts'

/**
 * P18: with `min.insync.racks`, committed records survive the loss of any one site. This rule checks that property
 * continuously, for every site. When a run does destroy a site, P3 and P7 check the records that remain.
 */
export class SurvivesSiteLoss implements PartitionRule {
  readonly #cluster: ObservedCluster

  constructor(cluster: ObservedCluster) {
    this.#cluster = cluster
  }

  /** Checks only that the ISR spans enough sites. P5 checks that the ISR members have flushed the records. */
  moved(hosted: HostedLog, before: LogPosition): void {
    const { node, history, leaderEpoch, highWatermark, learned } = hosted
    if (this.#cluster.sites === undefined || leaderEpoch < 0 || highWatermark <= before.highWatermark || learned) return
    const led = node.running?.replicas.led(history.state.topicId, history.state.partition)
    if (led?.leaderEpoch !== leaderEpoch || this.#spansSites(led.isr)) return
    const members = `although the in-sync replicas [${led.isr.join()}] are all in one site`
    throw new Violation('P18', `${whereOf(hosted)}: the high watermark moved to ${highWatermark} ${members}`)
  }

  /**
   * Checks only that the electable replicas span enough sites, since P6 checks that they have the records. The check is
   * skipped once a replica has been removed, which a canceled reassignment may do.
   */
  changed({ name, state: { isr, elr }, committedEnd, strict, left }: PartitionHistory): void {
    const { sites, lostSite } = this.#cluster
    if (sites === undefined || lostSite !== undefined || committedEnd === 0 || !strict || left.size > 0) return
    if (this.#spansSites([...isr, ...elr])) return
    throw new Violation(
      'P18',
      `only one site can lead ${name}: its ISR is [${isr.join()}] and its ELR is [${elr.join()}]`
    )
  }

  #spansSites(brokers: readonly number[]): boolean {
    return new Set(brokers.map((id) => this.#cluster.sites![id - 1])).size >= MIN_INSYNC_SITES
  }
}
