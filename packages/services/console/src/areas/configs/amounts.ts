import { durationText, sizeText } from '@gregor/base/format'

interface Measure {
  readonly units: Readonly<Record<string, number>>
  readonly example: string
  readonly text: (amount: number) => string
}

const time: Measure = {
  units: { ms: 1, s: 1000, min: 60_000, h: 3_600_000, d: 86_400_000 },
  example: '30 min, 12 h or 7 d',
  text: durationText
}

const size: Measure = {
  units: { b: 1, kb: 1e3, mb: 1e6, gb: 1e9, tb: 1e12, kib: 2 ** 10, mib: 2 ** 20, gib: 2 ** 30, tib: 2 ** 40 },
  example: '512 MiB or 10 GB',
  text: sizeText
}

const longMax = '9223372036854775807'

/** Kafka's config names end with their unit. */
export function measureOf(key: string): Measure | undefined {
  if (key.endsWith('.ms')) return time
  return key.endsWith('.bytes') ? size : undefined
}

/** Returns `7 d` for a retention.ms of 604800000. Returns undefined if the plain number is clearer. */
export function amountText(key: string, value: string): string | undefined {
  if (value === longMax || (value === '-1' && key.includes('retention'))) return 'no limit'
  return /^\d{4,15}$/.test(value) ? measureOf(key)?.text(Number(value)) : undefined
}

/** Converts a value such as `1.5 h` to a plain number. Any other input is passed on for the cluster to validate. */
export function withoutUnit(key: string, typed: string): string {
  const [, whole, fraction = '', unit = ''] = /^(\d+)(?:\.(\d+))? *([a-z]{1,3})$/.exec(typed.trim().toLowerCase()) ?? []
  const factor = measureOf(key)?.units[unit]
  return factor === undefined
    ? typed
    : String((BigInt(`${whole}${fraction}`) * BigInt(factor)) / 10n ** BigInt(fraction.length))
}
