import type { DuckDBConnection, DuckDBDataChunk, DuckDBInstance } from '@duckdb/node-api'
import type { Chunk } from '../engine/chunk.ts'
import type { AppendableDatabase, Column } from '../engine/database.ts'
import { quoteText } from '../engine/quote.ts'
import { engineModule } from './engine-module.ts'
import { fillChunk } from './fill-chunk.ts'
import { noteResult } from './free-results.ts'

export interface DatabaseOptions {
  /** By default, the database is in memory. */
  readonly file?: string
  /**
   * DuckDB spills or fails at this size. DuckDB does not track all of its allocations, so the process also needs its
   * own memory limit.
   */
  readonly memoryBytes?: number
  /** If this is not set, an in-memory database never spills, and a file database spills next to its file. */
  readonly spillDirectory?: string
  readonly spillBytesMax?: number
  /** Additional DuckDB settings. They cannot be changed later. */
  readonly settings?: Readonly<Record<string, string>>
}

const DEFAULT_SPILL_BYTES_MAX = 4 * 2 ** 30

/** A database whose SQL cannot access files or the network, load extensions, or change settings. */
export class DuckDatabase implements AppendableDatabase {
  readonly #instance: DuckDBInstance
  readonly #targets = new Map<string, DuckDBDataChunk>()
  readonly connection: DuckDBConnection

  private constructor(instance: DuckDBInstance, connection: DuckDBConnection) {
    this.#instance = instance
    this.connection = connection
  }

  static async open(options: DatabaseOptions = {}): Promise<DuckDatabase> {
    const { file = ':memory:', memoryBytes, spillBytesMax = DEFAULT_SPILL_BYTES_MAX } = options
    const instance = await engineModule().api.DuckDBInstance.create(file, {
      threads: '1',
      autoinstall_known_extensions: 'false',
      autoload_known_extensions: 'false',
      temp_directory: options.spillDirectory ?? (file === ':memory:' ? '' : `${file}.tmp`),
      ...(memoryBytes === undefined ? {} : { memory_limit: `${Math.floor(memoryBytes)}B` })
    })
    const connection = await instance.connect()
    const settings = {
      TimeZone: 'UTC',
      max_temp_directory_size: `${spillBytesMax}B`,
      ...options.settings,
      // A continuous query adjusts this to its indexes.
      allowed_configs: '[dynamic_or_filter_threshold]',
      enable_external_access: 'false',
      lock_configuration: 'true'
    }
    for (const [name, value] of Object.entries(settings)) await connection.run(`SET ${name} = ${quoteText(value)}`)
    return new DuckDatabase(instance, connection)
  }

  async append(table: string, chunks: readonly Chunk[]): Promise<void> {
    const appender = await this.connection.createAppender(table)
    try {
      const types = Array.from({ length: appender.columnCount }, (_, index) => appender.columnType(index))
      // A chunk's native memory is only freed by garbage collection, so one chunk is reused.
      const target = this.#targets.get(types.join()) ?? engineModule().api.DuckDBDataChunk.create(types)
      this.#targets.set(types.join(), target)
      for (const chunk of chunks) {
        fillChunk(target, chunk)
        appender.appendDataChunk(target)
        target.reset()
      }
    } finally {
      appender.closeSync()
    }
  }

  async run(sql: string): Promise<void> {
    await this.connection.run(sql)
  }

  async rows<Row extends readonly unknown[]>(
    sql: string,
    values: readonly (string | number | bigint)[] = []
  ): Promise<Row[]> {
    const reader = await this.connection.runAndReadAll(sql, values.length > 0 ? [...values] : undefined)
    const rows = reader.getRowsJS() as unknown as Row[]
    noteResult(rows[0]?.[0] instanceof Uint8Array ? rows[0][0].length : 0)
    return rows
  }

  async columnsOf(select: string): Promise<Column[]> {
    const rows = await this.rows<[string, string]>(`DESCRIBE ${select}`)
    return rows.map(([name, type]) => ({ name, type }))
  }

  close(): void {
    this.connection.closeSync()
    this.#instance.closeSync()
  }
}
