import type { Versions } from './versions.ts'

/** The scalar types of the Kafka protocol. `records` is a bytes type that the codec never copies. */
export type ScalarType =
  | 'bool'
  | 'int8'
  | 'int16'
  | 'uint16'
  | 'int32'
  | 'int64'
  | 'float64'
  | 'string'
  | 'uuid'
  | 'bytes'
  | 'records'

/** A named group of fields. The generated interface has the same name. */
export interface Struct {
  readonly name: string
  readonly fields: readonly Field[]
}

export type FieldType =
  | { readonly kind: 'scalar'; readonly scalar: ScalarType }
  | { readonly kind: 'struct'; readonly struct: Struct }
  | { readonly kind: 'array'; readonly element: ScalarType | Struct }

export interface FieldOptions {
  /** The versions in which null is allowed. In other versions, the encoder and the decoder both reject null. */
  readonly nullable?: Versions
  /** The tag number of a tagged field (KIP-482). Absent for an untagged field. */
  readonly tag?: number
  /** The value in versions that lack this field. Defaults to 0, false, '', [] or a struct with default values. */
  readonly default?: number | boolean | string | null
  /** If true, the encoder silently drops the field in versions that do not have it, instead of throwing. */
  readonly ignorable?: boolean
  /** Keeps the classic encoding even in flexible versions. The request header's client id needs this (KIP-511). */
  readonly flexible?: 'none'
  /**
   * Marks an array field whose value is often the same in thousands of consecutive elements. If the array is the same
   * object as in the previous element, the encoder copies the bytes instead of encoding the array again. If the bytes
   * are the same, the decoder reuses the previous array.
   */
  readonly repeats?: true
}

export interface Field {
  readonly name: string
  readonly versions: Versions
  readonly type: FieldType
  readonly options: FieldOptions
}

/** One API key. Its request and response have the same versions. */
export interface ApiSchema {
  readonly kind: 'api'
  readonly key: number
  readonly name: string
  /** The inclusive range of stable versions. */
  readonly versions: Versions
  /** Versions with compact types and tagged fields (KIP-482). */
  readonly flexible: Versions | 'none'
  readonly request: readonly Field[]
  readonly response: readonly Field[]
}

/** A message that is not an API: a header, or the key or value of a record. */
export interface DataSchema {
  readonly kind: 'data'
  readonly name: string
  readonly versions: Versions
  readonly flexible: Versions | 'none'
  readonly fields: readonly Field[]
}

export type MessageSchema = ApiSchema | DataSchema

export const api = (schema: Omit<ApiSchema, 'kind'>): ApiSchema => ({ kind: 'api', ...schema })
export const data = (schema: Omit<DataSchema, 'kind'>): DataSchema => ({ kind: 'data', ...schema })
export const struct = (name: string, fields: readonly Field[]): Struct => ({ name, fields })

const scalar =
  (type: ScalarType) =>
  (name: string, versions: Versions, options: FieldOptions = {}): Field => ({
    name,
    versions,
    type: { kind: 'scalar', scalar: type },
    options
  })

export const bool = scalar('bool')
export const int8 = scalar('int8')
export const int16 = scalar('int16')
export const uint16 = scalar('uint16')
export const int32 = scalar('int32')
export const int64 = scalar('int64')
export const float64 = scalar('float64')
export const string = scalar('string')
export const uuid = scalar('uuid')
export const bytes = scalar('bytes')
export const records = scalar('records')

/** A field that holds one struct. A nullable struct starts with a marker byte, which is -1 for null and 1 otherwise. */
export const nested = (name: string, versions: Versions, type: Struct, options: FieldOptions = {}): Field => ({
  name,
  versions,
  type: { kind: 'struct', struct: type },
  options
})

export const array = (
  name: string,
  versions: Versions,
  element: ScalarType | Struct,
  options: FieldOptions = {}
): Field => ({ name, versions, type: { kind: 'array', element }, options })

/** Tagged fields that exist only in Gregor start at this number. Kafka numbers its tags from 0. */
export const FIRST_OWN_TAG = 10_000
