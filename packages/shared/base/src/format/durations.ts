import { countText, plural } from './amounts.ts'

const units: readonly (readonly [names: RegExp, ms: number])[] = [
  [/^(?:ms|millis|milliseconds?)$/i, 1],
  [/^(?:s|secs?|seconds?)$/i, 1000],
  // Match only a lowercase m, because a capital M usually means months.
  [/^m$/, 60_000],
  [/^(?:mins?|minutes?)$/i, 60_000],
  [/^(?:h|hrs?|hours?)$/i, 3_600_000],
  [/^(?:d|days?)$/i, 86_400_000],
  [/^(?:w|wks?|weeks?)$/i, 604_800_000]
]

/** Describes the syntax that `parseSpan` accepts. Used in error messages. */
export const spanWords = 'a number and a unit, as in 500ms, 30s, 5m, 2h, 1d or 1w'

/** Parses a duration such as `30s` or `1h30m` into milliseconds. Returns undefined if the text is not a duration. */
export function parseSpan(text: string): number | undefined {
  if (!/^(?:\d{1,10}(?:\.\d+)? *[a-z]+(?: (?=\d))?){1,6}$/i.test(text)) return undefined
  let total = 0
  let largerMs = Infinity
  for (const [, amount, unit = ''] of text.matchAll(/([\d.]+) *([a-z]+)/gi)) {
    const unitMs = units.find(([names]) => names.test(unit))?.[1]
    // The units must be in descending order. In `1m2d`, the `m` was probably meant as months.
    if (unitMs === undefined || unitMs >= largerMs) return undefined
    total += Number(amount) * unitMs
    largerMs = unitMs
  }
  return Math.round(total)
}

/** Formats a duration, such as `850 ms`, `12.3 s`, `5 min 3 s`, `7 h 12 min` or `3 d 4 h`. */
export function duration(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)} ms`
  if (ms < 60_000) return `${(ms / 1000).toFixed(1)} s`
  const seconds = Math.round(ms / 1000)
  if (seconds < 3600) return twoUnits(seconds, 60, 'min', 's')
  const minutes = Math.floor(seconds / 60)
  return minutes < 1440 ? twoUnits(minutes, 60, 'h', 'min') : twoUnits(Math.floor(minutes / 60), 24, 'd', 'h')
}

/** A rounded form of `duration` for dashboards, such as `850 ms`, `12 s`, `5 min`, `7 h 12 min` or `3 d`. */
export function durationText(ms: number): string {
  if (ms < 999.5) return `${countText(ms < 10 ? ms : Math.round(ms))} ms`
  const seconds = Math.round(ms / 1000)
  if (seconds < 120) return `${seconds} s`
  const minutes = Math.round(seconds / 60)
  if (minutes < 60) return `${minutes} min`
  return duration((minutes < 1440 ? minutes : Math.round(minutes / 60) * 60) * 60_000).replace(/ 0 \w+$/, '')
}

/** Rounds to a single unit (`45 s`, `12 min`, `7 h`, `3 days`), so that a headline does not change every second. */
export function roughly(ms: number): string {
  if (ms < 60_000) return `${Math.round(ms / 1000)} s`
  if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`
  return ms < 172_800_000 ? `${Math.round(ms / 3_600_000)} h` : plural(Math.round(ms / 86_400_000), 'day')
}

const twoUnits = (amount: number, perLarge: number, large: string, small: string): string =>
  `${countText(Math.floor(amount / perLarge))} ${large} ${amount % perLarge} ${small}`
