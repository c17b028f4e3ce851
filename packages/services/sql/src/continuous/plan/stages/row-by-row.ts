import { idsIn, isId, substitute } from '../../../syntax/analysis/ids.ts'
import { type Computed, type Condition, type Id, type Union, unsupported } from '../../../syntax/analysis/relation.ts'
import type { PlanBuilder } from '../builder.ts'
import { list, onlyIf } from '../fragments.ts'
import { type Flow, isUpdatingTable, mapFlow, ruleFor, type Stage, union, without } from '../stage.ts'
import { retained } from './retained.ts'

export function filter(plan: PlanBuilder, input: Stage, { sql, comparison }: Condition): Stage {
  // After a filter such as `rank = 1`, the rank is not needed to identify a row.
  const fixed =
    comparison?.operator === '=' &&
    isId(comparison.left) &&
    plan.types.of(comparison.left) === 'BIGINT' &&
    /^\d+$/.test(comparison.right)
      ? [comparison.left]
      : []
  return {
    ...input,
    keys: [
      ...input.keys,
      ...input.keys.filter((key) => key.some((id) => fixed.includes(id))).map((key) => without(key, fixed))
    ],
    windows: input.windows.map((window) => ({ ...window, track: (where = []) => window.track([sql, ...where]) })),
    trackTime: (time, rule) => input.trackTime(time, rule && { ...rule, where: [sql, ...(rule.where ?? [])] }),
    emit: (needed, later = []) =>
      mapFlow(
        input.emit(union(needed, idsIn(sql)), [sql, ...onlyIf(sql, later)]),
        (from) => `FROM ${from} WHERE ${sql}`
      )
  }
}

export function extend(input: Stage, items: readonly Computed[]): Stage {
  const unnested = items.filter(({ unnests }) => unnests).flatMap(({ ids }) => ids)
  if (unnested.length > 0 && isUpdatingTable(input))
    throw unsupported(
      'A continuous query cannot unnest a table or an aggregate, because the resulting rows have no key. Unnest a stream, such as history(topic).'
    )
  const valueOf = (id: Id) => items.find(({ ids, unnests }) => !unnests && ids.includes(id))?.sql
  return {
    ...withColumns(input, items),
    keys: unnested.length > 0 ? [] : input.keys,
    windows: input.windows.map((window) => ({
      ...window,
      track: (where = []) => window.track(where.map((sql) => substitute(sql, valueOf)))
    })),
    trackTime: (time, rule) =>
      idsIn(time).some((id) => unnested.includes(id))
        ? undefined
        : input.trackTime(substitute(time, valueOf), ruleFor(rule, valueOf))
  }
}

/** Computes the items that a later stage reads, and those that expand one row into several (`unnest`). */
export function withColumns(input: Stage, items: readonly Computed[]): Stage {
  return {
    ...input,
    emit: (needed, later = []) => {
      const used = items.filter(({ ids, unnests }) => unnests || ids.some((id) => needed.includes(id)))
      const added = used.flatMap(({ ids }) => ids)
      const scalars = used.filter(({ unnests }) => !unnests)
      const inlined = later.map((sql) => substitute(sql, (id) => scalars.find(({ ids }) => ids.includes(id))?.sql))
      const columns = union(without(needed, added), idsIn(...used.map(({ sql }) => sql)))
      const flow = input.emit(columns, [...scalars.map(({ sql }) => sql), ...inlined])
      if (used.length === 0) return flow
      // The columns are named by position, because `unnest` of a struct ignores an alias.
      return mapFlow(
        flow,
        (from) => `FROM (SELECT ${used.map(({ sql }) => sql).join(', ')}, * FROM ${from}) t(${added.join(', ')})`
      )
    }
  }
}

export function unionAll(plan: PlanBuilder, { ids, branches }: Union, written: readonly Stage[]): Stage {
  if (written.some(isUpdatingTable))
    throw unsupported(
      'UNION can only combine streams, but one side is a table or an aggregate. Write both sides to topics, and combine those with history(topic).'
    )
  const isUpdating = written.some((input) => input.isUpdating)
  const inputs = written.map((input) => (isUpdating && !input.isUpdating ? retained(plan, input, 'union_rows') : input))
  const origin = {
    timestamp: plan.types.add('TIMESTAMP'),
    key: plan.types.add('VARCHAR'),
    isKeyEscaped: plan.types.addOptional('BOOLEAN'),
    partition: plan.types.add('INTEGER'),
    offset: plan.types.add('BIGINT')
  }
  const sides = inputs.map((input, index) => {
    const values = new Map<Id, string | undefined>(ids.map((id, column) => [id, branches[index]?.values[column]]))
    for (const name of ['timestamp', 'key', 'isKeyEscaped', 'partition', 'offset'] as const)
      values.set(origin[name], input.origin?.[name])
    return { input, values, valueOf: (id: Id) => values.get(id) ?? `NULL::${plan.types.of(id)}` }
  })
  return {
    isUpdating,
    isTable: false,
    ...(inputs.some((input) => input.joinsStream) && { joinsStream: true }),
    keys: [],
    windows: [],
    origin: { ...origin, isInOrder: inputs.every((input) => input.origin?.isInOrder !== false) },
    trackTime: (time, rule) => {
      const delays = sides.map(({ input, values, valueOf }) =>
        input.trackTime(
          substitute(time, valueOf),
          ruleFor(rule, (id) => values.get(id))
        )
      )
      return delays.every((delay) => delay !== undefined) ? Math.max(...delays) : undefined
    },
    emit: (needed) => {
      const flows = sides.map(({ input, valueOf }) => input.emit(idsIn(...needed.map(valueOf))))
      const combined = (from: (flow: Flow) => string, ...others: string[]): string => {
        const selects = sides.map(({ valueOf }, index) => {
          const items = [...needed.map((id) => `${valueOf(id)} AS ${id}`), ...others]
          return `SELECT ${list(items)} FROM ${from(flows[index]!)}`
        })
        return `(${selects.join(' UNION ALL ')})`
      }
      plan.shapes.add('union')
      return {
        rows: combined(({ rows }) => rows, ...(isUpdating ? ['__old'] : [])),
        snapshot: () => combined(({ snapshot }) => snapshot())
      }
    }
  }
}
