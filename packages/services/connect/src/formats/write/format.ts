import type { Schema, StructSchema, Value } from '@gregor/data'

export interface Row {
  readonly schema: Schema | null
  readonly value: Value
}

/** The rows of one file. They may not fit in memory, so a format reads them in chunks, and more than once if needed. */
export interface Rows {
  /** The distinct schemas of the rows, in the order of their first use. */
  readonly schemas: readonly (Schema | null)[]
  chunks(): AsyncIterable<readonly Row[]>
  /** The columns of the earlier files that are read together with this one. */
  readonly known?: StructSchema | undefined
  /** Called with the file's columns, if the format has any. */
  readonly onColumns?: (columns: StructSchema) => void
}

export interface FileFormat {
  /**
   * Converts a record's value to the form that `encode` needs. It throws a RecordError for every value that `encode`
   * would fail on, because a bad record can no longer be set aside once it is part of a file.
   */
  prepare(row: Row): Row
  /** The output is deterministic: the same rows always produce the same bytes. */
  encode(rows: Rows): AsyncIterable<Uint8Array>
}

export type Compression = 'none' | 'gzip' | 'snappy'

/** The settings are plain data, so that they can be stored along with the file name before the file is written. */
export type FormatSettings = { readonly compression: Compression } & (
  | { readonly name: 'avro' | 'parquet' }
  | { readonly name: 'bytes'; readonly separator: string }
  | { readonly name: 'csv'; readonly delimiter: string; readonly isForSpreadsheets: boolean }
  /** `logicalTypes` says which logical types are written in readable form instead of their physical form. */
  | { readonly name: 'json'; readonly logicalTypes: 'all' | 'decimals' | 'none' }
)
