import { measureOf } from '@gregor/base/format'

const longMax = '9223372036854775807'

/** Returns `7 d` for a retention.ms of 604800000. Returns undefined if the plain number is clearer. */
export function amountText(key: string, value: string): string | undefined {
  if (value === longMax || (value === '-1' && key.includes('retention'))) return 'no limit'
  return /^\d{4,15}$/.test(value) ? measureOf(key)?.text(Number(value)) : undefined
}
