// Helpers that use the schema to find out which fields a message version has and which of them are set.
import { ZERO_TOPIC_ID } from '@gregor/base'
import type { Api } from '@gregor/protocol'
import type { ApiSchema, Field, Struct } from '../../../../shared/protocol/src/schema/schema.ts'
import { parseVersions } from '../../../../shared/protocol/src/schema/versions.ts'

export type Message = Readonly<Record<string, unknown>>

/** The codec of an API whose message types are not statically known. */
export type AnyApi = Api<Message, Message, Message, Message>

export async function apiOf({ name }: ApiSchema): Promise<AnyApi> {
  const file = name.replace(/(?<=[a-z])(?=[A-Z])/g, '-').toLowerCase()
  const messages = (await import(`@gregor/protocol/messages/${file}`)) as Record<string, unknown>
  return messages[`${name}Api`] as AnyApi
}

export function has({ versions }: Field, version: number): boolean {
  const { min, max } = parseVersions(versions)
  return version >= min && version <= max
}

function structOf({ type }: Field): Struct | undefined {
  if (type.kind === 'struct') return type.struct
  return type.kind === 'array' && typeof type.element !== 'string' ? type.element : undefined
}

const elements = (value: unknown): Message[] => (Array.isArray(value) ? value : [value]) as Message[]

/** Removes the fields that the given version does not have. */
export function cut(fields: readonly Field[], message: Message, version: number): Message {
  const present = fields.filter((field) => has(field, version) && message[field.name] !== undefined)
  return Object.fromEntries(
    present.map((field) => {
      const value = message[field.name]
      const struct = structOf(field)
      if (struct === undefined || value === null) return [field.name, value]
      const parts = elements(value).map((element) => cut(struct.fields, element, version))
      return [field.name, Array.isArray(value) ? parts : parts[0]]
    })
  )
}

export interface FieldPath {
  readonly path: string
  /**
   * The enclosing fields, followed by the field itself. The field is present in a given version only if all of these
   * fields are present in that version.
   */
  readonly fields: readonly Field[]
}

/** Returns all nested fields, whether or not a message sets them. */
export function placesIn(fields: readonly Field[], above: FieldPath = { path: '', fields: [] }): FieldPath[] {
  return fields.flatMap((field) => {
    const place = { path: `${above.path}${field.name}`, fields: [...above.fields, field] }
    const inner = structOf(field)?.fields ?? []
    return [place, ...placesIn(inner, { ...place, path: `${place.path}.` })]
  })
}

/**
 * Yields the path of every field that has a meaningful value. Default values do not count, and neither does a -1 or 0
 * that means "unknown".
 */
export function* filledIn(fields: readonly Field[], message: Message, above = ''): Generator<string> {
  for (const field of fields) {
    const value = message[field.name]
    if (!says(field, value)) continue
    const path = `${above}${field.name}`
    yield path
    const struct = structOf(field)
    if (struct !== undefined) for (const element of elements(value)) yield* filledIn(struct.fields, element, `${path}.`)
  }
}

function says({ options }: Field, value: unknown): boolean {
  if (value === undefined || value === null || value === (options.default ?? undefined)) return false
  if (Buffer.isBuffer(value) || Array.isArray(value)) return value.length > 0
  return value !== 0 && value !== -1 && value !== '' && value !== false && value !== ZERO_TOPIC_ID
}
