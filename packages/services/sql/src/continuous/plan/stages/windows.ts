import { idsIn, substitute } from '../../../syntax/analysis/ids.ts'
import { type Id, unsupported, type Windows } from '../../../syntax/analysis/relation.ts'
import { type FixedWindowSpec, firstWindowStart, plus, windowStarts } from '../../../syntax/window-sql.ts'
import { type Aging, agingAfter, type Span, spanAt } from '../aging.ts'
import type { PlanBuilder } from '../builder.ts'
import { lateBefore, matching, watermark } from '../fragments.ts'
import { appended, type Flow, type LateRule, type Stage, union, type WindowColumn, without } from '../stage.ts'
import { retained, storeRows } from './retained.ts'
import { extend, filter, withColumns } from './row-by-row.ts'

export function trackTime(input: Stage, time: string, rule: LateRule | undefined): number {
  const delay = input.trackTime(time, rule)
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
  const hasKey = keys.some((key) => key.length > 0)
  if (input.isUpdating && !(hasKey && input.trackTime(time, undefined) !== undefined))
    return { ...stage, keys, windows: [] }
  // A row is left out of the windows that have closed. This is undefined until a later stage keeps state by window.
  let closedUntil: string | undefined
  const track = (where: readonly string[] = []): number => {
    const delay = trackTime(input, time, undefined)
    const limit = (closedUntil = plus(lateBefore(plan), -delay))
    const lastStart = (sql: string): string =>
      firstWindowStart({ kind: 'tumble', size: spec.kind === 'hop' ? spec.slide : spec.size }, sql)
    const hasEnded = (from: string): string => `${plus(from, spec.size)} <= ${limit}`
    const bounds = { [start]: lastStart(time), [end]: plus(lastStart(time), spec.size) }
    return trackTime(input, time, {
      isLate: (sql) => hasEnded(lastStart(sql)),
      ...(spec.kind === 'hop' && { isPartlyLate: (sql) => hasEnded(firstWindowStart(spec, sql)) }),
      where: spec.kind === 'hop' ? where : where.map((sql) => substitute(sql, (id) => bounds[id]))
    })
  }
  const windows = [
    { id: start, twin: end, toEnd: spec.size, isClosed: false, track },
    { id: end, twin: start, toEnd: 0, isClosed: false, track }
  ]
  const windowed: Stage = {
    ...stage,
    keys,
    windows,
    trackTime: (sql, rule) =>
      idsIn(sql).some((id) => id === start || id === end) ? undefined : input.trackTime(sql, rule),
    emit: (needed, later) => {
      const flow = stage.emit(needed, later)
      if (closedUntil === undefined) return flow
      plan.shapes.add(spec.kind === 'hop' ? 'hopping windows' : 'tumbling windows')
      const isOpen = `${start} > ${plus(closedUntil, -spec.size)}`
      return spec.kind === 'hop' ? { ...flow, rows: `(FROM ${flow.rows} WHERE ${isOpen})` } : flow
    }
  }
  // The input forgets its rows by its own windows, which may be shorter than these.
  return input.isUpdating ? retained(plan, windowed, 'window_rows', agingOf(windowed, [start])) : windowed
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
    windows: windows.map((window) => ({ ...window, isClosed: true, track: () => window.track() })),
    trackTime: (time) => {
      const window = windows.find(({ id }) => id === time)
      return window?.toEnd === undefined ? undefined : window.track() + window.toEnd
    }
  }
}

export const boundsOf = (stage: Stage, { id, twin }: WindowColumn): WindowColumn[] =>
  stage.windows.filter((window) => window.id === id || window.id === twin)

/** In a view, state that is kept by `columns` leaves memory with the window that they identify, if there is one. */
export function agingOf(stage: Stage, columns: readonly Id[]): Aging | undefined {
  const window = windowAmong(stage, columns)
  if (!window) return undefined
  const { id, twin, toEnd, sessionKeys, track } = window
  if (toEnd === undefined) return { ...agingAfter(twin, track()), times: [twin, id] }
  const other = stage.windows.find((bound) => bound.id === twin)
  if (sessionKeys) return { ...agingAfter(id, track()), times: other && columns.includes(twin) ? [id, twin] : [id] }
  // A record can extend a session at its very end, whereas the end of these windows is exclusive.
  const aging = agingAfter(id, track() + toEnd - 1)
  return other ? { ...aging, twin: { id: twin, micros: other.toEnd! - toEnd } } : aging
}

/** Returns the span of the windows that `columns` identify in the rows of `touched`, if they identify any. */
export function spanOver(stage: Stage, touched: string, columns: readonly Id[]): Span | undefined {
  const window = windowAmong(stage, columns)
  return window && spanAt(window.id, touched)
}

/** Selects the rows of an updating stage that match a row of `touched` on `columns`. */
export const rowsMatching = (stage: Stage, flow: Flow, touched: string, columns: readonly Id[]): string =>
  matching(flow.snapshot(spanOver(stage, touched, columns)), touched, columns)

/** In a view, keeps the rows of a window so that its result can be computed again. */
export const retainedByWindow = (plan: PlanBuilder, input: Stage, window: WindowColumn): Stage =>
  input.isUpdating ? input : retained(plan, input, 'window_rows', agingOf(input, [window.id]))

/** In a stream, holds rows back until their window closes. */
export function untilClosed(plan: PlanBuilder, input: Stage, window: WindowColumn): Stage {
  if (window.isClosed) return input
  const isOver = hasClosed(window)
  return {
    ...input,
    ...closed(boundsOf(input, window)),
    origin: input.origin && { ...input.origin, isInOrder: false },
    emit: (needed, later = []) => {
      const columns = union(needed, [window.id])
      const state = storeRows(plan, 'window_rows', input.emit(columns).rows, columns, later)
      return appended(state.take(isOver))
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
