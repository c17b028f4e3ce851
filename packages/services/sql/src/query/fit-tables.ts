import { err, type Result } from '@gregor/base'
import type { Column, Database } from '../engine/database.ts'
import { contains, parseType } from '../engine/types.ts'
import { SqlError } from '../sql-error.ts'
import { type BoundCall, boundCallsOf } from '../syntax/bound-calls.ts'
import { type NumberCasts, sitesOf } from '../syntax/number-casts.ts'
import { parseSelect } from '../syntax/parse.ts'
import { wantedFieldsOf } from '../syntax/wanted-fields.ts'
import type { Choices } from '../tables/inferred/inference.ts'
import { reinferred } from '../tables/inferred/inferred-columns.ts'
import { isWideDecimal } from '../tables/inferred/numbers.ts'
import { decimalDrawbacksOf, exposesDoubles } from '../tables/inferred/type-effects.ts'
import type { TableDefinition } from '../tables/table.ts'
import { bindSelect } from './bound-select.ts'
import { castsFor } from './fit-casts.ts'

export type Tables = ReadonlyMap<string, TableDefinition>

/** The types to try for a field that was always null. */
const NULL_TYPES = ['VARCHAR', 'BIGINT', 'TIMESTAMP', 'BOOLEAN', 'JSON']
/** Every combination of types is tried, but only for this many fields. The others have the type of the last one. */
const NULL_FIELDS_MAX = 2

/**
 * Some values suit several types. Returns the tables with the types that suit this query: a field that was always null
 * gets one with which the query is valid, and an operand is cast if a DECIMAL would give worse results.
 */
export async function fitTables(db: Database, select: string, described: Tables): Promise<Tables> {
  const withChoices = (choices: Choices): Tables => mapped(described, (table) => chosen(table, choices))
  const guessed = [...described.values()].filter((table) => table.inferred ?? hasTrimmed(table))
  if (guessed.length === 0) return described
  const plain = withChoices({})
  const query = await parseSelect(db, select)
  const { names } = wantedFieldsOf(query)
  const own = guessed.map(({ topic }) => plain.get(topic)!)
  const has = (type: RegExp): boolean => own.some(({ columns }) => columns.some((column) => type.test(column.type)))
  const nulls = own
    .flatMap(({ fields = [] }) => fields.filter(({ guess }) => guess === 'no-value'))
    .map(({ path }) => path.at(-1)!.toLowerCase())
    .filter((name) => names.has(name))
  const [hasDecimals, hasNanos] = [own.some(hasTrimmed), has(/TIMESTAMP_NS/)]
  const mayCastDoubles = has(/DOUBLE/) && /DECIMAL|NUMERIC|\bDEC\b/i.test(select)
  if (nulls.length === 0 && !hasDecimals && !hasNanos && !mayCastDoubles) return plain

  async function tried(chosenTables: Tables, casts: NumberCasts = {}) {
    const hasCasts = Object.keys(casts).length > 0
    const tables = mapped(chosenTables, (table) =>
      hasCasts && own.some(({ topic }) => topic === table.topic) ? { ...table, casts } : table
    )
    const calls = await callsWith(db, select, tables)
    return { tables, calls, drawbacks: calls.ok ? decimalDrawbacksOf(calls.value, select) : Infinity }
  }

  for (const nullTypes of combinations([...new Set(nulls)]))
    for (const dropsNanos of hasNanos ? [undefined, true] : [undefined]) {
      const usual = withChoices({ nullTypes, dropsNanos })
      let best = await tried(usual)
      if (best.drawbacks > 0 && hasDecimals) {
        const doubles = withChoices({ nullTypes, dropsNanos, fractions: 'DOUBLE' })
        const floating = await tried(doubles)
        if (!floating.calls.ok && !best.calls.ok) continue
        const allDoubles = mapped(usual, (table) => ({ ...table, columns: table.columns.map(withDoubles) }))
        const casts = await castsFor(await sitesOf(db, query), {
          exact: (some) => tried(usual, some),
          floating: (some) => tried(doubles, some),
          declared: (some) => tried(allDoubles, some)
        })
        best = await tried(usual, casts)
        // No cast reaches a number inside a struct that becomes text, or behind a star in a UNION.
        if (floating.drawbacks < best.drawbacks) best = floating
      } else if (best.calls.ok && exposesDoubles(best.calls.value)) {
        const exact = await tried(withChoices({ nullTypes, dropsNanos, fractions: 'DECIMAL' }))
        if (exact.drawbacks <= best.drawbacks) best = exact
      }
      if (best.calls.ok) return best.tables
    }
  return plain
}

/** Returns the calls that the query makes if its topics have these columns, or why it is not valid then. */
export async function callsWith(db: Database, select: string, tables: Tables): Promise<Result<BoundCall[], string>> {
  await db.run('BEGIN')
  try {
    return await boundCallsOf(db, (await bindSelect(db, select, tables, { isForTypes: true })).select)
  } catch (error) {
    if (error instanceof SqlError) return err(error.message)
    throw error
  } finally {
    await db.run('ROLLBACK')
  }
}

const mapped = (tables: Tables, change: (table: TableDefinition) => TableDefinition): Tables =>
  new Map(Array.from(tables, ([topic, table]) => [topic, change(table)]))

function combinations(names: readonly string[]): Choices['nullTypes'][] {
  const [first, ...others] = names
  if (first === undefined) return [undefined]
  const split = names.length > NULL_FIELDS_MAX ? names.length - NULL_FIELDS_MAX + 1 : 1
  const [alike, rest] = [names.slice(0, split), combinations(others.slice(split - 1))]
  return NULL_TYPES.flatMap((type) =>
    rest.map((types) => ({ ...Object.fromEntries(alike.map((name) => [name, type])), ...types }))
  )
}

/** The output of a query over inferred decimals has such decimals too. */
function chosen(described: TableDefinition, choices: Choices): TableDefinition {
  const { casts: _casts, ...table } = described
  if (table.inferred !== undefined)
    return reinferred(table, ({ profile, lacksFields }) => ({ profile, lacksFields, ...choices }))
  if (choices.fractions !== 'DOUBLE') return table
  return { ...table, columns: table.columns.map(withDoubles) }
}

/** Returns a column of a query's output as it is read if DOUBLE suits the reader better than an inferred DECIMAL. */
export function withDoubles(column: Column): Column {
  const asDouble = (type: string): string => (isWideDecimal(type) ? 'DOUBLE' : type)
  return column.isTrimmed ? { ...column, type: column.type.replaceAll(/"[^"]*"|DECIMAL\(.*?\)/g, asDouble) } : column
}

const hasTrimmed = ({ columns }: TableDefinition): boolean => columns.some(({ isTrimmed }) => isTrimmed)

/** The scale of a result's decimals means nothing if it may come from an inferred one. */
export function trimmedFor(tables: Tables, columns: readonly Column[]): readonly Column[] {
  if (![...tables.values()].some(hasTrimmed)) return columns
  return columns.map((column) =>
    contains(parseType(column.type), isWideDecimal) ? { ...column, isTrimmed: true } : column
  )
}
