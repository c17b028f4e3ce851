import { cellText, type Column, isNumeric, isTime, type Row } from '@gregor/sql/client'
import { joinedMsMax } from './time-steps.ts'

export const LINES_MAX = 5
export const BARS_MAX = 20

/** Null interrupts a line. Undefined is the time of another line's point, which this line passes. */
export type Amount = number | null | undefined

export interface Lines {
  readonly timesMs: readonly number[]
  /** The lines with the highest values, ordered by their labels. */
  readonly lines: readonly { readonly label: string; readonly values: readonly Amount[] }[]
  readonly lineCount: number
  /** True if several rows fall on the same point. The chart shows one of them. */
  readonly overlaps: boolean
}

export interface Bar {
  readonly label: string
  readonly value: number
  /** The value with all of its digits. */
  readonly text: string
}

export const indexesOf = (columns: readonly Column[], matches: (column: Column) => boolean): number[] =>
  columns.flatMap((column, index) => (matches(column) ? index : []))

/** Returns the rows with the highest values. */
export function barsOf(columns: readonly Column[], rows: readonly Row[], value: number): Bar[] {
  const labelOf = labeller(columns, rows, value, undefined)
  return rows
    .filter((row) => Number.isFinite(Number(row[value])))
    .map((row) => ({ label: labelOf(row), value: Number(row[value]), text: row[value]! }))
    .sort((a, b) => b.value - a.value || a.label.localeCompare(b.label))
    .slice(0, BARS_MAX)
}

/** Returns one chart line per label, plotted against the first time column. */
export function linesOf(columns: readonly Column[], rows: readonly Row[], value: number): Lines {
  const time = columns.findIndex(isTime)
  const labelOf = labeller(columns, rows, value, time)
  const points = new Map<string, Map<number, number>>()
  let overlaps = false
  for (const row of rows) {
    const [label, ms, amount] = [labelOf(row), timeOf(row, time), Number(row[value])]
    if (!Number.isFinite(ms) || !Number.isFinite(amount)) continue
    const line = points.get(label) ?? new Map<number, number>()
    overlaps ||= line.has(ms)
    points.set(label, line.set(ms, amount))
  }
  const highest = Array.from(points, ([label, line]) => ({ label, line, peak: peakOf([...line.values()]) }))
    .sort((a, b) => b.peak - a.peak)
    .slice(0, LINES_MAX)
    .sort((a, b) => a.label.localeCompare(b.label))
  const reachMs = joinedMsMax(ascending(rows.map((row) => timeOf(row, time))), windowMsOf(columns, rows))
  // A gap needs a time of its own, at which no line has a value.
  const timesMs = ascending(highest.flatMap(({ line }) => [...line.keys()])).flatMap((ms, index, all) => {
    const nextMs = all[index + 1] ?? ms
    return nextMs - ms > reachMs ? [ms, (ms + nextMs) / 2] : ms
  })
  const lines = highest.map(({ label, line }) => ({ label, values: amountsOf(line, timesMs, reachMs) }))
  return { timesMs, lines, lineCount: points.size, overlaps }
}

const timeOf = (row: Row, column: number): number => Date.parse(cellText(row[column]!) ?? '')
const ascending = (timesMs: readonly number[]): number[] =>
  [...new Set(timesMs)].filter(Number.isFinite).sort((a, b) => a - b)

/** Returns the length of the windows, if the result has both of their bounds and they all have the same length. */
function windowMsOf(columns: readonly Column[], rows: readonly Row[]): number | undefined {
  const [start, end] = indexesOf(columns, isTime)
  if (end === undefined) return undefined
  const [lengthMs = 0, other] = new Set(rows.map((row) => Math.abs(timeOf(row, end) - timeOf(row, start!))))
  return other === undefined && lengthMs > 0 ? lengthMs : undefined
}

function amountsOf(line: ReadonlyMap<number, number>, timesMs: readonly number[], reachMs: number): Amount[] {
  const own = ascending([...line.keys()])
  let next = 0
  return timesMs.map((ms) => {
    if (ms === own[next]) return line.get(own[next++]!)
    return (own[next] ?? Infinity) - (own[next - 1] ?? -Infinity) <= reachMs ? undefined : null
  })
}

/** Returns the indexes of the points that no line reaches. */
export function lonePoints(values: readonly Amount[]): number[] {
  const indexes = values.flatMap((value, index) => (value === undefined ? [] : index))
  const hasPoint = (at: number): boolean => typeof values[indexes[at] ?? -1] === 'number'
  return indexes.filter((_, at) => hasPoint(at) && !hasPoint(at - 1) && !hasPoint(at + 1))
}

export const peakOf = (values: readonly Amount[]): number =>
  values.reduce<number>((most, value) => Math.max(most, value ?? -Infinity), -Infinity)

/**
 * Rows are labelled by the columns that are neither numbers nor times. If these do not tell the rows apart, the first
 * numeric column is assumed to be an id and is added to the label.
 */
function labeller(columns: readonly Column[], rows: readonly Row[], value: number, time: number | undefined) {
  const texts = indexesOf(columns, (column) => !isNumeric(column) && !isTime(column))
  const identity = time === undefined ? texts : [time, ...texts]
  const isDistinct = new Set(rows.map((row) => identity.map((index) => row[index]).join())).size === rows.length
  const id = columns.findIndex(isNumeric)
  const labels = isDistinct || id === value ? texts : [...texts, id]
  return (row: Row): string => labels.map((index) => cellText(row[index]!) ?? 'NULL').join(', ') || columns[value]!.name
}
