import type { ChartName, ChartsResponse } from '@gregor/console-api/responses'
import { useSignal } from '@preact/signals'
import { useMemo } from 'preact/hooks'
import type UPlot from 'uplot'
import { Time } from '../../ui/index.ts'
import { measures } from '../overview/measures.ts'
import { LineSample } from './line-sample.tsx'
import { plotOptions } from './plot-options.ts'
import { usePlot } from './use-plot.ts'

interface ChartProps {
  readonly name: ChartName
  readonly response: ChartsResponse
}

/** Draws one line per broker. The legend shows the latest values, or the values under the mouse pointer. */
export function Chart({ name, response }: ChartProps) {
  const { title, text } = measures[name]
  const pointed = useSignal<number | null>(null)
  const data = useMemo(
    (): UPlot.AlignedData => [[...response.timesMs], ...response.brokers.map(({ series }) => series[name])],
    [response.brokers]
  )
  const onPoint = (index: number | null): void => void (pointed.value = index)
  const box = usePlot(
    (element) => plotOptions(element, { measure: measures[name], lines: data.length - 1, onPoint }),
    data
  )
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
          return (
            <li key={id}>
              <LineSample line={line} />
              <span class="muted">Broker {id}</span> {value === null ? 'no data' : text(value)}
            </li>
          )
        })}
      </ul>
    </section>
  )
}
