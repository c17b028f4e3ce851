import { Violation } from '../../types.ts'
import { type HostedLog, type PartitionHistory, whereOf } from './history.ts'
import type { PartitionRule } from './rule.ts'

type Leader = { readonly id: number; readonly incarnation: number }

/**
 * P1: in each leader epoch, only one process leads a partition. That process runs on the broker named in the metadata.
 * A restarted process must not resume its earlier leadership (B1).
 */
export class OneLeaderPerEpoch implements PartitionRule {
  readonly #leaders = new WeakMap<PartitionHistory, Map<number, Leader>>()

  leads(hosted: HostedLog): void {
    const { node, incarnation, history, leaderEpoch } = hosted
    const named = history.leaders.get(leaderEpoch)
    if (named !== undefined && named !== node.id) {
      throw new Violation('P1', `${whereOf(hosted)}: the metadata names ${named} as leader`)
    }
    const leaders = this.#leaders.get(history) ?? new Map<number, Leader>()
    this.#leaders.set(history, leaders)
    const known = leaders.get(leaderEpoch)
    if (known === undefined) leaders.set(leaderEpoch, { id: node.id, incarnation })
    else if (known.id !== node.id || known.incarnation !== incarnation) {
      const other = `process ${known.incarnation} of node ${known.id} was already leader in that epoch`
      throw new Violation('P1', `${whereOf(hosted)} as process ${incarnation}: ${other}`)
    }
  }
}
