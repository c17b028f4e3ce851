import { Offset } from '@gregor/base'
import { localStartOf, logName, type LogServices, type LogState, segmentIndexOf } from '../log-state.ts'
import type { Manifest } from '../manifest/manifest.ts'
import { NO_SUSPECTS, type Suspect, suspect, type SuspectKind, suspectsWithin, withSuspect } from './suspects.ts'

const SEE = 'See docs/operate/upgrade.md#batches-that-were-stored-unchecked'
const WARNINGS: Partial<Record<SuspectKind, string>> = {
  invalid: `Stored batches have invalid records, so consumers may stop at them or skip records. ${SEE}`,
  unverifiable: `Stored batches cannot be checked, so retention and lookups by time rely on their headers. ${SEE}`
}

/**
 * Restores the ranges of a log that has been opened. Everything beyond the manifest is pending. Kafka and release 0.3.0
 * leave no manifest, and before a crash a follower may have copied unchecked batches without saving their range.
 */
export function loadSuspects(state: LogState, services: LogServices, manifest: Manifest | undefined): void {
  const { logStartOffset, logEndOffset } = state
  const localStart = localStartOf(state)
  const listedEnd = Math.max(manifest?.segments.at(-1)?.nextOffset ?? 0, localStart)
  const saved = manifest?.suspects ?? withSuspect(NO_SUSPECTS, suspect('unverifiable', logStartOffset, localStart))
  const pending = suspect('pending', listedEnd, logEndOffset)
  state.suspects = withSuspect(suspectsWithin(saved, logStartOffset, logEndOffset), pending)
  for (const one of state.suspects) warnOf(state, services, one)
}

/** Records a batch that has failed the check. A segment gets one range and one warning for each kind. */
export function noteSuspect(state: LogState, services: LogServices, found: Suspect, reason?: string): void {
  const { baseOffset } = state.segments[segmentIndexOf(state, Offset(found.from))]!
  const before = state.suspects.length
  state.suspects = withSuspect(state.suspects, found, baseOffset + 1)
  if (state.suspects.length > before) warnOf(state, services, found, reason)
}

function warnOf(state: LogState, { logger }: LogServices, { kind, from, to }: Suspect, reason?: string): void {
  const warning = WARNINGS[kind]
  if (warning !== undefined) logger.warn({ log: logName(state), from, to: to - 1, reason }, warning)
}
