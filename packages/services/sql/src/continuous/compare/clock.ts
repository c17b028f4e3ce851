import { clockKeywords, type FunctionKinds, isVolatileCall } from '../../syntax/analysis/functions.ts'
import type { Expression, Query } from '../../syntax/tree.ts'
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

export function volatilityOf(tree: Query | Expression, kinds: FunctionKinds): Volatility {
  const names = expressionsIn(tree).flatMap((part) => {
    if (part.class === 'COLUMN_REF')
      return part.column_names.map((name) => name.toLowerCase()).filter((name) => clockKeywords.has(name))
    return part.class === 'FUNCTION' && isVolatileCall(kinds, part) ? part.function_name.toLowerCase() : []
  })
  walk(tree, (node) => void ('sample' in node && node.sample !== null && names.push('SAMPLE')))
  const unrepeatable = names.find((name) => !(name in clockFunctions || clockKeywords.has(name) || name === 'ago'))
  return { isVolatile: names.length > 0, unrepeatable }
}
