import { parseTime, parseTypedTime } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'

export function requireTime(text: string): number {
  const value = parseTime(text)
  if (value === undefined)
    throw new InvalidInputError(
      `${text} is not a valid time: expected ISO 8601, as in 2026-11-21T12:00:00Z or 2026-11-21T13:00+01:00 (UTC if no zone is given), or milliseconds since 1970`
    )
  return value
}

/** This timestamp falls in 1973. A smaller number is probably an offset or a time in seconds. */
export const EARLIEST_PLAUSIBLE_MS = 1e11

/** Rejects a number that looks like an offset, because such a timestamp would silently select the start of the log. */
export function parseSearchTime(text: string): number {
  const time = requireTime(text)
  if (!/^\d+$/.test(text) || time === 0 || time >= EARLIEST_PLAUSIBLE_MS) return time
  throw new InvalidInputError(
    `${text} looks like an offset or like seconds, but a time is expected: ISO 8601, as in 2026-11-21T12:00:00Z, or milliseconds since 1970`
  )
}

/** Like `parseSearchTime`, but also accepts the console's forms, such as `14:05` and `15 min ago`. */
export const parsePastTime = (text: string, nowMs: number): number =>
  parseTypedTime(text, 'utc', nowMs) ?? parseSearchTime(text)
