/** The formats of Kafka's Java serializers. */
export type JavaFormat = 'Short' | 'Integer' | 'Long' | 'Float' | 'Double' | 'UUID'

export type BinaryFormat = JavaFormat | 'MessagePack' | 'CBOR'

export type ReadAs = 'auto' | 'text' | 'hex' | BinaryFormat

export type DatumFormat =
  | 'null'
  | 'Avro'
  | 'Protobuf'
  | 'JSON Schema'
  | 'Connect JSON'
  | 'JSON'
  | 'text'
  | 'hex'
  | BinaryFormat

export interface Datum {
  readonly format: DatumFormat
  /** True if the format is only a guess, because the bytes do not identify it. */
  readonly isGuess?: boolean | undefined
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
  /** Null if the form cannot hold the record, because the record is too large or a header name is not text. */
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
  /** The base64 bytes before the payload, if they are not the usual prefix. Empty if a header identifies the schema. */
  readonly prefix?: string | undefined
}

export interface RecordDraft {
  readonly partition?: number | undefined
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

export interface FilterReading {
  /** The filter in words. */
  readonly text: string
  /** The field paths that the filter compares. */
  readonly fields: readonly string[]
  /** Set if the filter looks like a condition, but was treated as a plain text search. */
  readonly problem?: string | undefined
}

/** Describes where a search may have missed a match. */
export interface Coverage {
  /** The number of offsets in batches that could not be opened. */
  skipped: number
  /**
   * The number of non-matching records whose key or value could not be decoded. `cause` describes the first of them.
   */
  undecoded: number
  cause?: string | undefined
  /** The number of non-matching records whose key or value was guessed to be a binary number or a UUID. */
  guessed: number
  /** The field paths of the filter that were found in at least one record. */
  fields: string[]
}

/** `jsonl` contains decoded data. `exact` contains the same JSON lines that `gregor consume --json` prints. */
export type SaveFormat = 'jsonl' | 'exact' | 'csv' | 'csv-semicolon'

export interface SaveProgress {
  /** The next part of the file, and the number of records in that part. */
  readonly text: string
  readonly count: number
  /** Covers the whole request so far. */
  readonly coverage: Coverage
  /** The fraction of the range that has been read. It is 1 only in the last event. */
  readonly share: number
}

interface SearchFacts {
  readonly filter?: FilterReading | undefined
  /** Covers the whole request so far. */
  readonly coverage: Coverage
}

export interface ScanProgress extends SearchFacts {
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

export interface TailProgress extends SearchFacts {
  /** Newest first. */
  readonly rows: readonly RecordRow[]
  readonly notes: readonly string[]
  /** The records that arrived in the same interval but are not shown. */
  readonly skipped: { readonly count: string; readonly range: string } | null
}
