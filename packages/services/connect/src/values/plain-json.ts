import { JsonNumber } from '@gregor/data'
import { shortestFloat } from '@gregor/schemas'
import type { Schema, Value } from '../kit/index.ts'
import { bufferOf, isList, isMap, perSchema } from './access.ts'
import { logicalText, temporalOf } from './logical.ts'

type Printer = (value: Value) => string

/**
 * Prints a value for readers that know nothing about Kafka Connect. Decimals are numbers with all their digits, dates
 * and times are ISO 8601 strings, and bytes are base64. A map key that is not a string is replaced with its JSON text.
 */
export const plainJson = (schema: Schema | null, value: Value): string =>
  schema === null ? printUntyped(value) : printerOf(schema)(value)

const printerOf = perSchema((schema): Printer => {
  const print = compile(schema)
  return (value) => (value === null ? 'null' : print(value))
})

function compile(schema: Schema): Printer {
  const text = logicalText(schema)
  if (text !== undefined) return temporalOf(schema) === undefined ? text : (value) => `"${text(value)}"`
  if (schema.type === 'float32') return (value) => printUntyped(shortestFloat(Math.fround(value as number)))
  if (schema.type === 'array') {
    const item = printerOf(schema.items)
    return (value) => `[${(value as Value[]).map((one) => item(one)).join(',')}]`
  }
  if (schema.type === 'map') {
    const [key, item] = [printerOf(schema.keys), printerOf(schema.values)]
    return (value) => printMap(value as Map<Value, Value>, key, item)
  }
  if (schema.type !== 'struct') return printUntyped
  const heads = schema.fields.map(({ name }, index) => `${index === 0 ? '' : ','}${JSON.stringify(name)}:`)
  const printers = schema.fields.map((field) => printerOf(field.schema))
  return (value) => {
    let json = '{'
    for (let index = 0; index < heads.length; index++)
      json += heads[index]! + printers[index]!((value as Value[])[index] ?? null)
    return `${json}}`
  }
}

function printMap(map: ReadonlyMap<Value, Value>, printKey: Printer, printItem: Printer): string {
  let json = ''
  for (const [key, item] of map) {
    const name = printKey(key)
    json += `${json === '' ? '' : ','}${name.startsWith('"') ? name : JSON.stringify(name)}:${printItem(item)}`
  }
  return `{${json}}`
}

function printUntyped(value: Value): string {
  if (typeof value === 'string') return JSON.stringify(value)
  if (typeof value === 'number' && !Number.isFinite(value)) return `"${value}"`
  if (value === null || typeof value !== 'object') return String(value)
  if (value instanceof JsonNumber) return value.text
  if (isList(value)) return `[${value.map(printUntyped).join(',')}]`
  return isMap(value) ? printMap(value, printUntyped, printUntyped) : `"${bufferOf(value).toString('base64')}"`
}
