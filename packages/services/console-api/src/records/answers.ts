/** How the user wants keys or values to be read. */
export type ReadAs = 'auto' | 'text' | 'hex'

export type DatumFormat = 'null' | 'Avro' | 'Protobuf' | 'JSON Schema' | 'JSON' | 'text' | 'hex'

/** A key, a value or the value of a header, as text. */
export interface Datum {
  readonly format: DatumFormat
  readonly text: string
  /** The text is only the beginning. */
  readonly isCut: boolean
  readonly bytes: number
  readonly schemaId?: number | undefined
  /** Why a better format did not fit. */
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
  /** The first ones, if there are very many. */
  readonly headers: readonly { readonly key: string; readonly value: Datum }[]
  /** Null when the record is too large for the form. */
  readonly draft: RecordDraft | null
}

export type DraftEncoding = 'text' | 'json' | 'hex' | 'base64' | 'schema'

/** A key or value as it is typed. */
export interface DatumDraft {
  readonly isNull: boolean
  readonly encoding: DraftEncoding
  readonly text: string
  /** The schema is the newest of this subject, or else the one with `schemaId`. */
  readonly subject?: string | undefined
  readonly schemaId?: number | undefined
  /** Which message of a Protobuf schema; by default the first. */
  readonly message?: string | undefined
  /** The payload that `text` was read from, in base64. It is written as long as it means the same as `text`. */
  readonly original?: string | undefined
}

export interface RecordDraft {
  readonly key: DatumDraft
  readonly value: DatumDraft
  readonly headers: readonly { readonly key: string; readonly value: DatumDraft }[]
}

export interface ResentRecords {
  readonly written: number
  /** Why it has stopped early, and the records that it has not come past. */
  readonly failure: string | null
  readonly left: readonly RecordPlace[]
}

export type ScanOrder = 'newest' | 'oldest'

/** Where a jump leads. */
export interface RecordRange {
  /** As in `0:5-90,1:0-12`: for each partition the first offset and the one after the last. */
  readonly range: string
  /** What is left out, and why. */
  readonly notes: readonly string[]
}

/** Why a scan has ended. After all but `end` it can go on. */
export type ScanStop = 'end' | 'full' | 'budget' | 'unreadable' | 'replaced' | 'busy'

/** An event of a scan. */
export interface ScanProgress {
  /** Found since the event before. */
  readonly rows: readonly RecordRow[]
  readonly notes: readonly string[]
  /** The range that is left. A scan of it goes on without a gap or a repeat. */
  readonly rest: string
  /** Offsets that the scan has passed, and those in `rest`. */
  readonly passed: string
  readonly left: string
  /** The time of the record that it has come to. */
  readonly reachedMs: number | null
  readonly stop?: ScanStop | undefined
}

/** An event of a live tail. */
export interface TailProgress {
  /** Newest first. */
  readonly rows: readonly RecordRow[]
  readonly notes: readonly string[]
  /** What came at the same time and is not shown. */
  readonly skipped: { readonly count: string; readonly range: string } | null
}
