import type { Expression, Query, TableRef } from './tree.ts'

// The walkers visit every field of a node, declared or not, so they also reach syntax that `tree.ts` does not describe.

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

const isExpression = (value: unknown): value is Expression => isObject(value) && 'class' in value

export const isQuery = (value: unknown): value is Query => isObject(value) && 'cte_map' in value

const isTableRef = (value: unknown): value is TableRef => isObject(value) && 'sample' in value && 'alias' in value

/** Visits parents before their children. If `visit` returns false, the children of that node are skipped. */
export function walk(root: unknown, visit: (node: object) => boolean | void): void {
  if (!isObject(root) || visit(root) === false) return
  for (const child of Object.values(root)) walk(child, visit)
}

function collect<Node>(root: unknown, matches: (node: unknown) => node is Node): Node[] {
  const found: Node[] = []
  walk(root, (node) => void (matches(node) && found.push(node)))
  return found
}

/** Includes `root` itself, and everything in subqueries and common table expressions. */
export const expressionsIn = (root: unknown): Expression[] => collect(root, isExpression)

/** Includes `root` itself, and everything in subqueries and common table expressions. */
export const tableRefsIn = (root: unknown): TableRef[] => collect(root, isTableRef)

/** Copies a node, with `change` applied to each of its fields. */
export function mapFields<Node>(node: Node, change: (field: unknown) => unknown): Node {
  if (Array.isArray(node)) return node.map((item) => change(item)) as Node
  if (!isObject(node)) return node
  return Object.fromEntries(Object.entries(node).map(([name, field]) => [name, change(field)])) as Node
}

/**
 * Copies a tree from the top down. If `replace` returns a replacement for an expression, its children are not visited.
 */
export function mapExpressions<Node>(root: Node, replace: (expression: Expression) => Expression | undefined): Node {
  const replacement = isExpression(root) ? replace(root) : undefined
  return (replacement as Node | undefined) ?? mapFields(root, (field) => mapExpressions(field, replace))
}

/**
 * Copies a tree from the bottom up. `commonTables` contains the lowercase names of the common table expressions that
 * are in scope. They shadow topics with the same names.
 */
export function mapTableRefs<Node>(
  root: Node,
  replace: (table: TableRef, commonTables: ReadonlySet<string>) => TableRef,
  commonTables: ReadonlySet<string> = new Set()
): Node {
  if (!isQuery(root)) {
    const copy = mapFields(root, (field) => mapTableRefs(field, replace, commonTables))
    return isTableRef(copy) ? (replace(copy, commonTables) as Node) : copy
  }
  const visible = new Set(commonTables)
  if (root.type === 'RECURSIVE_CTE_NODE') visible.add(root.cte_name.toLowerCase())
  const map = root.cte_map.map.map((table) => {
    const copy = mapTableRefs(table, replace, new Set(visible))
    visible.add(table.key.toLowerCase())
    return copy
  })
  return mapFields(root, (field) => (field === root.cte_map ? { map } : mapTableRefs(field, replace, visible)))
}

/** Splits a condition at its top-level ANDs. */
export function conjunctsOf(condition: Expression | null): Expression[] {
  if (!condition) return []
  const isAnd = condition.class === 'CONJUNCTION' && condition.type === 'CONJUNCTION_AND'
  return isAnd ? condition.children.flatMap(conjunctsOf) : [condition]
}
