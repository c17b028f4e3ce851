import { DuckDatabase } from '../../../../packages/services/sql/src/io/duckdb.ts'
import type { Inputs } from './inputs.ts'

const layouts = {
  orders: { id: 'BIGINT', shop: 'VARCHAR', amount: 'DECIMAL(18, 6)', t: 'TIMESTAMP' },
  rates: { shop: 'VARCHAR', rate: 'BIGINT', t: 'TIMESTAMP' },
  payments: { account: 'VARCHAR', amount: 'DECIMAL(18, 8)' },
  shops: { id: 'VARCHAR', city: 'VARCHAR' },
  members: { id: 'BIGINT', team: 'VARCHAR', bio: 'VARCHAR' }
}

/** Runs a SELECT on plain DuckDB, over ordinary tables. Returns each row as JSON without names. */
export async function plainRows(truth: Inputs['truth'], select: string): Promise<unknown[][]> {
  const database = await DuckDatabase.open()
  try {
    for (const [name, layout] of Object.entries(layouts)) {
      const rows = JSON.stringify([...truth[name as keyof typeof layouts].values()])
      const load = `CREATE TABLE ${name} AS SELECT unnest(from_json_strict($1, '[${JSON.stringify(layout)}]'), recursive := true)`
      await database.rows(load, [rows])
    }
    const items = (await database.columnsOf(select)).map(({ name, type }) => {
      if (type === 'TIMESTAMP') return `epoch_ms("${name}")`
      return /^(?:DECIMAL|HUGEINT)/.test(type) ? `"${name}"::VARCHAR::JSON` : `"${name}"`
    })
    const rows = await database.rows<[string]>(`SELECT json_array(${items.join()})::VARCHAR FROM (${select})`)
    return rows.map(([row]) => JSON.parse(row) as unknown[])
  } finally {
    database.close()
  }
}

/** Gives a record of a query's topic the form of `plainRows`. */
export const rowOfValue = (value: string): unknown[] =>
  Object.values(JSON.parse(value) as object).map((cell: unknown) =>
    typeof cell === 'string' && /^\d{4}-\d\d-\d\dT/.test(cell) ? Date.parse(cell) : cell
  )
