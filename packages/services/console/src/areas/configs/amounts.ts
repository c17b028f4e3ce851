import { measureOf, parseConfigAmount } from '@gregor/base/format'

const longMax = '9223372036854775807'

/** Returns `7 d` for a retention.ms of 604800000. Returns undefined if the plain number is clearer. */
export function amountText(key: string, value: string): string | undefined {
  if (value === longMax || (value === '-1' && key.includes('retention'))) return 'no limit'
  return /^\d{4,15}$/.test(value) ? measureOf(key)?.text(Number(value)) : undefined
}

/** Converts a value such as `1.5 h` to a plain number. Any other input is passed on for the cluster to validate. */
export function withoutUnit(key: string, typed: string): string {
  const amount = parseConfigAmount(key, typed)
  return 'value' in amount ? amount.value : typed
}
