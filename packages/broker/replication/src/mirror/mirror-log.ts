import { err, LeaderEpoch, NO_EPOCH, type Offset, ok, type Result } from '@gregor/base'
import type { ActiveProducer, AppendRefusal, EpochEnd, LogConfig, MirrorHistory } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import type { HostedPartitions, Led } from '../hosted-partitions.ts'
import type { AbortedStart, MirrorLog, MirrorLogs } from '../mirror-types.ts'
import { ledLogOf } from '../requests/led-log.ts'
import { newLogs, removeFrom, startTerm } from './prepare-leader.ts'
import { rewriteAsLeader } from './rewrite.ts'

export const mirrorLogsOf =
  (context: ReplicationContext, partitions: HostedPartitions): MirrorLogs['mirrorLog'] =>
  (topicId, index) => {
    const led = partitions.findLed(topicId, index, NO_EPOCH)
    if (!led.ok) return err(led.errorCode)
    if (led.partition.mirror === undefined) return err(ErrorCode.INVALID_TOPIC_EXCEPTION)
    // The properties of `ledLogOf` are getters, so copy their descriptors rather than their values.
    return ok(
      Object.defineProperties(
        new LedMirror(context, led),
        Object.getOwnPropertyDescriptors(ledLogOf(led))
      ) as LedMirror & MirrorLog
    )
  }

class LedMirror {
  readonly #context: ReplicationContext
  readonly #led: Led

  constructor(context: ReplicationContext, led: Led) {
    this.#context = context
    this.#led = led
  }

  get isCurrent(): boolean {
    const { partition, leader } = this.#led
    return partition.leader === leader && partition.mirror !== undefined
  }

  get config(): LogConfig {
    return this.#led.log.config
  }

  get lastEpoch(): LeaderEpoch {
    const { log } = this.#led
    return log.logEndOffset > log.logStartOffset ? log.lastEpoch : NO_EPOCH
  }

  get isNew(): boolean {
    return newLogs.has(this.#led.log)
  }

  get needsNewEpoch(): boolean {
    const { log, leader } = this.#led
    return log.mirror.history.cut?.leaderEpoch === leader.leaderEpoch
  }

  get acceptsRecords(): boolean {
    return this.#refusal() === undefined && this.#led.log.room === 'enough'
  }

  noteUnverifiable(batch: Parameters<MirrorLog['noteUnverifiable']>[0]): void {
    this.#led.log.mirror.noteUnverifiable(batch)
  }

  append(records: Buffer): Result<Offset, AppendRefusal> {
    const refusal = this.#refusal()
    if (refusal !== undefined) return err(refusal)
    const { partition, log } = this.#led
    if (this.needsNewEpoch) {
      const message = `${partition.name} was truncated, so its leader epoch must be raised first`
      return err({ code: ErrorCode.UNKNOWN_LEADER_EPOCH, message })
    }
    const { logEndOffset, sizeBytes } = log
    const appended = partition.appendCopied(records)
    partition.meters.bytesIn.inc(log.sizeBytes - sizeBytes)
    partition.meters.messagesIn.inc(log.logEndOffset - logEndOffset)
    return appended.ok ? ok(appended.value.nextOffset) : appended
  }

  endOfEpoch(epoch: number): EpochEnd {
    const { log } = this.#led
    return log.endOffsetForEpoch(LeaderEpoch(epoch)) ?? { epoch: NO_EPOCH, endOffset: log.logStartOffset }
  }

  async setLogStart(offset: Offset): Promise<void> {
    const { partition, log } = this.#led
    if (offset <= log.logStartOffset) return
    if (offset > log.logEndOffset) return this.#restartAt(offset)
    // Wait for the commit. Otherwise the log would advance its high watermark past records that the followers may not
    // have.
    if (offset > log.highWatermark && this.isCurrent) {
      await new Promise<void>((end) => partition.committed.add(offset, { over: false, reached: end, lost: end }))
    }
    if (this.#mayChange && offset <= log.highWatermark) await log.setLogStartOffset(offset)
  }

  async cut(offset: Offset, aborted: readonly AbortedStart[] = []): Promise<void> {
    const { log, leader } = this.#led
    if (offset >= log.logEndOffset) return
    await this.#rewrite(async () => {
      const sourceEpoch = log.lastEpoch
      if (aborted.length > 0) {
        // Store the aborted transactions first, because the link would not request them again after the truncation.
        const { history } = log.mirror
        const added = aborted.map(({ producerId, firstOffset }) => ({ producerId, firstOffset, cutOffset: offset }))
        await log.mirror.saveHistory({ ...history, cutTransactions: [...(history.cutTransactions ?? []), ...added] })
      }
      await removeFrom(log, offset)
      return { endOffset: log.logEndOffset, sourceEpoch, leaderEpoch: leader.leaderEpoch }
    })
  }

  clear(): Promise<void> {
    return this.#restartAt(this.#led.log.logStartOffset)
  }

  isCompactedPast(offset: Offset): boolean {
    return this.#led.log.isCompactedPast(offset)
  }

  producers(): readonly ActiveProducer[] {
    return this.#led.log.activeProducers()
  }

  get #mayChange(): boolean {
    return this.isCurrent && this.#led.partition.mirror?.state !== 'closing'
  }

  #restartAt(offset: Offset): Promise<void> {
    return this.#rewrite(() => this.#led.log.resetTo(offset).then(() => undefined))
  }

  /**
   * Runs `work` and starts a new term. The new term makes every follower remove the same records, including followers
   * that are currently down.
   */
  async #rewrite(work: () => Promise<MirrorHistory['cut']>): Promise<void> {
    const { partition, leader, log } = this.#led
    // oxlint-disable-next-line no-await-in-loop -- another operation may have started in the meantime
    while (partition.busy !== undefined) await Promise.allSettled([partition.busy])
    if (!this.#mayChange) return
    await rewriteAsLeader(this.#context, partition, async () => startTerm(log, leader.leaderEpoch, await work()))
  }

  #refusal(): AppendRefusal | undefined {
    const { partition } = this.#led
    if (!this.#mayChange || partition.isRewriting) {
      return { code: ErrorCode.NOT_LEADER_OR_FOLLOWER, message: `${partition.name} is not accepting copied records` }
    }
    const message = partition.explainMinIsr()
    return message === undefined ? undefined : { code: ErrorCode.NOT_ENOUGH_REPLICAS, message }
  }
}
