import { lastEpochOf, type LogState } from '../log-state.ts'

export interface LogCopy {
  readonly state: Pick<LogState, 'epochs' | 'logStartOffset' | 'logEndOffset'>
  /** True if the copy's log dir was offline for a while, during which another copy may have been created. */
  readonly missedSome: boolean
}

/**
 * Whether to keep `other` rather than `one` when a log dir comes back and a new copy of a log was created while it was
 * offline.
 *
 * Two logs that both contain a leader epoch are identical up to the end of that epoch in the shorter log, because the
 * same leader wrote both. So a copy with the same last epoch and at least the same end offset contains all records of
 * the other, and is kept. If the copies diverge, the newer copy is correct: it was created after the controller removed
 * the old replica from the ISR, and it follows leaders that had all acknowledged records. Its last epoch is almost
 * always higher, except if the old copy ends with an epoch in which it led without followers. Only if both log dirs
 * have been offline does the higher last epoch decide, and then the length.
 */
export function isBetterCopy(other: LogCopy, one: LogCopy): boolean {
  if (other.missedSome !== one.missedSome) {
    const [old, again] = other.missedSome ? [other, one] : [one, other]
    return holdsAllOf(old, again) === (other === old)
  }
  const byEpoch = lastEpochOf(other.state) - lastEpochOf(one.state)
  return byEpoch === 0 ? other.state.logEndOffset > one.state.logEndOffset : byEpoch > 0
}

function holdsAllOf({ state: old }: LogCopy, again: LogCopy): boolean {
  const { logStartOffset, logEndOffset } = again.state
  if (logEndOffset === logStartOffset) return old.logEndOffset >= logEndOffset
  const lastEpoch = lastEpochOf(again.state)
  const known = old.epochs.endOffsetForEpoch(lastEpoch, old.logEndOffset)
  return known?.epoch === lastEpoch && known.endOffset >= logEndOffset
}

/** Whether two copies have the same records, because the same leader wrote both up to the same offset. */
export function isSameLog(one: LogCopy['state'], other: LogCopy['state']): boolean {
  const isEqual = one.logStartOffset === other.logStartOffset && one.logEndOffset === other.logEndOffset
  return isEqual && lastEpochOf(one) === lastEpochOf(other)
}
