import { type DuckDBConnection, DuckDBInstance } from '@duckdb/node-api'
import type { Column, Database } from '../engine/database.ts'

export class DuckDatabase implements Database {
  readonly #instance: DuckDBInstance
  readonly #connection: DuckDBConnection

  private constructor(instance: DuckDBInstance, connection: DuckDBConnection) {
    this.#instance = instance
    this.#connection = connection
  }

  static async open({ file = ':memory:' }: { readonly file?: string } = {}): Promise<DuckDatabase> {
    const instance = await DuckDBInstance.create(file, { threads: '1' })
    const connection = await instance.connect()
    await connection.run("SET TimeZone = 'UTC'")
    return new DuckDatabase(instance, connection)
  }

  async run(sql: string): Promise<void> {
    await this.#connection.run(sql)
  }

  async rows<Row extends readonly unknown[]>(
    sql: string,
    values: readonly (string | number | bigint)[] = []
  ): Promise<Row[]> {
    const reader = await this.#connection.runAndReadAll(sql, values.length > 0 ? [...values] : undefined)
    return reader.getRowsJS() as unknown as Row[]
  }

  async columnsOf(select: string): Promise<Column[]> {
    const rows = await this.rows<[string, string]>(`DESCRIBE ${select}`)
    return rows.map(([name, type]) => ({ name, type }))
  }

  close(): void {
    this.#connection.closeSync()
    this.#instance.closeSync()
  }
}
