import { clockKeywords, type FunctionKinds } from '../../syntax/analysis/functions.ts'
import type { Query } from '../../syntax/tree.ts'
import { expressionsIn, walk } from '../../syntax/walk.ts'

const clockFunctions = {
  now: '',
  get_current_timestamp: '',
  transaction_timestamp: '',
  today: '::DATE',
  current_date: '::DATE',
  get_current_time: '::TIMETZ',
  current_localtimestamp: '::TIMESTAMP',
  current_localtime: '::TIMESTAMP::TIME'
}

/** Returns SQL that hides DuckDB's clock behind macros, so that a result can be computed again for the same time. */
export const fixedClock = (nowMs: number): string =>
  Object.entries(clockFunctions)
    .map(
      ([name, cast]) =>
        `CREATE OR REPLACE MACRO "${name}"() AS make_timestamp_ms(${Math.floor(nowMs)})::TIMESTAMPTZ${cast}`
    )
    .join(';\n')

export interface Volatility {
  /** Whether the result can change although the input has not. */
  readonly isVolatile: boolean
  /** The name of something whose value cannot be had again, even with `fixedClock`. */
  readonly unrepeatable: string | undefined
}

export function volatilityOf(query: Query, { volatile }: FunctionKinds): Volatility {
  const names = expressionsIn(query).flatMap((part) => {
    if (part.class === 'COLUMN_REF')
      return part.column_names.map((name) => name.toLowerCase()).filter((name) => clockKeywords.has(name))
    if (part.class !== 'FUNCTION') return []
    const name = part.function_name.toLowerCase()
    // DuckDB does not list age(time) as volatile, although it reads today's date.
    return volatile.has(name) || (name === 'age' && part.arguments.length < 2) ? name : []
  })
  walk(query, (node) => void ('sample' in node && node.sample !== null && names.push('SAMPLE')))
  const unrepeatable = names.find((name) => !(name in clockFunctions || clockKeywords.has(name) || name === 'ago'))
  return { isVolatile: names.length > 0, unrepeatable }
}
