import { count, duration, sizeText } from '@gregor/base/format'
import type { UploadHold } from '@gregor/tier'
import type { LeaderTier } from './tier-reports.ts'
import type { TierTrouble } from './troubles.ts'

const holds: Readonly<Record<UploadHold, string>> = {
  due: '',
  uncommitted: ': a transaction is still open, or the records are not fully replicated',
  'copy-lag': ': remote.copy.lag.ms or remote.copy.lag.bytes delays it',
  'copy-disabled': ': remote.log.copy.disable is true'
}

const offsets = (from: number, end: number): string =>
  end - from === 1 ? `offset ${from}` : `offsets ${from} to ${end - 1}`

export function tierSentences(report: LeaderTier): string[] {
  const { localStartOffset, logEndOffset, localBytes, uploadedMs, atMs } = report
  const local = localStartOffset < logEndOffset ? offsets(localStartOffset, logEndOffset) : undefined
  const last = uploadedMs === undefined ? '' : ` The last upload was ${duration(Math.max(0, atMs - uploadedMs))} ago.`
  return [
    `${bucketSentence(report)} The leader's disk has ${local === undefined ? 'none' : `${local} (${sizeText(localBytes)})`}.`,
    `${backlogSentence(report)}${last}`,
    ...discardedSentence(report)
  ]
}

function discardedSentence({ discarded }: LeaderTier): string[] {
  if (discarded === undefined || discarded.segments === 0) return []
  return [
    `The bucket also keeps ${count(discarded.segments, 'object')} (${sizeText(discarded.bytes)}) with records that are no longer part of the log, for example because the cluster was restored from a disk backup.`
  ]
}

function bucketSentence({ remote, logStartOffset, tierEndOffset }: LeaderTier): string {
  if (remote === undefined) return 'The leader has not listed the records in the bucket yet.'
  if (tierEndOffset <= logStartOffset) return 'The bucket has no records.'
  return `The bucket has ${offsets(logStartOffset, tierEndOffset)} (${sizeText(remote.bytes)} in ${count(remote.objects, 'object')}).`
}

function backlogSentence({ toUpload: { segments, bytes, hold, sinceMs }, atMs }: LeaderTier): string {
  if (hold === undefined) return 'No closed segments are waiting for upload.'
  const since = sinceMs === undefined ? '' : `, for ${duration(Math.max(0, atMs - sinceMs))} so far`
  return `${count(segments, 'closed segment')} (${sizeText(bytes)}) ${segments === 1 ? 'is' : 'are'} waiting for upload${since}${holds[hold]}.`
}

/** `where` is either empty or a suffix such as ` for orders-0`. */
export const troubleText = ({ what, forMs, cause }: TierTrouble, where = ''): string =>
  `${what}${where} (for ${duration(Math.max(0, forMs))}): ${cause}`
