/**
 * Builders for the inputs and results of operations. Import them as `import * as s from '../schema.ts'`.
 *
 * A schema is a plain JSON Schema with a static type. The OpenAPI file and the command flags are derived from the
 * schemas. Only a few keywords are needed, and a validation library would slow the startup of every command.
 */

export type JsonType = 'string' | 'integer' | 'number' | 'boolean' | 'array' | 'object' | 'null'

/** The subset of JSON Schema 2020-12 that operations use. */
export interface Schema<Value = unknown> {
  readonly type?: JsonType
  readonly description?: string
  readonly enum?: readonly string[]
  readonly minimum?: number
  readonly maximum?: number
  readonly minLength?: number
  /** The length is measured in bytes. Defaults to 32,767, the limit for a string in a Kafka request. */
  readonly maxLength?: number
  readonly minItems?: number
  readonly items?: Schema
  readonly properties?: Readonly<Record<string, Schema>>
  readonly required?: readonly string[]
  readonly additionalProperties?: Schema
  readonly anyOf?: readonly Schema[]
  /** Carries the static type. Never set at run time. */
  readonly valueType?: Value
}

export interface Optional<Value = unknown> {
  readonly optional: Schema<Value>
}

export type Fields = Readonly<Record<string, Schema | Optional>>

export type Infer<Of> = Of extends Optional<infer Value> ? Value : Of extends Schema<infer Value> ? Value : never

type Flatten<Value> = { [Key in keyof Value]: Value[Key] } & {}

export type ObjectOf<Of extends Fields> = Flatten<
  { readonly [Key in keyof Of as Of[Key] extends Optional ? never : Key]: Infer<Of[Key]> } & {
    readonly [Key in keyof Of as Of[Key] extends Optional ? Key : never]?: Infer<Of[Key]> | undefined
  }
>

export const INT32_MAX = 2 ** 31 - 1

const described = (description: string | undefined): Schema<never> => (description === undefined ? {} : { description })

export const string = (description?: string): Schema<string> => ({ type: 'string', ...described(description) })

export const name = (description?: string): Schema<string> => ({ ...string(description), minLength: 1 })

export const boolean = (description?: string): Schema<boolean> => ({ type: 'boolean', ...described(description) })

export const number = (description?: string): Schema<number> => ({ type: 'number', ...described(description) })

export function integer(description?: string, { min, max }: { min?: number; max?: number } = {}): Schema<number> {
  return {
    type: 'integer',
    ...described(description),
    ...(min !== undefined && { minimum: min }),
    ...(max !== undefined && { maximum: max })
  }
}

/** A partition number or a broker id. */
export const id = (description?: string): Schema<number> => integer(description, { min: 0, max: INT32_MAX })

/** The fields that identify a partition. Both inputs and results use them. */
export const partitionFields = { topic: string(), partition: integer() }
export const partitionInput = { topic: name('The topic.'), partition: id('The partition.') }

export function oneOf<const Choice extends string>(choices: readonly Choice[], description?: string): Schema<Choice> {
  return { type: 'string', ...described(description), enum: choices }
}

export function array<Item>(
  items: Schema<Item>,
  description?: string,
  { min }: { min?: number } = {}
): Schema<readonly Item[]> {
  return { type: 'array', ...described(description), items, ...(min !== undefined && { minItems: min }) }
}

/** An object with arbitrary keys, such as config names. */
export function record<Value>(values: Schema<Value>, description?: string): Schema<Readonly<Record<string, Value>>> {
  return { type: 'object', ...described(description), additionalProperties: values }
}

export function object<const Of extends Fields>(fields: Of, description?: string): Schema<ObjectOf<Of>> {
  const entries = Object.entries(fields)
  const required = entries.flatMap(([key, field]) => ('optional' in field ? [] : key))
  return {
    type: 'object',
    ...described(description),
    properties: Object.fromEntries(entries.map(([key, field]) => [key, 'optional' in field ? field.optional : field])),
    ...(required.length > 0 && { required })
  }
}

/** A value that is neither checked nor documented. Use it only for what Gregor's own code sends. */
export const opaque = <Value>(): Schema<Value> => ({})

export const optional = <Value>(schema: Schema<Value>): Optional<Value> => ({ optional: schema })

export function union<const Of extends readonly Schema[]>(anyOf: Of, description?: string): Schema<Infer<Of[number]>> {
  return { ...described(description), anyOf }
}

export function nullable<Value>({ description, ...schema }: Schema<Value>): Schema<Value | null> {
  return { ...described(description), anyOf: [schema, { type: 'null' }] }
}
