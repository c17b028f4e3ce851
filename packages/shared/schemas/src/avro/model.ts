import type { Json, JsonObject } from '@gregor/data'

export const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const

interface Annotated {
  /** Attributes that do not affect the binary encoding, including `logicalType`. */
  readonly properties: JsonObject
}

export interface Named extends Annotated {
  /** For a type (as opposed to a field), the name and the aliases include the namespace. */
  readonly name: string
  readonly aliases: readonly string[]
  readonly doc: string | undefined
}

export interface Field extends Named {
  readonly type: AvroType
  readonly default: Json | undefined
  readonly order: string
}

export interface RecordType extends Named {
  readonly kind: 'record'
  readonly isError: boolean
  /** Assigned after the record's name is defined, because fields may refer to the record itself. */
  fields: readonly Field[]
}

export interface EnumType extends Named {
  readonly kind: 'enum'
  readonly symbols: readonly string[]
  readonly default: string | undefined
}

export interface UnionType {
  readonly kind: 'union'
  readonly branches: readonly AvroType[]
}

export type NamedType = RecordType | EnumType | (Named & { readonly kind: 'fixed'; readonly size: number })

export type AvroType =
  | NamedType
  | UnionType
  | (Annotated & { readonly kind: 'array' | 'map'; readonly element: AvroType })
  | (Annotated & { readonly kind: (typeof primitives)[number] })

export interface AvroSchema {
  readonly root: AvroType
  /** The types that are defined in referenced schemas. */
  readonly imported: ReadonlySet<NamedType>
}

export const elementKeys = { array: 'items', map: 'values' } as const

export const DEPTH_MAX = 500

export const nameOf = (type: AvroType): string => ('name' in type ? type.name : type.kind)
