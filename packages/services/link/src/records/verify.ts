import { logPlace, partitionText } from '@gregor/client'
import { ErrorCode, hasWholeBatch } from '@gregor/protocol'
import { type AbortedStart, type MirrorLog, OPEN_EPOCH_END } from '@gregor/replication'
import { vanishedProblem } from '../state/vanished-topics.ts'
import { failWithCode } from './apply-fetched.ts'
import { compactionOf } from './compaction.ts'
import type { CopyContext } from './copy-context.ts'
import {
  batchAt,
  type BatchIdentity,
  type BatchMatch,
  compareBatches,
  compareCompacted,
  isOldFormat
} from './core/batches.ts'
import { takeoverLimit, verdictOf } from './core/verdict.ts'
import type { MirrorPartition, SourceLeader } from './mirror-partition.ts'
import { readOwnLog } from './own-log.ts'
import { logDiffers } from './problems.ts'
import { cutDiverged, rewindEmpty, skipExpired, suspectOtherLog } from './repairs.ts'
import type { Queried } from './source-queries.ts'

/** What is known so far about one partition. */
interface Check extends Queried {
  readonly mirror: MirrorPartition
  readonly log: MirrorLog
  /** Returns false once the partition has failed. The partition is then excluded from the comparison. */
  readonly isCurrent: () => boolean
  /**
   * True for a compacted topic that is identified by its topic id. The logs are then considered different only on clear
   * evidence.
   */
  readonly isLenient: boolean
  sourceStart: number
  epochStart: number
  commonEnd: number
  match: BatchMatch
}

const stillCurrent = <Item extends Pick<Check, 'isCurrent'>>(checks: readonly Item[]): Item[] =>
  checks.filter((check) => check.isCurrent())

/**
 * Compares the partitions' logs with the logs of their leader at the source. The number of requests does not grow with
 * the number of partitions.
 */
export async function verifyPartitions(
  context: CopyContext,
  broker: SourceLeader,
  partitions: readonly MirrorPartition[]
): Promise<void> {
  const checks = partitions.flatMap((mirror): Check[] => {
    const { log, route, topic, partition } = mirror
    if (log === undefined || route === undefined) return []
    const commonEnd = Math.min(
      log.logEndOffset,
      takeoverLimit(mirror.mirror.takeoverPoints?.[partition], log.lastEpoch)
    )
    const isLenient = mirror.mirror.hasSourceId && compactionOf(context, log) !== undefined
    const known = { isLenient, sourceStart: 0, epochStart: 0, commonEnd, match: 'unknown' as const }
    return [{ mirror, log, topic, partition, epoch: route.epoch, isCurrent: mirror.beginAttempt(), ...known }]
  })
  if (checks.length === 0) return
  const comparison = new LogComparison(context, broker)
  await Promise.all([
    comparison.findStarts(checks),
    comparison.findEpochStarts(checks),
    comparison.findCommonEnds(checks)
  ])
  await comparison.compareLastBatches(stillCurrent(checks))
  for (const check of checks) if (check.isCurrent()) conclude(context, broker, check)
}

function conclude(context: CopyContext, broker: SourceLeader, check: Check): void {
  const { mirror, log, commonEnd, sourceStart } = check
  const { hasSourceId } = mirror.mirror
  const { logEndOffset, lastEpoch } = log
  const verdict = verdictOf({
    logEndOffset,
    lastEpoch,
    sourceEpoch: check.epoch,
    commonEnd,
    match: check.match,
    hasSourceId
  })
  if (verdict === 'other-log') {
    const recreated = vanishedProblem(mirror.linkName, mirror.topic, 'recreated')
    return suspectOtherLog(context, mirror, hasSourceId ? logDiffers(mirror) : recreated)
  }
  mirror.suspicion.clear()
  if (verdict === 'diverged') return cutDiverged(context, mirror, commonEnd, () => abortedAtCut(broker, check))
  const isLogEmpty = log.logStartOffset === logEndOffset
  // An empty log has no epochs, so it cannot show whether its offsets predate the takeover.
  const takenOver = Math.max(mirror.mirror.takeoverPoints?.[mirror.partition]?.offset ?? Infinity, sourceStart)
  if (isLogEmpty && takenOver < logEndOffset && !context.link.keepsRecords)
    return rewindEmpty(context, mirror, takenOver)
  const { copy } = mirror
  // A mirror that keeps expired records resumes at the source's log start offset, but does not move its own log start.
  const nextOffset =
    copy.nextOffset > logEndOffset ? Math.max(logEndOffset, Math.min(copy.nextOffset, sourceStart)) : logEndOffset
  if (sourceStart > nextOffset) return skipExpired(context, mirror, nextOffset, sourceStart)
  copy.resume({ nextOffset, epochStartOffset: check.epochStart, isLogEmpty }, context.ports.clock.monotonicMs())
  mirror.isVerified = mirror.hasStarted = true
  mirror.moved()
  broker.attach(mirror)
}

/**
 * An object in tiered storage lists only the transactions that had been aborted by the time it was uploaded. A
 * truncation can cause more transactions to be aborted.
 */
async function abortedAtCut(broker: SourceLeader, check: Check): Promise<readonly AbortedStart[]> {
  const { log, commonEnd, sourceStart } = check
  const keepsObjects = log.config['remote.storage.enable'] && commonEnd > Math.max(log.logStartOffset, sourceStart)
  return keepsObjects ? broker.queries.abortedAcross(check, commonEnd) : []
}

class LogComparison {
  readonly #context: CopyContext
  readonly #broker: SourceLeader

  constructor(context: CopyContext, broker: SourceLeader) {
    this.#context = context
    this.#broker = broker
  }

  async findStarts(checks: readonly Check[]): Promise<void> {
    const starts = await this.#broker.queries.offsets(checks, logPlace.earliest)
    for (const check of checks) check.sourceStart = this.#resultOf(check, starts)?.offset ?? 0
  }

  async findEpochStarts(checks: readonly Check[]): Promise<void> {
    const elected = checks.filter(({ epoch }) => epoch > 0)
    const ends = await this.#broker.queries.epochEnds(
      elected.map((check) => ({ ...check, askedEpoch: check.epoch - 1 }))
    )
    for (const check of elected) {
      const endOffset = this.#resultOf(check, ends)?.endOffset ?? 0
      // A source that is itself a mirror has no batches in its own leader epoch.
      check.epochStart = endOffset === OPEN_EPOCH_END ? 0 : endOffset
    }
  }

  /**
   * Looks for the last epoch that the two logs have in common (KIP-279). The source returns offsets based on its log
   * rather than its high watermark, so a lagging high watermark on a new leader is not mistaken for a truncation.
   */
  async findCommonEnds(checks: readonly Check[]): Promise<void> {
    let open = checks
      .filter(({ epoch, log }) => epoch >= 0 && log.logEndOffset > 0)
      .map((check) => ({ ...check, check, askedEpoch: check.log.lastEpoch < 0 ? check.epoch : check.log.lastEpoch }))
    while (open.length > 0) {
      const ends = await this.#broker.queries.epochEnds(open)
      open = open.flatMap((item) => {
        const { check, askedEpoch } = item
        const end = this.#resultOf(check, ends)
        if (end === undefined || end.endOffset < 0) return []
        check.commonEnd = Math.min(check.commonEnd, end.endOffset)
        if (end.leaderEpoch >= askedEpoch || end.leaderEpoch < 0 || check.log.lastEpoch < 0) return []
        const own = check.log.endOfEpoch(end.leaderEpoch)
        check.commonEnd = Math.min(check.commonEnd, own.endOffset)
        return own.epoch >= 0 && own.epoch < end.leaderEpoch ? [{ ...item, askedEpoch: own.epoch }] : []
      })
    }
  }

  async compareLastBatches(checks: readonly Check[]): Promise<void> {
    let open: (Check & { check: Check; own: BatchIdentity; offset: number; maxBytes: number })[] = []
    for (const check of checks) {
      const own = await this.#lastCommonBatch(check)
      if (own !== undefined) open.push({ ...check, check, own, offset: check.commonEnd - 1, maxBytes: own.sizeBytes })
    }
    while ((open = stillCurrent(open)).length > 0) {
      const fetched = await this.#broker.queries.read(open)
      const left = open.filter(({ check, own, offset }) => {
        const data = fetched.get(partitionText(check))
        if (data === undefined) return true
        // The topic may have been re-created, or the source's log start offset may just have advanced.
        // `suspectOtherLog` therefore stops the mirror only if a later comparison also finds a difference.
        if (data.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE && !check.mirror.mirror.hasSourceId)
          check.match = 'different'
        else if (this.#resultOf(check, fetched) === undefined) return false
        else if (data.records === null || !(hasWholeBatch(data.records, 0) || isOldFormat(data.records))) return true
        else check.match = (check.isLenient ? compareCompacted : compareBatches)(own, batchAt(data.records, offset))
        return false
      })
      if (left.length === open.length) {
        // Either the source's high watermark has not reached these batches yet, or compaction has removed them.
        for (const { check } of stillCurrent(left))
          if (!check.isLenient) failWithCode(this.#context, check.mirror, ErrorCode.OFFSET_NOT_AVAILABLE)
        return
      }
      open = left
    }
  }

  async #lastCommonBatch(check: Check): Promise<BatchIdentity | undefined> {
    const { mirror, log, commonEnd, sourceStart } = check
    if (!check.isCurrent() || commonEnd <= Math.max(log.logStartOffset, sourceStart)) return undefined
    const read = await readOwnLog(this.#context, mirror, commonEnd - 1, 1)
    if (read.ok) return batchAt(read.value, commonEnd - 1)
    if (check.isCurrent()) mirror.fail(read.error, { isTransient: true })
    return undefined
  }

  /** Fails the partition if the response has an error for it, or omits it. */
  #resultOf<Result extends { errorCode: number }>(
    check: Check,
    results: ReadonlyMap<string, Result>
  ): Result | undefined {
    if (!check.isCurrent()) return undefined
    const result = results.get(partitionText(check))
    if (result?.errorCode === ErrorCode.NONE) return result
    failWithCode(this.#context, check.mirror, result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR)
    return undefined
  }
}
