import type { Schema, Value } from '../../kit/index.ts'

export interface InputFile {
  readonly size: number
  /** Yields exactly the bytes from `start` up to `end`, or throws. */
  read(start: number, end: number): AsyncIterable<Buffer>
}

/** Everything that a reader needs to continue after a row. */
export interface Position {
  /** The next byte. For Avro, it is the start of the block. For Parquet, it is 0. */
  readonly byte: number
  /** How many lines have been read, or how many rows of a binary format. */
  readonly line: number
  /** Text only: the CRC-32 of the bytes before `byte`. */
  readonly checksum?: number
  /** Avro only: how many rows of the block have been read. */
  readonly blockRows?: number
  /** CSV only: the decimal mark that was detected in earlier rows. */
  readonly decimalMark?: 'point' | 'comma'
}

export const fileStart: Position = { byte: 0, line: 0 }

interface RowBase {
  /** The 1-based number of the row's first line, or of the row in a binary format. */
  readonly line: number
  readonly next: Position
}

export interface GoodRow extends RowBase {
  readonly schema: Schema | null
  readonly value: Value
}

export interface BadRow extends RowBase {
  readonly problem: string
  readonly bytes: Uint8Array
}

export type FileRow = GoodRow | BadRow

/**
 * Yields groups of rows of bounded size. Errors of `file.read` pass through unchanged. If text above the header is
 * skipped, `onTitle` is called with the header's line number.
 */
export type FileReader = (
  file: InputFile,
  from: Position,
  onTitle?: (headerLine: number) => void
) => AsyncIterable<readonly FileRow[]>

/** The rest of a file cannot be read, and reading it again would not help. The message gives the cause. */
export class UnreadableFile extends Error {
  override readonly name = 'UnreadableFile'
}

/** A group of rows ends when it reaches one of these limits. */
export const GROUP_BYTES = 1 << 20
export const GROUP_ROWS = 2000
