import type { ConfigKey, ConfigType } from './config-key.ts'

export type ParsedConfig<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly allowed: string }

const typeBounds = {
  short: { min: -(2 ** 15), max: 2 ** 15 - 1 },
  int: { min: -(2 ** 31), max: 2 ** 31 - 1 },
  // The bound for a long is 2^63. Some of Kafka's defaults are Long.MAX_VALUE, which rounds to 2^63 when it is stored
  // as a double.
  long: { min: -(2 ** 63), max: 2 ** 63 },
  double: { min: -Number.MAX_VALUE, max: Number.MAX_VALUE }
}

/** Parses a value from a config file or request. On failure, the error tells the user which values are allowed. */
export function parseConfigValue<Value>(key: ConfigKey<Value>, text: string): ParsedConfig<Value> {
  const value = valueOf(key, text.trim())
  return value === undefined ? { ok: false, allowed: describeAllowed(key) } : { ok: true, value: value as Value }
}

/**
 * Normalizes a value's text: " 05" becomes 5, TRUE becomes true, and "compact, delete" loses its space. Returns
 * undefined if the value is invalid. An integer keeps all its digits, even if it is too large for a double.
 */
export function normalizeConfigText(key: ConfigKey, text: string): string | undefined {
  const raw = text.trim()
  const value = valueOf(key, raw)
  if (value === undefined) return undefined
  return isWhole(key.type) ? BigInt(raw).toString() : formatConfigValue(value, key.type)
}

/** Returns the text of a key's default, or undefined if it has none. */
export function defaultConfigText({ defaultValue, type }: ConfigKey): string | undefined {
  return defaultValue === undefined ? undefined : formatConfigValue(defaultValue, type)
}

/** Whether a value equals the default. If the key has no default, the empty string counts as its default. */
export function isDefaultConfig(key: ConfigKey, text: string): boolean {
  return (normalizeConfigText(key, text) ?? text.trim()) === (defaultConfigText(key) ?? '')
}

/** Returns undefined if `raw` is invalid. */
function valueOf(key: ConfigKey, raw: string): unknown {
  switch (key.type) {
    case 'boolean':
      return /^(true|false)$/i.test(raw) ? raw.toLowerCase() === 'true' : undefined
    case 'short':
    case 'int':
    case 'long':
    case 'double': {
      const value = key.type === 'double' ? decimal(raw) : wholeNumber(raw)
      if (value === undefined) return undefined
      const { min = typeBounds[key.type].min, max = typeBounds[key.type].max } = key
      const inBounds = value >= min && value <= max
      return inBounds || value === key.also ? value : undefined
    }
    case 'string':
    case 'class':
    case 'password':
      return (key.allowed?.includes(raw) ?? true) && (key.form?.pattern.test(raw) ?? true) ? raw : undefined
    case 'list': {
      const members = raw === '' ? [] : [...new Set(raw.split(',').map((member) => member.trim()))]
      if (key.form?.pattern.test(members.join()) === false) return undefined
      return members.every((member) => key.allowed?.includes(member) ?? member !== '') ? members : undefined
    }
  }
}

const isWhole = (type: ConfigType): boolean => type === 'short' || type === 'int' || type === 'long'

function decimal(raw: string): number | undefined {
  const value = raw === '' ? Number.NaN : Number(raw)
  return Number.isFinite(value) ? value : undefined
}

const INT64_MAX = 2n ** 63n - 1n
/** 40 digits are enough for any valid number, even with leading zeros. */
const wholeNumberText = /^[+-]?\d{1,40}$/

/** Returns undefined if the text is not an int64. */
function wholeNumber(raw: string): number | undefined {
  if (!wholeNumberText.test(raw)) return undefined
  const value = Number(raw)
  if (Number.isSafeInteger(value)) return value
  const exact = BigInt(raw)
  return exact <= INT64_MAX && exact >= -INT64_MAX - 1n ? value : undefined
}

/** Describes a key's allowed values, such as "a whole number from 1 to 10", "true or false" or "one of: a, b". */
export function describeAllowed(key: ConfigKey): string {
  switch (key.type) {
    case 'boolean':
      return 'true or false'
    case 'short':
    case 'int':
    case 'long':
    case 'double': {
      const kind = key.type === 'double' ? 'a number' : 'a whole number'
      const { min = typeBounds[key.type].min, max = typeBounds[key.type].max } = key
      const also = key.also === undefined ? '' : `, or ${key.also}`
      return `${kind} from ${formatConfigValue(min)} to ${formatConfigValue(max)}${also}`
    }
    case 'string':
    case 'class':
    case 'password':
      return key.allowed === undefined ? (key.form?.words ?? 'any text') : oneOf(key.allowed)
    case 'list':
      return key.allowed === undefined
        ? (key.form?.words ?? 'a comma-separated list')
        : `a comma-separated list of: ${key.allowed.join(', ')}`
  }
}

function oneOf(allowed: readonly string[]): string {
  const names = allowed.filter((name) => name !== '')
  return `${names.length < allowed.length ? 'nothing, or ' : ''}one of: ${names.join(', ')}`
}

/** Formats a value the way Kafka's DescribeConfigs does. */
export function formatConfigValue(value: unknown, type?: ConfigType): string {
  if (value === 2 ** 63) return '9223372036854775807'
  if (value === -(2 ** 63)) return '-9223372036854775808'
  if (type === 'double' && typeof value === 'number') return javaDouble(value)
  return Array.isArray(value) ? value.join(',') : String(value)
}

/** Formats a double the way Java does, such as 1.0 or 1.5E10. */
function javaDouble(value: number): string {
  const size = Math.abs(value)
  if (value === 0 || (size >= 1e-3 && size < 1e7)) return Number.isInteger(value) ? `${value}.0` : String(value)
  const [digits = '', exponent] = value.toExponential().split('e')
  return `${digits.includes('.') ? digits : `${digits}.0`}E${Number(exponent)}`
}
