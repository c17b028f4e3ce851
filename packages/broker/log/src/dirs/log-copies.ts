import { lastEpochOf, type LogState } from '../log-state.ts'

export interface LogCopy {
  readonly state: Pick<LogState, 'epochs' | 'logStartOffset' | 'logEndOffset'>
  /** True if the copy's log dir was offline for a while. Another copy may have been created during that time. */
  readonly missedSome: boolean
}

/**
 * Whether to keep `other` rather than `one`. A log has two copies if it was recreated while its log dir was offline,
 * and that dir is now back online.
 *
 * If two logs contain the same leader epoch, the same leader wrote both. They are then identical up to the point where
 * that epoch ends in the shorter log. So if one copy has the same last epoch and at least the same end offset, it
 * contains all records of the other copy and is kept.
 *
 * If the copies diverge, the newer copy is correct. It was created after the controller removed the old replica from
 * the ISR, and it replicated from leaders that had every acknowledged record. The newer copy almost always has the
 * higher last epoch. The exception is an old copy that ends with an epoch in which it was a leader with no followers.
 * The last epochs are therefore used only as a fallback, when both log dirs have been offline. In a tie, the longer
 * copy wins.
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

/** Whether both copies were written by the same leader and end at the same offset, and so have the same records. */
export function isSameLog(one: LogCopy['state'], other: LogCopy['state']): boolean {
  const isEqual = one.logStartOffset === other.logStartOffset && one.logEndOffset === other.logEndOffset
  return isEqual && lastEpochOf(one) === lastEpochOf(other)
}
