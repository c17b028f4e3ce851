import {
  isJsonArray,
  isJsonObject,
  isSameDecimal,
  type Json,
  JsonNumber,
  parseDecimal,
  parseJson,
  type Schema,
  type TypedValue,
  type Value
} from '@gregor/data'

export interface Expansion {
  readonly keepsNulls: boolean
  readonly keepsEmptyArrays: boolean
}

/** No schema describes the document without changing a value. */
class Untypable extends Error {}

const numberTypes = ['int32', 'int64', 'float64']
const emptyArray: Schema = { type: 'array', optional: true, items: { type: 'string', optional: true } }

/**
 * Parses a JSON object or array, and infers the schema that Debezium infers. A document with mixed arrays or with a
 * number that a double would round gets no schema. Returns undefined for any other text.
 */
export function expandJson(text: string, name: string, expansion: Expansion): TypedValue | undefined {
  const parsed = parseJson(text)
  if (!parsed.ok || !(isJsonObject(parsed.value) || isJsonArray(parsed.value))) return undefined
  try {
    const schema = schemaOf(parsed.value, name, expansion) ?? emptyArray
    return { schema, value: valueOf(parsed.value, schema) }
  } catch (error) {
    if (!(error instanceof Untypable)) throw error
    return { schema: null, value: parsed.value }
  }
}

/** Returns undefined for a member that is left out. */
function schemaOf(json: Json, name: string | undefined, expansion: Expansion): Schema | undefined {
  const optional = true
  if (json === null) return expansion.keepsNulls ? { type: 'bytes', optional } : undefined
  if (typeof json !== 'object') return { type: typeof json === 'string' ? 'string' : 'boolean', optional }
  if (json instanceof JsonNumber) return { type: numberTypeOf(json), optional }
  if (isJsonArray(json)) {
    if (json.length === 0) return expansion.keepsEmptyArrays ? emptyArray : undefined
    const items = json.map((item) => schemaOf(item, isJsonObject(item) ? name : undefined, expansion)).reduce(merged)
    if (items === undefined) throw new Untypable()
    return { type: 'array', optional, items }
  }
  const fields = [...json].flatMap(([member, item]) => {
    const schema = schemaOf(item, name === undefined ? member : `${name}.${member}`, expansion)
    return schema ? [{ name: member, schema }] : []
  })
  return { type: 'struct', optional, ...(name !== undefined && { name }), fields }
}

function numberTypeOf({ text }: JsonNumber): 'int32' | 'int64' | 'float64' {
  const integer = /^-?\d+$/.test(text) ? BigInt(text) : undefined
  if (integer !== undefined && integer === BigInt.asIntN(64, integer))
    return integer === BigInt.asIntN(32, integer) ? 'int32' : 'int64'
  return 'float64'
}

function merged(left: Schema | undefined, right: Schema | undefined): Schema | undefined {
  if (!left || !right) return left ?? right
  if (left.type === 'bytes' || (left === emptyArray && right.type === 'array')) return right
  if (right.type === 'bytes' || (right === emptyArray && left.type === 'array')) return left
  if (left.type === 'array' && right.type === 'array') return { ...left, items: merged(left.items, right.items)! }
  if (left.type === 'struct' && right.type === 'struct') {
    const fields = new Map(left.fields.map(({ name, schema }) => [name, schema]))
    for (const { name, schema } of right.fields) fields.set(name, merged(fields.get(name), schema)!)
    return { ...left, fields: Array.from(fields, ([name, schema]) => ({ name, schema })) }
  }
  const widths = [numberTypes.indexOf(left.type), numberTypes.indexOf(right.type)] as const
  if (left.type !== right.type && widths.includes(-1)) throw new Untypable()
  return widths[0] >= widths[1] ? left : right
}

function valueOf(json: Json, schema: Schema): Value {
  if (json === null || typeof json !== 'object') return json
  if (json instanceof JsonNumber) {
    if (schema.type !== 'float64') return Number.isSafeInteger(json.value) ? json.value : BigInt(json.text)
    const double = parseDecimal(String(json.value))
    if (!double || !isSameDecimal(double, parseDecimal(json.text)!)) throw new Untypable()
    return json.value
  }
  if (isJsonArray(json) && schema.type === 'array') return json.map((item) => valueOf(item, schema.items))
  if (!isJsonObject(json) || schema.type !== 'struct') throw new Untypable()
  return schema.fields.map((field) => valueOf(json.get(field.name) ?? null, field.schema))
}
