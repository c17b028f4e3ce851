import { nearestName } from '@gregor/config'
import { SqlError } from '../../sql-error.ts'
import type { Id, NamedColumn, Relation } from './relation.ts'

export interface ScopeColumn extends NamedColumn {
  /** The table name that qualifies the column. */
  readonly table: string
  /** A metadata column, which `*` leaves out. */
  readonly isHidden?: boolean
  /** The right side's copy of a USING column, which is accessible only by its qualified name. */
  readonly isMerged?: boolean
}

/** The result of a FROM clause. */
export interface Source {
  readonly relation: Relation
  readonly scope: readonly ScopeColumn[]
}

export const sameName = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase()

export interface FoundColumn extends NamedColumn {
  /** The rest of a dotted name, which selects members of a struct. */
  readonly fields: readonly string[]
}

export function findColumn(
  scope: readonly ScopeColumn[],
  names: readonly string[],
  position?: number
): FoundColumn | undefined {
  const [first = '', second] = names
  const qualified = scope.filter(
    ({ table, name }) => second !== undefined && sameName(table, first) && sameName(name, second)
  )
  const [column, other] =
    qualified.length > 0 ? qualified : scope.filter(({ name, isMerged }) => !isMerged && sameName(name, first))
  if (column && other) {
    const message = `The column ${column.name} is ambiguous. Write ${column.table}.${column.name} or ${other.table}.${other.name}.`
    throw new SqlError('invalid', message, position)
  }
  return column && { name: column.name, id: column.id, fields: names.slice(qualified.length > 0 ? 2 : 1) }
}

export function unknownColumn(scope: readonly ScopeColumn[], names: readonly string[], position?: number): SqlError {
  const written = names.join('.')
  const nearest = nearestName(
    written,
    scope.map(({ table, name }) => (names.length > 1 ? `${table}.${name}` : name))
  )
  const visible = scope.filter(({ isHidden }) => !isHidden).map(({ name }) => name)
  const hint = nearest === undefined ? `The columns are: ${visible.join(', ')}.` : `Did you mean ${nearest}?`
  return new SqlError('invalid', `The column ${written} does not exist. ${hint}`, position)
}

/** Qualifies the columns of a subquery or table. As in DuckDB, a repeated name gets a numeric suffix. */
export function scopeOf(
  table: string,
  columns: readonly { readonly name: string; readonly id: Id; readonly isHidden?: boolean }[],
  aliases: readonly string[] = []
): ScopeColumn[] {
  const count = columns.filter(({ isHidden }) => !isHidden).length
  if (aliases.length > count)
    throw new SqlError('invalid', `${table} has ${count} columns, but ${aliases.length} names are given for them.`)
  const taken = new Set<string>()
  return columns.map((column, index) => {
    const wanted = aliases[index] ?? column.name
    let name = wanted
    for (let suffix = 1; taken.has(name.toLowerCase()); suffix++) name = `${wanted}_${suffix}`
    taken.add(name.toLowerCase())
    return { ...column, table, name }
  })
}
