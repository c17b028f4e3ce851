import { Violation } from '../../types.ts'
import { exposedBefore, type HostedLog, type LogPosition, removedFrom, whereOf } from './history.ts'
import type { PartitionRule } from './rule.ts'

/**
 * P7: the winner of a clean election has every record that any earlier leader exposed as committed. P12: the high
 * watermark never decreases within a leader epoch, and a leader never serves fewer records than its predecessors did.
 * P14: a leader steps down in the same event in which it learns that it has been replaced.
 */
export class LeaderCompleteness implements PartitionRule {
  leads(hosted: HostedLog): void {
    const { history, epochStart, leaderEpoch, copy } = hosted
    const exposed = exposedBefore(history, leaderEpoch)
    if (!history.strict || exposed === undefined) return
    if (epochStart < exposed.end) {
      const lacks = `its log ended at ${epochStart}, but everything below ${exposed.end} is committed`
      throw new Violation('P7', `${whereOf(hosted)}: ${lacks} since epoch ${exposed.leaderEpoch}`)
    }
    const last = exposed.lastBatch
    if (last === undefined || copy.batches === undefined || last.baseOffset < hosted.logStart) return
    const held = copy.batches.findLast(({ baseOffset }) => baseOffset <= last.baseOffset)
    if (held === undefined || (held.baseOffset === last.baseOffset && held.epoch === last.epoch)) return
    const differs = `its batch at offset ${last.baseOffset} has epoch ${held.epoch} instead of ${last.epoch}`
    throw new Violation('P7', `${whereOf(hosted)}: ${differs}, which is committed`)
  }

  moved(hosted: HostedLog, before: LogPosition): void {
    const { leaderEpoch, highWatermark, history } = hosted
    if (leaderEpoch < 0) return
    if (highWatermark < Math.min(before.highWatermark, removedFrom(history, leaderEpoch))) {
      const back = `went back from ${before.highWatermark} to ${highWatermark}`
      throw new Violation('P12', `${whereOf(hosted)}: the high watermark ${back}`)
    }
    if (!hosted.serves && highWatermark >= hosted.epochStart) {
      hosted.serves = true
      const shown = exposedBefore(history, leaderEpoch)?.end ?? 0
      if (history.strict && highWatermark < shown) {
        const less = `${highWatermark}, less than ${shown}, which an earlier leader exposed`
        throw new Violation('P12', `${whereOf(hosted)}: it is serving clients with a high watermark of ${less}`)
      }
    }
  }
}

/** Checks P14. Call this after an event in which the node applied metadata. */
export function checkFenced(hosted: HostedLog): void {
  const { node, history, leaderEpoch } = hosted
  if (leaderEpoch < 0) return
  const known = node.running?.controller.image.partition(history.state.topicId, history.state.partition)
  if (known === undefined || known.leaderEpoch <= leaderEpoch) return
  throw new Violation('P14', `${whereOf(hosted)}: its metadata is already at epoch ${known.leaderEpoch}`)
}
