import type { Value } from '@gregor/data'

/** A file that has been encoded on the local disk. */
export interface EncodedFile {
  readonly sizeBytes: number
  readonly crc32c: number
  chunks(): AsyncIterable<Uint8Array>
}

/** A connection to a bucket or a directory. Paths are relative to the configured directory. */
export interface Target {
  /** The number of files that may be handled at the same time. */
  readonly concurrency: number
  /** Returns undefined if the file does not exist. */
  sizeOf(path: string): Promise<number | undefined>
  read(path: string, sizeBytes: number): AsyncIterable<Uint8Array>
  /**
   * Creates the file atomically. Returns false, and changes nothing, if the file already exists. `tag` becomes part of
   * the temporary name, if the target needs one.
   */
  create(path: string, file: EncodedFile, tag: string): Promise<boolean>
  /** Removes what an interrupted `create` has left behind. */
  discard?(path: string, tag: string): Promise<void>
  close(): Promise<void>
}

/** Consecutive rows of one file. */
export interface Chunk {
  /** For each row, the index of its schema among the schemas of the file. */
  readonly schemas: number[]
  readonly values: Value[]
  /** The offset at which each run of the partition's records in this file starts. */
  readonly starts: number[]
}

/** Holds the rows of open files on the local disk. Nothing in it outlives the task. */
export interface Spool {
  /** Random, so it differs between a task and its successor. */
  readonly tag: string
  create(): SpoolFile
  /** Moves appended chunks to disk if they use too much memory. */
  relieve(): Promise<void>
  close(): Promise<void>
}

export interface SpoolFile {
  append(chunk: Chunk): void
  chunks(): AsyncIterable<Chunk>
  /** Stores the encoded form of the file. */
  store(bytes: AsyncIterable<Uint8Array>): Promise<EncodedFile>
  remove(): Promise<void>
}
