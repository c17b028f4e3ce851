import { idsIn } from '../../../syntax/analysis/ids.ts'
import { type Id, type Over, unsupported } from '../../../syntax/analysis/relation.ts'
import type { PlanBuilder } from '../builder.ts'
import { notMatching, partitionBy } from '../fragments.ts'
import { appended, derived, mapFlow, type Stage, union, without } from '../stage.ts'
import { State } from '../state.ts'
import { changingTop } from './changing-top.ts'
import {
  agingOf,
  boundsOf,
  closed,
  keysWithOneBound,
  retainedByWindow,
  rowsMatching,
  untilClosed,
  windowAmong
} from './windows.ts'

export function windowFunction(plan: PlanBuilder, input: Stage, over: Over): Stage {
  const { id, name, partition, limit } = over
  const partitionKeys = name === 'row_number' ? keysWithOneBound(input, partition) : []
  const keys = [...(limit === 1 ? partitionKeys : []), ...partitionKeys.map((key) => [...key, id]), ...input.keys]
  if (name === 'row_number' && limit !== undefined) plan.rowNumbers.push(id)
  const window = windowAmong(input, partition)
  if (window && plan.query.kind === 'view') {
    const bounds = closed(boundsOf(input, window))
    if (name === 'row_number' && limit !== undefined) return { ...topRows(plan, input, over, limit), ...bounds, keys }
    const stage = recomputedOver(plan, retainedByWindow(plan, input, window), over)
    return { ...stage, ...bounds, keys: [...keys, ...stage.keys] }
  }
  if (window) {
    const source = untilClosed(plan, input, window)
    return {
      ...source,
      ...closed(boundsOf(source, window)),
      keys,
      origin: source.origin && { ...source.origin, isInOrder: false },
      emit: (needed, later = []) => {
        const flow = source.emit(union(without(needed, [id]), idsIn(over.sql)), [
          ...over.orders.map(({ value }) => value),
          ...later
        ])
        plan.shapes.add('window function')
        return mapFlow(flow, (from) => `SELECT *, ${over.sql} AS ${id} FROM ${from}`)
      }
    }
  }
  if (name !== 'row_number' || limit === undefined) {
    const reason =
      name === 'row_number'
        ? 'row_number() would number all rows of a stream. Keep only the first ones, as in QUALIFY row_number() OVER (…) <= 10, and use no other window function in that SELECT.'
        : `A continuous query can compute ${name}() OVER (…) only within a window: add the window_end of tumble, hop or session to PARTITION BY. Without a window, only row_number() with a limit works.`
    throw unsupported(reason, over.position)
  }
  if (!input.isUpdating && limit === 1 && over.orders.length === 0 && partition.length > 0)
    return { ...firstArrivals(plan, input, over), keys }
  return { ...topRows(plan, input, over, limit), keys }
}

/** Computes a window function again for each partition that a step changes. */
function recomputedOver(plan: PlanBuilder, input: Stage, { id, sql, partition }: Over): Stage {
  const aging = agingOf(input, partition)
  const key = input.keys.at(-1)
  if (!key) throw unsupported('A window function in a view needs rows that have a key. Group them first.')
  return {
    ...input,
    emit: (needed) => {
      const columns = union(without(needed, [id]), idsIn(sql), key, aging?.times ?? [])
      const flow = input.emit(columns)
      const state = new State(plan, 'over', key, [...columns, id], aging)
      const before = state.read(flow.rows, partition)
      plan.shapes.add('window function')
      return state.replace(before, `SELECT *, ${sql} AS ${id} FROM ${rowsMatching(input, flow, flow.rows, partition)}`)
    }
  }
}

/** Without an order, the first row of a key is never replaced. So the result is a stream, and only keys are stored. */
function firstArrivals(plan: PlanBuilder, input: Stage, { id, partition }: Over): Stage {
  return {
    ...input,
    windows: [],
    origin: input.origin && { ...input.origin, isInOrder: false },
    emit: (needed) => {
      const arrival = input.origin ? [input.origin.timestamp, input.origin.offset] : []
      // Timestamps can fall within a partition, so they decide only between the first records of the partitions.
      const place = input.origin?.isInOrder ? [input.origin.partition] : []
      const flow = input.emit(union(without(needed, [id]), partition, arrival, place))
      const isFirst = `row_number() OVER (${partitionBy(union(partition, place))} ORDER BY ${arrival[1]}) = 1`
      const rows = place.length > 0 ? `(FROM ${flow.rows} QUALIFY ${isFirst})` : flow.rows
      const state = new State(plan, 'seen', partition, [])
      const order = arrival.length > 0 ? ` ORDER BY ${arrival.join(', ')}` : ''
      const seen = state.read(rows, partition)
      const first = plan.table(
        `SELECT *, row_number() OVER (${partitionBy(partition)}${order}) AS ${id} FROM ${notMatching(rows, seen, partition)} QUALIFY ${id} = 1`
      )
      state.insert(first)
      plan.shapes.add('first per key')
      return appended(first)
    }
  }
}

/** Stores the top rows of each partition, and re-ranks the partitions that a step changes. */
function topRows(plan: PlanBuilder, input: Stage, { id, partition, orders }: Over, limit: number): Stage {
  // Timestamps often tie. In a tie, the later record should win if the order is descending, and the earlier one if it
  // is ascending.
  const direction = orders[0]?.isDescending ? 'DESC' : 'ASC'
  const tieBreakers: readonly Id[] = input.origin ? [input.origin.offset] : (input.keys[0] ?? [])
  const sorted = orders.map(({ sql }) => sql)
  // Row ids are random, and offsets repeat in other partitions. The values then decide, so that a rebuild chooses alike.
  const isStable = (column: Id): boolean => plan.types.of(column) !== 'UUID'
  const isTotal = input.origin === undefined && tieBreakers.length > 0 && tieBreakers.every(isStable)
  const orderOf = (columns: readonly Id[]): string[] => {
    const values = isTotal ? [] : without(columns, [...partition, ...tieBreakers]).filter(isStable)
    const last = [
      ...tieBreakers.filter(isStable),
      ...(values.length > 0 ? [`hash(${values.join(', ')})`] : []),
      ...tieBreakers.filter((column) => !isStable(column))
    ]
    return [...sorted, ...last.map((sql) => `${sql} ${direction}`)]
  }
  const aging = agingOf(input, partition)
  return {
    ...derived,
    isUpdating: true,
    isTable: input.isTable,
    keys: [],
    emit: (needed) => {
      const columns = union(without(needed, [id]), partition, idsIn(...sorted), tieBreakers, aging?.times ?? [])
      const order = orderOf(columns)
      plan.shapes.add(`top ${limit}`)
      if (input.isUpdating) return changingTop(plan, input, { id, partition, order, limit, columns, aging })
      const flow = input.emit(columns)
      const state = new State(plan, 'top', [...partition, id], columns, aging, partition)
      const rows = plan.table(`FROM ${flow.rows}`)
      const before = state.read(rows, partition)
      // In a stream, a row that has dropped out of the top rows can never return, so the only earlier rows to consider
      // are the stored ones.
      const candidates = `(FROM ${before} UNION ALL BY NAME FROM ${rows})`
      const rank = `row_number() OVER (${partitionBy(partition)}${order.length > 0 ? ` ORDER BY ${order.join(', ')}` : ''})`
      return state.replace(
        before,
        `FROM (SELECT ${[...columns, `${rank} AS ${id}`].join(', ')} FROM ${candidates}) WHERE ${id} <= ${limit}`
      )
    }
  }
}
