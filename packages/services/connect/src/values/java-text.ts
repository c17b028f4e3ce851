import {
  isList,
  isMap,
  JsonNumber,
  logicalTypes,
  printDecimal,
  RecordError,
  scaleOf,
  type Schema,
  shortestFloat,
  unscaledOf,
  type Value
} from '@gregor/data'

/** Prints a number as `Float.toString` and `Double.toString` do since Java 19, such as `1.0` and `1.0E10`. */
export function javaFloatText(value: number, bits: 32 | 64): string {
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  const exact = bits === 32 ? Math.fround(value) : value
  if (!Number.isFinite(exact)) return String(exact)
  const short = bits === 32 ? shortestFloat(exact) : exact
  const magnitude = Math.abs(short)
  if (magnitude >= 1e-3 && magnitude < 1e7) return Number.isInteger(short) ? `${short}.0` : String(short)
  const text = short.toExponential()
  // Java prints at least two digits, and chooses the two-digit form that is closest to the exact value.
  return (text.includes('.') ? text : exact.toExponential(1)).replace(/e\+?/, 'E')
}

/** Prints a decimal as `BigDecimal.toString` does, which uses an exponent for negative scales and tiny numbers. */
export function javaDecimalText(bytes: Uint8Array, scale: number): string {
  if (!Number.isInteger(scale)) throw new RecordError(`The scale ${scale} of a decimal is out of range.`)
  const unscaled = unscaledOf(bytes)
  const [, sign, first, rest] = /^(-?)(\d)(\d*)$/.exec(String(unscaled))!
  const exponent = rest!.length - scale
  if (scale >= 0 && exponent >= -6) return printDecimal({ unscaled, scale })
  return `${sign}${first}${rest === '' ? '' : '.'}${rest}E${exponent > 0 ? '+' : ''}${exponent}`
}

/** Prints a time as `java.util.Date.toString` does in a JVM that runs in UTC. */
function javaDateText(millis: number): string {
  const [weekday, day, month, year, time] = new Date(millis).toUTCString().split(/,? /)
  if (time === undefined) throw new RecordError(`The timestamp ${millis} is out of range.`)
  return `${weekday} ${month} ${day} ${time} UTC ${Number(year)}`
}

/** Prints a value as its `toString` method does in Kafka Connect, such as `Struct{id=1,name=Ada}`. */
export function javaText(schema: Schema | null, value: Value): string {
  if (typeof value === 'string') return value
  if (value === null || typeof value === 'boolean') return String(value)
  if (value instanceof JsonNumber) return value.text
  if (typeof value !== 'object') return numberText(schema, value)
  if (isMap(value)) {
    const [keys, values] = schema?.type === 'map' ? [schema.keys, schema.values] : [null, null]
    return `{${Array.from(value, ([key, item]) => `${javaText(keys, key)}=${javaText(values, item)}`).join(', ')}}`
  }
  if (!isList(value)) {
    if (schema?.name === logicalTypes.decimal) return javaDecimalText(value, scaleOf(schema))
    // Java would print the array's address, and so lose the content.
    throw new RecordError('Bytes cannot be written as a string. Use a converter that matches the data.')
  }
  if (schema?.type !== 'struct')
    return `[${value.map((item) => javaText(schema?.type === 'array' ? schema.items : null, item)).join(', ')}]`
  const fields = schema.fields.flatMap((field, index) => {
    const item = value[index] ?? null
    return item === null ? [] : `${field.name}=${javaText(field.schema, item)}`
  })
  return `Struct{${fields.join(',')}}`
}

function numberText(schema: Schema | null, value: number | bigint): string {
  if (schema?.name === logicalTypes.date) return javaDateText(Number(value) * 86_400_000)
  if (schema?.name === logicalTypes.time || schema?.name === logicalTypes.timestamp) return javaDateText(Number(value))
  if (typeof value === 'bigint') return String(value)
  if (schema?.type === 'float32') return javaFloatText(value, 32)
  return schema?.type === 'float64' || !Number.isSafeInteger(value) ? javaFloatText(value, 64) : String(value)
}
