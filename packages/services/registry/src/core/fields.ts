import { errors } from './errors.ts'

/** A JSON object from a request or a record. Null fields are treated as absent. */
export type Fields = Readonly<Record<string, unknown>>

export const INT32_MAX = 2 ** 31 - 1

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

const reader =
  <Value>(words: string, fits: (value: unknown) => boolean) =>
  (fields: Fields, name: string): Value | undefined => {
    const value = fields[name] ?? undefined
    if (value !== undefined && !fits(value)) throw errors.malformed(`The field "${name}" must be ${words}.`)
    return value as Value | undefined
  }

export const textIn = reader<string>('a string', (value) => typeof value === 'string')
export const flagIn = reader<boolean>('true or false', (value) => typeof value === 'boolean')
export const integerIn = reader<number>(
  'a 32-bit integer',
  (value) => typeof value === 'number' && (value | 0) === value
)
export const objectIn = reader<Fields>('an object', isFields)
export const objectsIn = reader<readonly Fields[]>(
  'a list of objects',
  (value) => Array.isArray(value) && value.every(isFields)
)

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
