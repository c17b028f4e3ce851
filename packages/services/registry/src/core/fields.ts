import * as s from '@gregor/admin/schema'
import { expectation, fits } from '@gregor/admin/validate'
import { errors } from './errors.ts'

/** A JSON object from a request or a record. Null fields are treated as absent. */
export type Fields = Readonly<Record<string, unknown>>

export const INT32_MAX = 2 ** 31 - 1

const anyObject = s.record({})

export const isFields = (value: unknown): value is Fields => fits(anyObject, value)

/** Nested values are returned unchanged, because they are stored as the client sent them. */
const reader =
  <Value>(schema: s.Schema<Value>) =>
  (fields: Fields, name: string): Value | undefined => {
    const value = fields[name] ?? undefined
    if (value === undefined || (fits(schema, value) && (!Array.isArray(value) || value.every(isFields))))
      return value as Value | undefined
    throw errors.malformed(
      `The field "${name}" must be ${schema.items === undefined ? expectation(schema) : 'a list of objects'}.`
    )
  }

export const textIn = reader(s.string())
export const flagIn = reader(s.boolean())
export const integerIn = reader(s.integer(undefined, { min: -INT32_MAX - 1, max: INT32_MAX }))
export const objectIn = reader(anyObject)
export const objectsIn = reader(s.array(anyObject))

export function required<Value>(
  read: (fields: Fields, name: string) => Value | undefined,
  fields: Fields,
  name: string
): Value {
  const value = read(fields, name)
  if (value === undefined) throw errors.malformed(`The field "${name}" is missing.`)
  return value
}

/** Returns only the fields that have a value, so that spreading the result does not overwrite other fields. */
export function present<Shape extends object>(fields: Shape): { [Name in keyof Shape]?: NonNullable<Shape[Name]> } {
  return Object.fromEntries(
    Object.entries(fields).filter(([, value]) => value !== undefined && value !== null)
  ) as object
}

/** Returns a canonical string that ignores key order and null or empty fields. */
export function canonicalText(value: unknown): string {
  if (Array.isArray(value)) return value.length === 0 ? '' : `[${value.map(canonicalText).join()}]`
  if (!isFields(value)) return value === undefined || value === null ? '' : JSON.stringify(value)
  const members = Object.keys(value)
    .sort()
    .flatMap((name) => {
      const text = canonicalText(value[name])
      return text === '' ? [] : [`${JSON.stringify(name)}:${text}`]
    })
  return members.length === 0 ? '' : `{${members.join()}}`
}
