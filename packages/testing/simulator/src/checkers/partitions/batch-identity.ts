import { Violation } from '../../types.ts'
import { type Batch, type HostedLog, type PartitionHistory, removedFrom, whereOf } from './history.ts'

/** This exceeds every leader epoch in a run, so an offset and an epoch can be packed into one number. */
const EPOCHS_MAX = 2 ** 20

interface Known extends Batch {
  readonly node: number
}

/**
 * Tracks which batches exist and which are committed. P10: an offset and a leader epoch always identify the same batch
 * on all nodes. P11: a committed batch is never truncated. P13: the committed batch at an offset never changes.
 */
export class BatchIdentity {
  readonly #known = new WeakMap<PartitionHistory, Map<number, Known>>()

  appended(hosted: HostedLog, batch: Batch): void {
    const known = this.#known.get(hosted.history) ?? new Map<number, Known>()
    this.#known.set(hosted.history, known)
    const key = batch.baseOffset * EPOCHS_MAX + batch.epoch
    const other = known.get(key)
    if (other === undefined) known.set(key, { ...batch, node: hosted.node.id })
    else if (other.crc !== batch.crc || other.lastOffset !== batch.lastOffset) {
      const where = `at offset ${batch.baseOffset} of epoch ${batch.epoch}`
      throw new Violation('P10', `${whereOf(hosted)} and node ${other.node} have different batches ${where}`)
    }
  }

  truncated(hosted: HostedLog, batch: Batch): void {
    const { history } = hosted
    if (!history.strict || batch.baseOffset < history.logStart) return
    if (history.committed.get(batch.baseOffset) !== batch.epoch) return
    // If a follower needs records that its leader no longer has locally, the follower restarts its log at the end of
    // the tiered data.
    const mayLead = [...history.state.isr, ...history.state.elr].some((broker) => broker === hosted.node.id)
    if (history.uploaded.has(batch.baseOffset) && hosted.logEnd === hosted.logStart && !mayLead) return
    // A deposed leader of a mirror partition discards the batches that it copied, even if the new leader has copied the
    // same batches.
    if (!mayLead && hosted.log.mirror.history.terms.length > 0) return
    const gone = `the batch at ${batch.baseOffset} of epoch ${batch.epoch}, which is committed`
    throw new Violation('P11', `${whereOf(hosted)} truncated ${gone}`)
  }

  /** Called when a leader exposes the batch to consumers. */
  committed(hosted: HostedLog, batch: Batch): void {
    const { history } = hosted
    if (batch.baseOffset >= removedFrom(history, hosted.leaderEpoch)) return
    const before = history.committed.get(batch.baseOffset)
    if (before !== undefined && before !== batch.epoch && history.strict) {
      const batches = `of epoch ${batch.epoch} at ${batch.baseOffset}, where a batch of epoch ${before} is committed`
      throw new Violation('P13', `${whereOf(hosted)} committed a batch ${batches}`)
    }
    history.committed.set(batch.baseOffset, batch.epoch)
    const exposure = history.exposures.get(hosted.leaderEpoch)
    if (exposure === undefined) return
    if (batch.baseOffset >= (exposure.lastBatch?.baseOffset ?? 0)) exposure.lastBatch = batch
  }

  /** Called when a follower considers the batch to be committed. */
  believed(hosted: HostedLog, batch: Batch): void {
    const { history } = hosted
    // This follower has not heard of the failover yet.
    if (batch.baseOffset >= removedFrom(history, batch.epoch) && hosted.log.mirror.history.isCopying) return
    const committed = history.committed.get(batch.baseOffset)
    if (committed === undefined || committed === batch.epoch || !history.strict) return
    const batches = `of epoch ${batch.epoch} at ${batch.baseOffset}, where a batch of epoch ${committed} is committed`
    throw new Violation('P12', `${whereOf(hosted)} has a batch ${batches}, below its high watermark`)
  }
}
