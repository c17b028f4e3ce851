import { SqlError } from '../../sql-error.ts'
import { columnRef } from '../build.ts'
import type { Expression, QualifiedColumn, Star } from '../tree.ts'
import type { Analyzer } from './analyzer.ts'
import { unsupported } from './relation.ts'
import { memberOf, resolve } from './resolve.ts'
import { findColumn, sameName, type ScopeColumn, unknownColumn } from './scope.ts'

export interface Item {
  readonly name: string
  readonly expression: Expression
}

export interface SelectList {
  readonly items: readonly Item[]
  readonly aliases: ReadonlyMap<string, Expression>
}

/** Resolves a select list, expands its stars, and names its columns as DuckDB does. */
export async function resolveSelectList(
  analyzer: Analyzer,
  list: readonly Expression[],
  scope: readonly ScopeColumn[]
): Promise<SelectList> {
  const items: Item[] = []
  const aliases = new Map<string, Expression>()
  for (const written of list) {
    if (written.class === 'STAR') {
      items.push(...(await expandStar(analyzer, written, scope)))
      continue
    }
    const expression = resolve(analyzer, written, { scope, aliases })
    if (written.alias !== '') aliases.set(written.alias.toLowerCase(), expression)
    items.push({ name: written.alias || (await defaultName(analyzer, written, scope)), expression })
  }
  return { items, aliases }
}

async function defaultName(analyzer: Analyzer, written: Expression, scope: readonly ScopeColumn[]): Promise<string> {
  if (written.class !== 'COLUMN_REF') return analyzer.print(written)
  const column = findColumn(scope, written.column_names)
  return column?.fields.length === 0 ? column.name : (written.column_names.at(-1) ?? '')
}

async function expandStar(analyzer: Analyzer, star: Star, scope: readonly ScopeColumn[]): Promise<Item[]> {
  if (star.columns || star.expr)
    throw unsupported('A continuous query cannot use COLUMNS. Name the columns.', star.query_location)
  const columns = await columnsOfStar(analyzer, star, scope)
  const unqualified = (column: string): QualifiedColumn => ({ table: '', column })
  const excluded = [...star.exclude_list.map(unqualified), ...star.qualified_exclude_list]
  const matches = (wanted: QualifiedColumn, { table, name }: { table: string; name: string }): boolean =>
    sameName(wanted.column, name) && (wanted.table === '' || sameName(wanted.table, table))
  const missing = [
    ...excluded,
    ...star.replace_list.map(({ key }) => unqualified(key)),
    ...star.rename_list.map(({ key }) => key)
  ].find((wanted) => ![...columns, ...scope].some((column) => matches(wanted, column)))
  if (missing) throw unknownColumn(scope, [missing.column], star.query_location)
  return columns
    .filter((column) => !excluded.some((wanted) => matches(wanted, column)))
    .map((column) => {
      const replaced = star.replace_list.find(({ key }) => sameName(key, column.name))
      return {
        name: star.rename_list.find(({ key }) => matches(key, column))?.value ?? replaced?.key ?? column.name,
        expression: replaced ? resolve(analyzer, replaced.value, { scope }) : column.expression
      }
    })
}

async function columnsOfStar(
  analyzer: Analyzer,
  star: Star,
  scope: readonly ScopeColumn[]
): Promise<(Item & { table: string })[]> {
  const qualifier = star.relation_name
  const own = scope.filter(({ table, isMerged }) => (qualifier === '' ? !isMerged : sameName(table, qualifier)))
  if (own.length > 0)
    return own
      .filter(({ isHidden }) => !isHidden)
      .map(({ table, name, id }) => ({ table, name, expression: columnRef(id) }))
  const struct = findColumn(scope, [qualifier], star.query_location)
  if (!struct || !/^STRUCT\(.*\)$/s.test(analyzer.types.of(struct.id)))
    throw new SqlError('invalid', `${qualifier} is neither a table in FROM nor a struct.`, star.query_location)
  const members = await analyzer.describe(`unnest(${struct.id})`)
  return members.map(({ name }) => ({ table: qualifier, name, expression: memberOf(columnRef(struct.id), name) }))
}
