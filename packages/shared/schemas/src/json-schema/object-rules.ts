import type { Finding } from '../language.ts'
import { type Shape, valueKey } from './model.ts'
import { matcherOf } from './patterns/pattern.ts'
import { allowsNothing, flatten, stricter, type Walk, withAlternatives, type Written, writtenBy } from './written.ts'

const OR_LENIENT = `or set "compatibilityPolicy": "LENIENT" in the subject's config.`
const A_STRING: Shape = { path: '', kinds: ['string'] }
const AN_OBJECT: Shape = { path: '', kinds: ['object'] }

export function readObject(reader: Shape, written: Written, walk: Walk): Finding[] {
  if (!written.kinds.includes('object')) return []
  return [readRequired, readDeclared, readUndeclared, readNames, readDependents].flatMap((rule) =>
    rule(reader, written.shapes, walk)
  )
}

/** As in other registries, a required property is compatible if it has a default that deserializers can fill in. */
function readRequired(reader: Shape, writers: readonly Shape[], walk: Walk): Finding[] {
  if (reader.required === undefined) return []
  const promised = new Set(writers.flatMap(({ required = [] }) => required))
  const advice = walk.readerIsNew ? 'Make it optional, or give it a default.' : 'Keep it required.'
  return reader.required
    .filter(
      (name) => !promised.has(name) && !flatten([reader.properties?.get(name)]).some(({ hasDefault }) => hasDefault)
    )
    .map((name) => ({
      code: 'REQUIRED_ATTRIBUTE_ADDED',
      text: `At ${reader.path}, ${walk.readerName} requires the property "${name}", but ${walk.writerName} does not. ${advice}`
    }))
}

function readDeclared(reader: Shape, writers: readonly Shape[], walk: Walk): Finding[] {
  return declaredNames([reader, ...writers]).flatMap((name) => {
    walk.budget.spend()
    const inReader = declares(reader, name)
    const inWriter = writers.some((writer) => declares(writer, name))
    const expected = shapesOfProperty(reader, name)
    const given = writtenProperty(writers, name)
    const findings = expected.flatMap((shape) => walk.read(shape, given))
    if (findings.length === 0 || (inReader && inWriter)) return findings
    // One of the writer's branches may still declare the property, so check again after splitting the writer into
    // cases.
    if (walk.policy === 'LENIENT' && !(inReader && writers.some(({ choice }) => choice))) return []
    if (inReader) return [unknownToOpenWriter(reader, name, walk)]
    return expected.some(allowsNothing) ? [unknownToClosedReader(reader, name, walk)] : findings
  })
}

function unknownToOpenWriter({ path }: Shape, name: string, { readerName, writerName }: Walk): Finding {
  const text =
    `At ${path}, ${readerName} has the property "${name}" and ${writerName} does not. The latter has an open content model, so its data ` +
    `may contain any value under this name. Use "additionalProperties": false starting with the first version, ${OR_LENIENT}`
  return { code: 'PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL', text }
}

function unknownToClosedReader({ path }: Shape, name: string, { readerName, writerName, readerIsNew }: Walk): Finding {
  const text =
    `At ${path}, ${writerName} has the property "${name}", which ${readerName} rejects because its content model is closed ` +
    `("additionalProperties": false). ${readerIsNew ? 'Keep the property' : 'Use the compatibility level BACKWARD'}, ${OR_LENIENT}`
  return { code: 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL', text }
}

/** Compares the properties that neither schema declares. It assumes that no name matches two different patterns. */
function readUndeclared(reader: Shape, writers: readonly Shape[], walk: Walk): Finding[] {
  const patterns = new Set([reader, ...writers].flatMap((shape) => [...(shape.patternProperties?.keys() ?? [])]))
  return [...patterns, undefined].flatMap((pattern) => {
    const shapeOf = (shape: Shape) =>
      (pattern === undefined ? undefined : shape.patternProperties?.get(pattern)) ?? shape.additionalProperties
    const expected = shapeOf(reader)
    if (expected === undefined) return []
    const findings = walk.read(
      expected,
      orUnevaluated(
        writers.flatMap((writer) => shapeOf(writer) ?? []),
        writers
      )
    )
    if (findings.length === 0 || !allowsNothing(expected)) return findings
    return walk.policy === 'LENIENT'
      ? []
      : [stricter('ADDITIONAL_PROPERTIES_REMOVED', reader, 'rejects additional properties', walk)]
  })
}

function readNames(reader: Shape, writers: readonly Shape[], walk: Walk): readonly Finding[] {
  if (reader.propertyNames === undefined) return []
  const closed = writers.find(
    (writer) => writer.additionalProperties && allowsNothing(writer.additionalProperties) && !writer.patternProperties
  )
  const names = closed && { path: '', values: new Map(declaredNames([closed]).map((name) => [valueKey(name), name])) }
  return walk.read(reader.propertyNames, [A_STRING, names, ...writers.map(({ propertyNames }) => propertyNames)])
}

function readDependents(reader: Shape, writers: readonly Shape[], walk: Walk): Finding[] {
  return [...(reader.dependentSchemas ?? [])].flatMap(([name, dependent]) => {
    if (writtenProperty(writers, name).some(allowsNothing)) return []
    const given = writers.map((writer) => writer.dependentSchemas?.get(name))
    // A dependent schema that requires a non-object type can never match, but Confluent's registry still compares such
    // schemas with each other.
    const neverMatches = (shapes: (Shape | undefined)[]) => !writtenBy(flatten(shapes)).kinds.includes('object')
    return walk.read(
      dependent,
      neverMatches(given) && neverMatches([dependent]) ? given : [AN_OBJECT, ...writers, ...given]
    )
  })
}

/** `unevaluatedProperties` applies to properties that neither the reader nor its included shapes declare. */
export function readUnevaluated(reader: Shape, { shapes, kinds }: Written, walk: Walk): Finding[] {
  const { path, unevaluatedProperties } = reader
  if (unevaluatedProperties === undefined || !kinds.includes('object')) return []
  const parts = withAlternatives([reader])
  if (parts.some((part) => part.additionalProperties || (part !== reader && part.unevaluatedProperties))) return []
  const anything: Shape = { path }
  const merged = (keyword: 'properties' | 'patternProperties') =>
    new Map(parts.flatMap((part) => [...(part[keyword]?.keys() ?? [])].map((key) => [key, anything])))
  const whole = {
    path,
    properties: merged('properties'),
    patternProperties: merged('patternProperties'),
    additionalProperties: unevaluatedProperties
  }
  return [...readDeclared(whole, shapes, walk), ...readUndeclared(whole, shapes, walk)]
}

const declares = (shape: Shape, name: string): boolean => shape.properties?.has(name) ?? false

const declaredNames = (shapes: readonly Shape[]): string[] => [
  ...new Set(shapes.flatMap((shape) => [...(shape.properties?.keys() ?? [])]))
]

function shapesOfProperty({ properties, patternProperties, additionalProperties }: Shape, name: string): Shape[] {
  const shapes = properties?.has(name) ? [properties.get(name)!] : []
  for (const [pattern, shape] of patternProperties ?? []) if (matcherOf(pattern)?.(name)) shapes.push(shape)
  return shapes.length === 0 && additionalProperties !== undefined ? [additionalProperties] : shapes
}

function writtenProperty(writers: readonly Shape[], name: string): Shape[] {
  const shapes = writers.flatMap((writer) => shapesOfProperty(writer, name))
  if (shapes.length > 0 || withAlternatives(writers).some((shape) => declares(shape, name))) return shapes
  return orUnevaluated(shapes, writers)
}

const orUnevaluated = (shapes: Shape[], writers: readonly Shape[]): Shape[] =>
  shapes.length > 0 ? shapes : writers.flatMap(({ unevaluatedProperties }) => unevaluatedProperties ?? [])
