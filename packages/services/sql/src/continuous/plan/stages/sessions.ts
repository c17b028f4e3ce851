import { unsupported, type Windows } from '../../../syntax/analysis/relation.ts'
import { firstWindowStart, plus, sessionsOf } from '../../../syntax/window-sql.ts'
import { type Aging, agingAfter, type Span } from '../aging.ts'
import type { PlanBuilder } from '../builder.ts'
import {
  changes,
  groupBy,
  isForgotten,
  matching,
  notMatching,
  PREVIOUS_WATERMARK,
  sameValues,
  watermark
} from '../fragments.ts'
import { appended, type Flow, type Stage, union, without } from '../stage.ts'
import { State } from '../state.ts'
import { retained, storeRows } from './retained.ts'
import { filter } from './row-by-row.ts'
import { closed, trackTime } from './windows.ts'

/** `delay` is how far the times of new rows can be behind the watermark. Durations are in microseconds. */
interface Sessions extends Pick<Windows, 'time' | 'keys' | 'start' | 'end'> {
  readonly gap: number
  readonly delay: number
}

/** Adds the bounds of session windows. */
export function sessions(plan: PlanBuilder, input: Stage, relation: Windows, gap: number): Stage {
  const { time, keys, start, end } = relation
  const isView = plan.query.kind === 'view'
  const hasKey = input.keys.some((key) => key.length > 0)
  if (input.isUpdating && !(isView && hasKey && input.trackTime(time, undefined) !== undefined))
    throw unsupported('session() needs a stream, but its input is compacted or aggregated. Use history(topic).')
  const delay = trackTime(input, time, isForgotten(plan))
  const common = { sessionKeys: keys, isClosed: true, track: () => delay }
  const windows = [
    { ...common, id: start, twin: end, toEnd: undefined },
    { ...common, id: end, twin: start, toEnd: 0 }
  ]
  const timed = filter(plan, input, { sql: `isfinite(${time})` })
  const spec = { ...relation, gap, delay }
  return {
    ...(isView ? changingSessions(plan, timed, spec) : closedSessions(plan, timed, spec)),
    ...closed(windows),
    origin: input.origin && { ...input.origin, isInOrder: false }
  }
}

/** Keeps the rows of each session until no further record can extend the session. */
function closedSessions(plan: PlanBuilder, input: Stage, { time, keys, start, end, gap, delay }: Sessions): Stage {
  return {
    ...input,
    emit: (needed, later = []) => {
      const columns = union(without(needed, [start, end]), keys, [time])
      const state = storeRows(plan, 'session_rows', input.emit(columns).rows, columns, later)
      // A key's session can close in this step only if the watermark has just passed `time + gap` for one of that key's
      // rows.
      const gapEnd = plus(time, gap + delay)
      const due = `(FROM ${state.inMemory} WHERE ${gapEnd} < ${watermark(0)} AND ${gapEnd} >= ${PREVIOUS_WATERMARK})`
      // Time is divided into slices that are one gap long. All rows in a slice share a session, so only the first and
      // last time of each slice are sorted, which keeps a step cheap while a long session is open.
      const slice = `${firstWindowStart({ kind: 'tumble', size: gap }, time)} AS __slice`
      const sliceKey = [...keys, '__slice']
      const edges = `(SELECT ${[...keys, slice].join(', ')}, unnest(list_distinct([min(${time}), max(${time})])) AS __edge
        FROM ${matching(state.inMemory, due, keys)}${groupBy(sliceKey)})`
      const all = sessionsOf(edges, gap, { time: '__edge', keys, start, end })
      const ended = plan.table(
        `SELECT DISTINCT ${sliceKey.join(', ')}, ${start}, ${end} FROM (${all}) WHERE ${end} < ${watermark(delay)}`
      )
      const rows = plan.table(
        `SELECT a.* EXCLUDE (__slice), ${start}, ${end} FROM (SELECT *, ${slice} FROM ${state.inMemory}) a JOIN ${ended} b ON ${sameValues(sliceKey)}`
      )
      state.remove(rows)
      plan.shapes.add('session windows')
      return appended(rows)
    }
  }
}

/**
 * Keeps all rows and the bounds of their sessions. A step takes back the rows of each session that a changed row is in
 * or next to, and divides them into sessions again.
 */
function changingSessions(plan: PlanBuilder, input: Stage, spec: Sessions): Stage {
  const { time, keys, start, end, gap, delay } = spec
  const sessionAging = { ...agingAfter(end, delay), times: [end, start] } as const
  let bounds: State
  // A row stays for as long as its session does, however long that session is.
  const rowAging: Aging = {
    times: [time],
    isBehind: (limit) => {
      const own = [...keys.map((key, index) => `${key} AS __key${index}`), `${start} AS __start`]
      const isSameKey = keys.map((key, index) => `__key${index} IS NOT DISTINCT FROM ${key}`).join(' AND ') || 'true'
      // A subquery that is also correlated by the time would take quadratic time.
      const firstOpen = `(SELECT min(__start) FROM (SELECT ${own.join(', ')} FROM ${bounds.everywhere}
        WHERE NOT (${sessionAging.isBehind(limit)})) WHERE ${isSameKey})`
      return `${agingAfter(time, gap + delay).isBehind(limit)} AND coalesce(${time} < ${firstOpen}, true)`
    }
  }
  const source = retained(plan, input, 'session_rows', rowAging)
  const rowKey = source.keys.findLast((key) => key.length > 0)!
  return {
    ...source,
    emit: (needed, later): Flow => {
      const columns = union(without(needed, [start, end]), keys, [time], rowKey)
      const flow = source.emit(columns, later)
      bounds = new State(plan, 'sessions', [...keys, start], [end], sessionAging, keys)
      const rowsNear = (chosen: string): string =>
        matching(flow.snapshot({ column: time, rows: chosen, lowest: start, highest: end }), chosen, keys)

      const near = { column: end, rows: flow.rows, lowest: time, highest: "'infinity'::TIMESTAMP" }
      const before = bounds.readWhere(
        flow.rows,
        keys,
        near,
        (matches) => `SELECT a.* FROM ${matches} a
          ASOF JOIN ${flow.rows} b ON ${sameValues(keys)} AND a.${end} >= b.${time} WHERE b.${time} >= ${plus(`a.${start}`, -gap)}`
      )
      const kept = plan.table(`FROM ${inSessions(notMatching(rowsNear(before), flow.rows, rowKey), before, spec)}`)
      const rowsOf = (from: string): string => `SELECT ${columns.join(', ')} FROM ${from}`
      const after = plan.table(
        sessionsOf(`(${rowsOf(kept)} UNION ALL ${rowsOf(flow.rows)} WHERE NOT __old)`, gap, spec)
      )
      bounds.replace(before, `SELECT DISTINCT ${bounds.columns.join(', ')} FROM ${after}`)
      const left = input.isUpdating
        ? `(FROM ${kept} UNION ALL BY NAME FROM ${inSessions(`(${rowsOf(flow.rows)} WHERE __old)`, before, spec)})`
        : kept
      plan.shapes.add('session windows')
      return {
        rows: changes([...columns, start, end], left, after),
        snapshot: (span) => {
          if (span?.column !== start && span?.column !== end) return inSessions(flow.snapshot(), bounds.rows(), spec)
          const chosen = plan.table(`SELECT a.* FROM ${bounds.rows(span)} a SEMI JOIN ${rangesOf(span)}`)
          return inSessions(rowsNear(chosen), chosen, spec)
        }
      }
    }
  }
}

const rangesOf = ({ column, rows, lowest, highest }: Span): string =>
  `(SELECT DISTINCT ${lowest} AS lowest, ${highest} AS highest FROM ${rows}) b
  ON a.${column} ${lowest === highest ? '= b.lowest' : 'BETWEEN b.lowest AND b.highest'}`

/** Selects the rows that belong to one of the sessions, with its bounds. */
const inSessions = (rows: string, chosen: string, { time, keys, start, end }: Sessions): string =>
  `(SELECT a.*, b.${start}, b.${end} FROM ${rows} a
    ASOF JOIN ${chosen} b ON ${sameValues(keys)} AND a.${time} >= b.${start} WHERE a.${time} < b.${end})`
