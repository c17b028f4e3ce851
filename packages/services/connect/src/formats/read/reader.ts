import type { Schema, Value } from '@gregor/data'
import type { Layout } from '@gregor/data/csv'

export interface InputFile {
  readonly size: number
  /** Set while the file may be an upload that has paused. A reader then yields no row that more bytes could change. */
  readonly mayGrow?: boolean
  /** Yields exactly the bytes from `start` up to `end`, or throws. */
  read(start: number, end: number): AsyncIterable<Buffer>
}

/** Everything that a reader needs to continue after a row. */
export interface Position {
  /** The position of the next byte to read. For Avro, it is the start of the block. For Parquet, it is 0. */
  readonly byte: number
  /** The number of lines that have been read. For a binary format, this is the number of rows. */
  readonly line: number
  /** Text only: the CRC-32 of the bytes before `byte`. */
  readonly checksum?: number
  /** Text only: 1 if the row before `byte` ends the file, and more bytes could have changed it. */
  readonly mayBeCut?: number
  /** Avro only: how many rows of the block have been read. */
  readonly blockRows?: number
  /** Avro only: the end of that block, and the CRC-32 of the bytes before that end. */
  readonly blockEnd?: number
  readonly blockChecksum?: number
  /** CSV only: the decimal mark that was detected in earlier rows. */
  readonly decimalMark?: 'point' | 'comma'
}

export const fileStart: Position = { byte: 0, line: 0 }

interface RowBase {
  /** The 1-based line number at which the row starts. In a binary format, this is the row number. */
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
 * Yields rows in groups of bounded size. Errors from `file.read` are propagated unchanged. The CSV reader calls
 * `onLayout` with the header that it has found.
 */
export type FileReader = (
  file: InputFile,
  from: Position,
  onLayout?: (layout: Layout) => void
) => AsyncIterable<readonly FileRow[]>

/** The rest of a file cannot be read, and reading it again would not help. The message gives the cause. */
export class UnreadableFile extends Error {
  override readonly name = 'UnreadableFile'
}

/** The file ends at a place where more bytes may follow. */
export class CutFile extends UnreadableFile {}

/** A group of rows ends when it reaches one of these limits. */
export const GROUP_BYTES = 1 << 20
export const GROUP_ROWS = 2000
