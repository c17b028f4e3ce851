import type UPlot from 'uplot'
import { timeText } from '../../ui/index.ts'
import type { Measure } from '../overview/measures.ts'

const PLOT_HEIGHT = 160

const COLOURS = 5
const dashes = [[], [7, 3], [2, 3], [8, 3, 2, 3]]
const MINUTE_MS = 60_000

/** Lines differ in their dash pattern as well as in color. */
export function lineStyle(line: number): { colour: string; dash: number[] } {
  return { colour: `var(--series-${line % COLOURS})`, dash: dashes[line % dashes.length]! }
}

interface Plot {
  readonly measure: Measure
  readonly lines: number
  readonly onPoint: (index: number | null) => void
}

export function plotOptions(box: HTMLElement, { measure, lines, onPoint }: Plot): UPlot.Options {
  const series = Array.from({ length: lines }, (_, line): UPlot.Series => {
    const { colour, dash } = lineStyle(line)
    return {
      stroke: resolved(box, colour),
      width: 1.5,
      dash: dash.map((length) => length * devicePixelRatio),
      points: { show: ({ data }) => data[0].length < 3 }
    }
  })
  return {
    width: box.clientWidth,
    height: PLOT_HEIGHT,
    padding: [8, 16, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: 'charts' } },
    scales: {
      x: { time: false, range: (_, first, last) => [Math.min(first, last - 2 * MINUTE_MS), last] },
      y: { range: (_, _least, most) => [0, Math.max(most * 1.1, measure.least)] }
    },
    axes: axesOf(box, measure),
    series: [{}, ...series],
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? null)] }
  }
}

function axesOf(box: HTMLElement, { text, steps }: Measure): UPlot.Axis[] {
  const axis = {
    stroke: resolved(box, 'var(--muted)'),
    font: `11px ${getComputedStyle(box).fontFamily}`,
    ticks: { show: false }
  }
  return [
    {
      ...axis,
      size: 24,
      grid: { show: false },
      incrs: [1, 2, 5, 10, 15, 30, 60].map((minutes) => minutes * MINUTE_MS),
      values: (_, ticks) => ticks.map((ms) => timeText(ms).slice(11, 16))
    },
    {
      ...axis,
      size: 64,
      grid: { stroke: resolved(box, 'var(--line)'), width: 1 },
      ...(steps && { incrs: steps }),
      values: (_, ticks) => ticks.map((value) => text(value).replace('.0 ', ' '))
    }
  ]
}

/** Resolves a CSS variable to its color in the current theme. */
function resolved(box: HTMLElement, colour: string): string {
  box.style.color = colour
  return getComputedStyle(box).color
}
