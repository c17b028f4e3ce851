import type { Database } from '../../engine/database.ts'
import type { FunctionCall } from '../tree.ts'

export interface FunctionKinds {
  /** Includes the macros that expand to an aggregate, such as `geomean`. */
  readonly aggregates: ReadonlySet<string>
  /** Functions whose result depends on more than their arguments. */
  readonly volatile: ReadonlySet<string>
  /** `unnest`, and the macros that expand to it. */
  readonly unnesting: ReadonlySet<string>
}

/** In SQL, these functions are written without parentheses, so the parser reads them as columns. */
export const clockKeywords = new Set([
  'current_date',
  'current_time',
  'current_timestamp',
  'localtime',
  'localtimestamp'
])

/** DuckDB does not list `age(time)` as volatile, although it reads today's date. */
export const isVolatileCall = (
  { volatile }: FunctionKinds,
  { function_name, arguments: operands }: FunctionCall
): boolean =>
  volatile.has(function_name.toLowerCase()) || (function_name.toLowerCase() === 'age' && operands.length < 2)

const cache = new WeakMap<Database, Promise<FunctionKinds>>()

export function functionKinds(db: Database): Promise<FunctionKinds> {
  const kinds = cache.get(db) ?? readKinds(db)
  cache.set(db, kinds)
  return kinds
}

async function readKinds(db: Database): Promise<FunctionKinds> {
  const rows = await db.rows<[name: string, type: string, definition: string | null]>(
    `SELECT DISTINCT function_name, function_type, macro_definition FROM duckdb_functions()
     WHERE function_type IN ('aggregate', 'macro') OR (stability <> 'CONSISTENT' AND function_name <> 'error')`
  )
  const named = (wanted: string): string[] => rows.filter(([, type]) => type === wanted).map(([name]) => name)
  const macros = rows.map(([name, , definition]) => {
    const words = (definition ?? '').replaceAll(/'[^']*'|"/g, '').matchAll(/(\w+)\(|\b(current_\w+)/g)
    return {
      name,
      calls: [...words].map((match) => match[1] ?? match[2] ?? ''),
      hasSubquery: definition?.includes('(SELECT ')
    }
  })
  const withCallers = (names: readonly string[], callers = macros): Set<string> => {
    const found = new Set(names)
    // Iterating over a set also visits the names that are added meanwhile.
    for (const callee of found) for (const { name, calls } of callers) if (calls.includes(callee)) found.add(name)
    return found
  }
  const inline = macros.filter(({ hasSubquery }) => !hasSubquery)
  const aggregates = withCallers(named('aggregate'), inline)
  return {
    aggregates,
    volatile: withCallers([...named('scalar'), ...clockKeywords, 'current_localtime', 'current_localtimestamp']),
    unnesting: withCallers(['unnest', 'unlist'], inline)
  }
}
