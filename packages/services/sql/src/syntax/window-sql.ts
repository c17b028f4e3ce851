/** Durations are in microseconds. */
export type WindowSpec =
  | { readonly kind: 'tumble'; readonly size: number }
  | { readonly kind: 'hop'; readonly size: number; readonly slide: number }
  | { readonly kind: 'session'; readonly gap: number }

export type FixedWindowSpec = Exclude<WindowSpec, { kind: 'session' }>

export const plus = (time: string, micros: number): string =>
  micros === 0 ? time : `(${time} + to_microseconds(${micros}))`

/** Converts text to a TIMESTAMP in UTC. A direct cast would ignore a UTC offset in the text. */
export const timestampOfText = (text: string): string => `CAST(CAST(${text} AS TIMESTAMPTZ) AS TIMESTAMP)`

/** Converts a TIMESTAMP_NS to a TIMESTAMP. A direct cast would round, and could move it into the next window. */
export const timestampOfNanos = (time: string): string => `CAST(CAST(${time} AS VARCHAR) AS TIMESTAMP)`

/** Rounds down to a multiple of `step` since 1970. The remainder of a negative number is negative, hence the second `%`. */
const roundedDown = (count: string, step: number): string => `(${count} - (${count} % ${step} + ${step}) % ${step})`

/** The start of the earliest window that contains `time`. */
export function firstWindowStart(spec: FixedWindowSpec, time: string): string {
  if (spec.kind === 'tumble') return `make_timestamp(${roundedDown(`epoch_us(${time})`, spec.size)})`
  return `make_timestamp(${roundedDown(`(epoch_us(${time}) - ${spec.size})`, spec.slide)} + ${spec.slide})`
}

/**
 * Returns a select-list expression for the start of each window that contains `time`. For `hop`, it produces one row
 * per window.
 */
export function windowStarts(spec: FixedWindowSpec, time: string): string {
  const first = firstWindowStart(spec, time)
  return spec.kind === 'tumble' ? first : `unnest(generate_series(${first}, ${time}, to_microseconds(${spec.slide})))`
}

export const plusMonths = (time: string, months: number | string): string =>
  `(${time} + to_months((${months})::INTEGER))`

/** Like `windowStarts`, for durations in calendar months. */
export function monthWindowStarts(spec: FixedWindowSpec, time: string): string {
  const slide = spec.kind === 'hop' ? spec.slide : spec.size
  const month = `(12 * (year(${time}) - 1970) + month(${time}) - 1)`
  const first = `${roundedDown(`(${month} - ${spec.size})`, slide)} + ${slide}`
  return plusMonths("TIMESTAMP '1970-01-01'", `unnest(generate_series(${first}, ${month}, ${slide}))`)
}

export interface SessionColumns {
  readonly time: string
  readonly keys: readonly string[]
  readonly start: string
  readonly end: string
}

/** Selects the rows of `from` with the bounds of their sessions. Rows at most `gap` apart share a session. */
export function sessionsOf(from: string, gap: number, { time, keys, start, end }: SessionColumns): string {
  const over = `${keys.length > 0 ? `PARTITION BY ${keys.join(', ')} ` : ''}ORDER BY ${time}`
  const isFirst = `coalesce(${time} > ${plus(`lag(${time}) OVER (${over})`, gap)}, true)`
  return `SELECT * EXCLUDE (__opens), ${plus(`max(${time}) OVER (PARTITION BY ${[...keys, start].join(', ')})`, gap)} AS ${end}
    FROM (SELECT *, max(${time}) FILTER (__opens) OVER (${over}) AS ${start}
      FROM (SELECT *, ${isFirst} AS __opens FROM ${from}))`
}
