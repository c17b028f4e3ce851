import { asError, Offset } from '@gregor/base'
import { partitionText } from '@gregor/client'
import { type LinkProblem, storedCutOf } from '@gregor/metadata'
import type { AbortedStart } from '@gregor/replication'
import { type Compaction, compactionOf } from './compaction.ts'
import type { CopyContext } from './copy-context.ts'
import { divergedTopicOf, saveDiverged } from './diverged.ts'
import type { MirrorPartition } from './mirror-partition.ts'
import { copiedAgain, diverged, expired, localFailure, tombstonesMissed } from './problems.ts'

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
  const log = mirror.log!
  const [from, to] = [Math.max(commonEnd, log.logStartOffset), log.logEndOffset]
  const savedIn = divergedTopicOf(mirror.topic)
  const compaction = compactionOf(context, log)
  const isCopiedAgain = compaction !== undefined && !compaction.isArchive
  repair(context, mirror, `cannot move the records that the source does not have to ${savedIn}`, async (isCurrent) => {
    const aborted = await findAborted()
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
  })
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
  repair(context, mirror, "cannot continue at the source's log start offset", async (isCurrent) => {
    const isLoss = from > 0 || mirror.hasStarted || mirror.recoveryMs() !== undefined
    if (isLoss) await addIncident(context, mirror, expired(mirror, from, to))
    if (!isCurrent()) return
    if (mirror.holdsStart) mirror.skippedPurgedMs = context.ports.clock.monotonicMs()
    const keepsRecords = context.link.keepsRecords || mirror.holdsStart
    if (!keepsRecords || log.logStartOffset === log.logEndOffset) await log.setLogStart(Offset(to))
    mirror.copy.moveTo(to)
    if (isLoss) context.meters.expired.inc(to - from)
  })
}

/** Handles a compacted partition that may have missed tombstones or transaction markers. */
export function remedyCompaction(
  context: CopyContext,
  mirror: MirrorPartition,
  wanted: 'copy-again' | 'report',
  { deleteRetentionMs, isArchive }: Compaction
): void {
  const log = mirror.log!
  const remedy = isArchive ? 'report' : wanted
  repair(context, mirror, 'cannot copy the compacted partition again', async (isCurrent) => {
    await addIncident(
      context,
      mirror,
      (remedy === 'report' ? tombstonesMissed : copiedAgain)(mirror, deleteRetentionMs)
    )
    if (!isCurrent()) return
    if (remedy === 'report') return mirror.copy.appliedRemedy(remedy)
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
