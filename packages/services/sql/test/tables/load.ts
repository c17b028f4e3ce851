import { ok } from '@gregor/base'
import { FetchedRecords } from '@gregor/client'
import { batchesOf, buildRecordBatch, type NewRecord } from '@gregor/protocol'
import type { SchemaSource } from '@gregor/schemas'
import { quoteName } from '../../src/engine/quote.ts'
import { jsonObjectOf } from '../../src/engine/row-json.ts'
import type { DuckDatabase } from '../../src/io/duckdb.ts'
import type { ValueColumns } from '../../src/tables/columns.ts'
import { RecordLoader } from '../../src/tables/loader.ts'
import { metadataColumns, type TableDefinition } from '../../src/tables/table.ts'

export type Input = string | Buffer | null | Partial<NewRecord>

export interface LoadOptions {
  /** The metadata columns to return. */
  readonly metadata?: readonly string[]
  /** The schemas in id order, starting with id 1. */
  readonly schemas?: readonly SchemaSource[]
}

const recordOf = (input: Input): Partial<NewRecord> =>
  input === null || Buffer.isBuffer(input)
    ? { value: input }
    : typeof input === 'string'
      ? { value: Buffer.from(input) }
      : input

type Definition = ValueColumns & Partial<TableDefinition>

/** Loads records into DuckDB, and returns each row as JSON text. */
export const load = (db: DuckDatabase, table: Definition, inputs: readonly Input[], options?: LoadOptions) =>
  loaderOf(db, table, options)(inputs)

/** Like `load`, for several steps that share one loader. */
export function loaderOf(
  db: DuckDatabase,
  definition: Definition,
  { metadata = ['_error'], schemas = [] }: LoadOptions = {}
) {
  const table = { topic: 't', isCompacted: false, ...definition }
  const columns = [...table.columns, ...metadataColumns.filter(({ name }) => metadata.includes(name))]
  const call = async (_method: string, input: unknown) => {
    const source = schemas[(input as { tag: { id: number } }).tag.id - 1]
    return ok(source === undefined ? { ok: false, error: 'it is not in the registry' } : ok(source))
  }
  const loader = new RecordLoader({ call }, db, { table, into: 't', columns })
  return async (inputs: readonly Input[]): Promise<string[]> => {
    const bytes = buildRecordBatch({
      records: inputs.map((input) => ({ key: null, value: null, headers: [], timestamp: 1000, ...recordOf(input) }))
    })
    await db.run(
      `CREATE OR REPLACE TEMP TABLE t (${columns.map(({ name, type }) => `${quoteName(name)} ${type}`).join()})`
    )
    const records = new FetchedRecords(bytes, [...batchesOf(bytes)], 0)
    await loader.load([{ place: { topic: 't', partition: 3 }, records }])
    return (await db.rows<[string]>(`SELECT ${jsonObjectOf(await db.columnsOf('FROM t'))} FROM t`)).flat()
  }
}

export const parsed = (rows: readonly string[]): Record<string, unknown>[] =>
  rows.map((row) => JSON.parse(row) as Record<string, unknown>)
