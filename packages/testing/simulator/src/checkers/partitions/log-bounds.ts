import { Violation } from '../../types.ts'
import { type HostedLog, type LogPosition, mayHaveBeenRecreated, whereOf } from './history.ts'
import type { PartitionRule } from './rule.ts'

/**
 * P15: a leader's log start offset only increases, and never passes the high watermark. P3: durable records are still
 * present when the log is reopened. Also checks that a log's offsets are correctly ordered.
 */
export class LogBounds implements PartitionRule {
  opened(hosted: HostedLog, left: { readonly durable: number; readonly logStart: number } | undefined): void {
    this.#checkOrder(hosted)
    // An empty log has no records to lose. The broker may have been about to reset the log to a different offset.
    if (left === undefined || left.durable <= left.logStart || !hosted.history.strict) return
    // A damaged or failed log is never truncated. The log is discarded once the replica is out of the ISR and ELR.
    const isRecreated = hosted.logEnd === 0 && mayHaveBeenRecreated(hosted.node, hosted.history)
    if (hosted.logEnd >= left.durable || isRecreated) return
    const lost = `had flushed up to ${left.durable}, but was reopened with end offset ${hosted.logEnd}`
    throw new Violation('P3', `${whereOf(hosted)} ${lost}`)
  }

  moved(hosted: HostedLog, before: LogPosition): void {
    this.#checkOrder(hosted)
    if (hosted.leaderEpoch < 0 || hosted.logStart >= before.logStart) return
    const back = `from ${before.logStart} to ${hosted.logStart}`
    throw new Violation('P15', `${whereOf(hosted)}: the log start offset went back ${back}`)
  }

  #checkOrder(hosted: HostedLog): void {
    const { logStart, highWatermark, flushed, logEnd } = hosted
    if (logStart <= highWatermark && highWatermark <= logEnd && logStart <= flushed && flushed <= logEnd) return
    const positions = `start ${logStart}, high watermark ${highWatermark}, flushed ${flushed}, end ${logEnd}`
    throw new Violation('P15', `${whereOf(hosted)}: positions are out of order: ${positions}`)
  }
}
