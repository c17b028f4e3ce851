export { sizeText } from '@gregor/base/units'

const digits = new Intl.NumberFormat('en-US', { maximumFractionDigits: 1 })
const compact = new Intl.NumberFormat('en-US', { notation: 'compact', maximumFractionDigits: 1 })

/** `1,204`. A string of digits keeps all of them, also above 2^53. */
export function countText(count: number | bigint | string): string {
  return digits.format(count as number | bigint | `${number}`)
}

/** `1.2M`. */
export function roughCountText(count: number | bigint | string): string {
  return compact.format(Number(count))
}

/** `1 topic`, `1,204 topics`. */
export function plural(count: number | bigint | string, one: string, many = `${one}s`): string {
  return `${countText(count)} ${Number(count) === 1 ? one : many}`
}

/** `850 ms`, `12 s`, `5 min`, `7 h 12 min`, `3 d`: as exact as a glance needs. */
export function durationText(ms: number): string {
  if (ms < 999.5) return `${ms < 10 ? digits.format(ms) : Math.round(ms)} ms`
  const seconds = Math.round(ms / 1000)
  if (seconds < 120) return `${seconds} s`
  const minutes = Math.round(seconds / 60)
  if (minutes < 60) return `${minutes} min`
  return minutes < 1440 ? twoUnits(minutes, 60, 'h', 'min') : twoUnits(Math.round(minutes / 60), 24, 'd', 'h')
}

function twoUnits(amount: number, perLarge: number, large: string, small: string): string {
  const rest = amount % perLarge
  return `${countText(Math.floor(amount / perLarge))} ${large}${rest === 0 ? '' : ` ${rest} ${small}`}`
}
