import { idsIn } from '../../../syntax/analysis/ids.ts'
import { type Id, unsupported, type Windows } from '../../../syntax/analysis/relation.ts'
import { type FixedWindowSpec, firstWindowStart, plus, sessionsOf, windowStarts } from '../../../syntax/window-sql.ts'
import type { PlanBuilder } from '../builder.ts'
import { groupBy, isBeforeWatermark, matching, PREVIOUS_WATERMARK, sameValues, watermark } from '../fragments.ts'
import { appended, type LateRule, type Stage, union, type WindowColumn, without } from '../stage.ts'
import { State } from '../state.ts'
import { extend, filter, withColumns } from './row-by-row.ts'

export function trackTime(input: Stage, time: string, isLate: LateRule): number {
  const delay = input.trackTime(time, isLate)
  if (delay !== undefined) return delay
  throw unsupported(
    'The time used in a window or a join must be computed from a stream record, or be the window_end of a closed window. This one comes from a joined table, an aggregate or an unnested list. Write the rows to a stream first, and query that.'
  )
}

/**
 * Adds the bounds of tumbling or hopping windows. This needs no state until a later stage waits for the windows to
 * close.
 */
export function fixedWindows(
  plan: PlanBuilder,
  input: Stage,
  { time, start, end }: Windows,
  spec: FixedWindowSpec
): Stage {
  const timed = filter(plan, input, { sql: `isfinite(${time})` })
  const started = withColumns(timed, [{ ids: [start], sql: windowStarts(spec, time), unnests: spec.kind === 'hop' }])
  const stage = extend(started, [{ ids: [end], sql: plus(start, spec.size) }])
  const keys =
    spec.kind === 'hop'
      ? input.keys.flatMap((key) => [
          [...key, start],
          [...key, end]
        ])
      : input.keys
  if (input.isUpdating) return { ...stage, keys }
  const track = (): number => {
    plan.shapes.add(spec.kind === 'hop' ? 'hopping windows' : 'tumbling windows')
    return trackTime(input, time, (sql) => `${plus(firstWindowStart(spec, sql), spec.size)} <= ${PREVIOUS_WATERMARK}`)
  }
  const windows = [
    { id: start, twin: end, toEnd: spec.size, isClosed: false, track },
    { id: end, twin: start, toEnd: 0, isClosed: false, track }
  ]
  return {
    ...stage,
    keys,
    windows,
    trackTime: (sql, isLate) =>
      idsIn(sql).some((id) => id === start || id === end) ? undefined : input.trackTime(sql, isLate)
  }
}

/** Keeps the rows of each session until no further record can extend the session. */
export function sessions(plan: PlanBuilder, input: Stage, { time, keys, start, end }: Windows, gap: number): Stage {
  if (input.isUpdating)
    throw unsupported('session() needs a stream, but its input is compacted or aggregated. Use history(topic).')
  const delay = trackTime(input, time, isBeforeWatermark)
  const common = { sessionKeys: keys, isClosed: true, track: () => delay }
  const windows = [
    { ...common, id: start, twin: end, toEnd: undefined },
    { ...common, id: end, twin: start, toEnd: 0 }
  ]
  return {
    ...input,
    ...closed(windows),
    origin: input.origin && { ...input.origin, isInOrder: false },
    emit: (needed, later = []) => {
      const columns = union(without(needed, [start, end]), keys, [time])
      const state = storeRows(
        plan,
        'session_rows',
        `(FROM ${input.emit(columns).rows} WHERE isfinite(${time}))`,
        columns,
        later
      )
      // A key's session can close in this step only if the watermark has just passed `time + gap` for one of that key's
      // rows.
      const gapEnd = plus(time, gap + delay)
      const due = `(FROM ${state.name} WHERE ${gapEnd} < ${watermark(0)} AND ${gapEnd} >= ${PREVIOUS_WATERMARK})`
      // Time is divided into slices that are one gap long. All rows in a slice share a session, so only the first and
      // last time of each slice are sorted, which keeps a step cheap while a long session is open.
      const slice = `${firstWindowStart({ kind: 'tumble', size: gap }, time)} AS __slice`
      const sliceKey = [...keys, '__slice']
      const edges = `(SELECT ${[...keys, slice].join(', ')}, unnest(list_distinct([min(${time}), max(${time})])) AS __edge
        FROM ${matching(state.name, due, keys)}${groupBy(sliceKey)})`
      const all = sessionsOf(edges, gap, { time: '__edge', keys, start, end })
      const ended = plan.table(
        `SELECT DISTINCT ${sliceKey.join(', ')}, ${start}, ${end} FROM (${all}) WHERE ${end} < ${watermark(delay)}`
      )
      const rows = plan.table(
        `SELECT a.* EXCLUDE (__slice), ${start}, ${end} FROM (SELECT *, ${slice} FROM ${state.name}) a JOIN ${ended} b ON ${sameValues(sliceKey)}`
      )
      state.remove(rows)
      plan.shapes.add('session windows')
      return appended(rows)
    }
  }
}

/** Declares a state table for rows that have no key of their own, and adds `rows` to it. */
export function storeRows(
  plan: PlanBuilder,
  purpose: string,
  rows: string,
  columns: readonly Id[],
  later: readonly string[]
): State {
  const rowId = plan.types.add('UUID')
  const state = new State(plan, purpose, [rowId], columns)
  const arrivals = plan.table(`SELECT uuid() AS ${rowId}, ${columns.join(', ')} FROM ${rows}`)
  plan.check(arrivals, columns, later)
  state.insert(arrivals)
  return state
}

/** Returns the window that `columns` identify, if there is one. */
export const windowAmong = (stage: Stage, columns: readonly Id[]): WindowColumn | undefined =>
  stage.windows.find(
    ({ id, toEnd, sessionKeys }) =>
      columns.includes(id) && (toEnd !== undefined || sessionKeys?.every((key) => columns.includes(key)))
  )

/** Returns a SQL condition that is true once a row's tumbling or hopping window has closed. */
export const hasClosed = ({ id, toEnd = 0, track }: WindowColumn): string => `${id} <= ${watermark(track() + toEnd)}`

/**
 * The properties of a stage that emits all rows of a window in the same step. The bounds of these windows can serve as
 * an event time.
 */
export function closed(windows: readonly WindowColumn[]): Pick<Stage, 'windows' | 'trackTime'> {
  return {
    windows: windows.map((window) => ({ ...window, isClosed: true })),
    trackTime: (time) => {
      const window = windows.find(({ id }) => id === time)
      return window?.toEnd === undefined ? undefined : window.track() + window.toEnd
    }
  }
}

export const boundsOf = (stage: Stage, { id, twin }: WindowColumn): WindowColumn[] =>
  stage.windows.filter((window) => window.id === id || window.id === twin)

/** Holds rows back until their window closes. */
export function untilClosed(plan: PlanBuilder, input: Stage, window: WindowColumn): Stage {
  if (window.isClosed) return input
  return {
    ...input,
    ...closed(boundsOf(input, window)),
    origin: input.origin && { ...input.origin, isInOrder: false },
    emit: (needed, later = []) => {
      const columns = union(needed, [window.id])
      const state = storeRows(plan, 'window_rows', input.emit(columns).rows, columns, later)
      return appended(state.take(hasClosed(window)))
    }
  }
}

/** Either bound identifies a tumbling or hopping window, so a key needs only one of them. */
export function keysWithOneBound(stage: Stage, key: readonly Id[]): (readonly Id[])[] {
  const redundant = stage.windows.filter(({ id, twin, sessionKeys = [] }) =>
    [id, twin, ...sessionKeys].every((column) => key.includes(column))
  )
  return [key, ...redundant.toReversed().map(({ id }) => without(key, [id]))]
}
