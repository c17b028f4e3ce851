import { SqlError } from '../../sql-error.ts'
import { columnRef } from '../build.ts'
import type { Expression, FunctionCall, Select } from '../tree.ts'
import { expressionsIn, mapExpressions } from '../walk.ts'
import type { Analyzer } from './analyzer.ts'
import { isId } from './ids.ts'
import { type AggregateCall, type Id, type Relation, unsupported } from './relation.ts'
import { fingerprint, isAggregate, printScalar, resolve } from './resolve.ts'
import type { Source } from './scope.ts'
import type { SelectList } from './select-list.ts'

/** A relation with new columns, and a function that rewrites a resolved expression to use those columns. */
export interface Rewritten {
  readonly relation: Relation
  rewrite(expression: Expression): Expression
}

export const replacing =
  (ids: ReadonlyMap<string, Id>) =>
  (root: Expression): Expression =>
    mapExpressions(root, (expression) => {
      // An argument such as the places of round() must stay a constant, even if the query also groups by that value.
      if (expression.class === 'CONSTANT' && expression !== root) return undefined
      const id = ids.get(fingerprint(expression))
      return id === undefined ? undefined : { ...columnRef(id), alias: expression.alias }
    })

const columnsIn = (expression: Expression): Expression[] =>
  expressionsIn(expression).filter((part) => part.class === 'COLUMN_REF' && isId(part.column_names.join('.')))

/** Returns the select list item that a number in GROUP BY or DISTINCT ON refers to. */
export function itemAt(written: Expression, { items }: SelectList): Expression | undefined {
  if (written.class !== 'CONSTANT' || written.literal.kind !== 'INTEGER') return undefined
  const item = items[Number(written.literal.text) - 1]
  if (item) return item.expression
  throw new SqlError('invalid', `The select list has no column ${written.literal.text}.`, written.query_location)
}

export function groupsOf(analyzer: Analyzer, select: Select, { scope }: Source, list: SelectList): Expression[] {
  if (select.group_sets.length > 1)
    throw unsupported('A continuous query cannot use GROUPING SETS, ROLLUP or CUBE. Create one view for each grouping.')
  if (select.aggregate_handling !== 'FORCE_AGGREGATES')
    return select.group_expressions.map(
      (written) => itemAt(written, list) ?? resolve(analyzer, written, { scope, aliases: list.aliases })
    )
  return list.items
    .map(({ expression }) => expression)
    .filter(
      (item) =>
        columnsIn(item).length > 0 &&
        !expressionsIn(item).some((part) => part.class === 'WINDOW' || isAggregate(analyzer, part))
    )
}

/** Groups a relation, and computes the aggregates that appear in `uses`. */
export async function grouped(
  analyzer: Analyzer,
  source: Relation,
  groups: readonly Expression[],
  uses: readonly Expression[]
): Promise<Rewritten> {
  const ids = new Map<string, Id>()
  let input = source
  for (const group of groups) {
    if (ids.has(fingerprint(group))) continue
    const [extended, id] = await analyzer.withColumn(
      input,
      await printScalar(analyzer, group, 'GROUP BY'),
      group.query_location
    )
    input = extended
    ids.set(fingerprint(group), id)
  }
  const groupIds = [...new Set(ids.values())]
  const calls: AggregateCall[] = []
  for (const part of expressionsIn(uses)) {
    if (!isAggregate(analyzer, part) || ids.has(fingerprint(part))) continue
    const call = await callOf(analyzer, part)
    calls.push(call)
    ids.set(fingerprint(part), call.id)
  }
  const available = new Set(ids.values())
  const rewrite = (expression: Expression): Expression => {
    const rewritten = replacing(ids)(expression)
    for (const column of columnsIn(rewritten)) {
      const id = column.class === 'COLUMN_REF' ? column.column_names.join('.') : ''
      if (available.has(id)) continue
      const message = `The column ${analyzer.readable(id)} must be in GROUP BY, or inside an aggregate such as any_value().`
      throw new SqlError('invalid', message, column.query_location)
    }
    return rewritten
  }
  return { relation: { kind: 'aggregate', input, groups: groupIds, calls }, rewrite }
}

async function callOf(analyzer: Analyzer, call: FunctionCall): Promise<AggregateCall> {
  const position = call.query_location
  if (call.export_state) throw unsupported('A continuous query cannot use EXPORT_STATE.', position)
  const operands = []
  for (const { expression } of call.arguments) {
    const sql = await printScalar(analyzer, expression, 'An aggregate')
    operands.push({ sql, type: await analyzer.typeOf(sql, position) })
  }
  const filter = call.filter ? await printScalar(analyzer, call.filter, 'FILTER') : undefined
  const sql = await analyzer.print(call)
  const id = analyzer.addColumn(await analyzer.typeOf(sql, position), sql)
  const isOrdered = call.order_bys.orders.length > 0
  return { id, sql, name: call.function_name, operands, filter, isDistinct: call.distinct, isOrdered, position }
}
