import { groupBy } from '@gregor/base'
import { anySchema, debeziumTypes, type Field, type Schema, textTime } from '@gregor/data'
import { type Kind, kindOf, kinds as allKinds, type Shape, typeNames } from './model.ts'
import { flatten } from './written.ts'

const DEPTH_MAX = 16
/** A type that is used in several places is expanded in each, so a short schema can describe a huge tree. */
const TYPES_MAX = 10_000

const scalarTypes = { boolean: 'boolean', integer: 'int64', number: 'float64', string: 'string' } as const
const formats: Partial<Record<string, Pick<Schema, 'name' | 'logical'>>> = {
  'date-time': { name: debeziumTypes.zonedTimestamp },
  date: { logical: textTime({ kind: 'date', nanos: 86_400_000_000_000n }) }
}

/** Describes the values of a JSON Schema in the model. A recursive type can be anything where it recurs. */
export const describeShape = (root: Shape): Schema => new Describer().schemaOf([root])

/** Returns the shapes and all shapes that apply to the same value. Alternatives are included. */
function partsOf(shapes: readonly Shape[]): Shape[] {
  const parts = new Set(shapes)
  for (const { ref, allOf = [], choice } of parts)
    for (const part of [...(ref ? [ref] : []), ...allOf, ...(choice?.branches ?? [])]) parts.add(part)
  return [...parts]
}

class Describer {
  readonly #open: unknown[] = []
  #typesLeft = TYPES_MAX

  schemaOf(shapes: readonly Shape[]): Schema {
    const parts = partsOf(shapes)
    const stated = new Set(
      parts.flatMap((part) => (part.values ? Array.from(part.values.values(), kindOf) : (part.kinds ?? [])))
    )
    if (stated.size === allKinds.length) return anySchema
    const optional = stated.delete('null')
    if (stated.size === 0 && parts.some(({ properties }) => properties?.size)) stated.add('object')
    const fields = typeNames([...stated]).map((name) => ({ name, schema: this.#ofKind(name, shapes, parts) }))
    if (fields.length === 0) return anySchema
    return fields.length === 1
      ? { ...fields[0]!.schema, optional }
      : { type: 'struct', isUnion: true, optional, fields }
  }

  #ofKind(kind: Kind, shapes: readonly Shape[], parts: readonly Shape[]): Schema {
    if (kind !== 'array' && kind !== 'object') {
      const [format, second] = new Set(
        parts.flatMap((part) => (part.format || part.kinds?.includes('string') ? [part.format?.name] : []))
      )
      const time = kind === 'string' && second === undefined ? formats[format ?? ''] : undefined
      return { type: scalarTypes[kind as keyof typeof scalarTypes], optional: true, ...time }
    }
    const identity = parts.find((part) => part.properties ?? part.items ?? part.additionalProperties) ?? parts[0]
    if (this.#open.includes(identity) || this.#open.length >= DEPTH_MAX || this.#typesLeft-- <= 0) return anySchema
    this.#open.push(identity)
    const schema = kind === 'array' ? this.#array(parts) : this.#object(flatten(shapes), parts)
    this.#open.pop()
    return schema
  }

  #array(parts: readonly Shape[]): Schema {
    const isTuple = parts.some(({ prefixItems }) => prefixItems !== undefined)
    const items = isTuple ? anySchema : this.schemaOf(parts.flatMap((part) => part.items ?? []))
    return { type: 'array', optional: true, items }
  }

  #object(always: readonly Shape[], parts: readonly Shape[]): Schema {
    const properties = groupBy(
      parts.flatMap((part) => [...(part.properties ?? [])]),
      ([name]) => name
    )
    const values =
      properties.size > 0 ? anySchema : this.schemaOf(parts.flatMap((part) => part.additionalProperties ?? []))
    if (values !== anySchema) return { type: 'map', optional: true, keys: { type: 'string', optional: false }, values }
    const fields = Array.from(properties, ([name, own]): Field => ({
      name,
      schema: this.schemaOf(own.map(([, shape]) => shape)),
      default: always.some(({ required }) => required?.includes(name)) ? undefined : null
    }))
    const isOpen = always.every(
      (part) => (part.additionalProperties ?? part.unevaluatedProperties)?.kinds?.length !== 0
    )
    return { type: 'struct', optional: true, fields, isOpen }
  }
}
