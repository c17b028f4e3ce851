import type { Result } from '@gregor/base'
import type { Reference } from '@gregor/registry'
import type { SchemaSource, SchemaTag, SchemaType } from '@gregor/schemas'

export interface SchemaLookup {
  readonly tag: SchemaTag
  readonly topic: string
}

export interface Registration {
  readonly subject: string
  readonly schemaType: SchemaType
  readonly schema: string
  readonly references?: readonly Reference[]
  readonly normalize: boolean
  /** If this is false, the schema must already be registered. */
  readonly mayRegister: boolean
}

/**
 * What a connector's process can ask the registry. An error in a result says why no record with this schema can be
 * processed. A call rejects if the registry is unavailable or the owner lacks a permission.
 */
export interface RegistryCalls {
  /** Returns null if there is no such schema. */
  'connect.schema': (input: SchemaLookup) => Promise<Result<SchemaSource | null, string>>
  'connect.schemaId': (input: Registration) => Promise<Result<number, string>>
}
