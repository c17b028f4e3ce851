import type { Result } from '@gregor/base'
import type { SchemaTag, SchemaType } from '@gregor/data'
import type { SchemaSource } from '@gregor/schemas'

export interface Registration {
  readonly subject: string
  readonly schemaType: SchemaType
  readonly schema: string
  readonly normalize: boolean
  /** If this is false, the schema must already be registered. */
  readonly mayRegister: boolean
}

/**
 * The registry calls that a connector's process makes. A call rejects for failures that an operator can fix. A bad
 * record does not cause a rejection.
 */
export interface RegistryCalls {
  /** Returns null if there is no such schema, or an error if records with this schema cannot be decoded. */
  'connect.schema': (input: { tag: SchemaTag; topic: string }) => Promise<Result<SchemaSource | null, string>>
  /** Returns the texts of a subject's versions of this type, oldest first, or nothing if the owner may not read them. */
  'connect.versions': (input: Pick<Registration, 'subject' | 'schemaType'>) => Promise<string[]>
  /** Returns the reason if the registry refuses this schema or subject. */
  'connect.schemaId': (input: Registration) => Promise<number | string>
}

export type Call = (method: string, input?: unknown) => Promise<unknown>

export const ask = <Method extends keyof RegistryCalls>(
  call: Call,
  method: Method,
  input: Parameters<RegistryCalls[Method]>[0]
): ReturnType<RegistryCalls[Method]> => call(method, input) as ReturnType<RegistryCalls[Method]>
