import { asError, Offset } from '@gregor/base'
import { KafkaError, partitionText } from '@gregor/client'
import { type LinkProblem, storedCutOf } from '@gregor/metadata'
import { baseOffsetOf, type BatchHeader } from '@gregor/protocol'
import type { AbortedStart, ActiveProducer } from '@gregor/replication'
import { type Compaction, compactionOf } from './compaction.ts'
import type { CopyContext } from './copy-context.ts'
import { abortMarkers } from './core/lost-markers.ts'
import type { Removed, Saved } from './core/removed.ts'
import { divergedTopicOf, saveDiverged } from './diverged.ts'
import type { MirrorPartition } from './mirror-partition.ts'
import { compactedAtSource, endedAtSource } from './open-transactions.ts'
import { readOwnLog } from './own-log.ts'
import {
  copiedAgain,
  diverged,
  expired,
  localFailure,
  outcomeUnknown,
  stillInBucket,
  tombstonesMissed
} from './problems.ts'

/** A broker with outdated metadata can serve an earlier log, but not for long. */
const CONFIRM_MS = 3000
/** The controller elects a preferred leader one second after that replica has rejoined the ISR. */
const PREFERRED_ELECTION_MS = { max: 5000, poll: 100 }

/**
 * Stops copying a partition while `work` runs. Afterwards, the partition is compared with the source before copying
 * resumes.
 */
export function repair(
  { logger }: CopyContext,
  mirror: MirrorPartition,
  failure: string,
  work: (isCurrent: () => boolean) => Promise<void>
): void {
  mirror.restart()
  mirror.isBusy = true
  const isCurrent = mirror.beginAttempt()
  void work(isCurrent)
    .catch((error: unknown) => {
      if (!isCurrent()) return
      logger.warn({ partition: partitionText(mirror), error }, 'Cannot repair a mirror partition')
      mirror.fail(localFailure(`${partitionText(mirror)}: ${failure}`, asError(error).message), { delayMs: 1000 })
    })
    .finally(() => (mirror.isBusy = false))
}

/** Callers store the incident before they remove anything, so that a crash cannot hide the removal. */
async function addIncident(
  { ports, logger, link }: CopyContext,
  mirror: MirrorPartition,
  problem: LinkProblem
): Promise<void> {
  const incident = { ...problem, topic: mirror.topic, partition: mirror.partition, atMs: ports.clock.wallMs() }
  await ports.change({ kind: 'add-incident', link: link.name, incident })
  logger.warn(
    { partition: partitionText(mirror), code: problem.code, reason: problem.message },
    'A mirror differs from its source'
  )
}

/** Stops copying the whole topic once the same problem has persisted for some time. The mirror is never deleted. */
export function suspectOtherLog(context: CopyContext, mirror: MirrorPartition, problem: LinkProblem): void {
  const { ports, link, logger } = context
  if (!mirror.suspicion.observe(problem.code, ports.clock.monotonicMs(), CONFIRM_MS))
    return mirror.fail(problem, { isTransient: true })
  repair(context, mirror, `cannot stop the mirror, although ${problem.message}`, async () => {
    const transitions = [
      { topicId: mirror.topicId, state: 'stopped', problem, from: ['copying', 'promoting'] }
    ] as const
    await ports.change({ kind: 'move-mirrors', link: link.name, transitions })
    logger.error({ topic: mirror.topic, code: problem.code, reason: problem.message }, 'Stopped copying a topic')
  })
}

/**
 * Saves the records that the source does not have, and only then removes them from the mirror. A compacted partition is
 * copied again from its start, because any replica may have dropped a key's earlier record in favor of a diverged one.
 */
export function cutDiverged(
  context: CopyContext,
  mirror: MirrorPartition,
  commonEnd: number,
  findAborted: () => Promise<readonly AbortedStart[]>
): void {
  const failure = `cannot move the records that the source does not have to ${divergedTopicOf(mirror.topic)}`
  repair(context, mirror, failure, async (isCurrent) => {
    const aborted = await findAborted()
    if (isCurrent()) await saveAndCut(context, mirror, { commonEnd, aborted }, isCurrent)
  })
}

async function saveAndCut(
  context: CopyContext,
  mirror: MirrorPartition,
  { commonEnd, aborted }: { readonly commonEnd: number; readonly aborted: readonly AbortedStart[] },
  isCurrent: () => boolean
): Promise<void> {
  const log = mirror.log!
  const [from, to] = [Math.max(commonEnd, log.logStartOffset), log.logEndOffset]
  const savedIn = divergedTopicOf(mirror.topic)
  const compaction = compactionOf(context, log)
  const isCopiedAgain = compaction !== undefined && !compaction.isArchive
  // If a later step fails, the next attempt must not write the same records again.
  const range = `${from} ${to} ${log.lastEpoch}`
  if (mirror.saved?.range !== range) {
    await waitForPreferredElection(context, mirror, isCurrent)
    if (!isCurrent()) return
    const count = await context.saves.run(() => saveDiverged(context, mirror, { from, to }, isCurrent))
    mirror.saved = { range, count }
  }
  const saved = mirror.saved.count
  if (!isCurrent()) return
  await addIncident(context, mirror, diverged(mirror, { from: commonEnd, to, saved, savedIn, isCopiedAgain }))
  if (log.config['remote.storage.enable']) await addIncident(context, mirror, stillInBucket(mirror, commonEnd))
  if (isCopiedAgain && isCurrent()) await forgetRecoveryPoint(context, mirror)
  if (isCurrent()) await forgetCutAbove(context, mirror, commonEnd)
  if (!isCurrent()) return
  const endOffset = isCopiedAgain ? Math.min(commonEnd, log.logStartOffset) : commonEnd
  if (isCopiedAgain) mirror.copy.appliedRemedy('copy-again')
  mirror.copy.truncate(endOffset)
  mirror.forgetStart()
  mirror.saved = undefined
  await log.cut(Offset(endOffset), aborted)
  context.meters.diverged.inc(to - from)
}

/** The next manager asks for the same records, and so does one whose call has timed out. They are saved only once. */
export async function saveRemoved(context: CopyContext, mirror: MirrorPartition, removed: Removed): Promise<Saved> {
  const { log } = mirror
  const isCurrent = (): boolean => log?.isCurrent === true && mirror.state === 'closing'
  if (log === undefined || !isCurrent()) throw new KafkaError(`${partitionText(mirror)} is not closing on this broker`)
  const range = { ...removed, from: Math.max(removed.from, log.logStartOffset) }
  const key = `${range.from} ${range.cutOffset} ${range.to}`
  if (mirror.removing?.key !== key)
    mirror.removing = { key, count: context.saves.run(() => saveDiverged(context, mirror, range, isCurrent)) }
  const records = await mirror.removing.count.catch((error: unknown) => {
    mirror.removing = undefined
    throw error
  })
  return { records, isCompactedPast: log.isCompactedPast(Offset(range.from)) }
}

/**
 * A new leader does not know which records its predecessor has saved, and saves them again. A link is often reversed
 * just after its cluster has restarted, when leadership is about to return to the preferred replicas.
 */
async function waitForPreferredElection(
  { ports: { image, nodeId, clock, local } }: CopyContext,
  { topicId, partition }: MirrorPartition,
  isCurrent: () => boolean
): Promise<void> {
  const isExpected = (): boolean => {
    const preferred = image.partition(topicId, partition)?.replicas[0] ?? nodeId
    return preferred !== nodeId && image.brokers.get(preferred)?.fenced === false
  }
  const deadlineMs = clock.monotonicMs() + PREFERRED_ELECTION_MS.max
  while (isCurrent() && isExpected() && clock.monotonicMs() < deadlineMs && !local.stopping.aborted)
    await local.pause(PREFERRED_ELECTION_MS.poll)
}

/**
 * Rewinds an empty log to an earlier offset, because the source has different records at the offsets that this cluster
 * has deleted.
 */
export function rewindEmpty(context: CopyContext, mirror: MirrorPartition, offset: number): void {
  const log = mirror.log!
  repair(context, mirror, 'cannot move the empty log back to the promotion point', async () => {
    mirror.copy.truncate(offset)
    mirror.forgetStart()
    await log.cut(Offset(offset))
  })
}

/**
 * Skips ahead to the source's log start offset. The skipped records count as lost, unless copying has only just begun.
 */
export function skipExpired(context: CopyContext, mirror: MirrorPartition, from: number, to: number): void {
  const log = mirror.log!
  const { broker, epoch } = mirror.route!
  const keepsRecords = context.link.keepsRecords || mirror.holdsStart
  repair(context, mirror, "cannot continue at the source's log start offset", async (isCurrent) => {
    const place = { topic: mirror.topic, partition: mirror.partition, epoch }
    const ended = keepsRecords ? await endedAtSource(log, broker.queries, place) : []
    if (!isCurrent()) return
    if (ended.length > to - log.logEndOffset) return makeRoom(context, mirror, isCurrent)
    const isLoss = from > 0 || mirror.hasStarted || mirror.recoveryMs() !== undefined
    if (isLoss) await addIncident(context, mirror, expired(mirror, from, to))
    if (!isCurrent()) return
    if (mirror.holdsStart) mirror.skippedPurgedMs = context.ports.clock.monotonicMs()
    if (ended.length > 0) {
      await saveTransactions(context, mirror, ended, isCurrent)
      if (!isCurrent()) return
      const markers = abortMarkers(ended, { offset: log.logEndOffset, leaderEpoch: log.lastEpoch })
      const appended = log.append(Buffer.concat(markers))
      if (!appended.ok) throw new Error(appended.error.message)
    }
    if (!keepsRecords || log.logStartOffset === log.logEndOffset) await log.setLogStart(Offset(to))
    mirror.copy.moveTo(to)
    if (isLoss) context.meters.expired.inc(to - from)
  })
}

/** Each abort marker needs an offset. Moves the last batch to the `.diverged` topic, which frees at least one. */
async function makeRoom(context: CopyContext, mirror: MirrorPartition, isCurrent: () => boolean): Promise<void> {
  const last = await readOwnLog(context, mirror, mirror.log!.logEndOffset - 1, 1)
  if (!last.ok) throw new Error(last.error.message)
  if (isCurrent()) await saveAndCut(context, mirror, { commonEnd: baseOffsetOf(last.value), aborted: [] }, isCurrent)
}

/** Saves the records of transactions that are about to be aborted although the source may have committed them. */
async function saveTransactions(
  context: CopyContext,
  mirror: MirrorPartition,
  open: readonly ActiveProducer[],
  isCurrent: () => boolean
): Promise<void> {
  const log = mirror.log!
  const starts = new Map<number, number>(open.map((one) => [one.producerId, one.currentTransactionStartOffset]))
  const range = {
    from: Math.max(log.logStartOffset, Math.min(...starts.values())),
    to: log.logEndOffset,
    includes: ({ producerId, baseOffset }: BatchHeader) => baseOffset >= (starts.get(producerId) ?? Infinity)
  }
  const saved = await context.saves.run(() => saveDiverged(context, mirror, range, isCurrent))
  const savedIn = divergedTopicOf(mirror.topic)
  await addIncident(context, mirror, outcomeUnknown(mirror, { producerIds: [...starts.keys()], saved, savedIn }))
}

/** Handles a compacted partition that may have missed tombstones or transaction markers. */
export function remedyCompaction(
  context: CopyContext,
  mirror: MirrorPartition,
  wanted: 'copy-again' | 'report',
  { deleteRetentionMs, isArchive }: Compaction
): void {
  const log = mirror.log!
  const { broker, epoch } = mirror.route!
  const remedy = isArchive ? 'report' : wanted
  repair(context, mirror, 'cannot copy the compacted partition again', async (isCurrent) => {
    await addIncident(
      context,
      mirror,
      (remedy === 'report' ? tombstonesMissed : copiedAgain)(mirror, deleteRetentionMs)
    )
    if (!isCurrent()) return
    if (remedy === 'report') {
      const place = { topic: mirror.topic, partition: mirror.partition, epoch }
      const gone = await compactedAtSource(log, broker.queries, place)
      if (gone.length > 0 && isCurrent()) await saveTransactions(context, mirror, gone, isCurrent)
      if (!isCurrent()) return
      mirror.unended = gone
      return mirror.copy.appliedRemedy(remedy)
    }
    await forgetRecoveryPoint(context, mirror)
    if (!isCurrent()) return
    mirror.copy.appliedRemedy(remedy)
    mirror.copy.moveTo(log.logStartOffset)
    await log.clear()
  })
}

const forgetRecoveryPoint = ({ ports, link }: CopyContext, { topicId }: MirrorPartition): Promise<void> =>
  ports.change({ kind: 'forget-recovery-point', link: link.name, topicId })

async function forgetCutAbove({ ports, link }: CopyContext, mirror: MirrorPartition, offset: number): Promise<void> {
  const { topicId, partition } = mirror
  const end = storedCutOf(ports.image, link.name, topicId)?.ends[partition] ?? 0
  if (end > offset) await ports.change({ kind: 'forget-cut', link: link.name, topicId })
}
