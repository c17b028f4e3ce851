import { type Column, distinctNames, isNumeric, isTime, type Row } from '@gregor/sql/client'
import { useSignal } from '@preact/signals'
import { useMemo } from 'preact/hooks'
import type UPlot from 'uplot'
import { countText, Meter, Select, Text, visible } from '../../ui/index.ts'
import { LineSample } from '../charts/line-sample.tsx'
import { plotOptions } from '../charts/plot-options.ts'
import { usePlot } from '../charts/use-plot.ts'
import { BARS_MAX, barsOf, indexesOf, type Lines, LINES_MAX, linesOf, lonePoints, peakOf } from './chart-data.ts'
import type { Result } from './script-run.ts'

interface Data {
  readonly columns: readonly Column[]
  readonly rows: readonly Row[]
  /** The index of the column that is drawn. */
  readonly value: number
}

/** Draws a numeric column as lines if the result has a time column, and as bars otherwise. */
export function ResultChart({ result: { columns, rows: keyed } }: { readonly result: Result }) {
  const names = distinctNames(columns)
  const numbers = indexesOf(columns, isNumeric)
  const chosen = useSignal<string | undefined>(undefined)
  const rows = useMemo(() => keyed.map(({ cells }) => cells), [keyed])
  const value = numbers.find((index) => names[index] === chosen.value) ?? numbers.at(-1)!
  const Shape = columns.some(isTime) ? LineChart : BarChart
  return (
    <section class="card chart sql-chart" aria-label="Chart">
      <div class="row">
        <h2>
          <Text value={names[value]!} />
        </h2>
        {numbers.length > 1 && (
          <div class="push">
            <Select
              hideLabel
              label="Column in the chart"
              options={numbers.map((index) => names[index]!)}
              value={names[value]!}
              onChange={(name) => (chosen.value = name)}
            />
          </div>
        )}
      </div>
      <Shape columns={columns} rows={rows} value={value} />
    </section>
  )
}

function BarChart({ columns, rows, value }: Data) {
  const bars = useMemo(() => barsOf(columns, rows, value), [rows, value])
  const longest = Math.max(...bars.map((bar) => Math.abs(bar.value)))
  return (
    <>
      <ol class="bars">
        {bars.map((bar, index) => (
          <li key={index}>
            <Meter share={Math.abs(bar.value) / longest} tone={bar.value < 0 ? 'warn' : 'info'}>
              <Text value={bar.label.slice(0, 100)} /> <strong>{bar.text}</strong>
            </Meter>
          </li>
        ))}
      </ol>
      {rows.length > BARS_MAX && <small>The chart shows the {BARS_MAX} highest values.</small>}
    </>
  )
}

function LineChart({ columns, rows, value }: Data) {
  const { timesMs, lines, lineCount, overlaps }: Lines = useMemo(() => linesOf(columns, rows, value), [rows, value])
  const data = useMemo((): UPlot.AlignedData => [[...timesMs], ...lines.map(({ values }) => [...values])], [lines])
  const pointed = useSignal<number | null>(null)
  const box = usePlot((element) => optionsFor(element, lines.length, (index) => (pointed.value = index)), data)
  const index = pointed.value ?? timesMs.length - 1
  const peaks = lines.map(({ label, values }) => `${visible(label)} at most ${amountText(peakOf(values))}`)
  return (
    <>
      <div ref={box} role="img" aria-label={`Line chart: ${peaks.join(', ')}`} />
      <ul>
        {lines.map(({ label, values }, line) => (
          <li key={label}>
            <LineSample line={line} />
            <Text muted value={label.slice(0, 100)} /> {values[index] == null ? '–' : amountText(values[index])}
          </li>
        ))}
        {timesMs[index] !== undefined && <li class="muted push">{utcText(timesMs[index]).slice(0, 19)} UTC</li>}
      </ul>
      {lineCount > LINES_MAX && (
        <small>
          The chart shows the highest {LINES_MAX} of {countText(lineCount)} lines.{' '}
        </small>
      )}
      {overlaps && <small>Where rows have the same time, the chart shows only one of them.</small>}
    </>
  )
}

const amountText = (amount: number): string => amount.toLocaleString('en', { maximumSignificantDigits: 15 })
const tickText = (amount: number): string =>
  amount.toLocaleString('en', { notation: 'compact', maximumSignificantDigits: 4 })
/** The table shows SQL's timestamps, which are in UTC, so the chart ignores the console's time zone. */
const utcText = (ms: number): string => new Date(ms).toISOString().replace('T', ' ')

const [SECOND_MS, MINUTE_MS, DAY_MS] = [1000, 60_000, 86_400_000]
const timeSteps = [
  ...[1, 2, 5, 10, 15, 30].map((seconds) => seconds * SECOND_MS),
  ...[1, 2, 5, 10, 15, 30, 60, 180, 360, 720].map((minutes) => minutes * MINUTE_MS),
  ...[1, 2, 7, 14, 30, 90, 365, 1826, 7305, 36_525].map((days) => days * DAY_MS)
]

/** A point between two gaps would be invisible without its dot. */
const dots: UPlot.Series.Points = { show: false, filter: ({ data }, line) => lonePoints(Array.from(data[line]!)) }

function optionsFor(box: HTMLElement, lines: number, onPoint: (index: number | null) => void): UPlot.Options {
  const options = plotOptions(box, { measure: { title: '', text: tickText, least: 0 }, lines, onPoint })
  const [timeAxis, valueAxis] = options.axes!
  const timeTicks: UPlot.Axis['values'] = (_plot, ticks, _axis, _space, stepMs) => {
    const [start, end] = stepMs >= DAY_MS ? [0, 10] : [11, stepMs >= MINUTE_MS ? 16 : 19]
    return ticks.map((ms) => utcText(ms).slice(start, end))
  }
  return {
    ...options,
    height: 220,
    padding: [8, 32, 0, 0],
    series: options.series.map((series) => ({ ...series, spanGaps: false, points: dots })),
    scales: {
      x: { time: false, range: (_, first, last) => [Math.min(first, last - 5 * SECOND_MS), last] },
      y: { range: (_, least, most) => [Math.min(0, least * 1.1), Math.max(0, most * 1.1) || (least < 0 ? 0 : 1)] }
    },
    axes: [
      { ...timeAxis, space: 80, incrs: timeSteps, values: timeTicks },
      { ...valueAxis, size: 48 }
    ]
  }
}
