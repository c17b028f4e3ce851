import { sizeText } from './amounts.ts'
import { durationText, parseSpan } from './durations.ts'

/** The plain number that Kafka's protocol needs, or the reason why the user's input is ambiguous. */
export type ConfigAmount = { readonly value: string } | { readonly problem: string }

interface Measure {
  readonly example: string
  readonly text: (amount: number) => string
  readonly parse: (typed: string) => ConfigAmount | undefined
}

const timeIn = (unit: string, unitMs: number): Measure => ({
  example: '30 min, 12 h, 7 d or 2 w',
  text: (amount) => durationText(amount * unitMs),
  parse(typed) {
    const [, amount] = /^([\d.]+) *m$/i.exec(typed) ?? []
    if (amount !== undefined)
      return { problem: `"m" could mean minutes or months; write ${amount}min, or a number of days, as in 30d` }
    if (/^[\d.]+ *(?:mo|months?|y|yrs?|years?)$/i.test(typed))
      return { problem: 'months and years vary in length; write a number of days, as in 30d or 365d' }
    const ms = parseSpan(typed)
    if (ms === undefined || !Number.isSafeInteger(ms)) return undefined
    const isWhole = ms % unitMs === 0 && (ms > 0 || !/[1-9]/.test(typed))
    return isWhole ? { value: String(ms / unitMs) } : { problem: `this config must be a whole number of ${unit}` }
  }
})

const size: Measure = {
  example: '512 MiB or 10 GB',
  text: sizeText,
  parse(typed) {
    const [, whole, fraction = '', prefix = '', binary, bytes] =
      /^(\d+)(?:\.(\d+))? *(?:([kmgtp])(i)?)?(b|bytes?)?$/i.exec(typed) ?? []
    if (whole === undefined || (prefix === '' && bytes === undefined)) return undefined
    if (binary === undefined && bytes === undefined) {
      const start = `${typed.slice(0, -1)}${prefix.toUpperCase()}`
      return { problem: `"${prefix}" could mean a power of 1000 or of 1024; write ${start}B or ${start}iB` }
    }
    const power = prefix === '' ? 0 : 'kmgtp'.indexOf(prefix.toLowerCase()) + 1
    const factor = (binary === undefined ? 1000n : 1024n) ** BigInt(power)
    return { value: String((BigInt(`${whole}${fraction}`) * factor) / 10n ** BigInt(fraction.length)) }
  }
}

const rate: Measure = {
  example: '50 MiB/s',
  text: (bytes) => `${sizeText(bytes)}/s`,
  parse: (typed) => size.parse(typed.replace(/\/s$/, ''))
}

/** Kafka's config names end with their unit. */
const measures: readonly (readonly [RegExp, Measure])[] = [
  [/\.ms$/, timeIn('milliseconds', 1)],
  [/\.seconds$/, timeIn('seconds', 1000)],
  [/\.minutes$/, timeIn('minutes', 60_000)],
  [/\.hours$/, timeIn('hours', 3_600_000)],
  [/\.bytes$/, size],
  [/\.(?:bytes\.per\.second|throttled\.rate)$/, rate]
]

export const measureOf = (key: string): Measure | undefined => measures.find(([ending]) => ending.test(key))?.[1]

/** Converts a value such as `1.5 h` or `10GiB`. Plain numbers and the values of other configs are returned unchanged. */
export function parseConfigAmount(key: string, typed: string): ConfigAmount {
  const measure = measureOf(key)
  const text = typed.trim()
  if (measure === undefined || /^[+-]?\d+$/.test(text) || !/^[+-]?[.,]?\d/.test(text)) return { value: typed }
  return measure.parse(text) ?? { problem: `expected an amount such as ${measure.example}, or a number without a unit` }
}
