import { decimalOf } from './avro/decimal.ts'
import type { AvroType } from './avro/model.ts'
import { parseAvro } from './avro/parse.ts'
import { kindOf, kinds, type Shape } from './json-schema/model.ts'
import { parseJsonSchema } from './json-schema/parse.ts'
import { flatten } from './json-schema/written.ts'
import { findMessage } from './protobuf/codec.ts'
import { linkProto, type ProtoSchema } from './protobuf/link.ts'
import { allMessages, type Field, jsonNameOf, optionText } from './protobuf/model.ts'
import { attempt } from './refusal.ts'
import type { Outcome, SchemaSource } from './types.ts'

/** Avro's logical types that are stored as a count of days or of sub-second units. */
const timeKinds = [
  'date',
  'time-millis',
  'time-micros',
  'timestamp-millis',
  'timestamp-micros',
  'timestamp-nanos',
  'local-timestamp-millis',
  'local-timestamp-micros',
  'local-timestamp-nanos'
] as const

export type TimeKind = (typeof timeKinds)[number]

/** `structure` is an object or an array. `timestamp-text` is a timestamp in RFC 3339 format. */
export type ValueKind = 'null' | 'boolean' | 'integer' | 'number' | 'string' | 'structure' | 'timestamp-text' | TimeKind

export interface FieldOutline {
  readonly name: string
  readonly aliases: readonly string[]
  /** Empty if any type is allowed. */
  readonly kinds: readonly ValueKind[]
  /** Whether a value may omit the field. */
  readonly isOptional: boolean
}

/** The types at the top level of a schema. They are needed to convert untyped text, such as CSV, to JSON. */
export interface ValueOutline {
  readonly kinds: readonly ValueKind[]
  /** Undefined unless the value is a record, a message or an object. */
  readonly fields: readonly FieldOutline[] | undefined
  readonly allowsOtherFields: boolean
}

export function outlineOf(source: SchemaSource, message?: string): Outcome<ValueOutline> {
  return attempt(() => {
    if (source.type === 'AVRO') return avroOutline(parseAvro(source, false).root)
    return source.type === 'JSON'
      ? jsonOutline(parseJsonSchema(source, false).root)
      : protoOutline(linkProto(source, false), message)
  })
}

function avroOutline(root: AvroType): ValueOutline {
  const [only, other] = root.kind === 'union' ? root.branches.filter(({ kind }) => kind !== 'null') : [root]
  const record = only?.kind === 'record' && other === undefined ? only : undefined
  const fields = record?.fields.map(({ name, aliases, type, default: fallback }) => {
    return { name, aliases, kinds: avroKinds(type), isOptional: fallback !== undefined }
  })
  return { kinds: avroKinds(root), fields, allowsOtherFields: false }
}

function avroKinds(type: AvroType): ValueKind[] {
  if (type.kind === 'union') return type.branches.flatMap(avroKinds)
  const { kind, properties } = type
  if (kind === 'null' || kind === 'boolean') return [kind]
  if (kind === 'int' || kind === 'long')
    return [timeKinds.find((name) => name === properties.get('logicalType')) ?? 'integer']
  if (kind === 'float' || kind === 'double' || decimalOf(type) !== undefined) return ['number']
  return kind === 'record' || kind === 'array' || kind === 'map' ? ['structure'] : ['string']
}

/** Returns the shape and all shapes that apply to the same value. Alternatives are included. */
export function partsOf(shape: Shape): Shape[] {
  const parts = new Set([shape])
  for (const { ref, allOf = [], choice } of parts)
    for (const part of [...(ref ? [ref] : []), ...allOf, ...(choice?.branches ?? [])]) parts.add(part)
  return [...parts]
}

function jsonOutline(root: Shape): ValueOutline {
  const always = flatten([root])
  const properties = partsOf(root).flatMap((part) => [...(part.properties ?? [])])
  const fields = Array.from(new Set(properties.map(([name]) => name)), (name) => ({
    name,
    aliases: [],
    kinds: jsonKinds(properties.filter(([other]) => other === name).map(([, shape]) => shape)),
    isOptional: !always.some(({ required }) => required?.includes(name))
  }))
  const own = jsonKinds([root])
  const isClosed = always.some((part) => (part.additionalProperties ?? part.unevaluatedProperties)?.kinds?.length === 0)
  return {
    kinds: own,
    fields: own.length === 0 || own.includes('structure') ? fields : undefined,
    allowsOtherFields: !isClosed
  }
}

/** Returns no kinds if the schema does not restrict the type. */
function jsonKinds(shapes: readonly Shape[]): ValueKind[] {
  const parts = shapes.flatMap((shape) => partsOf(shape))
  const stated = new Set(
    parts.flatMap((part) => (part.values ? Array.from(part.values.values(), kindOf) : (part.kinds ?? [])))
  )
  if (stated.size === kinds.length) return []
  return Array.from(stated, (kind) => (kind === 'array' || kind === 'object' ? 'structure' : kind))
}

function protoOutline({ file, symbols }: ProtoSchema, wanted: string | undefined): ValueOutline {
  const { name: scope, message } = findMessage(allMessages(file), wanted)
  const kindOfField = ({ label, keyType, group, type }: Field): ValueKind => {
    if (label === 'repeated' || keyType !== undefined || group !== undefined) return 'structure'
    const { kind, name } = symbols.type(type, scope)
    if (kind === 'enum') return 'string'
    const simple = kind === 'scalar' ? name : /^google\.protobuf\.(\w+?)(?:Value)?$/.exec(name)?.[1]?.toLowerCase()
    if (simple === 'bool') return 'boolean'
    if (simple === 'timestamp') return 'timestamp-text'
    if (simple === 'float' || simple === 'double') return 'number'
    if (/\d$/.test(simple ?? '')) return 'integer'
    return ['string', 'bytes', 'duration', 'fieldmask'].includes(simple ?? '') ? 'string' : 'structure'
  }
  const fields = message.fields.map((field) => ({
    name: field.name,
    aliases: [optionText(field, 'json_name') ?? jsonNameOf(field.name)],
    kinds: [kindOfField(field)],
    isOptional: field.label !== 'required'
  }))
  return { kinds: ['structure'], fields, allowsOtherFields: false }
}
