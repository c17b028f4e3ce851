export type SchemaKind = 'AVRO' | 'JSON' | 'PROTOBUF'

export interface SubjectVersion {
  readonly subject: string
  readonly version: number
}

/** A subject with its latest version. */
export interface SubjectRow extends SubjectVersion {
  readonly schemaType: SchemaKind
  readonly id: number
  readonly level: string
  readonly deleted: boolean
}

export interface SubjectsResponse {
  readonly subjects: readonly SubjectRow[]
  /** Of subjects without a level of their own. */
  readonly level: string
  /** The caller may not see all subjects. */
  readonly isFiltered: boolean
  readonly denied: { readonly configure?: string | undefined }
}

export interface SchemaText extends SubjectVersion {
  readonly id: number
  readonly guid: string | undefined
  readonly schemaType: SchemaKind
  /** Indented. */
  readonly schema: string
  readonly references: readonly (SubjectVersion & { readonly name: string })[]
}

export interface SubjectResponse {
  readonly subject: string
  /** Oldest first. */
  readonly versions: readonly { readonly version: number; readonly deleted: boolean }[]
  /** All versions are soft-deleted. */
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

/** What would come of registering a schema. */
export interface SchemaTrial {
  readonly outcome: 'first' | 'compatible' | 'incompatible' | 'invalid' | 'known'
  readonly level: string
  readonly messages: readonly string[]
  readonly denied: string | undefined
}
