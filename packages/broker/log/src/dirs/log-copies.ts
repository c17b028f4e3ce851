import { lastEpochOf, type LogState } from '../log-state.ts'

/** One of several copies of a partition's log on this broker. */
export interface LogCopy {
  readonly state: Pick<LogState, 'epochs' | 'logStartOffset' | 'logEndOffset'>
  /** Its log dir was offline for a while. Another copy may have been created meanwhile. */
  readonly missedSome: boolean
}

/**
 * Whether to keep `other` rather than `one`, when a log dir is back and a new copy of a log was created while it was
 * offline.
 *
 * Two logs with a batch of the same leader epoch are identical up to the end of that epoch in the shorter one, since one
 * leader wrote both. So a copy with the same last epoch and at least the same end has all records of the other, and is
 * kept. Where the copies differ, the newer one is right: it was created after the controller had removed the old one from
 * the ISR, and follows leaders that had all acknowledged records. Its last epoch is nearly always higher, but not always:
 * the old copy may end with an epoch in which it led and nobody followed. Only when both log dirs have been offline, the
 * higher last epoch decides, and then the length.
 */
export function isBetterCopy(other: LogCopy, one: LogCopy): boolean {
  if (other.missedSome !== one.missedSome) {
    const [old, anew] = other.missedSome ? [other, one] : [one, other]
    return holdsAllOf(old, anew) === (other === old)
  }
  const byEpoch = lastEpochOf(other.state) - lastEpochOf(one.state)
  return byEpoch === 0 ? other.state.logEndOffset > one.state.logEndOffset : byEpoch > 0
}

function holdsAllOf({ state: old }: LogCopy, anew: LogCopy): boolean {
  const { logStartOffset, logEndOffset } = anew.state
  if (logEndOffset === logStartOffset) return old.logEndOffset >= logEndOffset
  const lastEpoch = lastEpochOf(anew.state)
  const known = old.epochs.endOffsetForEpoch(lastEpoch, old.logEndOffset)
  return known?.epoch === lastEpoch && known.endOffset >= logEndOffset
}

/** Whether two copies have the same records: one leader wrote both up to the same offset. */
export function isSameLog(one: LogCopy['state'], other: LogCopy['state']): boolean {
  const isEqual = one.logStartOffset === other.logStartOffset && one.logEndOffset === other.logEndOffset
  return isEqual && lastEpochOf(one) === lastEpochOf(other)
}
