import { InvalidInputError } from '@gregor/client'
import { EARLIEST_PLAUSIBLE_MS } from '@gregor/admin'

/** Numbers up to this value are always treated as offsets. */
export const SMALL_OFFSET_MAX = 999_999_999

export interface OffsetSpan {
  readonly start: number
  readonly end: number
}

/**
 * Uses the offset ranges of the partitions to decide whether a number with ten or more digits is an offset or a
 * timestamp in milliseconds. Throws an InvalidInputError if both meanings are plausible, or if neither is.
 */
export function meaningOf(number: number, spans: readonly OffsetSpan[]): 'offset' | 'time' {
  const asOffset = `write offset:${number} for an offset`
  // An offset is a valid argument even if its record has been deleted or has not been written yet.
  if (number < EARLIEST_PLAUSIBLE_MS) {
    if (spans.some(({ end }) => number <= 2 * end)) return 'offset'
    const asSeconds = new Date(number * 1000).toISOString()
    throw new InvalidInputError(
      `${number} is far beyond the last offset, and as a timestamp it is before 1974; ${asOffset}, or ${asSeconds} if you meant seconds since 1970`
    )
  }
  if (!spans.some(({ start, end }) => number >= start / 2 && number <= 2 * end)) return 'time'
  const time = new Date(number)
  if (!(time.getUTCFullYear() >= 2000 && time.getUTCFullYear() < 2100)) return 'offset'
  throw new InvalidInputError(
    `${number} could be an offset or a timestamp in this topic; ${asOffset}, or ${time.toISOString()} for a time`
  )
}
