import { LeaderEpoch } from '@gregor/base'
import { Violation } from '../../types.ts'
import { type HostedLog, type LogPosition, whereOf } from './history.ts'
import type { PartitionRule } from './rule.ts'

/** P11: a log's leader epochs and their start offsets are strictly increasing. */
export class EpochCacheOrder implements PartitionRule {
  opened(hosted: HostedLog): void {
    check(hosted)
  }

  leads(hosted: HostedLog): void {
    check(hosted)
  }

  moved(hosted: HostedLog, before: LogPosition): void {
    if (hosted.logEnd < before.logEnd || hosted.logStart !== before.logStart) check(hosted)
  }
}

/** Iterates from the newest epoch to the oldest. Each epoch ends where the next one starts. */
function check(hosted: HostedLog): void {
  const { log } = hosted
  let newer = log.endOffsetForEpoch(LeaderEpoch(Number.MAX_SAFE_INTEGER))
  if (newer === undefined) return
  if (newer.endOffset !== log.logEndOffset) {
    const ends = `epoch ${newer.epoch} ends at ${newer.endOffset}, but the log ends at ${log.logEndOffset}`
    throw new Violation('P11', `${whereOf(hosted)}: ${ends}`)
  }
  for (let isLast = true; ; isLast = false) {
    const older = log.endOffsetForEpoch(LeaderEpoch(newer.epoch - 1))
    if (older === undefined) return
    // An epoch without records starts at the log end offset.
    const inOrder = older.endOffset < newer.endOffset || (isLast && older.endOffset === newer.endOffset)
    if (older.epoch >= newer.epoch || !inOrder) {
      const epochs = `epoch ${older.epoch} ends at ${older.endOffset}, but epoch ${newer.epoch} ends at ${newer.endOffset}`
      throw new Violation('P11', `${whereOf(hosted)}: ${epochs}`)
    }
    newer = older
  }
}
