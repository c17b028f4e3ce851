/** The number of rows in one of DuckDB's vectors. */
export const CHUNK_ROWS_MAX = 2048

/** A string occupies 16 bytes: its length, and then either its bytes or a four-byte prefix and a pointer. */
export const STRING_BYTES = 16
export const INLINE_BYTES_MAX = 12

/** One column in the memory layout of DuckDB's C API, so that it can be copied without converting each value. */
export interface VectorData {
  readonly count: number
  /** One bit per row, which is 0 for NULL. */
  readonly validity: ArrayBuffer
  /** The fixed-width part of each row. A list has an offset and a length. */
  readonly data: ArrayBuffer
  /**
   * For strings, the bytes of the values that are not inlined. `data` holds offsets into this buffer instead of
   * pointers.
   */
  readonly heap?: ArrayBuffer
  readonly elements?: VectorData
  readonly members?: readonly VectorData[]
}

export interface Chunk {
  readonly rows: number
  readonly columns: readonly VectorData[]
}
