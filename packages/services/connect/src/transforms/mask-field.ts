import {
  decimalBytes,
  isConnectTime,
  isList,
  isMap,
  JsonNumber,
  logicalTypes,
  parseDecimal,
  RecordError,
  scaledInteger,
  scaleOf,
  type Schema,
  type Value
} from '@gregor/data'
import { javaFloatText } from '../values/java-text.ts'
import { replaceNullKey } from './definition.ts'
import type { PartTransform } from './key-or-value.ts'
import { onFields, withDefaults } from './structs.ts'

/** Returns undefined if a value of this type cannot be masked, or cannot hold the replacement. */
function maskOf(schema: Schema, replacement: string | undefined): Value | undefined {
  if (schema.type === 'string') return replacement ?? ''
  if (schema.name === logicalTypes.decimal) return decimalBytes(replacement ?? '0', scaleOf(schema))
  const [, kind, bits] = /^(int|float)(\d+)$/.exec(schema.type) ?? []
  if (replacement === undefined) {
    if (kind !== undefined) return 0
    return schema.type === 'boolean'
      ? false
      : schema.type === 'array'
        ? []
        : schema.type === 'map'
          ? new Map()
          : undefined
  }
  const number = parseDecimal(replacement)
  if (kind === undefined || number === undefined || isConnectTime(schema.name)) return undefined
  if (kind === 'float') return bits === '32' ? Math.fround(Number(replacement)) : Number(replacement)
  const integer = scaledInteger(number, 0, 19)
  if (integer === undefined || integer !== BigInt.asIntN(Number(bits), integer)) return undefined
  return bits === '64' ? integer : Number(integer)
}

function untypedMask(value: Value, replacement: string | undefined): Value | undefined {
  if (typeof value === 'string') return replacement ?? ''
  if (value instanceof JsonNumber || typeof value === 'number' || typeof value === 'bigint') {
    const isInteger = /^-?\d+$/.test(value instanceof JsonNumber ? value.text : String(value))
    const mask = maskOf({ type: isInteger ? 'int64' : 'float64', optional: false }, replacement)
    return isInteger || mask === undefined ? mask : new JsonNumber(javaFloatText(mask as number, 64))
  }
  if (replacement !== undefined) return undefined
  return typeof value === 'boolean' ? false : isList(value) ? [] : isMap(value) ? new Map() : undefined
}

export const maskField: PartTransform = {
  className: 'org.apache.kafka.connect.transforms.MaskField',
  keys: [
    { name: 'fields', type: 'LIST', isRequired: true, doc: 'The fields to mask.' },
    {
      name: 'replacement',
      type: 'STRING',
      doc: 'The replacement value for strings and numbers. The default is zero or an empty string.'
    },
    replaceNullKey
  ],
  open(config) {
    const names = new Set(config.list('fields'))
    const replacement = config.optional('replacement') || undefined
    const replacesNull = config.boolean(replaceNullKey.name)
    const unmaskable = (name: string): never => {
      throw new RecordError(`The type of field ${name} cannot be masked${replacement ? ' with this replacement' : ''}.`)
    }
    const mask = onFields(
      (map) => {
        const result = new Map(map)
        for (const name of names) {
          const value = map.get(name) ?? null
          result.set(name, value === null ? null : (untypedMask(value, replacement) ?? unmaskable(name)))
        }
        return result
      },
      (schema) => {
        const masks = schema.fields.flatMap((field, index) =>
          names.has(field.name) ? [{ index, name: field.name, mask: maskOf(field.schema, replacement) }] : []
        )
        return {
          schema,
          apply(row) {
            const result = withDefaults(schema, row, replacesNull)
            for (const { index, name, mask } of masks)
              if (result[index] !== null) result[index] = mask ?? unmaskable(name)
            return result
          }
        }
      }
    )
    return (data) => (data.value === null ? data : mask(data))
  }
}
