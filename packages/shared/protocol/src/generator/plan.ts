import { invariant } from '@gregor/base'
import type { Field, FieldOptions, FieldType, MessageSchema, Struct } from '../schema/schema.ts'
import { intersect, parseVersions, type VersionRange } from '../schema/versions.ts'

/** A field whose version ranges are narrowed to the versions in which its struct occurs. */
export interface PlannedField {
  readonly name: string
  /** The name of the local variable that holds the field. It differs from `name` only to avoid a name clash. */
  readonly variable: string
  /** The field's name in error messages. */
  readonly path: string
  readonly type: FieldType
  readonly options: FieldOptions
  /** The versions that have the field. Always a subset of the struct's `reach`. */
  readonly presence: VersionRange
  /** The versions in which the field may be null, or undefined if there are none. */
  readonly nullable: VersionRange | undefined
  /** Whether an encoder's input may omit the field. */
  readonly optional: boolean
}

export interface PlannedStruct {
  readonly schema: Struct
  readonly name: string
  /** Versions in which the struct can occur. */
  readonly reach: VersionRange
  readonly fields: readonly PlannedField[]
}

export interface MessagePlan {
  readonly schema: MessageSchema
  readonly versions: VersionRange
  /** Infinity when no version is flexible. */
  readonly flexibleFrom: number
  /** The request and response, or the single struct of a data message. */
  readonly roots: readonly PlannedStruct[]
  /** All structs, including the roots. Each one is listed before the structs that it contains. */
  readonly structs: readonly PlannedStruct[]
  planOf(struct: Struct): PlannedStruct
}

/** The reserved words, and the names that the generated functions already use. */
const TAKEN = new Set(['version', 'reader', 'writer', 'message', 'flexible', 'left', 'count', 'tag', 'end', 'start'])
const RESERVED = new Set(['default', 'delete', 'new', 'function', 'class', 'in', 'enum', 'export', 'void'])

export function planMessage(schema: MessageSchema): MessagePlan {
  const versions = parseVersions(schema.versions)
  const roots = rootsOf(schema)
  const reaches = new Map<Struct, VersionRange>()
  for (const root of roots) addReach(root, versions, reaches)
  const names = nameStructs(roots)
  const plans = new Map<Struct, PlannedStruct>()
  for (const [struct, reach] of reaches) plans.set(struct, planStruct(struct, names.get(struct)!, reach))
  const planOf = (struct: Struct): PlannedStruct => {
    const plan = plans.get(struct)
    invariant(plan, 'struct is not part of the message', { struct: struct.name, message: schema.name })
    return plan
  }
  const flexibleFrom = schema.flexible === 'none' ? Number.POSITIVE_INFINITY : parseVersions(schema.flexible).min
  return { schema, versions, flexibleFrom, roots: roots.map(planOf), structs: [...plans.values()], planOf }
}

function rootsOf(schema: MessageSchema): Struct[] {
  if (schema.kind === 'data') return [{ name: schema.name, fields: schema.fields }]
  return [
    { name: `${schema.name}Request`, fields: schema.request },
    { name: `${schema.name}Response`, fields: schema.response }
  ]
}

/** Returns the struct type of a field or of its array elements. */
export function structOf(type: FieldType): Struct | undefined {
  if (type.kind === 'struct') return type.struct
  return type.kind === 'array' && typeof type.element !== 'string' ? type.element : undefined
}

function addReach(struct: Struct, reach: VersionRange, reaches: Map<Struct, VersionRange>): void {
  const known = reaches.get(struct)
  const hull = known ? { min: Math.min(known.min, reach.min), max: Math.max(known.max, reach.max) } : reach
  reaches.set(struct, hull)
  for (const field of struct.fields) {
    const child = structOf(field.type)
    const presence = intersect(parseVersions(field.versions), hull)
    if (child && presence) addReach(child, presence, reaches)
  }
}

/** If the request and the response have different structs with the same name, both interfaces get a prefix. */
function nameStructs(roots: readonly Struct[]): Map<Struct, string> {
  const owners = new Map<Struct, string>()
  const byName = new Map<string, Set<Struct>>()
  const visit = (struct: Struct, root: Struct): void => {
    if (!owners.has(struct)) owners.set(struct, root.name)
    byName.set(struct.name, (byName.get(struct.name) ?? new Set()).add(struct))
    for (const field of struct.fields) {
      const child = structOf(field.type)
      if (child) visit(child, root)
    }
  }
  for (const root of roots) visit(root, root)
  const names = new Map<Struct, string>()
  for (const [struct, owner] of owners) {
    names.set(struct, byName.get(struct.name)!.size > 1 ? `${owner}${struct.name}` : struct.name)
  }
  invariant(new Set(names.values()).size === names.size, 'interface names must be unique', { names: [...names] })
  return names
}

function planStruct(struct: Struct, name: string, reach: VersionRange): PlannedStruct {
  const fields = struct.fields.map((field) => {
    const presence = intersect(parseVersions(field.versions), reach)
    invariant(presence, 'each field must exist in at least one version of its message', {
      struct: name,
      field: field.name
    })
    return planField(field, `${name}.${field.name}`, presence, reach)
  })
  return { schema: struct, name, reach, fields }
}

function planField(field: Field, path: string, presence: VersionRange, reach: VersionRange): PlannedField {
  const { name, type, options } = field
  const nullable = options.nullable === undefined ? undefined : intersect(parseVersions(options.nullable), presence)
  invariant(
    !options.nullable === !nullable,
    'a nullable field must be nullable in at least one version that includes it',
    {
      field: path
    }
  )
  const variable = TAKEN.has(name) || RESERVED.has(name) ? `${name}Field` : name
  return { name, variable, path, type, options, presence, nullable, optional: isOptional(field, presence, reach) }
}

/**
 * A field is optional in encoder input if it is tagged, has its own default, is the throttle time, or exists only in
 * some versions. However, a field that exists only in some versions is still required if it is ignorable and exists in
 * the newest version.
 */
function isOptional(field: Field, presence: VersionRange, reach: VersionRange): boolean {
  const { tag, default: fallback, ignorable } = field.options
  if (tag !== undefined || fallback !== undefined || field.name === 'throttleTimeMs') return true
  const inAllVersions = presence.min === reach.min && presence.max === reach.max
  const inNewestVersion = presence.max === reach.max
  return !inAllVersions && !(inNewestVersion && ignorable === true)
}
