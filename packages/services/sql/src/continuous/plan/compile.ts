import type { Relation } from '../../syntax/analysis/relation.ts'
import type { PlanBuilder } from './builder.ts'
import { isolating } from './failures.ts'
import { preAggregated } from './pre-aggregate.ts'
import type { Stage } from './stage.ts'
import { aggregate } from './stages/aggregate.ts'
import { asOfJoin } from './stages/as-of-join.ts'
import { sidesOf } from './stages/join-sides.ts'
import { join } from './stages/join.ts'
import { lastValuesOf } from './stages/last-values.ts'
import { extend, filter, unionAll } from './stages/row-by-row.ts'
import { recordsOf } from './stages/scan.ts'
import { sessions } from './stages/sessions.ts'
import { streamPartials } from './stages/stream-partials.ts'
import { windowFunction } from './stages/top-rows.ts'
import { fixedWindows } from './stages/windows.ts'

/** How a relation is used, ignoring filters and projections: as the `versions` (right side) of an ASOF JOIN, or not. */
type Use = 'versions' | 'other'

/** `reader` is the operator that takes the rows. */
export function compile(plan: PlanBuilder, relation: Relation, use: Use = 'other', reader?: Relation): Stage {
  return isolating(plan, operatorOf(plan, relation, use), relation, reader)
}

function operatorOf(plan: PlanBuilder, relation: Relation, use: Use): Stage {
  const inputOf = (input: Relation, as: Use = 'other', reader = relation): Stage => compile(plan, input, as, reader)
  switch (relation.kind) {
    case 'scan':
      if (relation.isLatest) return lastValuesOf(plan, relation)
      return recordsOf(plan, relation, use === 'versions' && relation.table.isCompacted ? 'table' : 'stream')
    case 'filter':
      return filter(plan, inputOf(relation.input, use), relation.condition)
    case 'extend':
      return extend(inputOf(relation.input, use), relation.items)
    case 'windows': {
      const input = inputOf(relation.input)
      const { spec } = relation
      return spec.kind === 'session'
        ? sessions(plan, input, relation, spec.gap)
        : fixedWindows(plan, input, relation, spec)
    }
    case 'aggregate': {
      const rewritten = (plan.query.kind === 'view' ? preAggregated(plan, relation) : undefined) ?? relation
      return aggregate(plan, inputOf(rewritten.input, 'other', rewritten), rewritten)
    }
    case 'partials':
      return streamPartials(plan, inputOf(relation.input), relation)
    case 'over':
      return windowFunction(plan, inputOf(relation.input), relation)
    case 'join': {
      const left = inputOf(relation.left)
      const sides = sidesOf(relation, left, inputOf(relation.right, relation.isAsOf ? 'versions' : 'other'))
      const [only, ...others] = sides.comparisons
      if (only?.operator === '=' && others.length === 0) plan.joinColumns.add(only.left).add(only.right)
      return relation.isAsOf ? asOfJoin(plan, sides, relation.conditions.length) : join(plan, sides)
    }
    case 'union':
      return unionAll(
        plan,
        relation,
        relation.branches.map(({ input }) => inputOf(input))
      )
  }
}
