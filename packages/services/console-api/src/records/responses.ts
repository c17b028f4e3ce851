export type ReadAs = 'auto' | 'text' | 'hex'

export type DatumFormat = 'null' | 'Avro' | 'Protobuf' | 'JSON Schema' | 'JSON' | 'text' | 'hex'

export interface Datum {
  readonly format: DatumFormat
  readonly text: string
  readonly isCut: boolean
  readonly bytes: number
  readonly schemaId?: number | undefined
  /** Explains why a more specific format could not be used. */
  readonly note?: string | undefined
}

export interface RecordPlace {
  readonly partition: number
  readonly offset: string
}

export interface RecordRow extends RecordPlace {
  readonly timestamp: number
  readonly key: Datum
  readonly value: Datum
  readonly headerCount: number
}

export interface OpenedRecord extends RecordRow {
  /** The list is truncated if the record has too many headers. */
  readonly headers: readonly { readonly key: string; readonly value: Datum }[]
  /** Null if the record is too large to edit in the form. */
  readonly draft: RecordDraft | null
}

export type DraftEncoding = 'text' | 'json' | 'hex' | 'base64' | 'schema'

export interface DatumDraft {
  readonly isNull: boolean
  readonly encoding: DraftEncoding
  readonly text: string
  /** Selects the latest schema of this subject. If unset, `schemaId` selects the schema. */
  readonly subject?: string | undefined
  readonly schemaId?: number | undefined
  /** The Protobuf message type. Defaults to the first one in the schema. */
  readonly message?: string | undefined
  /** The base64 payload that `text` was decoded from. It is written unchanged if it still decodes to `text`. */
  readonly original?: string | undefined
}

export interface RecordDraft {
  readonly key: DatumDraft
  readonly value: DatumDraft
  readonly headers: readonly { readonly key: string; readonly value: DatumDraft }[]
}

export interface ResentRecords {
  readonly written: number
  /** The reason why the resend stopped early. The `left` field lists the records that were not resent. */
  readonly failure: string | null
  readonly left: readonly RecordPlace[]
}

export type ScanOrder = 'newest' | 'oldest'

export interface RecordRange {
  /** The start offset and exclusive end offset of each partition, as in `0:5-90,1:0-12`. */
  readonly range: string
  /** Notes that explain what the range excludes. */
  readonly notes: readonly string[]
}

/** Why a scan stopped. The scan can be resumed unless the reason is `end`. */
export type ScanStop = 'end' | 'full' | 'budget' | 'unreadable' | 'replaced' | 'busy'

export interface ScanProgress {
  /** The rows found since the previous event. */
  readonly rows: readonly RecordRow[]
  readonly notes: readonly string[]
  /** The remaining range. A scan of this range continues where the current scan stopped, with no gaps or duplicates. */
  readonly rest: string
  /** The number of offsets scanned so far. `left` is the number of offsets in `rest`. */
  readonly passed: string
  readonly left: string
  readonly reachedMs: number | null
  readonly stop?: ScanStop | undefined
}

export interface TailProgress {
  /** Newest first. */
  readonly rows: readonly RecordRow[]
  readonly notes: readonly string[]
  /** The records that arrived in the same interval but are not shown. */
  readonly skipped: { readonly count: string; readonly range: string } | null
}
