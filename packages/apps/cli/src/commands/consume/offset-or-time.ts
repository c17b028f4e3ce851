import { InvalidInputError } from '@gregor/client'
import { EARLIEST_PLAUSIBLE_MS } from '@gregor/admin'

/** Smaller numbers are always offsets. */
export const SMALL_OFFSET_MAX = 999_999_999

/** The offsets that a partition holds. */
export interface OffsetSpan {
  readonly start: number
  readonly end: number
}

/**
 * Decides whether a number of ten or more digits is an offset or milliseconds since 1970, by the offsets of the partitions.
 * Throws a usage error if it could be both, or looks like neither.
 */
export function meaningOf(number: number, spans: readonly OffsetSpan[]): 'offset' | 'time' {
  const asOffset = `write offset:${number} for an offset`
  // Offsets that retention has removed, or that are yet to be written, are valid arguments too.
  if (number < EARLIEST_PLAUSIBLE_MS) {
    if (spans.some(({ end }) => number <= 2 * end)) return 'offset'
    const asSeconds = new Date(number * 1000).toISOString()
    throw new InvalidInputError(
      `${number} is far beyond the last offset, and as milliseconds it is before 1974; ${asOffset}, or ${asSeconds} if it is seconds since 1970`
    )
  }
  if (!spans.some(({ start, end }) => number >= start / 2 && number <= 2 * end)) return 'time'
  const time = new Date(number)
  if (!(time.getUTCFullYear() >= 2000 && time.getUTCFullYear() < 2100)) return 'offset'
  throw new InvalidInputError(
    `${number} can be an offset or a time in this topic; ${asOffset}, or ${time.toISOString()} for a time`
  )
}
