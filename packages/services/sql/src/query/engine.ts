import type { Chunk } from '../engine/chunk.ts'
import type { AppendableDatabase, Column } from '../engine/database.ts'

/** `SCAN_FUNCTION(n)` returns the rows of the nth source. */
export const SCAN_FUNCTION = '__scan'

export interface ScanSource {
  readonly columns: readonly Column[]
  /** Starts a pass over the rows. DuckDB may make several passes, or abandon one. */
  readonly open: (columns: readonly string[]) => AsyncIterator<Chunk, void>
}

export interface TextRows {
  readonly count: number
  /** The concatenated values of the result's single column. */
  readonly text: string
}

/** A database that can pull rows from asynchronous sources while a query runs. */
export interface QueryEngine extends AppendableDatabase {
  /** Abandons a running query, and starts again with an empty database. */
  reset(): Promise<void>
  setSources(sources: readonly ScanSource[]): Promise<void>
  /** Runs a SELECT with one VARCHAR column. The query advances only as fast as the caller iterates. */
  stream(select: string): AsyncIterable<TextRows>
}

export interface EngineOptions {
  readonly memoryBytes: number
  readonly spillDirectory: string
  readonly spillBytesMax: number
  readonly settings: Readonly<Record<string, string>>
}
