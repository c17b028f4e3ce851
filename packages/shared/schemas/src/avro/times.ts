import type { AvroType } from './model.ts'

interface TimeUnit {
  readonly kind: 'date' | 'time' | 'timestamp'
  readonly nanos: bigint
}

const [MILLI, MICRO] = [1_000_000n, 1000n]
const SECOND = 1000n * MILLI
const DAY = 86_400n * SECOND

const intUnits = new Map<unknown, TimeUnit>([
  ['date', { kind: 'date', nanos: DAY }],
  ['time-millis', { kind: 'time', nanos: MILLI }]
])
const longUnits = new Map<unknown, TimeUnit>([['time-micros', { kind: 'time', nanos: MICRO }]])
for (const [unit, nanos] of Object.entries({ millis: MILLI, micros: MICRO, nanos: 1n }))
  for (const prefix of ['', 'local-']) longUnits.set(`${prefix}timestamp-${unit}`, { kind: 'timestamp', nanos })

/** Returns undefined unless the type is one of the logical types for dates and times. */
export function timeUnitOf(type: AvroType): TimeUnit | undefined {
  if (type.kind !== 'int' && type.kind !== 'long') return undefined
  return (type.kind === 'int' ? intUnits : longUnits).get(type.properties.get('logicalType'))
}

/** Debezium writes PostgreSQL's infinite dates and timestamps as numbers of at least this magnitude. */
const infiniteFrom = { date: 2_146_033_979, timestamp: 9_223_372_036_825_200_000n, time: Infinity }

/**
 * Prints a time as a JSON string, either in ISO 8601 format or as "infinity" or "-infinity". Other out-of-range values
 * are printed as numbers.
 */
export function printTime({ kind, nanos }: TimeUnit, amount: number | bigint): string {
  if (nanos !== 1n && (amount < 0 ? -amount : amount) >= infiniteFrom[kind])
    return amount < 0 ? '"-infinity"' : '"infinity"'
  const total = BigInt(amount) * nanos
  // PostgreSQL allows this time, and Debezium writes it unchanged.
  if (kind === 'time' && total === DAY) return '"24:00:00"'
  const fraction = ((total % SECOND) + SECOND) % SECOND
  const date = new Date(Number((total - fraction) / MILLI))
  const year = date.getUTCFullYear()
  if (kind === 'time' ? total < 0n || total >= DAY : !(year >= 0 && year <= 9999)) return String(amount)
  const text = date.toISOString()
  if (kind === 'date') return `"${text.slice(0, 10)}"`
  const digits = `.${String(fraction).padStart(9, '0')}`.replace(/\.?0*$/, '')
  return kind === 'time' ? `"${text.slice(11, 19)}${digits}"` : `"${text.slice(0, 19)}${digits}Z"`
}
