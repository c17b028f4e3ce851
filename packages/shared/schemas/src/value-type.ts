import { decimalOf } from './avro/decimal.ts'
import { isTime, jsonOf, logicalOf } from '@gregor/data'
import { scalarSchemaOf } from './avro/annotations.ts'
import { ByteReader } from './avro/binary.ts'
import { avroReader } from './avro/read.ts'
import { encodeAvro } from './avro/encode.ts'
import type { AvroType, Field as AvroField } from './avro/model.ts'
import { parseAvro } from './avro/parse.ts'
import { kindOf, type Shape } from './json-schema/model.ts'
import { parseJsonSchema } from './json-schema/parse.ts'
import { linkProto } from './protobuf/link.ts'
import { messageNamesOf } from './protobuf/maps.ts'
import { allMessages, type Field as ProtoField } from './protobuf/model.ts'
import type { Symbols } from './protobuf/symbols.ts'
import { attempt, payloadMismatch } from './refusal.ts'
import type { Outcome, SchemaSource } from './types.ts'
import { partsOf } from './json-schema/describe.ts'

type NumberKind = 'int32' | 'int64' | 'uint64' | 'int128' | 'float' | 'double'
type ScalarKind = NumberKind | 'boolean' | 'string' | 'bytes' | 'date' | 'time' | 'timestamp' | 'any'

/** The type of the JSON that a codec prints when the `typed` option is set. Recursive types and unions are `any`. */
export type ValueType =
  | { readonly kind: ScalarKind }
  | { readonly kind: 'decimal'; readonly precision: number; readonly scale: number }
  | { readonly kind: 'list'; readonly element: ValueType }
  | { readonly kind: 'map'; readonly element: ValueType }
  | { readonly kind: 'record'; readonly fields: readonly ValueField[] }

interface ValueField {
  readonly name: string
  readonly type: ValueType
  readonly aliases?: readonly string[]
  /** The default value, as JSON. It applies to data that was written before the field existed. */
  readonly default?: string | undefined
}

const any: ValueType = { kind: 'any' }
const DEPTH_MAX = 16
/** A type that is used in several places is expanded in each, so a short schema can describe a huge tree. */
const TYPES_MAX = 10_000

/** `indexes` selects a Protobuf message. If there is no such message, the first one is used. */
export function valueTypeOf(source: SchemaSource, indexes: readonly number[] = [0]): Outcome<ValueType> {
  return attempt(() => {
    const tree = new Tree()
    if (source.type === 'AVRO') return avroType(tree, parseAvro(source, false).root)
    if (source.type === 'JSON') return jsonType(tree, [parseJsonSchema(source, false).root])
    const { file, symbols } = linkProto(source, false)
    const name = messageNamesOf(file).get(indexes.join('.')) ?? allMessages(file)[0]?.name
    return protoType(tree, symbols, `.${name ?? payloadMismatch('The schema has no message.')}`, '')
  })
}

/** Expands nested types, and stops at a recursive type or when the depth or type count limit is reached. */
class Tree {
  readonly #open: unknown[] = []
  #typesLeft = TYPES_MAX

  expand(identity: unknown, typeOf: () => ValueType): ValueType {
    if (this.#open.includes(identity) || this.#open.length >= DEPTH_MAX || this.#typesLeft-- <= 0) return any
    this.#open.push(identity)
    const type = typeOf()
    this.#open.pop()
    return type
  }
}

function avroType(tree: Tree, type: AvroType): ValueType {
  const decimal = decimalOf(type)
  if (decimal)
    return decimal.scale === undefined ? any : { kind: 'decimal', precision: decimal.precision, scale: decimal.scale }
  switch (type.kind) {
    case 'union': {
      const [only, other] = type.branches.filter(({ kind }) => kind !== 'null')
      return only === undefined || other !== undefined ? any : avroType(tree, only)
    }
    case 'record':
      return tree.expand(type, () => ({ kind: 'record', fields: type.fields.map((field) => avroField(tree, field)) }))
    case 'array':
    case 'map':
      return { kind: type.kind === 'map' ? 'map' : 'list', element: avroType(tree, type.element) }
    case 'int':
    case 'long': {
      const logical = logicalOf(scalarSchemaOf(type, 'bare'))
      return { kind: isTime(logical) ? logical.kind : type.kind === 'int' ? 'int32' : 'int64' }
    }
    case 'enum':
      return { kind: 'string' }
    case 'fixed':
      return { kind: 'bytes' }
    case 'null':
      return any
    default:
      return { kind: type.kind }
  }
}

function avroField(tree: Tree, { name, aliases, type, default: json }: AvroField): ValueField {
  const fallback =
    json === undefined
      ? undefined
      : attempt(() => {
          const { schema, read } = avroReader(type, 'bare')
          return jsonOf(schema, read(new ByteReader(encodeAvro(type, json, { isStandardJson: true }))))
        })
  return { name, aliases, type: avroType(tree, type), default: fallback?.ok ? fallback.value : undefined }
}

const formats: Partial<Record<string, ScalarKind>> = { 'date-time': 'timestamp', date: 'date' }

function jsonType(tree: Tree, shapes: readonly Shape[]): ValueType {
  const parts = partsOf(shapes)
  const kinds = new Set(
    parts.flatMap((part) => (part.values ? Array.from(part.values.values(), kindOf) : (part.kinds ?? [])))
  )
  const properties = parts.flatMap((part) => [...(part.properties ?? [])])
  kinds.delete('null')
  if (kinds.has('number')) kinds.delete('integer')
  if (kinds.size === 0 && properties.length > 0) kinds.add('object')
  const [kind, other] = kinds
  if (kind === undefined || other !== undefined) return any
  if (kind === 'string') {
    const [format, second] = new Set(
      parts.flatMap((part) => (part.format || part.kinds?.includes(kind) ? [part.format?.name] : []))
    )
    return { kind: (second === undefined ? formats[format ?? ''] : undefined) ?? kind }
  }
  if (kind !== 'array' && kind !== 'object')
    return { kind: kind === 'integer' ? 'int64' : kind === 'number' ? 'double' : 'boolean' }
  return tree.expand(
    parts.find((part) => part.properties ?? part.items ?? part.additionalProperties),
    () => {
      if (kind === 'array') {
        const isTuple = parts.some(({ prefixItems }) => prefixItems !== undefined)
        return {
          kind: 'list',
          element: isTuple
            ? any
            : jsonType(
                tree,
                parts.flatMap(({ items }) => items ?? [])
              )
        }
      }
      if (properties.length === 0) {
        const element = jsonType(
          tree,
          parts.flatMap(({ additionalProperties }) => additionalProperties ?? [])
        )
        return element === any ? any : { kind: 'map', element }
      }
      const fields = Array.from(new Set(properties.map(([name]) => name)), (name) => ({
        name,
        type: jsonType(
          tree,
          properties.flatMap(([other, shape]) => (other === name ? [shape] : []))
        )
      }))
      return { kind: 'record', fields }
    }
  )
}

const protoScalars: Partial<Record<string, ScalarKind>> = {
  bool: 'boolean',
  float: 'float',
  double: 'double',
  string: 'string',
  bytes: 'bytes',
  int32: 'int32',
  sint32: 'int32',
  sfixed32: 'int32',
  uint32: 'int64',
  fixed32: 'int64',
  int64: 'int64',
  sint64: 'int64',
  sfixed64: 'int64',
  uint64: 'uint64',
  fixed64: 'uint64',
  // Well-known messages that are printed as a single value.
  timestamp: 'timestamp',
  duration: 'string',
  fieldmask: 'string',
  any: 'any',
  struct: 'any',
  list: 'any',
  value: 'any',
  null: 'any'
}

function protoType(tree: Tree, symbols: Symbols, typeName: string, scope: string): ValueType {
  const type = symbols.type(typeName, scope)
  const simple = type.kind === 'scalar' ? type.name : /^google\.protobuf\.(\w+?)(?:Value)?$/.exec(type.name)?.[1]
  const kind = protoScalars[simple?.toLowerCase() ?? '']
  if (kind !== undefined || type.kind !== 'message') return { kind: kind ?? 'string' }
  const fieldOf = (field: ProtoField): ValueField => {
    const name = field.group === undefined ? field.name : field.name.toLowerCase()
    const element = protoType(tree, symbols, field.type, type.name)
    if (field.keyType !== undefined) return { name, type: { kind: 'map', element } }
    return { name, type: field.label === 'repeated' ? { kind: 'list', element } : element }
  }
  return tree.expand(type.message, () => ({ kind: 'record', fields: type.message.fields.map(fieldOf) }))
}
