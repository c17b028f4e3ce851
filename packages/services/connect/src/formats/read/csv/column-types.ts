import { err, ok, type Result } from '@gregor/base'
import { decimalBytes, logicalTypes, type Schema, type Value } from '@gregor/data'
import type { ValueKind } from '@gregor/schemas/engine'

export interface ColumnType {
  readonly kind: ValueKind
  readonly schema: Schema
  /** Converts the JSON of a cell. An error message must complete the sentence "The cell …". */
  readonly valueOf: (json: string) => Result<Value, string>
}

function long(json: string): Result<Value, string> {
  if (json.length < 16) return ok(Number(json) || 0)
  const value = BigInt(json)
  return value === BigInt.asIntN(64, value) ? ok(value) : err('does not fit in 64 bits; use the type decimal(0)')
}

const optional = true
const simpleTypes = new Map<string, ColumnType>([
  ['string', { kind: 'string', schema: { type: 'string', optional }, valueOf: ok }],
  ['boolean', { kind: 'boolean', schema: { type: 'boolean', optional }, valueOf: (json) => ok(json === 'true') }],
  ['integer', { kind: 'integer', schema: { type: 'int64', optional }, valueOf: long }],
  [
    'double',
    {
      kind: 'number',
      schema: { type: 'float64', optional },
      valueOf: (json) => (Number.isFinite(Number(json)) ? ok(Number(json)) : err('is too large for a double'))
    }
  ],
  ['date', { kind: 'date', schema: { type: 'int32', optional, name: logicalTypes.date, version: 1 }, valueOf: long }],
  [
    'time',
    { kind: 'time-millis', schema: { type: 'int32', optional, name: logicalTypes.time, version: 1 }, valueOf: long }
  ],
  [
    'timestamp',
    {
      kind: 'timestamp-millis',
      schema: { type: 'int64', optional, name: logicalTypes.timestamp, version: 1 },
      valueOf: long
    }
  ]
])

export const hasDate = ({ kind }: ColumnType): boolean => kind === 'date' || kind === 'timestamp-millis'

export const stringType = simpleTypes.get('string')!
export const typeNames = [...simpleTypes.keys(), 'decimal(SCALE)']

const decimalType = (scale: number): ColumnType => ({
  kind: 'number',
  schema: { type: 'bytes', optional, name: logicalTypes.decimal, version: 1, parameters: { scale: String(scale) } },
  valueOf(json) {
    const bytes = decimalBytes(json, scale)
    return bytes === undefined ? err(`has more than ${scale} decimal places`) : ok(bytes)
  }
})

/** Parses items such as `amount:decimal(2)`. The error is the first item that is malformed. */
export function parseColumnTypes(items: readonly string[]): Result<ReadonlyMap<string, ColumnType>, string> {
  const types = new Map<string, ColumnType>()
  for (const item of items) {
    const colon = item.lastIndexOf(':')
    const [name, typeName] = [
      item.slice(0, colon).trim(),
      item
        .slice(colon + 1)
        .trim()
        .toLowerCase()
    ]
    const scale = /^decimal\((\d\d?)\)$/.exec(typeName)?.[1]
    const type = scale === undefined ? simpleTypes.get(typeName) : decimalType(Number(scale))
    if (colon < 1 || type === undefined || types.has(name)) return err(item)
    types.set(name, type)
  }
  return ok(types)
}
