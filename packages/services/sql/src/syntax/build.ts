import type { BaseTable, ColumnRef, Expression, FunctionCall, Query, SubqueryRef } from './tree.ts'

export const columnRef = (...names: string[]): ColumnRef => ({
  class: 'COLUMN_REF',
  type: 'COLUMN_REF',
  alias: '',
  column_names: names
})

export const functionCall = (name: string, ...operands: Expression[]): FunctionCall => ({
  class: 'FUNCTION',
  type: 'FUNCTION',
  alias: '',
  function_name: name,
  schema: '',
  qualified_name: { path: [name] },
  arguments: operands.map((expression) => ({ name: '', expression })),
  filter: null,
  order_bys: { type: 'ORDER_MODIFIER', orders: [] },
  distinct: false,
  is_operator: false,
  export_state: false
})

export const baseTable = (name: string, alias = ''): BaseTable => ({
  type: 'BASE_TABLE',
  alias,
  sample: null,
  table_name: name,
  qualified_name: { path: [name] },
  column_name_alias: [],
  at_clause: null
})

export function subqueryRef(node: Query, alias: string): SubqueryRef {
  const subquery = { node, named_param_map: [] }
  return { type: 'SUBQUERY', alias, sample: null, subquery, column_name_alias: [] }
}
