export const HOUR_MS = 3_600_000
export const DAY_MS = 24 * HOUR_MS
/** A time zone's UTC offset changes only at times that are multiples of this interval. */
const STEP_MS = HOUR_MS / 4
const CACHED_STEPS_MAX = 10_000

/** Returns a function that adds the zone's offset to a time. Throws a RangeError if the zone is unknown. */
export function localTimeIn(timeZone: string): (ms: number) => number {
  const format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' })
  if (format.resolvedOptions().timeZone === 'UTC') return (ms) => ms
  const offsets = new Map<number, number>()
  return (ms) => {
    const step = Math.floor(ms / STEP_MS)
    let offset = offsets.get(step)
    if (offset === undefined) {
      const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(ms)) ?? []
      offset = (sign === '-' ? -1 : 1) * (Number(hours) * HOUR_MS + Number(minutes) * 60_000)
      if (offsets.size >= CACHED_STEPS_MAX) offsets.clear()
      offsets.set(step, offset)
    }
    return ms + offset
  }
}

const parts: Readonly<Record<string, (date: Date) => number>> = {
  Y: (date) => date.getUTCFullYear(),
  y: (date) => date.getUTCFullYear(),
  M: (date) => date.getUTCMonth() + 1,
  d: (date) => date.getUTCDate(),
  H: (date) => date.getUTCHours(),
  m: (date) => date.getUTCMinutes(),
  s: (date) => date.getUTCSeconds()
}

/**
 * Compiles a Joda-Time pattern into a formatter for local times. Throws a RangeError for a pattern letter other than
 * the numeric fields above.
 */
export function timePattern(pattern: string): (localMs: number) => string {
  const tokens = [...pattern.matchAll(/'((?:[^']|'')*)'|([A-Za-z])\2*|[^]/g)].map(([token, quoted, letter]) => {
    if (quoted !== undefined) return () => (quoted === '' ? "'" : quoted.replaceAll("''", "'"))
    if (letter === undefined && token !== "'") return () => token
    const part = parts[letter ?? '']
    if (part === undefined || token.startsWith('MMM')) {
      throw new RangeError(
        `${token} is not supported. Use YYYY, MM, dd, HH, mm and ss, and put other letters in single quotes.`
      )
    }
    const modulus = /^yy$/i.test(token) ? 100 : Infinity
    return (date: Date) => String(part(date) % modulus).padStart(token.length, '0')
  })
  return (localMs) => {
    const date = new Date(localMs)
    return tokens.map((token) => token(date)).join('')
  }
}

/** Returns the time until the next multiple of `intervalMs` since midnight, or until midnight if that comes first. */
export function untilScheduled(localMs: number, intervalMs: number): number {
  const sinceMidnight = localMs % DAY_MS
  return Math.min(intervalMs - (sinceMidnight % intervalMs), DAY_MS - sinceMidnight)
}
