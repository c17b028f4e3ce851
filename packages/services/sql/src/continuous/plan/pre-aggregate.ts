/**
 * A view that aggregates a stream joined with tables need not retain the stream's rows. If the aggregates read only the
 * stream, it keeps their partial results for each combination of the stream's join keys and group columns. This file
 * rewrites such a query.
 */
import { idsIn, isId, readsOnly } from '../../syntax/analysis/ids.ts'
import {
  type Aggregate,
  type AggregateCall,
  type Computed,
  type Condition,
  idsOf,
  type JoinOf,
  type Relation
} from '../../syntax/analysis/relation.ts'
import type { PlanBuilder } from './builder.ts'
import type { Prepared } from './stages/changing-aggregate.ts'
import { isMergeable, needsDistinctValues } from './stages/partials.ts'
import { countPart, isAdditive, reversible, type Reversible } from './stages/reversible.ts'

/** The aggregates whose result does not depend on how often a row occurs. */
const ignoresRepeats = new Set(['min', 'max', 'any_value', 'bool_and', 'bool_or', 'bit_and', 'bit_or'])

/** A relation that is cut in two: all that can be computed from the stream alone, and the rest. */
class Cut {
  stream: Relation
  /** Rebuilds the rest on top of a replacement for `stream`. Undefined until there is a join. */
  above: ((stream: Relation) => Relation) | undefined

  constructor(stream: Relation) {
    this.stream = stream
  }

  isOwn(sql: string): boolean {
    return readsOnly(sql, idsOf(this.stream))
  }

  add(operator: (input: Relation) => Relation, isOwn: boolean): this {
    const { above = (stream: Relation) => stream } = this
    if (isOwn) this.stream = operator(this.stream)
    else this.above = (stream) => operator(above(stream))
    return this
  }

  extend(items: readonly Computed[], isOwn: boolean): this {
    return items.length === 0 ? this : this.add((input) => ({ kind: 'extend', input, items }), isOwn)
  }

  /** Turns an expression over the stream into a column, so that the state has its few values and not its operands. */
  hoisted(plan: PlanBuilder, sql: string, type: string): string {
    if (isId(sql) || idsIn(sql).length === 0 || !this.isOwn(sql)) return sql
    const id = plan.types.add(type)
    this.extend([{ ids: [id], sql }], true)
    return id
  }
}

/** Returns undefined if the query must retain the rows of its stream, or has no join of a stream with tables. */
export function preAggregated(
  plan: PlanBuilder,
  aggregate: Aggregate
): (Aggregate & { readonly prepared: Prepared }) | undefined {
  const cut = aggregate.calls.every(isMergeable) ? cutAtStream(plan, aggregate.input) : undefined
  if (cut?.above === undefined) return undefined
  const readsStream = ({ sql }: AggregateCall): boolean => idsIn(sql).some((id) => cut.isOwn(id))
  const plain = aggregate.calls.filter((call) => !needsDistinctValues(call))
  const own = plain.filter(({ sql }) => cut.isOwn(sql))
  const canWeigh = (call: AggregateCall): boolean =>
    !readsStream(call) && (isAdditive(call) || ignoresRepeats.has(call.name))
  if (!plain.every((call) => own.includes(call) || canWeigh(call))) return undefined

  const calls = aggregate.calls.map((call) =>
    plain.includes(call)
      ? call
      : {
          ...call,
          operands: call.operands.map(({ sql, type }) => ({ sql: cut.hoisted(plan, sql, type), type })),
          filter: call.filter && cut.hoisted(plan, `CAST(${call.filter} AS BOOLEAN)`, 'BOOLEAN')
        }
  )
  const weight = countPart(plan.types.add('BIGINT'), 'true', undefined)
  const splits = own.map((call) => [call.id, reversible(plan.types, call)] as const)
  const parts = [weight, ...splits.flatMap(([, split]) => split.parts)]
  const merging = (split: Reversible): Reversible => ({
    ...split,
    parts: split.parts.map((part) => ({ ...part, partial: part.merge }))
  })
  return {
    ...aggregate,
    calls,
    input: cut.above({ kind: 'partials', input: cut.stream, parts, weight: weight.id }),
    prepared: { weight: weight.id, splits: new Map(splits.map(([id, split]) => [id, merging(split)])) }
  }
}

function cutAtStream(plan: PlanBuilder, relation: Relation): Cut | undefined {
  if (isRecords(relation)) return new Cut(relation)
  if (relation.kind === 'join') return cutAtJoin(plan, relation)
  if (!isRowByRow(relation)) return undefined
  const cut = cutAtStream(plan, relation.input)
  if (cut === undefined) return undefined
  if (relation.kind !== 'extend') {
    const read = relation.kind === 'filter' ? relation.condition.sql : relation.time
    // Windows by another time may store the joined rows, which must then keep their identity.
    if (relation.kind === 'windows' && !cut.isOwn(read)) return undefined
    return cut.add((input) => ({ ...relation, input }), cut.isOwn(read))
  }
  // Several calls of unnest in one select list are read in step, so they must stay together.
  const unnestsOwn = relation.items.every(({ sql, unnests }) => !unnests || cut.isOwn(sql))
  const own = relation.items.filter(({ sql, unnests }) => (unnests ? unnestsOwn : cut.isOwn(sql)))
  const others = relation.items.filter((item) => !own.includes(item))
  return cut.extend(own, true).extend(others, false)
}

function cutAtJoin(plan: PlanBuilder, join: JoinOf): Cut | undefined {
  const side = isKeyed(join.right) ? 'left' : join.type === 'INNER' && isKeyed(join.left) ? 'right' : undefined
  const cut = side && !join.isAsOf && join.type !== 'FULL' ? cutAtStream(plan, join[side]) : undefined
  if (cut === undefined) return undefined
  const conditions = join.conditions.map((condition): Condition => {
    const { comparison } = condition
    if (!comparison || cut.isOwn(condition.sql))
      return { sql: cut.hoisted(plan, `CAST(${condition.sql} AS BOOLEAN)`, 'BOOLEAN') }
    const { operator, types } = comparison
    const [left, right] = [cut.hoisted(plan, comparison.left, types[0]), cut.hoisted(plan, comparison.right, types[1])]
    return { sql: `(${left}) ${operator} (${right})`, comparison: { operator, left, right, types } }
  })
  return cut.add((input) => ({ ...join, conditions, [side!]: input }), false)
}

const isRowByRow = (relation: Relation): relation is Relation & { kind: 'filter' | 'extend' | 'windows' } =>
  relation.kind === 'filter' ||
  relation.kind === 'extend' ||
  (relation.kind === 'windows' && relation.spec.kind !== 'session')

/** Whether each row is computed from one record of a stream. */
function isRecords(relation: Relation): boolean {
  if (relation.kind === 'scan') return !relation.isLatest
  if (relation.kind === 'union') return relation.branches.every(({ input }) => isRecords(input))
  return isRowByRow(relation) && isRecords(relation.input)
}

/** Whether the rows come from tables and aggregates, and so do not grow in number with each record. */
function isKeyed(relation: Relation): boolean {
  if (relation.kind === 'scan') return relation.isLatest
  if (relation.kind === 'join') return isKeyed(relation.left) && isKeyed(relation.right)
  return relation.kind === 'aggregate' || (relation.kind !== 'union' && isKeyed(relation.input))
}
