/**
 * - `pending`: the batches may have entered the log without a leader's check, and have not been checked since.
 * - `understated`: some batches have newer records than their headers say.
 * - `invalid`: some batches have invalid records.
 * - `unverifiable`: some batches exceed a limit of the check, or are only in tiered storage.
 */
export type SuspectKind = 'pending' | 'understated' | 'invalid' | 'unverifiable'

/**
 * A range of offsets whose batch headers cannot be trusted. Ranges are kept by offset, so they outlast compaction, the
 * rebuilding of indexes and the deletion of a tiered segment's local copy.
 */
export interface Suspect {
  readonly kind: SuspectKind
  readonly from: number
  /** The first offset after the range. */
  readonly to: number
  /** The largest record timestamp of the understated batches, or -1 for the other kinds. */
  readonly largestMs: number
}

/** Sorted by `from`. Ranges of the same kind do not overlap. Nearly all logs have none. */
export type Suspects = readonly Suspect[]

export const NO_SUSPECTS: Suspects = []

export const suspect = (kind: SuspectKind, from: number, to: number, largestMs = -1): Suspect => ({
  kind,
  from,
  to,
  largestMs
})

/** Adds a range, and merges it with those of its kind that touch it or that reach `joinsFrom`. */
export function withSuspect(suspects: Suspects, added: Suspect, joinsFrom = added.from): Suspects {
  if (added.from >= added.to) return suspects
  let { from, to, largestMs } = added
  const others = suspects.filter((other) => {
    if (other.kind !== added.kind || other.to < joinsFrom || other.from > added.to) return true
    from = Math.min(from, other.from)
    to = Math.max(to, other.to)
    largestMs = Math.max(largestMs, other.largestMs)
    return false
  })
  return [...others, suspect(added.kind, from, to, largestMs)].sort((left, right) => left.from - right.from)
}

/** Returns the parts of the ranges that lie between two offsets. */
export function suspectsWithin(suspects: Suspects, from: number, to: number): Suspects {
  if (suspects.length === 0) return suspects
  return suspects
    .filter((one) => Math.max(one.from, from) < Math.min(one.to, to))
    .map((one) => ({ ...one, from: Math.max(one.from, from), to: Math.min(one.to, to) }))
}

/** Removes the offsets between `from` and `to` from the pending ranges. */
export function withoutPending(suspects: Suspects, from: number, to: number): Suspects {
  const rest = (one: Suspect): Suspects => [...suspectsWithin([one], 0, from), ...suspectsWithin([one], to, Infinity)]
  return suspects
    .flatMap((one) => (one.kind === 'pending' ? rest(one) : one))
    .sort((left, right) => left.from - right.from)
}

/** Returns the largest timestamp that the headers between two offsets are known to hide, or -1. */
export function hiddenTimestampMs(suspects: Suspects, from: number, to: number): number {
  return suspectsWithin(suspects, from, to).reduce((ms, { largestMs }) => Math.max(ms, largestMs), -1)
}

/** One line for each range, as in the manifest. */
export const formatSuspects = (suspects: Suspects): string =>
  suspects.map(({ kind, from, to, largestMs }) => `${kind} ${from} ${to} ${largestMs}\n`).join('')

export function parseSuspects(text: string): Suspects {
  const lines = text.matchAll(/^(pending|understated|invalid|unverifiable) (\d+) (\d+) (-?\d+)$/gm)
  return Array.from(lines, ([, kind, from, to, ms]) =>
    suspect(kind as SuspectKind, Number(from), Number(to), Number(ms))
  )
}
