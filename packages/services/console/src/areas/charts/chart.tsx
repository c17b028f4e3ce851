import type { ChartName, ChartsResponse } from '@gregor/console-api/responses'
import { signal, useSignal } from '@preact/signals'
import { useLayoutEffect, useRef } from 'preact/hooks'
import UPlot from 'uplot'
import { theme, Time, timeZone } from '../../ui/index.ts'
import { measures } from '../overview/measures.ts'
import { lineStyle, PLOT_HEIGHT, plotOptions } from './plot-options.ts'

const darkSystem = matchMedia('(prefers-color-scheme: dark)')
const isSystemDark = signal(darkSystem.matches)
darkSystem.addEventListener('change', ({ matches }) => (isSystemDark.value = matches))

interface ChartProps {
  readonly name: ChartName
  readonly response: ChartsResponse
}

/** Draws one line per broker. The legend shows the latest values, or the values under the mouse pointer. */
export function Chart({ name, response }: ChartProps) {
  const { title, text } = measures[name]
  const pointed = useSignal<number | null>(null)
  const box = usePlot({ name, response }, (index) => (pointed.value = index))
  const index = pointed.value ?? response.timesMs.length - 1
  const peaks = response.brokers.map(
    ({ id, series }) => `broker ${id} at most ${text(Math.max(...series[name].map(Number)))}`
  )
  return (
    <section class="card chart">
      <div class="row">
        <h2>{title}</h2>
        <small class="push">
          <Time ms={response.timesMs[index] ?? 0} />
        </small>
      </div>
      <div ref={box} role="img" aria-label={`${title}: ${peaks.join(', ')}`} />
      <ul>
        {response.brokers.map(({ id, series }, line) => {
          const value = series[name][index] ?? null
          const { colour, dash } = lineStyle(line)
          return (
            <li key={id}>
              <svg width={18} height={2} aria-hidden="true">
                <path d="M0 1h18" style={{ stroke: colour }} stroke-width={2} stroke-dasharray={dash.join()} />
              </svg>
              <span class="muted">Broker {id}</span> {value === null ? 'no data' : text(value)}
            </li>
          )
        })}
      </ul>
    </section>
  )
}

/** CSS does not apply to a canvas, so the plot is recreated when the theme changes. */
function usePlot({ name, response: { timesMs, brokers } }: ChartProps, onPoint: (index: number | null) => void) {
  const box = useRef<HTMLDivElement>(null)
  const plot = useRef<UPlot | undefined>(undefined)
  const data = (): UPlot.AlignedData => [[...timesMs], ...brokers.map(({ series }) => series[name])]
  useLayoutEffect(() => {
    const element = box.current!
    const own = new UPlot(
      plotOptions(element, { measure: measures[name], lines: brokers.length, onPoint }),
      data(),
      element
    )
    const sizes = new ResizeObserver(() => own.setSize({ width: element.clientWidth, height: PLOT_HEIGHT }))
    sizes.observe(element)
    plot.current = own
    return () => {
      sizes.disconnect()
      own.destroy()
    }
  }, [brokers.length, theme.value, isSystemDark.value, timeZone.value])
  useLayoutEffect(() => plot.current?.setData(data()), [brokers])
  return box
}
