/** A retention period is divided into this many parts, and state is forgotten one part at a time. */
const MARKS_PER_RETENTION = 16

/** At the wall-clock time `atMs`, the query had reached the event time `timeMs`. */
type Mark = readonly [atMs: number, timeMs: number]

/** How much of its past a view has forgotten. It is part of the checkpoint. */
export interface Horizon {
  /** The state before this event time is gone, so a record that needs it is late. Null if nothing is gone. */
  readonly timeMs: number | null
  readonly marks: readonly Mark[]
}

export const needsMark = ({ marks }: Horizon, wallMs: number, retentionMs: number): boolean =>
  retentionMs !== Infinity && wallMs - (marks.at(-1)?.[0] ?? -Infinity) >= retentionMs / MARKS_PER_RETENTION

export const withMark = ({ timeMs, marks }: Horizon, wallMs: number, reachedMs: number): Horizon => ({
  timeMs,
  marks: [...marks, [wallMs, Math.min(reachedMs, wallMs)]]
})

/**
 * Moves the horizon to the event time that the query had reached one retention ago. It takes the lower of two marks in
 * a row, so that a mark which comes from a wrong clock has no effect.
 */
export function horizonAt(horizon: Horizon, wallMs: number, retentionMs: number): Horizon {
  let { timeMs, marks } = horizon
  for (; marks.length >= 2 && marks[1]![0] + retentionMs <= wallMs; marks = marks.slice(1))
    timeMs = Math.max(timeMs ?? -Infinity, Math.min(marks[0]![1], marks[1]![1]))
  return { timeMs, marks }
}
