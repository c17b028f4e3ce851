import type { Expression, FunctionCall, Query, Select, TableRef } from './tree.ts'
import { columnRef } from './build.ts'
import { tableArgument, topicUseOf, type TopicUse } from './topics.ts'
import { walk } from './walk.ts'
import { isWindowed } from './windows.ts'

export const POSITION_COLUMNS = ['_partition', '_offset', '_timestamp', '_key'] as const

type PositionColumn = (typeof POSITION_COLUMNS)[number]

/** Says which record a row comes from. */
export interface Position {
  readonly use: TopicUse
  /** Whether several rows can come from the same record. */
  readonly isShared: boolean
  /** Whether there is no subquery between the topic and the row. */
  readonly isDirect: boolean
  /** Returns a reference to a metadata column of the record. It adds the column to the subqueries in between. */
  readonly column: (name: PositionColumn) => Expression
}

/** The WITH clauses that are in scope, innermost first, each with the lowercase names of its tables that are visible. */
export type Scope = readonly { readonly owner: Query; readonly names: readonly string[] }[]

/** The tree's types are read-only, but this file changes a copy of the tree in place. */
export const change = <Node extends object>(node: Node, fields: Partial<Node>): void => void Object.assign(node, fields)

export const scopeIn = (owner: Query, outer: Scope, before?: string): Scope => {
  const names = owner.cte_map.map.map(({ key }) => key.toLowerCase())
  return [
    { owner, names: before === undefined ? names : names.slice(0, names.indexOf(before.toLowerCase())) },
    ...outer
  ]
}

/** Returns the expressions of a SELECT's own clauses, without those of its subqueries. */
export function ownExpressions({ select_list, having, qualify, modifiers }: Select): Expression[] {
  const found: Expression[] = []
  walk([select_list, having, qualify, modifiers], (node) => {
    if ('class' in node) found.push(node as Expression)
    return !('cte_map' in node)
  })
  return found
}

/** Finds the records behind the rows of FROM clauses. */
export class Positions {
  readonly #aggregates: ReadonlySet<string>
  #names = 0

  constructor(aggregates: ReadonlySet<string>) {
    this.#aggregates = aggregates
  }

  isGrouped(select: Select): boolean {
    const isAggregate = (part: Expression): boolean =>
      part.class === 'FUNCTION' && this.#aggregates.has(part.function_name.toLowerCase())
    return (
      select.group_sets.length > 0 ||
      select.aggregate_handling === 'FORCE_AGGREGATES' ||
      ownExpressions(select).some(isAggregate)
    )
  }

  /**
   * Returns undefined if the rows are not records, or have an order of their own. In a join, it takes the table with the
   * alias `preferred`, or else the first one that has records.
   */
  of(table: TableRef, scope: Scope, preferred?: string, outerAlias = ''): Position | undefined {
    if (table.type === 'JOIN') {
      const sides = [table.left, table.right].slice(0, /SEMI|ANTI/.test(table.join_type) ? 1 : 2)
      if (table.join_type === 'RIGHT') sides.reverse()
      const named = sides.filter(
        (side) => (side.alias || (side.type === 'BASE_TABLE' && side.table_name)) === preferred
      )
      const found = [...named, ...sides].map((side) => this.of(side, scope, preferred)).find(Boolean)
      return table.alias === '' ? found && { ...found, isShared: true } : undefined
    }
    if (table.type === 'SUBQUERY') return this.#through(table.subquery.node, scope, () => {})
    if (table.type === 'TABLE_FUNCTION' && isWindowed(table)) return this.#ofWindows(table.function, scope, table.alias)
    const use = topicUseOf(table, { has: (name) => scope.some(({ names }) => names.includes(name)) })
    if (use)
      return {
        use,
        isShared: false,
        isDirect: true,
        column: (name) => columnRef(outerAlias || table.alias || use.topic, name)
      }
    if (table.type !== 'BASE_TABLE') return undefined
    return this.#ofCommonTable(table.table_name, scope, (name) =>
      change(table, { table_name: name, qualified_name: { path: [name] }, alias: table.alias || table.table_name })
    )
  }

  #ofWindows({ arguments: [first] }: FunctionCall, scope: Scope, alias: string): Position | undefined {
    const source = first && tableArgument(first.expression)
    const position = source && this.of(source, scope, undefined, alias)
    if (source?.type !== 'BASE_TABLE' || position === undefined) return position
    const { table_name: written } = source
    const column = (name: PositionColumn): Expression => {
      const reference = position.column(name)
      if (source.table_name !== written)
        change(first!, { expression: { ...columnRef(source.table_name), alias: source.alias } })
      return reference
    }
    return { ...position, column }
  }

  /** Others may read the same table with a star, so the columns are added to a copy of it. */
  #ofCommonTable(name: string, scope: Scope, rename: (name: string) => void): Position | undefined {
    const level = scope.findIndex(({ names }) => names.includes(name.toLowerCase()))
    const { owner } = scope[level]!
    const original = owner.cte_map.map.find(({ key }) => key.toLowerCase() === name.toLowerCase())!
    const copy = { ...structuredClone(original), key: `__records_${this.#names++}` }
    return this.#through(copy.value.query_node, scopeIn(owner, scope.slice(level + 1), name), () => {
      const { map } = owner.cte_map
      if (!map.includes(copy)) change(owner.cte_map, { map: map.toSpliced(map.indexOf(original), 0, copy) })
      rename(copy.key)
    })
  }

  #through(query: Query, scope: Scope, beforeChange: () => void): Position | undefined {
    if (query.type !== 'SELECT_NODE' || query.modifiers.length > 0 || this.isGrouped(query)) return undefined
    const inner = this.of(query.from_table, scopeIn(query, scope))
    const added = new Map<PositionColumn, string>()
    const column = (name: PositionColumn): Expression => {
      if (!added.has(name)) {
        beforeChange()
        const alias = `__position_${this.#names++}`
        change(query, { select_list: [...query.select_list, { ...inner!.column(name), alias }] })
        added.set(name, alias)
      }
      return columnRef(added.get(name)!)
    }
    const unnests = ownExpressions(query).some(
      (part) => part.class === 'FUNCTION' && part.function_name.toLowerCase() === 'unnest'
    )
    return inner && { ...inner, isShared: inner.isShared || unnests, isDirect: false, column }
  }
}
