export type SchemaKind = 'AVRO' | 'JSON' | 'PROTOBUF'

export interface SubjectVersion {
  readonly subject: string
  readonly version: number
}

export interface SubjectRow extends SubjectVersion {
  readonly schemaType: SchemaKind
  readonly id: number
  readonly level: string
  readonly deleted: boolean
}

export interface SubjectsResponse {
  readonly subjects: readonly SubjectRow[]
  /** The default compatibility level, for subjects that do not set their own. */
  readonly level: string
  /** True if some subjects may be hidden from the caller. */
  readonly isFiltered: boolean
  readonly denied: { readonly configure?: string | undefined }
}

export interface SchemaText extends SubjectVersion {
  readonly id: number
  readonly guid: string | undefined
  readonly schemaType: SchemaKind
  /** The indented schema text. */
  readonly schema: string
  readonly references: readonly (SubjectVersion & { readonly name: string })[]
}

export interface SubjectResponse {
  readonly subject: string
  /** Oldest first. */
  readonly versions: readonly { readonly version: number; readonly deleted: boolean }[]
  /** True if all versions are soft-deleted. */
  readonly deleted: boolean
  readonly latest: SchemaText
  readonly level: string
  readonly ownLevel: string | null
  readonly mode: string
  /** The topic that the subject is named after, if it exists. */
  readonly topic: string | null
  readonly denied: Readonly<Partial<Record<'register' | 'delete' | 'configure', string | undefined>>>
}

export interface SchemaVersionResponse extends SchemaText {
  readonly referencedBy: readonly SubjectVersion[]
  /** Other versions with the same id. */
  readonly sameAs: readonly SubjectVersion[]
}

export interface SchemaTrial {
  readonly outcome: 'first' | 'compatible' | 'incompatible' | 'invalid' | 'known'
  readonly level: string
  readonly messages: readonly string[]
  readonly denied: string | undefined
}
