import type { Query } from './tree.ts'
import { expressionsIn, tableRefsIn } from './walk.ts'

/** The fields that a query may read. All names are in lowercase. */
export interface WantedFields {
  /** Every name that might be a column or a struct member. */
  readonly names: ReadonlySet<string>
  /** The references to columns, such as `t.buyer.name`, split at the dots. */
  readonly paths: readonly (readonly string[])[]
  /** Whether the query also reads columns that it does not name, as `*` does. */
  readonly isAll: boolean
}

export function wantedFieldsOf(query: Query): WantedFields {
  const [expressions, tables] = [expressionsIn(query), tableRefsIn(query)]
  const paths = [
    ...expressions.flatMap((expression) => (expression.class === 'COLUMN_REF' ? [expression.column_names] : [])),
    ...tables.flatMap((table) => (table.type === 'JOIN' ? table.using_columns.map((name) => [name]) : []))
  ].map((path) => path.map((name) => name.toLowerCase()))
  // The name of a table stands for its whole row, as in to_json(orders).
  const rows = new Set(
    tables.map((table) => (table.alias || (table.type === 'BASE_TABLE' ? table.table_name : '')).toLowerCase())
  )
  return {
    names: new Set(paths.flat()),
    paths,
    isAll:
      expressions.some((expression) => expression.class === 'STAR') ||
      tables.some((table) => table.type === 'JOIN' && table.ref_type === 'NATURAL') ||
      paths.some(([name, member]) => member === undefined && rows.has(name!))
  }
}

export const isWanted = ({ names, isAll }: WantedFields, field: string): boolean =>
  isAll || names.has(field.toLowerCase())

/** Whether a query may read a column or a member of a struct, by itself or as a part of a whole struct. */
export function isWantedPath({ paths, isAll }: WantedFields, path: readonly string[]): boolean {
  const leadsTo = (names: readonly string[]): boolean =>
    names.length > 0 && names.every((name, at) => at >= path.length || name === path[at]!.toLowerCase())
  // The first name may be that of a table.
  return isAll || paths.some((names) => leadsTo(names) || leadsTo(names.slice(1)))
}
