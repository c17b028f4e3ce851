import type { Chunk } from '../engine/chunk.ts'
import type { Column } from '../engine/database.ts'
import type { EngineOptions, TextRows } from '../query/engine.ts'

/**
 * The calls that the main thread of a query process can make to its engine thread. The calls run one at a time, in
 * order.
 */
export interface EngineCalls {
  open(options: EngineOptions): Promise<void>
  run(sql: string): Promise<void>
  rows(sql: string, values?: readonly (string | number | bigint)[]): Promise<(readonly unknown[])[]>
  columnsOf(select: string): Promise<Column[]>
  append(table: string, chunks: readonly Chunk[]): Promise<void>
  setSources(sources: readonly (readonly Column[])[]): Promise<void>
  start(select: string): Promise<void>
  next(): Promise<TextRows | undefined>
  close(): Promise<void>
}

export interface EngineCall {
  readonly id: number
  readonly method: keyof EngineCalls
  readonly input: readonly unknown[]
}

export interface EngineReply {
  readonly id: number
  readonly value?: unknown
  readonly error?: string
}

/** Asks for the next chunk of one pass over a source. */
export interface ScanRequest {
  readonly source: number
  readonly pass: number
  readonly columns: readonly string[]
}

export type ScanReply = Chunk | 'finished' | 'failed'
