import { Offset } from '@gregor/base'
import type { PartitionLog } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import { BucketError } from '@gregor/s3'
import type { Catalog } from './catalog.ts'
import type { TierObject } from './core/object-keys.ts'
import type { TierServices } from './services.ts'
import { readStart, type StartNotes, startOffsetOf } from './start-notes.ts'

interface Expiring {
  readonly services: TierServices
  readonly log: PartitionLog
  readonly catalog: Catalog
  readonly starts: StartNotes
  readonly signal: AbortSignal
}

/** How long to wait for followers to persist a new log start offset. After a timeout, the next round tries again. */
const START_TIMEOUT_MS = 10_000

/** Returns the objects below the log start offset, plus any expired objects that belong to a divergent history. */
export function obsoleteObjects({ log, catalog, services }: Expiring): TierObject[] {
  const used = new Set(catalog.chain.map(({ object }) => object))
  const retentionMs = log.config['cleanup.policy'].includes('delete') ? log.config['retention.ms'] : -1
  const nowMs = services.ports.clock.wallMs()
  const isForeign = (object: TierObject): boolean =>
    !used.has(object) && object.lastEpoch < log.epochForOffset(log.logEndOffset)
  const isOld = ({ maxTimestampMs }: TierObject): boolean => retentionMs >= 0 && nowMs - maxTimestampMs > retentionMs
  return catalog.objects.filter(
    (object) => object.endOffset <= log.logStartOffset || (isForeign(object) && isOld(object))
  )
}

/**
 * Advances the log start offset and deletes the objects that become obsolete. All replicas learn the new start offset
 * before anything is deleted (kafka#14349). A crash between the two steps is harmless, because the next leader deletes
 * the unused objects.
 */
export async function expireObjects(expiring: Expiring, startOffset: Offset): Promise<void> {
  const { services, log, catalog, starts, signal } = expiring
  if (startOffset <= log.logStartOffset && obsoleteObjects(expiring).length === 0) return
  if (!(await raiseStart(expiring, startOffset))) return
  const obsolete = obsoleteObjects(expiring).filter(
    ({ endOffset }) => endOffset <= startOffset || endOffset > log.logStartOffset
  )
  if (obsolete.length === 0) return
  const { bucket } = services.ports
  const meters = services.meters.of(log.identity.topic)
  const noteStart = (): Promise<void> => starts.save(startOffset)
  try {
    // If the bucket is full, the start offset can be written only after deletions have freed space.
    const isNoted = await noteStart().then(() => true, falseIfFull)
    for (const object of obsolete) {
      signal.throwIfAborted()
      meters.deleteRequests.inc()
      await bucket.delete(object.key)
      catalog.remove(object)
    }
    if (!isNoted) await noteStart()
  } catch (error) {
    meters.deleteErrors.inc()
    throw error
  }
}

/**
 * After an unclean election, the new leader's log may start with records that a previous leader has deleted. The new
 * leader skips those records only if the start offset in the bucket confirms the deletion. Missing objects alone do not
 * prove a deletion, because the broker may be configured with the wrong bucket.
 */
export async function skipDeleted(expiring: Expiring): Promise<void> {
  const { services, log, catalog } = expiring
  const next = Math.min(catalog.chain[0]?.fromOffset ?? Infinity, log.localStartOffset)
  if (next <= log.logStartOffset) return
  const noted = await readStart(services.ports.bucket, log.identity, services.histories.of(log.identity.topicId))
  if (startOffsetOf(noted) >= next) await raiseStart(expiring, Offset(next))
}

/** Stores a log start offset that has moved without making an object obsolete, or that could not be stored earlier. */
export async function saveStart(expiring: Expiring): Promise<void> {
  const { log, starts } = expiring
  const offset = log.logStartOffset
  if (!(await starts.has(offset)) && (await raiseStart(expiring, offset))) await starts.save(offset)
}

/**
 * A discarded history may have left a start offset in the bucket that is higher than the log's. That offset would cause
 * a restore to skip records.
 */
export async function correctStartNote({ log, starts, signal }: Expiring): Promise<void> {
  if (startOffsetOf(await starts.read()) <= log.logStartOffset) return
  signal.throwIfAborted()
  await starts.save(log.logStartOffset)
}

function falseIfFull(error: unknown): false {
  if (error instanceof BucketError && error.reason === 'full') return false
  throw error
}

/** Returns whether all live replicas have the new log start offset. */
async function raiseStart({ services, log, signal }: Expiring, offset: Offset): Promise<boolean> {
  signal.throwIfAborted()
  const { errorCode } = await services.ports.deleteRecords(
    { ...log.identity, offset },
    { timeoutMs: START_TIMEOUT_MS, isRetention: true }
  )
  return errorCode === ErrorCode.NONE
}
