import { isDeepStrictEqual } from 'node:util'
import { entryOf } from '@gregor/base'
import {
  decimalBytes,
  fieldOf,
  isConnectTime,
  isList,
  isMap,
  JsonNumber,
  logicalTypes,
  parseDecimal,
  perSchema,
  RecordError,
  scaledInteger,
  scaleOf,
  type Schema,
  type TypedValue,
  type Value
} from '@gregor/data'
import { javaFloatText } from '../values/java-text.ts'
import { columnOf, isChangeEvent, isColumn, onRows } from './change-events.ts'
import { replaceNullKey, similarFieldsKey } from './definition.ts'
import { KeyLeaks, shownByKey } from './key-leaks.ts'
import type { PartTransform } from './key-or-value.ts'
import { changeField } from './nested-fields.ts'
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
    { name: 'fields', type: 'LIST', isRequired: true, doc: 'The fields to mask, or the columns of a change event.' },
    {
      name: 'replacement',
      type: 'STRING',
      doc: 'The replacement value for strings and numbers. The default is zero or an empty string.'
    },
    {
      ...similarFieldsKey,
      doc: `${similarFieldsKey.doc} Also masked fields whose values may equal the key by chance.`
    },
    replaceNullKey
  ],
  namedFields: (config) => ({ fields: config.list('fields') }),
  hidesValues: () => true,
  open(config, keyFields = []) {
    const names = config.list('fields')
    const columns = names.map(columnOf)
    const replacement = config.optional('replacement') || undefined
    const replacesNull = config.boolean(replaceNullKey.name)
    const maskFor = perSchema((schema) => ({ mask: maskOf(schema, replacement) }))
    const masked = ({ schema, value }: TypedValue, name: string): Value => {
      const mask = value === null ? null : schema ? maskFor(schema).mask : untypedMask(value, replacement)
      if (mask !== undefined) return mask
      throw new RecordError(`The type of field ${name} cannot be masked${replacement ? ' with this replacement' : ''}.`)
    }
    /** The values that have been replaced in the current record. */
    const hidden = new Map<string, TypedValue[]>()
    const leaks = new KeyLeaks(
      keyFields,
      config.list(similarFieldsKey.name).flatMap((name) => [name, columnOf(name)])
    )
    const hide = (field: TypedValue, name: string): Value => {
      const mask = masked(field, name)
      if (!isDeepStrictEqual(mask, field.value)) entryOf(hidden, name, () => []).push(field)
      return mask
    }
    const maskAll = (wanted: readonly string[]) => (data: TypedValue) => {
      let { value } = data
      for (const name of wanted) value = changeField({ ...data, value }, name, (one) => hide(one, name)) ?? value
      return { ...data, value }
    }
    const maskPlain = maskAll(names)
    const envelopeNames = names.filter((name) => !isColumn(name))
    const maskRows = onRows(maskAll(columns))
    const fillDefaults = onFields(
      (map) => map,
      (schema) => ({ schema, apply: (row) => withDefaults(schema, row, replacesNull) })
    )
    const maskData = (data: TypedValue, key: TypedValue): TypedValue => {
      if (!isChangeEvent(data)) return withMissingAsNull(maskPlain(fillDefaults(data)), names)
      for (const name of columns) {
        const inKey = fieldOf(key.schema, key.value, name)
        if (inKey && inKey.value !== masked(inKey, name)) throw shownByKey(name)
      }
      // A column can have the name of a field of the envelope, such as `source`.
      const rows = ['before', 'after'].flatMap((name) => fieldOf(data.schema, data.value, name) ?? [])
      const isInRow = (name: string) => rows.some((row) => fieldOf(row.schema, row.value, name))
      return maskAll(envelopeNames.filter((name) => !isInRow(name)))(maskRows(data))
    }
    return (data, record) => {
      if (data.value === null) return data
      const key = { schema: record.keySchema, value: record.key }
      hidden.clear()
      const result = maskData(data, key)
      // `MaskField$Key` is given the key itself.
      if (data.value !== key.value) leaks.check(record.topic, key, hidden, result)
      return result
    }
  }
}

/** Kafka's transform adds the fields that a JSON object lacks. */
function withMissingAsNull({ schema, value }: TypedValue, names: readonly string[]): TypedValue {
  if (!isMap(value)) return { schema, value }
  const missing = names.filter((name) => !value.has(name) && !name.includes('.'))
  return { schema, value: new Map([...value, ...missing.map((name) => [name, null] as const)]) }
}
